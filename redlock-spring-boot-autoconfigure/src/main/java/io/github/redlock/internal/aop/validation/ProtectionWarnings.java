/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.util.List;

import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.ResultKind;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.client.Proxies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Warns about locked methods whose lock protects less than their code suggests. They are
 * not rejected, because the same declaration is correct in other applications.
 */
final class ProtectionWarnings {

	private static final Logger logger = LoggerFactory.getLogger(ProtectionWarnings.class);

	private static final List<String> RUNNERS = List.of("org.springframework.boot.ApplicationRunner",
			"org.springframework.boot.CommandLineRunner");

	private final boolean blockingTransactions;

	ProtectionWarnings(ListableBeanFactory beanFactory) {
		this.blockingTransactions = BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beanFactory,
				PlatformTransactionManager.class, true, false).length > 0;
	}

	void check(Method method, List<DistributedLockAttributes> locks) {
		if (this.blockingTransactions && locks.stream().anyMatch(ProtectionWarnings::isReactiveAndFenced)) {
			logger.warn("{} is reactive or suspending, so the JDBC and JPA transactions of its work are not fenced or"
					+ " rolled back after a lost lock, and can lose updates. Move the lock annotation and @Transactional to a"
					+ " blocking method of another bean, and call that method in withContext(Dispatchers.IO) or on"
					+ " Schedulers.boundedElastic(). If the lock protects no JDBC or JPA data, set fenced = false"
					+ " (see Asynchronous and reactive code in the reference documentation)",
					new MethodDescription(method));
		}
		if (isRunnerOrFunction(method.getReturnType()) && AnnotatedElementUtils.hasAnnotation(method, Bean.class)) {
			logger.warn("{} locks only the creation of its bean, so the {} that it returns runs without the lock."
					+ " Remove the annotation, and call redlock.run or a locked method of another bean from that object",
					new MethodDescription(method), method.getReturnType().getSimpleName());
		}
	}

	/**
	 * Return whether a lock is meant to protect data, but is stored in the Reactor
	 * context. A blocking transaction finds only the locks of its thread.
	 */
	private static boolean isReactiveAndFenced(DistributedLockAttributes lock) {
		return lock.kind() == ResultKind.PUBLISHER && Proxies.findClient(lock.redlock().get()).isPresent()
				&& lock.isFenced();
	}

	private static boolean isRunnerOrFunction(Class<?> type) {
		return type.isAnnotationPresent(FunctionalInterface.class)
				|| type.getPackageName().equals("kotlin.jvm.functions")
				|| ClassUtils.getAllInterfacesForClassAsSet(type)
					.stream()
					.map(Class::getName)
					.anyMatch(RUNNERS::contains);
	}

}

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
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Warns about locked methods whose lock protects less than their code suggests. They are
 * not rejected, because the same declaration is correct in other applications.
 */
final class ProtectionWarnings {

	private static final Logger logger = LoggerFactory.getLogger(ProtectionWarnings.class);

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
					+ " (see docs/guide/async.md)", new MethodDescription(method));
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

}

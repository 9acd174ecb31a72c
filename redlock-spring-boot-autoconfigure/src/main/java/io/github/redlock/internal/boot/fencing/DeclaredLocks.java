/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.LockedBeans;
import io.github.redlock.internal.aop.ResultKind;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.boot.DestructionOrder;
import io.github.redlock.internal.boot.RedlockFactory;
import io.github.redlock.internal.client.Proxies;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The locks that the bean definitions of an application reveal. They decide what the
 * startup prepares and checks. Use an instance once all singletons exist, and before
 * {@link DestructionOrder} makes further beans depend on {@link Redlock}.
 */
public final class DeclaredLocks {

	/** The qualifier that stands for the application's default manager. */
	static final String DEFAULT_MANAGER = "";

	/** The packages whose classes define this library's beans. */
	private static final List<String> OWN_PACKAGES = List.of(RedlockProperties.class.getPackageName(),
			RedlockFactory.class.getPackageName());

	private static final Set<Integer> OPTIONAL_TRANSACTIONS = Set.of(TransactionDefinition.PROPAGATION_SUPPORTS,
			TransactionDefinition.PROPAGATION_NOT_SUPPORTED, TransactionDefinition.PROPAGATION_NEVER);

	private final ConfigurableListableBeanFactory beanFactory;

	private final SingletonSupplier<List<Declaration>> declarations;

	public DeclaredLocks(ConfigurableListableBeanFactory beanFactory, DistributedLockAdvisor advisor) {
		this.beanFactory = beanFactory;
		this.declarations = SingletonSupplier.of(() -> find(advisor));
	}

	private List<Declaration> find(DistributedLockAdvisor advisor) {
		List<Declaration> found = new ArrayList<>();
		TransactionAttributeSource transactions = new AnnotationTransactionAttributeSource(false);
		for (String name : this.beanFactory.getBeanDefinitionNames()) {
			LockedBeans.lockedTypes(this.beanFactory, name).forEach((type) -> {
				for (Method method : LockAnnotations.lockedMethods(type)) {
					TransactionAttribute transaction = transactions.getTransactionAttribute(method, type);
					advisor.attributes(method, type).forEach((lock) -> found.add(new Declaration(lock, transaction)));
				}
			});
		}
		return found;
	}

	public boolean exist() {
		return !this.declarations.obtain().isEmpty() || injectsRedlock();
	}

	/**
	 * Return the qualifiers of the transaction managers that will run under a fenced
	 * lock. A manager that is missed opens its table at its first locked transaction.
	 */
	public Set<String> fencedManagers() {
		Set<String> qualifiers = new HashSet<>();
		fenced().filter((each) -> !each.isReactive()).map(Declaration::qualifier).forEach(qualifiers::add);
		if (injectsRedlock()) {
			qualifiers.add(DEFAULT_MANAGER);
		}
		return qualifiers;
	}

	/**
	 * Return those {@link #fencedManagers} whose transaction a locked method declares.
	 */
	Set<String> declaredManagers() {
		return fenced()
			.filter((each) -> !each.isReactive() && each.transaction != null
					&& !OPTIONAL_TRANSACTIONS.contains(each.transaction.getPropagationBehavior()))
			.map(Declaration::qualifier)
			.collect(Collectors.toSet());
	}

	/** Find a method whose lock is fenced, but is stored in the Reactor context. */
	Optional<MethodDescription> fencedReactiveMethod() {
		return fenced().filter(Declaration::isReactive).map((each) -> each.lock.description()).findFirst();
	}

	private Stream<Declaration> fenced() {
		return this.declarations.obtain().stream().filter(Declaration::isFenced);
	}

	private boolean injectsRedlock() {
		return Stream
			.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beanFactory, Redlock.class, true, false))
			.flatMap((name) -> Stream.of(this.beanFactory.getDependentBeans(name)))
			.anyMatch(this::isApplicationBean);
	}

	/** Return whether a bean is defined outside this library's auto-configurations. */
	private boolean isApplicationBean(String name) {
		if (!this.beanFactory.containsBeanDefinition(name)
				|| !(this.beanFactory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
			return false;
		}
		Method factory = definition.getResolvedFactoryMethod();
		Class<?> origin = (factory != null) ? factory.getDeclaringClass() : this.beanFactory.getType(name, false);
		return origin != null && !OWN_PACKAGES.contains(ClassUtils.getPackageName(origin));
	}

	private record Declaration(DistributedLockAttributes lock, @Nullable TransactionAttribute transaction) {

		/** A method without a transaction of its own can call one that has. */
		boolean isFenced() {
			try {
				return (this.transaction == null || !this.transaction.isReadOnly())
						&& Proxies.findClient(this.lock.redlock().get()).isPresent() && this.lock.isFenced();
			}
			catch (IllegalArgumentException _) {
				// The annotation conflicts with the properties, which the validator
				// explains.
				return false;
			}
		}

		boolean isReactive() {
			return this.lock.kind() == ResultKind.PUBLISHER;
		}

		String qualifier() {
			String qualifier = (this.transaction != null) ? this.transaction.getQualifier() : null;
			return StringUtils.hasText(qualifier) ? qualifier : DEFAULT_MANAGER;
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.internal.aop.LockedBeans;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/**
 * Ensures that beans that use locks are destroyed before the {@link Redlock} beans. This
 * applies to beans with locked methods. It also applies to executors and schedulers,
 * because they may still run queued calls to locked methods during shutdown.
 *
 * @param beanFactory the bean factory
 */
public record DestructionOrder(ConfigurableListableBeanFactory beanFactory) implements SmartInitializingSingleton {

	/**
	 * The types of beans that a {@link Redlock} uses. These beans and their dependencies
	 * must not be destroyed before the {@code Redlock}.
	 */
	private static final List<Class<?>> COLLABORATORS = List.of(RedlockBuilderCustomizer.class, RedlockListener.class);

	/**
	 * Make each bean that uses locks depend on the {@link Redlock} beans of this bean
	 * factory. {@code Redlock} beans in a parent context are ignored, because a parent
	 * context closes after its children.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		Set<String> outliving = new HashSet<>();
		List<String> locks = names(Redlock.class);
		locks.forEach((lock) -> addWithDependencies(lock, outliving));
		COLLABORATORS.forEach((type) -> names(type).forEach((part) -> addWithDependencies(part, outliving)));
		Set<String> users = new LinkedHashSet<>(List.of(LockedBeans.names(this.beanFactory)));
		users.addAll(names(Executor.class));
		users.addAll(names(TaskScheduler.class));
		users.removeAll(outliving);
		locks.forEach((lock) -> users.forEach((user) -> this.beanFactory.registerDependentBean(lock, user)));
	}

	private void addWithDependencies(String name, Set<String> found) {
		if (found.add(name)) {
			for (String dependency : this.beanFactory.getDependenciesForBean(name)) {
				addWithDependencies(dependency, found);
			}
		}
	}

	private List<String> names(Class<?> type) {
		return Arrays.asList(this.beanFactory.getBeanNamesForType(type, true, false));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.transaction.fencing.ManagedDatabase;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;

/**
 * Gives each blocking transaction manager of an application context one
 * {@link TransactionListener}. A manager without that listener commits unfenced, and no
 * single callback of Spring shows all managers, so this class looks for them four times:
 * <ol>
 * <li>{@link #watch} finds the managers that precede the context's own beans, such as
 * those of a parent context.</li>
 * <li>Its post-processor sees each new bean before any other post-processor can wrap it.
 * It also sees the beans that Spring creates before it registers the ordinary
 * post-processors, for example for a {@code TransactionManagementConfigurer}.</li>
 * <li>{@link #postProcessed} moves the listener behind those that other post-processors
 * have added. They may prepare a transaction for its first statement, as with
 * {@code SET LOCAL search_path}, so they must run before the token is stored.</li>
 * <li>{@link #completeStartup} makes up for the third step if a manager has missed it,
 * and restores a listener that the application has replaced with its own.</li>
 * </ol>
 * This class never creates a lazy or scoped bean, whose database may be unavailable. It
 * is thread-safe, because Spring can create beans in the background.
 */
final class TransactionManagers {

	private final BiFunction<PlatformTransactionManager, String, TransactionListener> listeners;

	/** The managers that were found during the startup, by the name of their bean. */
	private final Map<String, Found> beans = new ConcurrentSkipListMap<>();

	/**
	 * The managers of templates and interceptors, by the name of the bean that uses one.
	 */
	private final Map<String, Found> used = new ConcurrentSkipListMap<>();

	/** The names of the manager beans that Spring has not created yet. */
	private final Set<String> awaited = ConcurrentHashMap.newKeySet();

	/** The listeners of the managers that were found during the startup, or awaited. */
	private final Set<TransactionListener> known = ConcurrentHashMap.newKeySet();

	/** Those of the known listeners whose managers are beans, by the bean's name. */
	private final Map<String, TransactionListener> named = new ConcurrentHashMap<>();

	private volatile boolean started;

	/**
	 * Create an instance.
	 * @param listeners creates the listener for a manager and its description
	 */
	TransactionManagers(BiFunction<PlatformTransactionManager, String, TransactionListener> listeners) {
		this.listeners = listeners;
	}

	/** Listen to the existing managers, and to each later one as soon as it exists. */
	void watch(ConfigurableListableBeanFactory beanFactory) {
		this.awaited.addAll(List.of(beanFactory.getBeanNamesForType(PlatformTransactionManager.class, true, false)));
		findInSingletons(beanFactory);
		beanFactory.addBeanPostProcessor(new BeanPostProcessor() {

			@Override
			public Object postProcessAfterInitialization(Object bean, String beanName) {
				findIn(bean, beanName);
				RepositoryQueries.advise(bean, beanName, beanFactory, TransactionManagers.this.named);
				return bean;
			}

		});
	}

	private void findInSingletons(ConfigurableBeanFactory beanFactory) {
		List<ConfigurableBeanFactory> descendants = new ArrayList<>();
		for (BeanFactory each = beanFactory; each instanceof ConfigurableBeanFactory factory; each = factory
			.getParentBeanFactory()) {
			for (String name : factory.getSingletonNames()) {
				// The names include beans that are still being created.
				if (factory.containsSingleton(name)) {
					boolean hidden = descendants.stream().anyMatch((child) -> child.containsLocalBean(name));
					findIn(factory.getSingleton(name), hidden ? name + " (parent context)" : name);
				}
			}
			descendants.add(factory);
		}
	}

	/** Listen to a manager, or to the manager of a template or an interceptor. */
	void findIn(@Nullable Object bean, String beanName) {
		if (bean instanceof PlatformTransactionManager) {
			listenToBean(existingTarget(bean), beanName);
		}
		else if (bean instanceof TransactionOperations || bean instanceof TransactionAspectSupport) {
			Object manager = existingTarget(managerOf(existingTarget(bean)));
			remember(this.used, beanName, listen(manager, describeManagerOf(beanName)));
		}
	}

	private static String describeManagerOf(String beanName) {
		return "the transaction manager of '" + beanName + "'";
	}

	private static @Nullable Object managerOf(@Nullable Object bean) {
		if (bean instanceof TransactionTemplate template) {
			return read(TransactionTemplate.class, "transactionManager", template,
					TransactionTemplate::getTransactionManager);
		}
		return (bean instanceof TransactionAspectSupport interceptor) ? interceptor.getTransactionManager() : null;
	}

	/** Return whether a manager was created without its constructor, as a mock is. */
	private static boolean isMock(Object manager) {
		return manager instanceof AbstractPlatformTransactionManager base
				&& read(AbstractPlatformTransactionManager.class, "transactionExecutionListeners", base,
						AbstractPlatformTransactionManager::getTransactionExecutionListeners) == null;
	}

	/**
	 * Read a property from its field, unless Spring has renamed that field. The bean can
	 * be a mock or a spy, and a call of its getter would fail an application's test that
	 * uses {@code verifyNoInteractions}.
	 */
	private static <T> @Nullable Object read(Class<T> type, String property, T bean,
			Function<T, @Nullable Object> getter) {
		Field field = ReflectionUtils.findField(type, property);
		return (field != null && field.trySetAccessible()) ? ReflectionUtils.getField(field, bean) : getter.apply(bean);
	}

	/**
	 * Return the object behind Spring's proxies, or {@code null} for a lazy or scoped
	 * proxy. Its target is post-processed when it is created.
	 */
	private static @Nullable Object existingTarget(@Nullable Object bean) {
		return (bean instanceof Advised) ? existingTarget(AopProxyUtils.getSingletonTarget(bean)) : bean;
	}

	/** Handle a bean that the application's post-processors have seen. */
	void postProcessed(Object bean, String beanName) {
		if (bean instanceof PlatformTransactionManager && !(bean instanceof ScopedObject)) {
			Found found = listenToBean(Objects.requireNonNullElse(existingTarget(bean), bean), beanName);
			if (found != null) {
				found.moveListenerToEnd();
			}
		}
	}

	private @Nullable Found listenToBean(@Nullable Object bean, String beanName) {
		String name = withoutScope(beanName);
		Found found = listen(bean, "the transaction manager '" + name + "'");
		remember(this.beans, name, found);
		if (found != null && (!this.started || this.awaited.contains(String.valueOf(beanName)))) {
			this.known.add(found.listener);
			this.named.put(String.valueOf(beanName), found.listener);
		}
		this.awaited.remove(String.valueOf(beanName));
		return found;
	}

	private static String withoutScope(String beanName) {
		return ScopedProxyUtils.isScopedTarget(beanName) ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName;
	}

	private void remember(Map<String, Found> managers, String beanName, @Nullable Found found) {
		// A running application can create any number of managers, such as one per
		// tenant.
		if (found != null && !this.started) {
			managers.put(String.valueOf(beanName), found);
			this.known.add(found.listener);
		}
	}

	/**
	 * Return whether a manager can be fenced, as far as that is known. A lazy manager
	 * counts until it exists, and a database until it turns out to be unsupported.
	 */
	boolean mayFence() {
		return !this.awaited.isEmpty() || this.known.stream().anyMatch(TransactionListener::mayFence);
	}

	List<String> fencingObstacles() {
		return this.known.stream().map(TransactionListener::fencingObstacle).filter(Objects::nonNull).toList();
	}

	/** Add a listener to a manager that accepts one, unless it already has its own. */
	private @Nullable Found listen(@Nullable Object bean, String description) {
		if (!(bean instanceof PlatformTransactionManager manager
				&& bean instanceof ConfigurableTransactionManager configurable) || isMock(manager)) {
			return null;
		}
		for (TransactionExecutionListener each : configurable.getTransactionExecutionListeners()) {
			if (each instanceof TransactionListener listener && listener.belongsTo(manager)) {
				return new Found(configurable, listener);
			}
		}
		Found found = new Found(configurable, this.listeners.apply(manager, description));
		found.appendListener();
		return found;
	}

	/**
	 * Complete the search once all singletons exist.
	 * @return for each manager that was found, its name and a supplier of the database in
	 * which it can be fenced. The listeners supply it, because they decide at runtime,
	 * and the beans can be wrappers
	 */
	Map<String, Supplier<@Nullable ManagedDatabase>> completeStartup(ConfigurableListableBeanFactory beanFactory) {
		findInSingletons(beanFactory);
		this.started = true;
		Stream.concat(this.beans.values().stream(), this.used.values().stream())
			.filter((found) -> !found.listener.positioned || !found.hasListener())
			.forEach(Found::moveListenerToEnd);
		Map<String, Found> managers = new TreeMap<>(this.beans);
		this.used.forEach((name, found) -> {
			if (managers.values().stream().noneMatch(found::hasSameManager)) {
				managers.put(describeManagerOf(name), found);
			}
		});
		this.beans.clear();
		this.used.clear();
		Map<String, Supplier<@Nullable ManagedDatabase>> databases = new TreeMap<>();
		managers.forEach((name, found) -> databases.put(name, found::database));
		return databases;
	}

	/** A manager with its listener. */
	private record Found(ConfigurableTransactionManager manager, TransactionListener listener) {

		boolean hasSameManager(Found other) {
			return this.listener.equals(other.listener) || this.manager.equals(other.manager);
		}

		boolean hasListener() {
			return this.manager.getTransactionExecutionListeners()
				.stream()
				.anyMatch(TransactionListener.class::isInstance);
		}

		@Nullable ManagedDatabase database() {
			return hasListener() ? this.listener.database() : null;
		}

		void appendListener() {
			// Copy the listeners, because the existing collection may be unmodifiable.
			List<TransactionExecutionListener> all = new ArrayList<>(this.manager.getTransactionExecutionListeners());
			all.removeIf(TransactionListener.class::isInstance);
			all.add(this.listener);
			this.manager.setTransactionExecutionListeners(all);
		}

		void moveListenerToEnd() {
			appendListener();
			this.listener.positioned = true;
		}

	}

}

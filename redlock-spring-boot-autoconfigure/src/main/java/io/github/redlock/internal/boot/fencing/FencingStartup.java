/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.boot.properties.FencingMode;
import io.github.redlock.internal.boot.properties.FencingSettings;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.transaction.TransactionGuard;
import io.github.redlock.internal.transaction.fencing.FencingObstacle;
import io.github.redlock.internal.transaction.fencing.ManagedDatabase;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * Opens the fencing tables that the application is known to need, so that a mistake fails
 * the deployment instead of a later call. The result goes to a {@link FencingReport}.
 */
public final class FencingStartup implements SmartInitializingSingleton {

	private final TransactionGuard guard;

	private final DeclaredLocks locks;

	private final ConfigurableListableBeanFactory beanFactory;

	private final ManagerBeans beans;

	private final FencingMode mode;

	public FencingStartup(TransactionGuard guard, DeclaredLocks locks, ConfigurableListableBeanFactory beanFactory,
			Environment environment) {
		this.guard = guard;
		this.locks = locks;
		this.beanFactory = beanFactory;
		this.beans = new ManagerBeans(beanFactory);
		this.mode = FencingSettings.mode(environment);
		if (this.mode != FencingMode.DISABLED) {
			// Reject an invalid setting now, even if the table is opened later.
			FencingSettings.read(environment);
		}
	}

	@Override
	public void afterSingletonsInstantiated() {
		Set<String> qualifiers = neededQualifiers();
		createLazyManagers(qualifiers);
		Optional<MethodDescription> reactive = (this.mode != FencingMode.DISABLED && !this.beans.names().isEmpty())
				? this.locks.fencedReactiveMethod() : Optional.empty();
		reactive.ifPresent((_) -> this.beans.createLazyDefault());
		Map<String, Supplier<@Nullable ManagedDatabase>> managers = this.guard.completeStartup(this.beanFactory);
		reactive.ifPresent((method) -> managers.values()
			.stream()
			.map(Supplier::get)
			.filter(Objects::nonNull)
			.forEach((database) -> ReactiveLockCheck.openOrReject(database, method)));
		if (!qualifiers.isEmpty()) {
			openAndReport(managers, qualifiers);
		}
		if (this.guard.mayFence()) {
			FencedClients.connectExisting(this.beanFactory, this.guard);
		}
	}

	private Set<String> neededQualifiers() {
		// A test slice such as @WebMvcTest has no transactions to fence.
		if (this.mode == FencingMode.DISABLED
				|| (this.beans.names().isEmpty() && (this.mode == FencingMode.AUTOMATIC || hasInMemoryLocks()))) {
			return Set.of();
		}
		Set<String> qualifiers = this.locks.fencedManagers();
		if (this.mode == FencingMode.REQUIRED) {
			qualifiers.add(DeclaredLocks.DEFAULT_MANAGER);
		}
		return qualifiers;
	}

	private boolean hasInMemoryLocks() {
		return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beanFactory, InMemoryNodes.class, true,
				false).length > 0;
	}

	private void createLazyManagers(Set<String> qualifiers) {
		if (!qualifiers.contains(DeclaredLocks.DEFAULT_MANAGER)) {
			return;
		}
		if (this.mode == FencingMode.REQUIRED) {
			this.beans.createOneWithDatabase();
		}
		else {
			this.beans.createLazyDefault();
		}
	}

	private void openAndReport(Map<String, Supplier<@Nullable ManagedDatabase>> managers, Set<String> qualifiers) {
		Map<String, ManagedDatabase> databases = new TreeMap<>();
		managers.forEach((name, database) -> databases.computeIfAbsent(name, (_) -> database.get()));
		Map<String, FencingObstacle> delays = new NeededTables(this.locks, this.beans, this.mode).open(databases,
				qualifiers);
		Set<String> names = new TreeSet<>(managers.keySet());
		names.addAll(this.beans.names());
		if (this.mode == FencingMode.REQUIRED) {
			requireFencing(databases.values(), names);
		}
		new FencingReport(managers.keySet(), databases, delays).log(names);
	}

	private static void requireFencing(Collection<ManagedDatabase> databases, Set<String> managers) {
		for (ManagedDatabase database : databases) {
			FencingObstacle unsupported = database.unsupported();
			if (unsupported != null) {
				throw unsupported;
			}
		}
		// The context that first sees a shared manager can have disabled its fencing.
		if (databases.stream().allMatch((database) -> database.unfencedReason() != null)) {
			throw noFencedManager(managers);
		}
	}

	private static RedlockConfigurationException noFencedManager(Set<String> names) {
		return new RedlockConfigurationException(
				FencingSettings.ENABLED + " is true, but there is no JDBC or JPA transaction manager that can be fenced"
						+ (names.isEmpty() ? "." : " among " + names + "."),
				"Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa. Declare Spring's own manager as a bean, also"
						+ " if you decorate it, and do not set SYNCHRONIZATION_NEVER. If several application contexts share"
						+ " that manager, set the property in all of them. The fencing table does not support JTA or R2DBC,"
						+ " so remove the property if you use those.");
	}

}

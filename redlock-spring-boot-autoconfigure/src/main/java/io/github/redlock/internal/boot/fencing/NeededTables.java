/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.github.redlock.internal.boot.properties.FencingMode;
import io.github.redlock.internal.transaction.fencing.FencingObstacle;
import io.github.redlock.internal.transaction.fencing.ManagedDatabase;

import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.transaction.PlatformTransactionManager;

/** Opens the fencing tables of those databases that locked transactions will use. */
record NeededTables(DeclaredLocks locks, ManagerBeans managers, FencingMode mode) {

	/**
	 * Open the tables of the managers with the given qualifiers, and of other managers on
	 * the same data sources.
	 * @return the obstacles that may end by themselves, by manager
	 */
	Map<String, FencingObstacle> open(Map<String, ManagedDatabase> databases, Set<String> qualifiers) {
		Predicate<ManagedDatabase> needed = usedBy(qualifiers, databases, () -> defaultDataSource(databases));
		Map<String, FencingObstacle> delays = new HashMap<>();
		List<String> names = new ArrayList<>(databases.keySet());
		// Only a JPA manager knows the schema of the entities.
		names.sort(Comparator.comparing((name) -> !Objects.requireNonNull(databases.get(name)).hasEntities()));
		for (String name : names) {
			ManagedDatabase database = Objects.requireNonNull(databases.get(name));
			try {
				if (needed.test(database)) {
					database.open();
				}
			}
			catch (FencingObstacle ex) {
				if (ex.kind() == FencingObstacle.Kind.PERMANENT) {
					throw ex;
				}
				delays.put(name, ex);
			}
		}
		if (!delays.isEmpty()) {
			Predicate<ManagedDatabase> declared = usedBy(this.locks.declaredManagers(), databases,
					() -> (this.managers.names().size() > 1) ? dataSourceOfDefaultManager()
							: defaultDataSource(databases));
			databases.values().stream().filter(declared).forEach(ManagedDatabase::expectUse);
		}
		return delays;
	}

	/** Match the databases of some managers, and others on the same data sources. */
	private Predicate<ManagedDatabase> usedBy(Set<String> qualifiers, Map<String, ManagedDatabase> databases,
			Supplier<List<DataSource>> byDefault) {
		List<DataSource> used = new ArrayList<>();
		if (qualifiers.contains(DeclaredLocks.DEFAULT_MANAGER)) {
			used.addAll(byDefault.get());
		}
		databases.forEach((name, database) -> {
			if (BeanFactoryAnnotationUtils.isQualifierMatch(qualifiers::contains, name, this.managers.beanFactory())) {
				used.add(database.dataSource());
			}
		});
		// A proxy of JavaMelody 2.6.0 is not equal to itself, so List.contains() would
		// miss it.
		return (database) -> used.stream().anyMatch((each) -> Objects.equals(each, database.dataSource()));
	}

	/** Return the only data source, or else that of the default manager, if any. */
	private List<DataSource> defaultDataSource(Map<String, ManagedDatabase> databases) {
		List<DataSource> all = databases.values().stream().map(ManagedDatabase::dataSource).distinct().toList();
		return (all.size() <= 1) ? all : dataSourceOfDefaultManager();
	}

	private List<DataSource> dataSourceOfDefaultManager() {
		DataSource preferred = (this.managers.obtainDefault() instanceof PlatformTransactionManager manager
				&& (this.mode == FencingMode.REQUIRED || !(manager instanceof ScopedObject)))
						? ManagedDatabase.dataSourceOf(manager) : null;
		return (preferred != null) ? List.of(preferred) : List.of();
	}

}

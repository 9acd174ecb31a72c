/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.List;
import java.util.Map;

import ch.qos.logback.classic.Level;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.SharedCacheMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the startup warnings about database libraries that can lose updates. */
class UnprotectedStacksIT {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private static List<String> warnings(ApplicationContextRunner runner) {
		return LogCapture.during("io.github.redlock.autoconfigure.UnprotectedStacks", Level.WARN,
				() -> runner.run((context) -> assertThat(context).hasNotFailed()));
	}

	@Test
	void warnsOnlyIfBeanUsesDsTransactional() {
		assertThat(warnings(this.runner)).isEmpty();
		assertThat(warnings(this.runner.withBean("orders", Orders.class))).singleElement()
			.asString()
			.contains("[orders]", "@DSTransactional");
	}

	@ParameterizedTest
	@CsvSource({ "true, UNSPECIFIED, true, 1", "true, NONE, true, 0", "true, UNSPECIFIED, false, 0",
			"false, UNSPECIFIED, true, 0" })
	void warnsOnlyIfSharedCacheOfEclipseLinkIsUsedWithFencingTable(boolean table, SharedCacheMode mode, String shared,
			int expected) {
		try (DatabaseServer database = DatabaseServer.h2()) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(database.jdbc().getDataSource());
			factory.setJpaVendorAdapter(new EclipseLinkJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of());
			factory.setSharedCacheMode(mode);
			factory
				.setJpaPropertyMap(Map.of("eclipselink.weaving", "false", "eclipselink.cache.shared.default", shared));
			assertThat(warnings(this.runner.withBean(LocalContainerEntityManagerFactoryBean.class, () -> factory)
				.withPropertyValues("redlock.fencing.jdbc.enabled=" + table))).hasSize(expected);
		}
	}

	static class Orders {

		@DSTransactional
		public void pay() {
		}

	}

}

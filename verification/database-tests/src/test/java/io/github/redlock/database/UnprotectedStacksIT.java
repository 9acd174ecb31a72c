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
import io.github.redlock.support.LogCapture;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.SharedCacheMode;
import jakarta.persistence.Version;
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

/** Tests the startup checks of database libraries that can lose updates. */
class UnprotectedStacksIT {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private static List<String> warnings(ApplicationContextRunner runner) {
		return LogCapture.during("io.github.redlock.internal.boot.diagnostics.UnprotectedStacks", Level.WARN,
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
	@CsvSource({ "UNSPECIFIED, false, shared cache contains", "NONE, true, open-in-view=false" })
	void refusesEclipseLinkIfEntityWithoutVersionCanBeOutdated(SharedCacheMode mode, boolean openInView,
			String reason) {
		ApplicationContextRunner runner = eclipseLink(Unversioned.class, mode, openInView);
		assertThat(DefaultApplications.startupFailure(runner.withBean(WiringIT.Shop.class))).contains(reason,
				"$Unversioned", "@Version");
		assertStarts(runner);
		assertStarts(runner.withBean(WiringIT.Shop.class)
			.withPropertyValues("redlock.transactions.detect-stale-reads=false"));
	}

	@Test
	void acceptsEclipseLinkIfEachEntityHasVersionOrIsNeverOutdated() {
		assertStarts(eclipseLink(Versioned.class, SharedCacheMode.UNSPECIFIED, true).withBean(WiringIT.Shop.class));
		assertStarts(eclipseLink(Unversioned.class, SharedCacheMode.NONE, false).withBean(WiringIT.Shop.class));
		assertStarts(eclipseLink(Uncached.class, SharedCacheMode.UNSPECIFIED, false).withBean(WiringIT.Shop.class));
	}

	private static void assertStarts(ApplicationContextRunner runner) {
		runner.run((context) -> assertThat(context).hasNotFailed());
	}

	private ApplicationContextRunner eclipseLink(Class<?> entity, SharedCacheMode mode, boolean openInView) {
		return this.runner.withBean(LocalContainerEntityManagerFactoryBean.class, () -> {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(DefaultApplications.embeddedDatabase());
			factory.setJpaVendorAdapter(new EclipseLinkJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(entity.getName()));
			factory.setSharedCacheMode(mode);
			factory.setJpaPropertyMap(Map.of("eclipselink.weaving", "false"));
			return factory;
		}).withBean(openInView ? "openEntityManagerInViewInterceptor" : "other", Object.class);
	}

	@Entity(name = "unversioned")
	static class Unversioned {

		@Id
		long id;

	}

	@Entity(name = "uncached")
	@Cacheable(false)
	static class Uncached {

		@Id
		long id;

	}

	@Entity(name = "versioned")
	static class Versioned {

		@Id
		long id;

		@Version
		long version;

	}

	static class Orders {

		@DSTransactional
		public void pay() {
		}

	}

}

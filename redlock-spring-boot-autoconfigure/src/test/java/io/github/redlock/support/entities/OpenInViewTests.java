/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.entities;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.engine.spi.ManagedEntity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Compares what generated programs read and store with and without open-in-view, after a
 * rival has changed their row. The system properties {@code views.seed} and
 * {@code views.count} select other programs.
 */
class OpenInViewTests {

	private static final long SEED = Long.getLong("views.seed", 1);

	/** The number of programs for each mapping. */
	private static final int COUNT = Integer.getInteger("views.count", 30);

	@ParameterizedTest(name = "enhanced = {0}")
	@ValueSource(booleans = { false, true })
	void lockedCodeSeesSameDataAsWithoutOpenInViewOrFails(boolean enhanced) {
		ClassLoader loader = enhanced ? new EnhancingLoader(Mappings.class.getName()) : Mappings.class.getClassLoader();
		new ApplicationContextRunner().withClassLoader(loader)
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withUserConfiguration(Application.class)
			.run((context) -> {
				Requests requests = new Requests(context);
				Random random = new Random(SEED);
				for (Class<?> type : Mappings.ROWS) {
					Class<?> mapping = loader.loadClass(type.getName());
					assertThat(ManagedEntity.class.isAssignableFrom(mapping)).isEqualTo(enhanced);
					for (int i = 0; i < COUNT; i++) {
						compare(Program.generate(mapping, random), requests);
					}
				}
			});
	}

	private static void compare(Program program, Requests requests) {
		List<String> outcome = new ArrayList<>();
		Throwable failure = catchThrowable(() -> outcome.addAll(requests.withView(program)));
		if (program.conflicts() || (failure != null && !program.succeeds())) {
			assertThat(failure).as("%s, which gave %s", program, outcome)
				.isInstanceOf(OptimisticLockingFailureException.class)
				.hasMessageContaining("was loaded before the lock");
		}
		else {
			assertThat(failure).as("%s", program).doesNotThrowAnyException();
			assertThat(outcome).as("%s", program).containsExactlyElementsOf(requests.withoutView(program));
		}
	}

	@EnableTransactionManagement
	@Import(Requests.Service.class)
	static class Application {

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

		@Bean
		LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(dataSource);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Stream.of(Mappings.class.getClasses())
				.filter((type) -> type.isAnnotationPresent(Entity.class))
				.map(Class::getName)
				.sorted()
				.toArray(String[]::new)));
			factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only", "hibernate.generate_statistics",
					true, "hibernate.session.events.log", false, "hibernate.cache.region.factory_class",
					MapCache.class.getName()));
			return factory;
		}

		@Bean
		JpaTransactionManager transactionManager(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

	}

}

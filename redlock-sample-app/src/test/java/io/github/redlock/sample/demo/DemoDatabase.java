/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import javax.sql.DataSource;

import io.github.redlock.sample.ShowRepository;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/**
 * The repositories of the demo on a new database. Has no {@code @Configuration}, so that
 * the application's scan ignores it.
 */
@EnableTransactionManagement
@Import({ SaleRepository.class, DemoRepository.class, ShowRepository.class })
class DemoDatabase {

	static AnnotationConfigApplicationContext start() {
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		TestPropertyValues.of("sample.demo.enabled=true").applyTo(context);
		context.register(DemoDatabase.class);
		context.refresh();
		return context;
	}

	static void setLastSeen(ApplicationContext context, String instance, int secondsAgo) {
		context.getBean(JdbcClient.class)
			.sql("UPDATE demo_instance SET last_seen = DATEADD(SECOND, ?, CURRENT_TIMESTAMP) WHERE id = ?")
			.params(-secondsAgo, instance)
			.update();
	}

	@Bean
	EmbeddedDatabase dataSource() {
		return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
			.generateUniqueName(true)
			.addScripts("schema.sql", "demo.sql")
			.build();
	}

	@Bean
	JdbcClient jdbcClient(DataSource dataSource) {
		return JdbcClient.create(dataSource);
	}

	@Bean
	JdbcTransactionManager transactionManager(DataSource dataSource) {
		return new JdbcTransactionManager(dataSource);
	}

}

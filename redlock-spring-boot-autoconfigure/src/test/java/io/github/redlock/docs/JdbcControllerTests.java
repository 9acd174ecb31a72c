/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.List;

import com.example.stock.StockController;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.EnableTransactionManagement;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs a locked, transactional controller against an H2 database. */
@SpringJUnitConfig
@AutoConfigureRedlock
class JdbcControllerTests {

	@Test
	void sellsInFencedTransaction(@Autowired StockController controller, @Autowired JdbcTemplate jdbc) {
		jdbc.execute("CREATE TABLE product (id BIGINT PRIMARY KEY, quantity INT NOT NULL)");
		jdbc.execute("INSERT INTO product VALUES (1, 10000)");
		assertThat(List.of(controller.sell(1), controller.sell(1))).containsExactly(9999, 9998);
		assertThat(jdbc.queryForList("SELECT token FROM redlock_fence", Long.class)).hasSize(1);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement(proxyTargetClass = true)
	@Import(StockController.class)
	static class DatabaseConfiguration {

		@Bean
		EmbeddedDatabase database() {
			return new EmbeddedDatabaseBuilder().generateUniqueName(true).setType(EmbeddedDatabaseType.H2).build();
		}

		@Bean
		JdbcTemplate jdbcTemplate(EmbeddedDatabase database) {
			return new JdbcTemplate(database);
		}

		@Bean
		DataSourceTransactionManager transactionManager(EmbeddedDatabase database) {
			return new DataSourceTransactionManager(database);
		}

	}

}

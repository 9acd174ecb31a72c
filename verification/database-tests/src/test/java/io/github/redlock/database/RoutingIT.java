/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.Map;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.CurrentLock;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Tests the fencing table with a database for each tenant, and with lazy connections. */
@Tag("long")
class RoutingIT {

	private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

	}

	abstract static class Contract extends AbstractDatabaseContract {

		private DatabaseServer tenantDatabase;

		private JdbcTemplate tenant;

		@Override
		SpringApplicationBuilder application() {
			this.tenantDatabase = startDatabase();
			this.tenant = this.tenantDatabase.jdbc();
			this.tenant.batchUpdate("CREATE TABLE item (id BIGINT PRIMARY KEY, sold BIGINT NOT NULL)",
					"CREATE TABLE redlock_fence (resource_key VARCHAR(64) PRIMARY KEY, token BIGINT, version BIGINT)");
			return application(new LazyConnectionDataSourceProxy(routing())).properties(WITHOUT_JPA,
					"redlock.fencing.jdbc.routed-before-transaction=true");
		}

		private SpringApplicationBuilder application(DataSource dataSource) {
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.initializers((context) -> ((GenericApplicationContext) context).registerBean(DataSource.class,
						() -> dataSource));
		}

		private DataSource routing() {
			AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {

				@Override
				protected Object determineCurrentLookupKey() {
					return TransactionSynchronizationManager.isCurrentTransactionReadOnly() ? "other" : TENANT.get();
				}

			};
			routing.setTargetDataSources(Map.of("other", this.tenant.getDataSource()));
			routing.setDefaultTargetDataSource(this.admin.getDataSource());
			routing.afterPropertiesSet();
			return routing;
		}

		@BeforeEach
		void resetTenant() {
			this.tenant.batchUpdate("DELETE FROM redlock_fence", "DELETE FROM item", "INSERT INTO item VALUES (1, 10)");
		}

		@AfterAll
		void stopTenant() {
			if (this.tenantDatabase != null) {
				this.tenantDatabase.close();
			}
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private static void asTenant(Runnable work) {
			TENANT.set("other");
			try {
				work.run();
			}
			finally {
				TENANT.remove();
			}
		}

		private void assertFencedSaleOfTenant() {
			assertThat(sold()).isZero();
			assertThat(this.tenant.queryForObject("SELECT sold FROM item", Long.class)).isEqualTo(11);
			assertThat(this.tenant.queryForList("SELECT * FROM redlock_fence")).hasSize(1);
		}

		private void assertRefused(SpringApplicationBuilder application) {
			assertThatRuntimeException()
				.isThrownBy(() -> run(application.properties("logging.level.org.springframework.boot=off")))
				.withStackTraceContaining("redlock.fencing.jdbc.routed-before-transaction=true");
		}

		@Test
		void refusesLazyRoutingWithoutConfirmation() {
			assertRefused(application(new LazyConnectionDataSourceProxy(routing())).properties(WITHOUT_JPA));
			assertRefused(application(routing()).properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=none",
					"spring.jpa.properties.hibernate.connection.provider_disables_autocommit=true"));
		}

		@Test
		void refusesEagerRoutingWithoutConfirmation() {
			assertRefused(application(routing()).properties(WITHOUT_JPA));
		}

		@Test
		void needsNoConfirmationForLazyPool() {
			try (HikariDataSource pool = new HikariDataSource()) {
				pool.setDataSource(this.admin.getDataSource());
				run(application(new LazyConnectionDataSourceProxy(pool)).properties(WITHOUT_JPA)).close();
			}
		}

		@Test
		void fencesInDatabaseThatIsChosenBeforeTransaction() {
			asTenant(() -> stock().locked(stock()::sell));
			assertFencedSaleOfTenant();
		}

		@Test
		void methodCanFenceExplicitlyAfterChoosingTenant() {
			stock().exempt(() -> asTenant(() -> {
				CurrentLock.get().fenceTransaction();
				stock().sell();
			}));
			assertFencedSaleOfTenant();
		}

		@Test
		void innerTransactionOfAnotherTenantLocksItsOwnRow() {
			stock().locked(() -> asTenant(() -> stock().newTransaction(stock()::sell)));
			assertFencedSaleOfTenant();
		}

		@Test
		void lockInsideTransactionDoesNotFixRouteUnlessItIsFenced() {
			LogCapture.during(() -> stock().transaction(() -> stock().exempt(() -> asTenant(stock()::sell))));
			assertThat(sold()).isZero();
		}

		@Test
		void readOnlyTransactionUsesReplica() {
			stock().readOnly(() -> assertThat(stock().read()).isEqualTo(10));
			stock().locked(() -> assertThat(stock().read()).isZero());
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	class MySql extends Contract implements OnDatabase.MySql {

	}

}

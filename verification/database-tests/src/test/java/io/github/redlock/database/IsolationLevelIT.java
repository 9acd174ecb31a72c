/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.util.List;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests fencing with an isolation level that Spring has not set. */
@Tag("long")
class IsolationLevelIT {

	abstract static class Contract extends AbstractFencingContract {

		private ConfigurableApplicationContext startAt(String level, String... properties) {
			return run(application().properties(properties)
				.properties("spring.datasource.hikari.connection-init-sql=SET SESSION TRANSACTION ISOLATION LEVEL "
						+ level));
		}

		@Test
		void cleanupKeepsLevelOfPooledConnection() {
			try (ConfigurableApplicationContext other = startAt("SERIALIZABLE",
					"spring.datasource.hikari.maximum-pool-size=1")) {
				assertThat(other.getBean(JdbcTemplate.class).queryForList("SHOW VARIABLES LIKE 't%_isolation'"))
					.isNotEmpty()
					.allSatisfy((variable) -> assertThat(variable).containsValue("SERIALIZABLE"));
			}
		}

		@Test
		void rejectsStaleSnapshotAlthoughDriverHasCachedAnotherLevel() {
			this.admin.execute("SET GLOBAL TRANSACTION ISOLATION LEVEL READ COMMITTED");
			try (ConfigurableApplicationContext other = startAt("REPEATABLE READ",
					"spring.datasource.hikari.data-source-properties.useLocalSessionState=true")) {
				assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> sellAfterRival(other.getBean(Stock.class)));
				assertThat(sold()).isOne();
			}
			finally {
				this.admin.execute("SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ");
			}
		}

		@Test
		void acceptsLateLockAtReadCommitted() {
			try (ConfigurableApplicationContext other = startAt("READ COMMITTED")) {
				sellAfterRival(other.getBean(Stock.class));
				assertThat(sold()).isEqualTo(2);
			}
		}

		private void setLevel(int level) {
			this.context.getBean(JdbcTemplate.class).execute((ConnectionCallback<Object>) (connection) -> {
				connection.setTransactionIsolation(level);
				return null;
			});
		}

		/** Count a sale on top of another, which only {@code READ COMMITTED} shows. */
		private void sellAtReadCommitted() {
			setLevel(Connection.TRANSACTION_READ_COMMITTED);
			stock().read();
			this.admin.update("UPDATE item SET sold = sold + 1");
			stock().sell();
		}

		@Test
		void rejectsLevelThatIsSetOnConnectionAfterToken() {
			stock().transaction(this::sellAtReadCommitted);
			assertThat(sold()).isEqualTo(2);
			Runnable locked = () -> stock().locked(this::sellAtReadCommitted);
			for (Runnable call : List.<Runnable>of(locked, () -> stock().transaction(locked))) {
				assertThatIllegalStateException().isThrownBy(call::run)
					.withMessageContaining("@Transactional(isolation");
			}
		}

		@Test
		void acceptsLevelThatIsDeclaredOrSetBeforeToken() {
			stock().lockedWithoutTransaction(
					() -> transaction(TransactionDefinition.PROPAGATION_REQUIRED, Connection.TRANSACTION_READ_COMMITTED)
						.executeWithoutResult((_) -> sellAtReadCommitted()));
			stock().transaction(() -> {
				setLevel(Connection.TRANSACTION_READ_COMMITTED);
				stock().locked(this::sellAtReadCommitted);
				setLevel(Connection.TRANSACTION_REPEATABLE_READ);
			});
			assertThat(sold()).isEqualTo(4);
		}

		private void sellAfterRival(Stock stock) {
			stock.transaction(() -> {
				stock.read();
				inBackground(this::sellAsRival).join();
				stock.locked(stock::sell);
			});
		}

	}

	@Nested
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	class MySql extends Contract implements OnDatabase.MySql {

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_DEFAULT;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

/**
 * Provokes the failures whose message has advice for a lock that protects no data, and
 * then follows that advice. {@link EndedLeaseIT} does that for a lease.
 */
class NoDataAdviceIT {

	private static final LockOptions DEFAULTS = LockOptions.builder().build();

	private static final LockOptions NO_DATA = LockOptions.builder()
		.fenced(false)
		.releaseAfterTransaction(false)
		.build();

	abstract static class Contract extends AbstractFencingContract {

		int snapshotIsolation() {
			return TransactionDefinition.ISOLATION_REPEATABLE_READ;
		}

		@Test
		void handleCanBeReleasedInsideTransaction() {
			assertAdviceHelps((options) -> this.redlock.acquire("item", options).close());
		}

		@Test
		void laterCallCanAddResources() {
			assertAdviceHelps((options) -> {
				this.redlock.run("item", options, (lock) -> stock().read());
				this.redlock.run(List.of("item", "report"), NO_DATA, (lock) -> stock().read());
			});
		}

		@Test
		void lockCanOutliveInnerTransaction() {
			assertAdviceHelps((options) -> {
				Lock lock = this.redlock.getLock("item", options);
				stock().newTransaction(lock::lock);
				lock.unlock();
			});
		}

		@Test
		void lockCanFollowOutdatedSnapshot() {
			sellAsRival();
			assertAdviceHelps("An outdated snapshot", (options) -> {
				outdateSnapshot();
				this.redlock.run("item", options, (lock) -> stock().read());
			});
		}

		@Test
		void workAfterOutdatedSnapshotCanCommitByItself() {
			sellAsRival();
			Runnable sale = () -> this.redlock.run("item", (lock) -> stock().transaction(stock()::sell));
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> inTransaction(() -> {
				outdateSnapshot();
				sale.run();
			})).withMessageContaining("An outdated snapshot");
			assertThat(sold()).isEqualTo(2);
			inTransaction(() -> {
				outdateSnapshot();
				transaction(PROPAGATION_NOT_SUPPORTED, ISOLATION_DEFAULT).executeWithoutResult((status) -> sale.run());
			});
			assertThat(sold()).isEqualTo(4);
		}

		private void outdateSnapshot() {
			stock().read();
			inBackground(this::sellAsRival).join();
		}

		private void assertAdviceHelps(Consumer<LockOptions> work) {
			assertAdviceHelps(LockClaim.NO_DATA_ADVICE, work);
		}

		private void assertAdviceHelps(String advice, Consumer<LockOptions> work) {
			assertThatRuntimeException().isThrownBy(() -> inTransaction(() -> work.accept(DEFAULTS)))
				.withMessageContaining(advice);
			assertThat(LogCapture.during(() -> inTransaction(() -> work.accept(NO_DATA)))).isEmpty();
			assertThat(audit()).containsExactly("committed");
		}

		private void inTransaction(Runnable work) {
			transaction(PROPAGATION_REQUIRED, snapshotIsolation()).executeWithoutResult((status) -> {
				work.run();
				this.context.getBean(JdbcTemplate.class).update("INSERT INTO audit VALUES ('committed')");
			});
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

		@Override
		int snapshotIsolation() {
			return TransactionDefinition.ISOLATION_SERIALIZABLE;
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}

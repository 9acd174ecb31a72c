/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockStatus.HolderState;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.explorer.Database;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Tests an application that sets no fencing property. */
class AutomaticFencingIT {

	static class Cache {

		@DistributedLock(key = "item", waitTime = 0, onContention = LockFailurePolicy.PROCEED)
		@Transactional
		public void refresh(Runnable body) {
			body.run();
		}

	}

	abstract static class Contract extends AbstractFencingContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class, Cache.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_JPA);
		}

		@Test
		void successorWaitsForHolderWhoseKeyWasLostAfterItsRead() throws Exception {
			// The wait for a row that is only being inserted cannot be observed on H2.
			sellAsRival();
			FutureTask<Void> sale = new FutureTask<>(this::sellAsRival, null);
			Thread successor = new Thread(sale);
			stock().locked(() -> {
				long sold = stock().read();
				this.redis.flushAll();
				successor.start();
				await().until(() -> sale.isDone() || waitsForRow(successor));
				stock().write(sold + 1);
			});
			sale.get();
			assertThat(sold()).isEqualTo(3);
		}

		private boolean waitsForRow(Thread thread) {
			Database kind = Database.valueOf(this.database.url().split(":", -1)[1].toUpperCase(Locale.ROOT));
			return kind.countRowWaits(this.admin, List.of(thread)) > 0;
		}

		@Test
		void rejectsJobWhoseSuccessorHasCommitted() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().job(() -> {
				long sold = stock().read();
				this.redis.flushAll();
				inBackground(this::sellAsRival).join();
				stock().transaction(() -> stock().write(sold + 10));
			})).withMessageContainingAll("another application", "redlock.key-prefix");
			assertThat(sold()).isOne();
		}

		@Test
		void lockInsideTransactionThatHasReadLosesNoUpdate() {
			Throwable failure = catchThrowable(() -> stock().transaction(() -> {
				stock().read();
				inBackground(this::sellAsRival).join();
				stock().locked(stock()::sell);
			}));
			boolean snapshot = this.database.url().matches("jdbc:(mysql|mariadb):.*");
			assertThat(failure instanceof OptimisticLockingFailureException).isEqualTo(snapshot);
			assertThat(sold()).isEqualTo(snapshot ? 1 : 2);
		}

		@Test
		void transactionsFailAfterLeaseHasEndedUntilItIsUnlocked() {
			DistributedReentrantLock lock = this.redlock.getLock("item");
			lock.lock(300, TimeUnit.MILLISECONDS);
			try {
				await().until(() -> this.redlock.status().held().isEmpty());
				assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().transaction(stock()::sell));
			}
			finally {
				assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
			}
			stock().transaction(stock()::sell);
			assertThat(sold()).isOne();
		}

		@Test
		void lockThatHasExceededMaxHoldIsNotReplacedByNestedCall() {
			Duration brief = Duration.ofMillis(300);
			Lock lock = this.redlock.getLock("item", LockOptions.builder().ttl(brief).maxHold(brief).build());
			lock.lock();
			try {
				await().until(() -> this.redlock.status().held().getFirst().state() == HolderState.LOST);
				assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().locked(stock()::sell));
			}
			finally {
				assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
			}
			assertThat(sold()).isZero();
		}

		@Test
		void proceedingCallRunsBesideHolder() {
			Cache cache = this.context.getBean(Cache.class);
			stock().locked(() -> inBackground(() -> cache.refresh(stock()::sell)).join());
			assertThat(sold()).isOne();
		}

		@Test
		void lockThatEndsBeforeItsTransactionDoesNotBlockNextHolder() {
			LockOptions early = LockOptions.builder().releaseAfterTransaction(false).build();
			stock().transaction(() -> {
				this.redlock.run("item", early, LockHandle::ensureValid);
				assertThat(inBackground(this::sellAsRival)).succeedsWithin(Duration.ofSeconds(20));
			});
			assertThat(sold()).isOne();
		}

		@Test
		void namesRemedyIfTableWasDropped() {
			this.admin.execute("ALTER TABLE redlock_fence RENAME TO gone");
			try {
				assertThatExceptionOfType(DataAccessResourceFailureException.class)
					.isThrownBy(() -> stock().locked(stock()::sell))
					.withMessageContainingAll("is missing", "Add this table to your migrations: CREATE TABLE");
			}
			finally {
				this.admin.execute("ALTER TABLE gone RENAME TO redlock_fence");
			}
			stock().locked(stock()::sell);
			assertThat(sold()).isOne();
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}

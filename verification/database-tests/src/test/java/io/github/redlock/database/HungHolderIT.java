/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.HolderState;
import io.github.redlock.RedlockStatus.WaitTarget;
import io.github.redlock.support.DatabaseServer;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.TransientDataAccessException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Tests what an operator sees of lost locks, and follows Troubleshooting. */
class HungHolderIT {

	abstract static class Contract extends AbstractFencingContract {

		private static final LockOptions VICTIM = WAIT.toBuilder().ttl(Duration.ofSeconds(3)).build();

		private MeterRegistry meters() {
			return this.context.getBean(MeterRegistry.class);
		}

		private double sum(String counter) {
			return meters().find(counter).counters().stream().mapToDouble(Counter::count).sum();
		}

		private String product() {
			return this.database.url().split(":", -1)[1];
		}

		private void hang(CompletableFuture<Void> hung, CompletableFuture<Void> resume) {
			stock().sell();
			lose(CurrentLock.get());
			hung.complete(null);
			resume.join();
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void leadsFromFailedCallToHungHolder(boolean rowExists) throws IOException {
			if (rowExists) {
				sellAsRival();
			}
			CompletableFuture<Void> hung = new CompletableFuture<>();
			CompletableFuture<Void> resume = new CompletableFuture<>();
			CompletableFuture<Void> holder = inBackground(() -> stock().locked(() -> hang(hung, resume)));
			try {
				assertThat(hung).succeedsWithin(TIMEOUT);
				String key = keyOfFailedCall();
				assertThat(this.redlock.status().held()).singleElement()
					.satisfies((lock) -> assertThat(lock.state()).isEqualTo(HolderState.LOST));
				assertThat(meters().get("redlock.held.age").tag("name", "Stock.locked").gauge().value()).isPositive();
				if (!product().equals("h2")) {
					endSession(key, rowExists);
					sellAsRival();
					assertThat(sold()).isEqualTo(rowExists ? 3 : 2);
				}
			}
			finally {
				resume.complete(null);
				assertThat(holder).failsWithin(TIMEOUT);
			}
		}

		private String keyOfFailedCall() {
			CompletableFuture<Void> victim = inBackground(
					() -> this.rival.run("item", VICTIM, (_) -> stock().transaction(stock()::sell)));
			awaitVictim();
			Throwable failure = catchThrowable(victim::join).getCause();
			assertThat(failure).isInstanceOf(TransientDataAccessException.class)
				.hasMessageContaining("The lock is free, but calls time out");
			assertThat(failure.getMessage().contains("gap lock")).isEqualTo(product().startsWith("m"));
			assertThat(failure.getMessage().contains("pg_")).isEqualTo(product().equals("postgresql"));
			assertThat(this.rival.status().waiting()).isEmpty();
			return Pattern.compile("resource_key '(\\w+)'")
				.matcher(failure.getMessage())
				.results()
				.findAny()
				.orElseThrow()
				.group(1);
		}

		private void awaitVictim() {
			await().untilAsserted(() -> {
				RedlockStatus status = this.rival.status();
				assertThat(status.waiting()).extracting("target").containsExactly(WaitTarget.FENCING_ROW);
				assertThat(status.held()).isEmpty();
			});
		}

		/**
		 * Run the documented statements, with a waiting call only if the page asks for
		 * one.
		 */
		private void endSession(String key, boolean rowExists) throws IOException {
			String[] sql = new ClassPathResource("blocking-session/" + product() + ".sql")
				.getContentAsString(StandardCharsets.UTF_8)
				.replace("KEY", key)
				.split(";", -1);
			boolean needsVictim = product().equals("mariadb") || (product().equals("postgresql") && !rowExists);
			CompletableFuture<Void> victim = needsVictim ? inBackground(this::sellAsRival) : null;
			// InnoDB refreshes its list of transactions only after 100ms without a
			// reader.
			List<Long> sessions = await().pollInterval(Duration.ofMillis(200))
				.until(() -> this.admin.query(sql[0], (row, _) -> row.getLong(1)), (found) -> !found.isEmpty());
			assertThat(sessions).hasSize(1);
			this.admin.execute(sql[1].replace("SESSION", sessions.getFirst().toString()));
			assertThat((victim != null) ? victim : inBackground(this::sellAsRival)).succeedsWithin(TIMEOUT);
		}

		@Test
		void showsLostHandleWhileItsTransactionIsOpen() {
			LockHandle lock = this.redlock.acquire("item");
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().transaction(() -> {
				lock.fenceTransaction();
				lose(lock);
				assertThat(this.redlock.status().held()).extracting("state").containsExactly(HolderState.LOST);
				lock.ensureValid();
			}));
			assertThat(this.redlock.status().held()).isEmpty();
		}

		@Test
		void countsLossAsUnprotectedUnlessWorkIsOneFencedTransaction() {
			Runnable loss = () -> lose(CurrentLock.get());
			assertUnprotectedLosses(0, () -> stock().locked(loss));
			assertUnprotectedLosses(0, () -> stock().transaction(() -> stock().lockedWithoutTransaction(loss)));
			assertUnprotectedLosses(1, () -> stock().lockedWithoutTransaction(() -> stock().locked(loss)));
			assertUnprotectedLosses(1, () -> stock().exempt(loss));
			assertUnprotectedLosses(1, () -> stock().readOnly(() -> stock().locked(loss)));
			assertUnprotectedLosses(1, () -> stock().readOnly(loss));
			assertUnprotectedLosses(1, () -> stock().job(loss));
			assertUnprotectedLosses(1, () -> stock().transaction(() -> this.redlock.run("item",
					WAIT.toBuilder().releaseAfterTransaction(false).build(), (_) -> loss.run())));
		}

		private void assertUnprotectedLosses(int expected, Runnable call) {
			double lost = sum("redlock.lost");
			double unprotected = sum("redlock.lost.unprotected");
			assertThatExceptionOfType(LockLostException.class).isThrownBy(call::run);
			await().untilAsserted(() -> {
				assertThat(sum("redlock.lost")).isEqualTo(lost + 1);
				assertThat(sum("redlock.lost.unprotected")).isEqualTo(unprotected + expected);
			});
		}

		@Test
		void recordsDocumentedMetersOfObservation() {
			stock().locked(stock()::sell);
			try (LockHandle _ = this.rival.acquire("item")) {
				assertThatExceptionOfType(LockContentionException.class)
					.isThrownBy(() -> stock().lockedWithoutWaiting(stock()::sell));
			}
			assertThat(meters().get("redlock.section")
				.tags("outcome", "held", "error", "LockContentionException")
				.timer()
				.count()).isOne();
			assertThat(meters().getMeters()).extracting((meter) -> meter.getId().getName())
				.contains("redlock.section.attempt", "redlock.section.acquired", "redlock.section.held");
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
	class MySql extends Contract {

		@Override
		public DatabaseServer startDatabase() {
			return DatabaseServer.mysqlWithPerformanceSchema();
		}

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

}

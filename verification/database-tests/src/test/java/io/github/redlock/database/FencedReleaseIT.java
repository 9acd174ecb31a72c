/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientPauseMode;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests how a fenced lock ends: its release after the commit, a late loss, and its
 * expiry.
 */
class FencedReleaseIT {

	abstract static class Contract extends AbstractFencingContract {

		@ParameterizedTest(name = "inside a transaction: {0}")
		@ValueSource(booleans = { false, true })
		void fencedCommitReturnsBeforeItsReleaseAndNextCallGetsTheLock(boolean late) {
			CompletableFuture<Optional<LockHandle>> next;
			try (Jedis server = this.redis.server(0).connect()) {
				Runnable call = () -> stock().locked(() -> pause(server));
				if (late) {
					stock().transaction(call);
				}
				else {
					call.run();
				}
				assertThat(server.exists("redlock:item")).isTrue();
				next = this.redlock.tryAcquireAsync(List.of("item"), LockOptions.defaults());
				server.clientUnpause();
			}
			assertThat(next.join().orElseThrow().release()).isTrue();
		}

		@Test
		void otherCallsWaitForTheirRelease() {
			// The heartbeat of a second client would also count as a blocked client.
			this.rival.close();
			List<Consumer<Runnable>> calls = List.of(stock()::lockedWithoutWaiting, stock()::partlyFenced,
					stock()::exempt, stock()::readOnly, stock()::lockedWithoutTransaction,
					(body) -> stock().lockedWithoutTransaction(() -> stock().locked(body)),
					(body) -> stock().transaction(() -> stock().lockedWithoutWaiting(body)),
					(body) -> stock().transaction(() -> stock().exempt(body)),
					(body) -> catchIllegalStateException(() -> stock().transaction(() -> {
						stock().locked(body);
						throw new IllegalStateException("Rolled back");
					})));
			try (Jedis server = this.redis.server(0).connect(); Jedis observer = this.redis.server(0).connect()) {
				for (Consumer<Runnable> call : calls) {
					CompletableFuture<Void> result = inBackground(() -> call.accept(() -> pause(server)));
					await().until(() -> observer.info("clients").contains("blocked_clients:1") && this.redlock.status()
						.held()
						.stream()
						.anyMatch((lock) -> lock.remainingValidity().isZero()));
					assertThat(result).isNotDone();
					observer.clientUnpause();
					result.join();
				}
			}
		}

		@Test
		void fencedCommitWaitsForItsReleaseIfAsyncReleaseIsFalse() {
			try (ConfigurableApplicationContext other = run(application().properties("redlock.async-release=false"));
					Jedis server = this.redis.server(0).connect()) {
				CompletableFuture<Void> result = inBackground(() -> other.getBean(Stock.class).locked(() -> {
					stock().sell();
					pause(server);
				}));
				await().until(() -> sold() == 1);
				try {
					assertThat(result).failsWithin(Duration.ofMillis(300)).withThrowableOfType(TimeoutException.class);
				}
				finally {
					server.clientUnpause();
				}
				result.join();
				assertThat(server.exists("redlock:item")).isFalse();
			}
		}

		@Test
		void shutdownSendsTheReleaseOfFencedCommit() {
			try (ConfigurableApplicationContext other = run(application())) {
				other.getBean(Stock.class).locked(stock()::read);
			}
			try (Jedis server = this.redis.server(0).connect()) {
				assertThat(server.exists("redlock:item")).isFalse();
			}
		}

		private static void pause(Jedis server) {
			server.clientPause(TIMEOUT.toMillis(), ClientPauseMode.WRITE);
		}

		@Test
		void fencedCommitSucceedsAlthoughItsLockWasLost() {
			CompletableFuture<CompletionStage<LockLostException>> loss = new CompletableFuture<>();
			assertThat(LogCapture.during(() -> {
				stock().locked(() -> {
					loss.complete(CurrentLock.get().lost());
					sellAndLoseKeys();
				});
				noLockRemains();
			})).singleElement().asString().contains("Lost the lock on [item]");
			assertThat(loss.join()).succeedsWithin(TIMEOUT);
			stock().lockedUntil(this::sellAndLoseKeys, CompletableFuture.completedFuture(null)).join();
			stock().transaction(() -> stock().locked(this::sellAndLoseKeys));
			assertThat(sold()).isEqualTo(3);
		}

		@Test
		void lossFailsCallIfFencedCommitWasNotAllOfItsWork() {
			Lock lock = this.redlock.getLock("item");
			List<Runnable> calls = List.of(() -> stock().exempt(this::sellAndLoseKeys),
					() -> stock().partlyFenced(this::sellAndLoseKeys),
					() -> stock().lockedWithoutTransaction(() -> stock().transaction(this::sellAndLoseKeys)),
					() -> stock().lockedWithoutTransaction(() -> stock().locked(this::sellAndLoseKeys)),
					() -> this.redlock.run("item", (handle) -> stock().transaction(this::sellAndLoseKeys)), () -> {
						try (LockHandle handle = this.redlock.acquire("item")) {
							stock().transaction(() -> {
								handle.fenceTransaction();
								sellAndLoseKeys();
							});
						}
					}, () -> {
						lock.lock();
						stock().transaction(() -> {
							sellAndLoseKeys();
							lock.unlock();
						});
					});
			calls.forEach((call) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(call::run)
				.matches((ex) -> !ex.isRolledBack()));
			assertThat(sold()).isEqualTo(calls.size());
		}

		@Test
		void lossFailsFutureThatOutlastsFencedCommit() {
			CompletableFuture<Void> work = new CompletableFuture<>();
			CompletableFuture<Void> call = stock().lockedUntil(this::sellAndLoseKeys, work);
			await().until(() -> work.getNumberOfDependents() > 0);
			work.complete(null);
			assertThat(call).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(LockLostException.class);
		}

		private void sellAndLoseKeys() {
			stock().sell();
			this.redis.flushAll();
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void expiredLockStopsItsThreadUntilItIsUnlocked(boolean renewed) {
			Lock lock = expire(renewed ? LockOptions.builder().maxHold(Duration.ofMillis(600))
					: LockOptions.builder().autoExtend(false));
			inBackground(this::sellAsRival).join();
			Runnable write = () -> stock().transaction(() -> stock().write(100));
			for (Runnable refused : List.of(write, lock::lock, () -> stock().locked(stock()::sell), write)) {
				assertThatExceptionOfType(LockLostException.class).isThrownBy(refused::run)
					.withMessageContainingAll("expired without being unlocked", "holdAtLeast");
			}
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
			stock().locked(stock()::sell);
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void expiredLockIsForgottenIfItIsNotFenced() {
			expire(LockOptions.builder().autoExtend(false).fenced(false));
			stock().transaction(stock()::sell);
			stock().locked(stock()::sell);
			assertThat(sold()).isEqualTo(2);
		}

		private DistributedReentrantLock expire(LockOptions.Builder options) {
			DistributedReentrantLock lock = this.redlock.getLock("item", options.ttl(Duration.ofMillis(500)).build());
			lock.lock();
			LockHandle handle = CurrentLock.get();
			assertThat(handle.lost()).succeedsWithin(TIMEOUT);
			return lock;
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

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.SafeToRetry;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Tests {@link SafeToRetry} against what each failed call has left in the database. */
class SafeToRetryIT {

	abstract static class Contract extends AbstractItemContract {

		private static final LockOptions NO_WAIT = LockOptions.builder().waitTime(Duration.ZERO).build();

		private Redlock rival;

		private LockHandle busy;

		@Override
		SpringApplicationBuilder application() {
			return super.application().sources(Retries.class);
		}

		@BeforeEach
		void startRival() {
			this.rival = newRival();
			this.busy = this.rival.acquire("busy");
		}

		@AfterEach
		void stopRival() {
			this.busy.release();
			this.rival.close();
		}

		private void sell() {
			stock().sell();
		}

		private void commitSale() {
			stock().newTransaction(this::sell);
		}

		private void sellAsRival() {
			inBackground(() -> this.rival.run("item", (_) -> commitSale())).join();
		}

		private void lockBusy() {
			this.redlock.run("busy", NO_WAIT, (_) -> sell());
		}

		private void loseLock() {
			CurrentLock.get().resources().forEach(this.rival::forceRelease);
			assertThatExceptionOfType(LockLostException.class).isThrownBy(CurrentLock.get()::extend);
		}

		private static Runnable both(Runnable first, Runnable second) {
			return () -> {
				first.run();
				second.run();
			};
		}

		private void assertSafe(Class<? extends Throwable> type, Runnable call) {
			long before = sold();
			Throwable failure = catchThrowable(call::run);
			assertThat(failure).isInstanceOf(type).matches(SafeToRetry::after, "is safe to retry");
			assertThat(SafeToRetry.after(new IllegalStateException(new Exception(failure)))).isTrue();
			assertThat(sold()).isEqualTo(before);
		}

		private void assertUnsafeAfterSale(Class<? extends Throwable> type, Runnable call) {
			long before = sold();
			assertThat(catchThrowable(call::run)).isInstanceOf(type)
				.matches((ex) -> !SafeToRetry.after(ex), "is unsafe");
			assertThat(sold()).isEqualTo(before + 1);
		}

		@Test
		void permitsRetryOfUnavailableLock() {
			assertSafe(LockContentionException.class, this::lockBusy);
			assertSafe(LockContentionException.class, () -> this.redlock.acquire("busy", NO_WAIT).close());
			assertSafe(LockContentionException.class, () -> stock().lockedWithoutTransaction(this::lockBusy));
			assertSafe(LockContentionException.class, () -> stock().locked(both(this::sell, this::lockBusy)));
			assertSafe(LockContentionException.class, () -> stock().transaction(both(this::sell, this::lockBusy)));
			assertSafe(CompletionException.class,
					() -> this.redlock.usingAsync("busy", NO_WAIT, CompletableFuture::completedFuture).join());
		}

		@Test
		void forbidsRetryOfNestedLockAfterCommit() {
			Runnable work = both(this::commitSale, this::lockBusy);
			assertUnsafeAfterSale(LockContentionException.class, () -> stock().lockedWithoutTransaction(work));
			assertUnsafeAfterSale(LockContentionException.class, () -> stock().locked(work));
			assertUnsafeAfterSale(LockContentionException.class, () -> stock().transaction(work));
			assertUnsafeAfterSale(LockContentionException.class, () -> underLockObject(work));
			assertUnsafeAfterSale(LockContentionException.class, () -> stock()
				.lockedWithoutTransaction(both(() -> CurrentLock.unguarded(this::commitSale), this::lockBusy)));
			assertUnsafeAfterSale(LockContentionException.class, () -> service().withoutLock(work));
			assertUnsafeAfterSale(LockContentionException.class, () -> service().proceeding(work));
			assertUnsafeAfterSale(IllegalStateException.class, () -> service().fallingBack(this::commitSale));
			assertUnsafeAfterSale(CompletionException.class, () -> service().fallingBackLater(this::commitSale).join());
			assertUnsafeAfterSale(LockContentionException.class, () -> service().reactive(this::commitSale).block());
		}

		@Test
		void forbidsRetryIfOtherThreadMayHaveCommitted() {
			Runnable work = both(this::commitSale, this::lockBusy);
			assertUnsafeAfterSale(CompletionException.class,
					() -> stock().lockedWithoutTransaction(() -> inBackground(work).join()));
			assertUnsafeAfterSale(CompletionException.class,
					() -> this.redlock.usingAsync("item", (_) -> inBackground(work)).join());
			assertUnsafeAfterSale(LockContentionException.class, () -> this.redlock.run("item", (lock) -> {
				inBackground(() -> stock().transaction(both(lock::fenceTransaction, this::sell))).join();
				lockBusy();
			}));
		}

		@Test
		void forbidsRetryOfAsynchronousCallAfterCommitOfItsCaller() {
			Runnable acquisition = () -> this.redlock.acquireAsync("busy", NO_WAIT).join();
			assertUnsafeAfterSale(CompletionException.class,
					() -> underLockObject(both(this::commitSale, acquisition)));
			assertUnsafeAfterSale(CompletionException.class,
					() -> stock().transaction(both(this::commitSale, () -> service().freeAndBusy().join())));
			assertSafe(CompletionException.class, () -> stock().transaction(() -> service().freeAndBusy().join()));
			assertUnsafeAfterSale(LockContentionException.class,
					() -> service().inPipeline(both(this::commitSale, this::lockBusy)).block());
		}

		@Test
		void forbidsRetryWhileOpenSessionHasChangesOfFailedCall() {
			Runnable work = both(() -> item().sold++, this::lockBusy);
			for (Runnable call : List.<Runnable>of(() -> stock().lockedWithoutTransaction(work),
					() -> underLockObject(work))) {
				inView(() -> assertThat(catchThrowable(call::run)).isInstanceOf(LockContentionException.class)
					.matches((ex) -> !SafeToRetry.after(ex)));
			}
			inView(() -> {
				item();
				assertSafe(LockContentionException.class, this::lockBusy);
				assertSafe(LockContentionException.class, () -> stock().locked(work));
				assertSafe(LockContentionException.class,
						() -> stock().lockedWithoutTransaction(() -> stock().transaction(work)));
			});
		}

		@Test
		void forbidsRetryWithEntityThatRollbackHasDetached() {
			inView(() -> {
				assertSafe(LockContentionException.class, () -> service().with("busy", item(), this::loseLock));
				assertThat(catchThrowable(() -> service().with("item", item(), this::loseLock)))
					.isInstanceOf(LockLostException.class)
					.matches((ex) -> !SafeToRetry.after(ex));
				assertSafe(LockLostException.class, () -> service().with("item", 1L, this::loseLock));
				assertSafe(LockLostException.class,
						() -> service().with("order", 1L, () -> service().with("item", item(), this::loseLock)));
			});
		}

		@Test
		void forbidsRetryIfTransactionCommitsDespiteFailure() {
			assertUnsafeAfterSale(RuntimeException.class, () -> {
				AtomicReference<Throwable> failure = new AtomicReference<>();
				stock().locked(both(this::sell, () -> failure.set(catchThrowable(this::lockBusy))));
				throw new IllegalStateException(failure.get());
			});
		}

		@Test
		void forbidsRetryInsideTransactionThatHasWritesOfFailedCall() {
			stock().transaction(() -> {
				assertThat(SafeToRetry.after(catchThrowable(this::lockBusy))).isTrue();
				assertThat(SafeToRetry.after(catchThrowable(() -> stock().lockedInNewTransaction(this::lockBusy))))
					.isTrue();
				assertThat(catchThrowable(() -> stock().lockedWithoutTransaction(both(this::sell, this::lockBusy))))
					.isInstanceOf(LockContentionException.class)
					.matches((ex) -> !SafeToRetry.after(ex));
			});
			assertThat(sold()).isOne();
		}

		@Test
		void permitsRetryOfLossOnlyIfNothingHasCommitted() {
			Runnable lostSale = () -> stock().transaction(both(this::sell, this::loseLock));
			assertSafe(LockLostException.class, () -> stock().locked(lostSale));
			assertSafe(LockLostException.class, () -> stock().lockedWithoutTransaction(lostSale));
			assertSafe(LockLostException.class, () -> underLockObject(lostSale));
			assertUnsafeAfterSale(LockLostException.class, () -> stock().locked(both(this::commitSale, lostSale)));
			assertUnsafeAfterSale(LockLostException.class, () -> underLockObject(both(this::commitSale, lostSale)));
			assertUnsafeAfterSale(LockLostException.class,
					() -> underLockObject(both(() -> CurrentLock.unguarded(this::commitSale), lostSale)));
			assertUnsafeAfterSale(LockLostException.class,
					() -> stock().transaction(both(this::commitSale, () -> stock().locked(this::loseLock))));
			assertUnsafeAfterSale(LockLostException.class,
					() -> stock().lockedWithoutTransaction(both(this::commitSale, this::loseLock)));
		}

		@Test
		void forbidsRetryUnderLostLock() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().lockedWithoutTransaction(() -> {
				loseLock();
				assertThat(catchThrowable(this::commitSale)).isInstanceOf(LockLostException.class)
					.matches((ex) -> !SafeToRetry.after(ex));
			}));
		}

		@Test
		void permitsRetryOfOutdatedEntity() {
			Throwable failure = catchThrowable(() -> transaction(
					(template) -> template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED), () -> {
						item();
						this.admin.update("UPDATE item SET sold = 5");
						stock().locked(() -> item().sold++);
					}));
			assertThat(failure).isInstanceOf(OptimisticLockingFailureException.class).matches(SafeToRetry::after);
			assertThat(sold()).isEqualTo(5);
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void permitsRetryOfOutdatedSnapshotUnlessCallItselfHasOutdatedIt(boolean itself) {
			sellAsRival();
			int isolation = this.database.url().contains("h2") ? TransactionDefinition.ISOLATION_SERIALIZABLE
					: TransactionDefinition.ISOLATION_REPEATABLE_READ;
			Throwable failure = catchThrowable(
					() -> transaction((template) -> template.setIsolationLevel(isolation), () -> {
						stock().read();
						if (itself) {
							stock().lockedInNewTransaction(this::sell);
						}
						else {
							sellAsRival();
						}
						stock().locked(stock()::read);
					}));
			assertThat(failure).isInstanceOf(OptimisticLockingFailureException.class).hasMessageContaining("snapshot");
			assertThat(SafeToRetry.after(failure)).isEqualTo(!itself);
		}

		@Test
		void permitsRetryOfTimeoutAtFencingRowExceptUnderHandle() throws SQLException {
			sellAsRival();
			LockOptions options = WAIT.withTtl(Duration.ofSeconds(1)).toBuilder().autoExtend(true).build();
			try (Connection former = this.admin.getDataSource().getConnection()) {
				former.setAutoCommit(false);
				former.createStatement().executeUpdate("UPDATE redlock_fence SET version = version + 1");
				assertSafe(TransientDataAccessException.class,
						() -> this.redlock.run("item", options, (_) -> commitSale()));
				assertUnsafeAfterSale(TransientDataAccessException.class, () -> {
					try (LockHandle lock = this.redlock.acquire("item", options)) {
						commitSale();
						stock().transaction(lock::fenceTransaction);
					}
				});
				former.rollback();
			}
		}

		@Test
		void forbidsRetryOfOtherFailures() {
			RuntimeException cycle = new OptimisticLockingFailureException("Thrown by the application");
			cycle.initCause(new IllegalStateException(cycle));
			assertThat(catchThrowable(() -> stock().lockedWithoutTransaction(() -> {
				throw cycle;
			}))).isSameAs(cycle);
			assertThat(SafeToRetry.after(cycle)).isFalse();
		}

		@Test
		void doesNotHashExceptionOfApplication() {
			UnhashableException failure = new UnhashableException();
			assertThat(catchThrowable(() -> stock().lockedWithoutTransaction(() -> {
				throw failure;
			}))).isSameAs(failure);
		}

		@Test
		void throttleDoesNotForbidRetriesOfLaterRequests() {
			DistributedReentrantLock throttle = this.redlock.getLock("throttle",
					LockOptions.builder().fenced(false).releaseAfterTransaction(false).build());
			throttle.lock(1, TimeUnit.MINUTES);
			try {
				commitSale();
				assertSafe(LockContentionException.class, this::lockBusy);
			}
			finally {
				throttle.unlock();
			}
		}

		@Test
		void retriesItemOfJobThatHasCommittedEarlierItems() {
			AtomicInteger attempts = new AtomicInteger();
			this.redlock.run("job", (_) -> {
				commitSale();
				assertThat(SafeToRetry.after(catchThrowable(this::lockBusy))).isFalse();
				service().retried(() -> {
					sell();
					if (attempts.incrementAndGet() < 3) {
						lockBusy();
					}
				});
			});
			assertThat(attempts).hasValue(3);
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void doesNotRetryMethodThatHasCommitted() {
			assertUnsafeAfterSale(LockContentionException.class,
					() -> service().retried(both(this::commitSale, this::lockBusy)));
		}

		/**
		 * Each call sells once, in one of several forms, and is repeated while that is
		 * safe. A failure at a random point deletes all keys or meets a busy lock.
		 */
		@Test
		void retriesNeitherLoseNorDoubleUpdates() {
			long seed = Long.getLong("seed", 186);
			AtomicInteger retries = new AtomicInteger();
			AtomicInteger unsafe = new AtomicInteger();
			LogCapture.during(() -> IntStream.range(0, 4).mapToObj((thread) -> inBackground(() -> {
				Random random = new Random(seed * 4 + thread);
				for (int i = 0; i < 25; i++) {
					Runnable call = randomCall(random, thread + ":" + i);
					Throwable failure;
					while ((failure = catchThrowable(call::run)) != null && SafeToRetry.after(failure)) {
						assertThat(audit()).as("seed %s", seed).doesNotContain(thread + ":" + i);
						retries.incrementAndGet();
					}
					if (failure != null) {
						assertThat(failure).isInstanceOfAny(RedlockException.class, TransientDataAccessException.class);
						unsafe.incrementAndGet();
					}
					else {
						assertThat(audit()).contains(thread + ":" + i);
					}
				}
			})).toList().forEach(CompletableFuture::join));
			assertThat(audit()).as("seed %s", seed).doesNotHaveDuplicates().hasSize((int) sold());
			assertThat(sold()).isBetween(100L - unsafe.get(), 100L);
			assertThat(retries).hasPositiveValue();
			assertThat(unsafe).hasPositiveValue();
		}

		private Runnable randomCall(Random random, String id) {
			Runnable fault = () -> {
				int draw = random.nextInt(10);
				if (draw == 0) {
					this.rival.forceRelease("item");
				}
				else if (draw == 1) {
					lockBusy();
				}
			};
			Runnable sale = both(both(fault, this::sell),
					both(() -> jdbc().update("INSERT INTO audit VALUES (?)", id), fault));
			Runnable facade = both(fault, both(() -> stock().transaction(sale), fault));
			return switch (random.nextInt(4)) {
				case 0 -> () -> stock().locked(sale);
				case 1 -> () -> stock().lockedWithoutTransaction(facade);
				case 2 -> () -> underLockObject(facade);
				default -> () -> stock().transaction(both(() -> stock().lockedInNewTransaction(sale), fault));
			};
		}

		private void underLockObject(Runnable work) {
			Lock lock = this.redlock.getLock("item");
			lock.lock();
			try {
				work.run();
			}
			finally {
				lock.unlock();
			}
		}

		private Calls service() {
			return this.context.getBean(Calls.class);
		}

	}

	static final class UnhashableException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		@Override
		@SuppressWarnings("ThrowableEqualsHashCode") // As Lombok and Kotlin do.
		public int hashCode() {
			throw new AssertionError("An entity's hash code can need a session");
		}

	}

	@EnableResilientMethods(proxyTargetClass = true)
	@Import(Calls.class)
	static class Retries {

	}

	static class Calls {

		@Retryable(predicate = SafeToRetry.class, delay = 1)
		@DistributedLock("item")
		@Transactional
		public void retried(Runnable body) {
			body.run();
		}

		@DistributedLock("another")
		@DistributedLock(key = "busy", waitTimeString = "10ms")
		public CompletableFuture<String> freeAndBusy() {
			throw new AssertionError("The lock is busy");
		}

		@DistributedLock(key = "item", fenced = false)
		public Mono<String> inPipeline(Runnable body) {
			return Mono.fromRunnable(body);
		}

		@DistributedLock(key = "#key", waitTimeString = "1s")
		@Transactional
		public void with(String key, Object argument, Runnable body) {
			body.run();
		}

		@DistributedLock(key = "item", condition = "false")
		public void withoutLock(Runnable body) {
			body.run();
		}

		@DistributedLock(key = "busy", waitTime = 0, onContention = LockFailurePolicy.PROCEED)
		public void proceeding(Runnable body) {
			body.run();
		}

		@DistributedLock(key = "busy", waitTime = 0, fallback = "fallback")
		public void fallingBack(Runnable body) {
			throw new AssertionError("The lock is busy");
		}

		@DistributedLock(key = "busy", waitTime = 0, fallback = "failedFuture")
		public CompletableFuture<String> fallingBackLater(Runnable body) {
			throw new AssertionError("The lock is busy");
		}

		CompletableFuture<String> failedFuture(Runnable body, LockContentionException failure) {
			body.run();
			return CompletableFuture.failedFuture(failure);
		}

		@DistributedLock(key = "busy", waitTime = 0, fenced = false, fallback = "failedMono")
		public Mono<String> reactive(Runnable body) {
			throw new AssertionError("The lock is busy");
		}

		Mono<String> failedMono(Runnable body, LockContentionException failure) {
			body.run();
			return Mono.error(failure);
		}

		void fallback(Runnable body, LockContentionException failure) {
			body.run();
			throw new IllegalStateException(failure);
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
	class MySql extends Contract implements OnDatabase.MySql {

	}

}

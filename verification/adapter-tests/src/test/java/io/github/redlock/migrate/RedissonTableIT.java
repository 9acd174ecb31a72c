/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.NameMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Runs each row of the table in the Redisson migration guide with both libraries. */
@Tag("long")
class RedissonTableIT {

	private static final Duration WATCHDOG = Duration.ofMillis(1500);

	private static final LockOptions NO_WAIT = LockOptions.builder().waitTime(Duration.ZERO).build();

	/** Lets a transaction commit after a handle was released inside it. */
	private static final LockOptions NOT_KEPT = NO_WAIT.toBuilder().releaseAfterTransaction(false).build();

	private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "first");

	private static RedisServer server;

	private static RedissonClient redisson;

	private static Redlock redlock;

	@BeforeAll
	static void start() {
		server = new RedisServer().permit("+@all", "~*", "&*");
		redisson = RedissonIT.redisson(server,
				(config) -> config.setLockWatchdogTimeout(WATCHDOG.toMillis()).setNameMapper(new NameMapper() {

					@Override
					public String map(String name) {
						return name.equals("mapped") ? TENANT.get() + ":" + name : name;
					}

					@Override
					public String unmap(String name) {
						return name;
					}

				}));
		redlock = Redlock.builder().node("redis://127.0.0.1:" + server.port()).ttl(WATCHDOG).build();
	}

	@AfterAll
	static void stop() {
		redlock.close();
		redisson.shutdown();
		server.close();
	}

	private static Predicate<Runnable> call(Callable<Boolean> acquire, Runnable release) {
		return (work) -> {
			boolean acquired = Assertions.assertDoesNotThrow(acquire::call);
			if (acquired) {
				work.run();
				release.run();
			}
			return acquired;
		};
	}

	private static Predicate<Runnable> call(Lock lock) {
		return call(lock::tryLock, lock::unlock);
	}

	private static Predicate<Runnable> callWithHandle(Supplier<Optional<LockHandle>> acquire) {
		return (work) -> acquire.get().map((handle) -> {
			work.run();
			return handle.release();
		}).orElse(false);
	}

	private static boolean runTogether(Runnable work) {
		try {
			redlock.run(List.of("from", "to"), NO_WAIT, (lock) -> work.run());
			return true;
		}
		catch (LockContentionException ex) {
			return false;
		}
	}

	static Stream<Arguments> locks() {
		RLock oldLease = redisson.getLock("lease");
		DistributedReentrantLock lease = redlock.getLock("lease");
		Predicate<Runnable> together = RedissonTableIT::runTogether;
		return Stream.of(arguments("getLock", call(redisson.getLock("a")), call(redlock.getLock("a"))),
				arguments("getFairLock", call(redisson.getFairLock("fair")), call(redlock.getLock("fair"))),
				arguments("a lease", call(() -> oldLease.tryLock(0, 60, TimeUnit.SECONDS), oldLease::unlock),
						call(() -> lease.tryLock(0, 60, TimeUnit.SECONDS), lease::unlock)),
				arguments("a write lock", call(redisson.getReadWriteLock("w").writeLock()),
						call(redlock.getReadWriteLock("w").writeLock())),
				arguments("getFencedLock", call(redisson.getFencedLock("fenced")), call(redlock.getLock("fenced"))),
				arguments("getMultiLock", call(redisson.getMultiLock(redisson.getLock("from"), redisson.getLock("to"))),
						together));
	}

	@ParameterizedTest(name = "{0}")
	@MethodSource("locks")
	void lockDiffersOnlyInsideTransaction(String row, Predicate<Runnable> before, Predicate<Runnable> after) {
		Behavior expected = new Behavior(true, true, false);
		assertThat(Behavior.of(before)).isEqualTo(expected);
		assertThat(Behavior.of(after)).isEqualTo(expected.kept());
	}

	@Test
	void readLocksBehaveTheSame() {
		assertThat(Behavior.of(call(redlock.getReadWriteLock("r").readLock())))
			.isEqualTo(Behavior.of(call(redisson.getReadWriteLock("r").readLock())));
	}

	@Test
	void semaphoresBehaveTheSame() {
		RSemaphore plain = redisson.getSemaphore("plain");
		plain.trySetPermits(1);
		RPermitExpirableSemaphore expirable = redisson.getPermitExpirableSemaphore("expirable");
		expirable.trySetPermits(1);
		assertThat(Behavior.of(callWithHandle(redlock.getSemaphore("permits", 1, NOT_KEPT)::tryAcquire)))
			.isEqualTo(Behavior.of(call(plain::tryAcquire, plain::release)))
			.isEqualTo(Behavior.of((work) -> Optional.ofNullable(expirable.tryAcquire()).map((permit) -> {
				work.run();
				return expirable.tryRelease(permit);
			}).orElse(false)));
	}

	@Test
	void asynchronousHandleIsNotReentrant() {
		RLock lock = redisson.getLock("async");
		assertThat(Behavior.of(call(() -> lock.tryLockAsync().get(), lock::unlock)))
			.isEqualTo(new Behavior(true, true, false));
		assertThat(Behavior.of(callWithHandle(() -> redlock.tryAcquireAsync(List.of("async"), NOT_KEPT).join())))
			.isEqualTo(new Behavior(true, false, false));
	}

	@Test
	void bothCountHoldsAndEndThemWithTheLease() {
		RLock before = redisson.getLock("count");
		DistributedReentrantLock after = redlock.getLock("count");
		for (int i = 0; i < 2; i++) {
			before.lock(2, TimeUnit.SECONDS);
			after.lock(2, TimeUnit.SECONDS);
		}
		assertThat(after.getHoldCount()).isEqualTo(before.getHoldCount()).isEqualTo(2);
		await().pollInSameThread().until(() -> before.getHoldCount() == 0 && after.getHoldCount() == 0);
	}

	@Test
	void throttleAlsoRejectsItsOwnThread() {
		Predicate<Runnable> before = call(() -> redisson.getLock("throttle").tryLock(0, 60, TimeUnit.SECONDS),
				Thread::yield);
		Predicate<Runnable> after = call(
				redlock.getLock("throttle", LockOptions.builder().holdAtLeast(Duration.ofMinutes(1)).build()));
		for (Predicate<Runnable> throttle : List.of(before, after)) {
			assertThat(throttle.test(Thread::yield)).isTrue();
			assertThat(Behavior.elsewhere(() -> throttle.test(Thread::yield))).isFalse();
			assertThat(throttle.test(Thread::yield)).isEqualTo(throttle == before);
		}
	}

	@Test
	void tokensIncreaseButOnlyRedissonChangesThemOnReentry() {
		RFencedLock before = redisson.getFencedLock("token");
		long first = before.lockAndGetToken();
		assertThat(before.lockAndGetToken()).isGreaterThan(first);
		before.forceUnlock();
		long outer = redlock.using("token", (lock) -> {
			assertThat(redlock.using("token", LockHandle::fencingToken)).isEqualTo(lock.fencingToken());
			return lock.fencingToken();
		});
		assertThat(redlock.using("token", LockHandle::fencingToken)).isGreaterThan(outer);
	}

	@Test
	void bothRenewInspectAndForceTheRelease() {
		RLock before = redisson.getLock("renewed");
		before.lock();
		LockHandle after = redlock.acquire("renewed", LockOptions.builder().autoExtend(true).build());
		await().during(WATCHDOG.multipliedBy(2))
			.until(() -> before.isLocked() && redlock.inspect("renewed").isPresent());
		assertThat(before.remainTimeToLive()).isBetween(1L, WATCHDOG.toMillis());
		assertThat(after.remainingValidity()).isPositive().isLessThan(WATCHDOG);
		assertThat(redlock.forceRelease("renewed")).isEqualTo(before.forceUnlock()).isTrue();
		assertThat(redlock.inspect("renewed").isPresent()).isEqualTo(before.isLocked()).isFalse();
	}

	@Test
	void tenantsDoNotShareLock() {
		for (Supplier<Lock> locks : List.<Supplier<Lock>>of(() -> redisson.getLock("mapped"),
				() -> redlock.getLock(TENANT.get() + ":mapped"))) {
			for (String tenant : List.of("first", "second")) {
				assertThat(Behavior.during(call(locks.get()), () -> Behavior.elsewhere(() -> {
					TENANT.set(tenant);
					return call(locks.get()).test(Thread::yield);
				}))).isEqualTo(tenant.equals("second"));
			}
		}
	}

}

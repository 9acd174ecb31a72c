package io.github.redlock.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.testing.RedisServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Verifies the examples in the Redisson migration guide. */
class RedissonIT extends AbstractMigrationIT {

	private static RedisServer server;

	@BeforeAll
	static void startRedisson() {
		server = new RedisServer().permit("+@all", "~*", "&*");
	}

	@AfterAll
	static void stopRedisson() {
		server.close();
	}

	private static RedissonClient redisson() {
		Config config = new Config();
		config.useSingleServer().setAddress("redis://127.0.0.1:" + server.port()).setConnectionMinimumIdleSize(1);
		return Redisson.create(config);
	}

	/**
	 * Covers both steps of a rolling migration. First, instances that use the old lock
	 * run alongside instances that acquire both locks. Then, instances that acquire both
	 * locks run alongside instances that use only the new lock.
	 */
	@Test
	void preservesMutualExclusionDuringRollingMigration() throws Exception {
		RedissonClient redisson = redisson();
		try {
			Lock both = new BothLocks(redisson.getLock("a"), instance().getLock("a"));
			assertMutualExclusion(redisson.getLock("a"), both);
			assertMutualExclusion(instance().getLock("a"), both);
		}
		finally {
			redisson.shutdown();
		}
	}

	@Test
	void combinedLockAcquiresBothLocksOrNeither() throws Exception {
		RedissonClient redisson = redisson();
		try {
			RLock old = redisson.getLock("b");
			Redlock redlock = instance();
			Lock both = new BothLocks(old, redlock.getLock("b"));
			LockHandle otherHolder = instance().acquire("b", Duration.ofSeconds(30));
			assertThat(both.tryLock()).isFalse();
			assertThat(both.tryLock(10, TimeUnit.MILLISECONDS)).isFalse();
			assertThat(old.isLocked()).isFalse();
			otherHolder.release();
			both.lockInterruptibly();
			assertThat(old.isLocked()).isTrue();
			assertThat(CurrentLock.get().resources()).containsExactly("b");
			both.unlock();
			assertThat(old.isLocked()).isFalse();
			assertThat(CurrentLock.find()).isEmpty();
		}
		finally {
			redisson.shutdown();
		}
	}

	/** Verifies the behavior that the migration guide describes for Redisson. */
	@Test
	void redissonUnlockThrowsWhenLockWasLost() {
		RedissonClient redisson = redisson();
		try {
			RLock lock = redisson.getLock("c");
			lock.lock();
			redisson.getKeys().delete("c");
			assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
		}
		finally {
			redisson.shutdown();
		}
	}

	private final List<String> payments = new ArrayList<>();

	private void pay(long token) {
		this.payments.add((token > 0) ? "paid" : "missing token");
	}

	private void lockAndUnlock(Redlock redlock) {
		Lock lock = redlock.getLock("order:42");
		lock.lock();
		try {
			pay(CurrentLock.get().fencingToken());
		}
		finally {
			lock.unlock();
		}
	}

	private void waitWithALease(Redlock redlock) {
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(5)).build();
		Optional<LockHandle> lock = redlock.tryAcquire(List.of("order:42"), options.withTtl(Duration.ofSeconds(10)));
		lock.ifPresent((held) -> {
			try (held) {
				pay(held.fencingToken());
			}
		});
	}

	@Test
	void examplesAcquireAndReleaseLock() {
		Redlock redlock = instance();
		lockAndUnlock(redlock);
		waitWithALease(redlock);
		assertThat(this.payments).containsExactly("paid", "paid");
		assertThat(servers.holding("redlock:order:42")).isZero();
	}

}

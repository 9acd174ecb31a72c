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
import io.github.redlock.adapter.RedlockLock;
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

/** What docs/migrate/redisson.md says. */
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

	/** Old instances beside those with both locks, and then these beside new ones. */
	@Test
	void instancesExcludeEachOtherInBothSteps() throws Exception {
		RedissonClient redisson = redisson();
		try {
			Lock both = new BothLocks(redisson.getLock("a"), new RedlockLock(instance(), "a"));
			assertThatTheyExcludeEachOther(redisson.getLock("a"), both);
			assertThatTheyExcludeEachOther(new RedlockLock(instance(), "a"), both);
		}
		finally {
			redisson.shutdown();
		}
	}

	@Test
	void bothLocksAreHeldOrNone() throws Exception {
		RedissonClient redisson = redisson();
		try {
			RLock old = redisson.getLock("b");
			Redlock redlock = instance();
			Lock both = new BothLocks(old, new RedlockLock(redlock, "b"));
			LockHandle theirs = instance().acquire("b", Duration.ofSeconds(30));
			assertThat(both.tryLock()).isFalse();
			assertThat(both.tryLock(10, TimeUnit.MILLISECONDS)).isFalse();
			assertThat(old.isLocked()).isFalse();
			theirs.release();
			both.lockInterruptibly();
			assertThat(old.isLocked()).isTrue();
			assertThat(CurrentLock.find(redlock, "b")).isPresent();
			both.unlock();
			assertThat(old.isLocked()).isFalse();
			assertThat(CurrentLock.find(redlock, "b")).isEmpty();
		}
		finally {
			redisson.shutdown();
		}
	}

	/** The table of the page says so. */
	@Test
	void lossIsFoundOutByUnlockingThere() {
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

	private final List<String> done = new ArrayList<>();

	private void pay(long token) {
		this.done.add("paid with a token " + (token > 0));
	}

	private void lockAndUnlock(Redlock redlock) {
		Lock lock = new RedlockLock(redlock, "order:42");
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
		Optional<LockHandle> lock = redlock.tryAcquire(List.of("order:42"), Duration.ofSeconds(10), options);
		lock.ifPresent((held) -> {
			try (held) {
				pay(held.fencingToken());
			}
		});
	}

	@Test
	void snippetsRun() {
		Redlock redlock = instance();
		lockAndUnlock(redlock);
		waitWithALease(redlock);
		assertThat(this.done).containsExactly("paid with a token true", "paid with a token true");
		assertThat(servers.holding("redlock:order:42")).isZero();
	}

}

package io.github.redlock.readme;

import java.time.Duration;

import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.Redlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The recipe of docs/cookbook.md for tests without Spring and without Redis.
 */
class UnitTestRecipeTests {

	private final InMemoryLocks locks = InMemoryLocks.create();

	private final Redlock redlock = this.locks.getRedlock();

	@AfterEach
	void close() {
		this.locks.close();
	}

	@Test
	void whoComesSecondSkips() {
		this.locks.hold("report", Duration.ofMinutes(1));
		assertThat(this.redlock.tryAcquire("report")).isEmpty();
	}

	@Test
	void outageIsNoContention() {
		this.locks.fail();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.redlock.tryAcquire("report"))
			.satisfies((ex) -> assertThat(ex.getReason()).isEqualTo(Reason.NO_QUORUM));
	}

	@Test
	void lockThatIsLostStopsTheWork() {
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> this.redlock.using("report", Duration.ofSeconds(10), (lock) -> {
				this.locks.lose("report");
				lock.ensureValid();
				return "not reached";
			}));
	}

}

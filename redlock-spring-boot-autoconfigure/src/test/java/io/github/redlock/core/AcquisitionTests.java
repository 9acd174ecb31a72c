package io.github.redlock.core;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.testing.FakeLockNode;
import io.github.redlock.testing.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AcquisitionTests {

	private final VirtualTime time = new VirtualTime();

	private Acquisition acquisition() {
		return new Acquisition(Parts.client(List.of(new FakeLockNode("node", this.time)), this.time), List.of("a"),
				Duration.ofSeconds(10), Parts.retrying(Duration.ZERO, Duration.ZERO), null);
	}

	/**
	 * Its thread was told of the end and has not looked yet, when the timer does: the
	 * thread would sleep for ever.
	 */
	@Test
	void threadSeesTheEndWhoeverHasLookedBefore() {
		Acquisition acquisition = acquisition();
		acquisition.advance();
		assertThat(acquisition.isReady()).isFalse();
		acquisition.abort(Reason.CLOSED, "as intended");
		assertThat(acquisition.advance()).as("the timer is late").isTrue();
		assertThat(acquisition.isReady()).isTrue();
	}

}

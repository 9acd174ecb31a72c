package io.github.redlock.core;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.LockHandle;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.TimeSource;
import io.github.redlock.testing.FakeCluster;
import io.github.redlock.testing.FakeLockNode;
import io.github.redlock.testing.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * When a lock is extended, and what watches it.
 */
class RenewalTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private final VirtualTime time = new VirtualTime();

	/** Nothing else watches the lock. */
	@Test
	void timerThatEndsInAnErrorIsSetAgain() {
		AtomicBoolean broken = new AtomicBoolean();
		TimeSource fragile = new FragileTimeSource(this.time, () -> broken.getAndSet(false));
		Client client = Parts.client(List.of(new FakeLockNode("node", this.time)), fragile);
		Lease lease = new Lease(new LockRequest(List.of("a"), "v", TTL, LockRequest.NO_TOKEN), this.time.nanoTime(), 1);
		Renewal renewal = new Renewal(mock(Renewal.Lock.class), client, lease, TTL, lease.requestedAt,
				Parts.retrying(Duration.ZERO, Duration.ZERO));
		renewal.schedule();
		broken.set(true);
		renewal.run();
		assertThat(this.time.scheduled()).as("the old timer, and once more").isEqualTo(2);
		this.time.advance(Duration.ofMillis(10));
		assertThat(this.time.scheduled()).as("the extension is due").isEqualTo(1);
	}

	/**
	 * The process stands still between the votes and their evaluation.
	 */
	@Test
	void extensionThatIsDecidedAfterTheDeadlineRevivesNothing() {
		FakeCluster cluster = new FakeCluster(3);
		LockHandle lock = cluster.client().acquire("a", TTL);
		cluster.nodes().forEach(FakeLockNode::leaveUnread);
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL.multipliedBy(10));
		cluster.time().advance(Duration.ZERO);
		cluster.nodes().forEach(FakeLockNode::catchUp);
		cluster.time().pause(TTL);
		assertThat(lock.isValid()).isFalse();
		cluster.time().advance(Duration.ZERO);
		assertThat(lock.isValid()).isFalse();
		assertThat(extension).isCompletedExceptionally();
	}

}

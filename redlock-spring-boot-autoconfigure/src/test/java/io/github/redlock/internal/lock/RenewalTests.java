package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.testing.FakeCluster;
import io.github.redlock.testing.FakeLockNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Renewal}. */
class RenewalTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	/** The process pauses after the votes arrive but before they are counted. */
	@Test
	void votesCountedAfterDeadlineDoNotReviveLock() {
		FakeCluster cluster = new FakeCluster(3);
		LockHandle lock = cluster.client().acquire("a", TTL);
		cluster.nodes().forEach(FakeLockNode::bufferReplies);
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL.multipliedBy(10));
		cluster.time().advance(Duration.ZERO);
		cluster.nodes().forEach(FakeLockNode::deliverBufferedReplies);
		cluster.time().pause(TTL);
		assertThat(lock.isValid()).isFalse();
		cluster.time().advance(Duration.ZERO);
		assertThat(lock.isValid()).isFalse();
		assertThat(extension).isCompletedExceptionally();
	}

}

package io.github.redlock.core;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.RedlockListener;
import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockNode;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.TimeSource;

/**
 * Parts of a client, for tests that look at one of them.
 */
final class Parts {

	static final Duration TIMEOUT = Duration.ofMillis(200);

	private Parts() {
	}

	static Quorum quorum(int nodes) {
		return new Quorum("redlock", IntStream.range(0, nodes).mapToObj((i) -> "n" + i).toList());
	}

	static VotingRound round(int nodes, VotingRound.Owner owner) {
		return new VotingRound(quorum(nodes), LockCommand.ACQUIRE, LockRequest.NOTHING,
				new Lease(LockRequest.NOTHING, 0, nodes), 0, owner);
	}

	static LockSettings retrying(Duration delay, Duration jitter) {
		return new LockSettings("", null, 0, delay, jitter, 0.01, true, Duration.ZERO, null, 1, false);
	}

	/**
	 * A client whose callbacks run at once.
	 */
	static Client client(List<? extends LockNode> nodes, TimeSource time, RedlockListener... listeners) {
		NodeGroup group = new NodeGroup("redlock", nodes, TIMEOUT, time, () -> 0,
				new EventDispatcher("redlock", List.of(listeners), Runnable::run, List.of()));
		return new Client(group, new WaitQueues(group), new ActiveLocks(Runnable::run, false), new Admission(group),
				() -> "v", new FencingTokens(time::wallClockMicros), 0.3, Runnable::run);
	}

}

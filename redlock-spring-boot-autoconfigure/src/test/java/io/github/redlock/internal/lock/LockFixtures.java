package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.RedlockListener;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.Quorum;
import io.github.redlock.internal.quorum.VotingRound;
import io.github.redlock.internal.scope.TransactionHook;

/** Factory methods for testing the internal components of a client in isolation. */
public final class LockFixtures {

	static final Duration TIMEOUT = Duration.ofMillis(200);

	private LockFixtures() {
	}

	public static Quorum quorum(int nodes) {
		return new Quorum("redlock", IntStream.range(0, nodes).mapToObj((i) -> "n" + i).toList());
	}

	public static VotingRound round(int nodes, VotingRound.Owner owner) {
		return new VotingRound(quorum(nodes), LockCommand.ACQUIRE, LockRequest.NOTHING,
				new Lease(LockRequest.NOTHING, 0, nodes), 0, owner);
	}

	static LockSettings retrying(Duration delay, Duration jitter) {
		return new LockSettings("", null, 0, delay, jitter, 0.01, true, Duration.ZERO, null, 1, false, null);
	}

	/** Create a {@link LockContext} that runs callbacks on the calling thread. */
	static LockContext client(List<? extends LockNode> nodes, TimeSource time, RedlockListener... listeners) {
		NodeGroup group = new NodeGroup("redlock", nodes, TIMEOUT, time, () -> 0,
				new EventDispatcher("redlock", List.of(listeners), Runnable::run, List.of()));
		return new LockContext(group, new WaitQueues(group), new ActiveLocks(Runnable::run, false),
				new AdmissionControl(group), () -> "v", new FencingTokenGenerator(time::wallClockMicros), 0.3,
				Runnable::run, Runnable::run, Runnable::run, "", TransactionHook.NONE);
	}

}

package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.github.redlock.internal.concurrent.CoalescingTimer;
import io.github.redlock.internal.quorum.ManagedNode;
import io.github.redlock.internal.quorum.NodeGroup;

/**
 * Keeps attempts to lock from flooding the nodes. Where {@value #MAX_UNANSWERED} requests
 * of this client wait for an answer of so many nodes that the others are no quorum,
 * further attempts wait here, first come, first served. So what holders ask for,
 * extensions and releases, finds a short queue at each node, whatever the number of
 * callers.
 * <p>
 * It counts the requests that are unanswered, not the attempts that are under way: each
 * of these requests ends, by its answer or its timeout, however its attempt ends.
 * <p>
 * Thread-safe.
 */
final class AdmissionControl {

	/** A node answers so many within some ten milliseconds. */
	static final int MAX_UNANSWERED = 1000;

	static final long LOOK_NANOS = Duration.ofMillis(1).toNanos();

	private final NodeGroup nodes;

	private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

	/** Lets waiting attempts through. */
	private final CoalescingTimer timer;

	AdmissionControl(NodeGroup nodes) {
		this.nodes = nodes;
		this.timer = new CoalescingTimer(nodes.time::scheduleForWaiter, this::look);
	}

	/**
	 * Whether an attempt may be sent now.
	 */
	boolean isOpen() {
		return this.waiting.isEmpty() && isQuorumReady();
	}

	/**
	 * Have an attempt sent as soon as there is room for it.
	 */
	void add(Runnable attempt) {
		this.waiting.add(attempt);
		this.timer.set(LOOK_NANOS);
	}

	/**
	 * Whether a quorum has room for another attempt. A minority that hangs keeps nobody
	 * waiting, and neither does a quorum that does not vote: such an attempt fails soon.
	 */
	private boolean isQuorumReady() {
		return hasRoom(this.nodes, MAX_UNANSWERED);
	}

	/**
	 * The same for an automatic extension. Its bound is higher, so that attempts cannot
	 * crowd it out.
	 */
	static boolean hasRoomForExtension(NodeGroup nodes) {
		return hasRoom(nodes, 2 * MAX_UNANSWERED);
	}

	private static boolean hasRoom(NodeGroup nodes, int bound) {
		int voting = 0;
		int ready = 0;
		for (ManagedNode guard : nodes.guards) {
			if (guard.health.isVoting()) {
				voting++;
				ready += (guard.timeouts.size < bound) ? 1 : 0;
			}
		}
		return ready >= nodes.quorum.size || voting < nodes.quorum.size;
	}

	/**
	 * Send as many as there is room for. An attempt that throws has told its caller.
	 */
	private void look() {
		try {
			for (int i = 0; i < MAX_UNANSWERED && isQuorumReady(); i++) {
				Runnable next = this.waiting.poll();
				if (next == null) {
					break;
				}
				next.run();
			}
		}
		finally {
			if (!this.waiting.isEmpty()) {
				this.timer.set(LOOK_NANOS);
			}
		}
	}

}

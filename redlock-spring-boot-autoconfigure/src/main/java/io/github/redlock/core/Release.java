package io.github.redlock.core;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

/**
 * Tells the nodes of the release of one lock. The deciding node is told last, so that a
 * waiter that hears its notice finds the other nodes free. Its vote says how many other
 * clients wait.
 */
final class Release implements VotingRound.Owner {

	private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();

	private final Client client;

	private final Lease lease;

	/** How long the nodes keep the keys. */
	private final Duration keep;

	private final Duration retryDelay;

	/** Completed when a quorum has answered, or cannot any more. */
	private final CompletableFuture<@Nullable VotingRound> answered;

	/** Woken then. */
	private final @Nullable Thread waiting;

	private volatile int decidingNode;

	/** Of the first vote: that of the deciding node may be read long after it arrived. */
	private volatile long roundTripNanos;

	Release(Client client, Lease lease, Duration keep, Duration retryDelay,
			CompletableFuture<@Nullable VotingRound> answered, @Nullable Thread waiting) {
		this.client = client;
		this.lease = lease;
		this.keep = keep;
		this.retryDelay = retryDelay;
		this.answered = answered;
		this.waiting = waiting;
	}

	/**
	 * Send it. After an error, perhaps for lack of memory, the timer sends it again.
	 */
	void send() {
		NodeGroup nodes = this.client.nodes();
		try {
			LockRequest request = this.lease.request;
			VotingRound round = this.keep.isZero() ? nodes.open(LockCommand.RELEASE, request, this.lease, this)
					: nodes.open(LockCommand.RELEASE_LATER, request.withTtl(this.keep), this.lease, this);
			this.decidingNode = nodes.decidingNode();
			nodes.sendToAllBut(this.decidingNode, round);
			nodes.sendTo(this.decidingNode, round);
		}
		catch (RuntimeException | Error ex) {
			nodes.time.schedule(RETRY_NANOS, this::send);
			throw ex;
		}
	}

	@Override
	public void voted(VotingRound round, int node, Vote vote) {
		if (this.roundTripNanos == 0) {
			this.roundTripNanos = Math.max(this.client.nodes().time.nanoTime() - round.start, 1);
		}
		if (node == this.decidingNode && this.keep.isZero() && vote instanceof Vote.Granted granted) {
			WaitQueue queue = this.client.queues().find(round.request.resources());
			if (queue != null) {
				queue.noteRemoteWaiters(granted.listeners(), this.roundTripNanos, this.retryDelay);
			}
		}
		if (round.isAnswered() && this.answered.complete(round) && this.waiting != null) {
			this.client.nodes().awaiter.wake(this.waiting);
		}
	}

}

package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.function.LongSupplier;

import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jspecify.annotations.Nullable;

/**
 * Sets the keys of a held lock on nodes that lack them. The winner of a race often has
 * only a bare quorum and would lose the lock with a single node.
 * <p>
 * A node is healed only after a quorum has confirmed the lock. Otherwise, a lock that was
 * lost and then held by another client could appear unbroken.
 * <p>
 * Guarded by the monitor of the lock, so that nothing is sent after the release.
 */
final class LockRepair {

	/**
	 * The initial delay, which gives competing clients time to roll back their grants.
	 */
	private static final long FIRST_DELAY_NANOS = Duration.ofMillis(10).toNanos();

	private static final long MAX_DELAY_NANOS = Duration.ofSeconds(5).toNanos();

	/**
	 * An extension never shortens a TTL, so extending by this duration only checks the
	 * keys.
	 */
	private static final Duration CHECK_ONLY = Duration.ofMillis(1);

	private final Object monitor;

	private final NodeGroup nodes;

	private final Lease lease;

	/** The remaining TTL of the keys, or zero if the lock is no longer held. */
	private final LongSupplier remainingMillis;

	private long delayNanos = FIRST_DELAY_NANOS;

	private @Nullable Cancellable timer;

	LockRepair(Object monitor, NodeGroup nodes, Lease lease, LongSupplier remainingMillis) {
		this.monitor = monitor;
		this.nodes = nodes;
		this.lease = lease;
		this.remainingMillis = remainingMillis;
	}

	/**
	 * Start with the round that won the lock. Only an acquire round shows the state of
	 * every node, so a check is scheduled after any other round.
	 */
	void start(VotingRound won) {
		if (won.command == LockCommand.ACQUIRE) {
			watch(won);
		}
		else {
			scheduleCheck();
		}
	}

	/**
	 * Process the received and outstanding votes of a round that a quorum has granted.
	 */
	void watch(VotingRound won) {
		won.attach(this::react);
		for (int node = 0; node < this.nodes.members.size(); node++) {
			react(won, node, won.voteOf(node));
		}
	}

	private void react(VotingRound round, int node, @Nullable Vote vote) {
		if (vote instanceof Vote.Missing) {
			later(0, () -> heal(node));
		}
		else if (vote instanceof Vote.Held || vote instanceof Vote.Taken) {
			later(0, this::scheduleCheck);
		}
	}

	/** Check the nodes after a delay that doubles each time. */
	private void scheduleCheck() {
		if (this.timer == null) {
			this.timer = later(this.delayNanos, this::check);
			this.delayNanos = Math.min(2 * this.delayNanos, MAX_DELAY_NANOS);
		}
	}

	private void check() {
		this.timer = null;
		this.nodes.sendToAll(this.nodes.open(LockCommand.EXTEND, this.lease.request().withTtl(CHECK_ONLY), this.lease,
				(round, node, vote) -> {
					if (round.isWon()) {
						watch(round);
					}
				}));
	}

	private void heal(int node) {
		Duration ttl = Duration.ofMillis(Math.max(this.remainingMillis.getAsLong(), 1));
		this.nodes.sendTo(node,
				this.nodes.open(LockCommand.HEAL, this.lease.request().withTtl(ttl), this.lease, this::react));
	}

	private Cancellable later(long delay, Runnable task) {
		return this.nodes.time.schedule(delay, () -> {
			synchronized (this.monitor) {
				if (this.remainingMillis.getAsLong() > 0) {
					task.run();
				}
			}
		});
	}

	void stop() {
		if (this.timer != null) {
			this.timer.cancel();
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.LockValue;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.core.quorum.VotingRound;
import org.jspecify.annotations.Nullable;

/**
 * Sets the keys of a held lock on the nodes where those keys are missing. A client that
 * wins a contended lock often holds it on only the minimum number of nodes, and would
 * lose the lock if one of those nodes failed.
 * <p>
 * A repair must not restore a lock that was lost, because that would hide the fact that
 * another client held it in the meantime. Missing keys are therefore set only while the
 * lock is valid, and only if one of the following shows that it is still held:
 * <ul>
 * <li>A quorum has just confirmed the lock.</li>
 * <li>A quorum is still possible, and no node has lost a key that should still exist.
 * This is the case in a rolling restart, when one node returns and the next one leaves.
 * An unavailable node is trusted only if its settings do not allow it to lose keys.</li>
 * </ul>
 * In the second case, a forced release may have deleted the keys on the unavailable
 * nodes. The nodes that such a release has reached therefore reject the repair.
 * <p>
 * All work is done while holding the monitor of the lock, so that no repair request is
 * sent after the release.
 */
final class LockRepair {

	/**
	 * The delay before the first check for missing keys. The delay gives competing
	 * clients time to remove the keys of their failed attempts.
	 */
	private static final long FIRST_DELAY_NANOS = Duration.ofMillis(10).toNanos();

	private static final long MAX_DELAY_NANOS = Duration.ofSeconds(5).toNanos();

	/** The delay before an undecided check after a restart is first repeated. */
	private static final long FIRST_VERIFY_DELAY_NANOS = Duration.ofMillis(250).toNanos();

	/** The delay before a lock first looks whether a skipped node has caught up. */
	private static final long FIRST_BACKLOG_DELAY_NANOS = Duration.ofMillis(100).toNanos();

	/**
	 * That delay doubles up to this limit, because thousands of locks can wait for one
	 * node, on the timer that also renews them.
	 */
	private static final long MAX_BACKLOG_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

	private final Object monitor;

	private final NodeGroup nodes;

	private final LockValue lockValue;

	/** The remaining TTL of the keys, or zero if the lock is no longer held. */
	private final LongSupplier remainingMillis;

	/** Reports that a round has found the keys missing from too many nodes. */
	private final Consumer<VotingRound> onLoss;

	private long delayNanos = FIRST_DELAY_NANOS;

	private @Nullable Cancellable timer;

	/** The voting round from which the current validity of the lock is measured. */
	private @Nullable VotingRound lastRenewal;

	/** The latest repair of each node since {@link #lastRenewal}. */
	private final Map<Integer, VotingRound> repairs = new HashMap<>(0);

	LockRepair(Object monitor, NodeGroup nodes, LockValue lockValue, LongSupplier remainingMillis,
			Consumer<VotingRound> onLoss) {
		this.monitor = monitor;
		this.onLoss = onLoss;
		this.nodes = nodes;
		this.lockValue = lockValue;
		this.remainingMillis = remainingMillis;
	}

	/**
	 * Start repairing, based on the voting round that won the lock. The votes of an
	 * {@code ACQUIRE} round show which nodes lack the keys. After any other kind of
	 * round, a separate check is scheduled to find those nodes.
	 */
	void start(VotingRound won) {
		this.lastRenewal = won;
		if (won.command == LockCommand.ACQUIRE) {
			watch(won);
		}
		else {
			scheduleCheck();
		}
	}

	/** Examine the votes of a successful extension. */
	void renewed(VotingRound won) {
		this.lastRenewal = won;
		this.repairs.clear();
		watch(won);
	}

	/** Examine the votes of a failed extension when all nodes have voted. */
	void watchFailed(VotingRound failed) {
		Runnable examine = () -> {
			if (failed.isComplete()) {
				later(0, () -> repairableNodes(failed).forEach(this::repair));
			}
		};
		failed.setOwner((_, _, _) -> examine.run());
		examine.run();
	}

	/** Return the nodes on which a round found no keys, if it is safe to set them. */
	private List<Integer> repairableNodes(VotingRound round) {
		if (!round.isComplete() || round.isDenied()) {
			return List.of();
		}
		boolean inDoubt = !round.isWon() && nodeIndexes().anyMatch((node) -> mayHaveLostKeys(node, round));
		return inDoubt ? List.of()
				: nodeIndexes().filter((node) -> round.voteOf(node) instanceof Vote.Missing).boxed().toList();
	}

	/** Return whether a node may no longer have the keys that it has confirmed. */
	private boolean mayHaveLostKeys(int node, VotingRound round) {
		VotingRound confirmation = latestRoundOf(node);
		Vote vote = round.voteOf(node);
		return confirmation.voteOf(node) instanceof Vote.Granted && ((vote instanceof Vote.Failed)
				? this.nodes.members.get(node).node.mayLoseKeys() : !(vote instanceof Vote.Granted));
	}

	private VotingRound latestRoundOf(int node) {
		return this.repairs.getOrDefault(node, Objects.requireNonNull(this.lastRenewal));
	}

	private IntStream nodeIndexes() {
		return IntStream.range(0, this.nodes.members.size());
	}

	/**
	 * Examine the votes of a successful voting round to find the nodes that lack the
	 * keys. Votes that arrive later are examined too.
	 */
	private void watch(VotingRound won) {
		won.setOwner(this::react);
		for (int node = 0; node < this.nodes.members.size(); node++) {
			react(won, node, won.voteOf(node));
		}
	}

	private void react(VotingRound round, int node, @Nullable Vote vote) {
		if (vote instanceof Vote.Missing) {
			later(0, () -> repair(node));
		}
		else if (vote instanceof Vote.Held || vote instanceof Vote.Taken) {
			later(0, this::scheduleCheck);
		}
		else if (vote instanceof Vote.Failed && this.nodes.members.get(node).wasSkippedIn(round)) {
			checkWhenCaughtUp(round, node, FIRST_BACKLOG_DELAY_NANOS);
		}
	}

	/**
	 * Wait until a skipped node has caught up, because an earlier check would only add to
	 * the load of the others. A later round that skips the node takes over.
	 */
	private void checkWhenCaughtUp(VotingRound skipped, int node, long delay) {
		later(delay, () -> {
			if (this.nodes.members.get(node).hasCaughtUp(skipped.request)) {
				scheduleCheck();
			}
			else if (skipped.equals(latestRoundOf(node))) {
				checkWhenCaughtUp(skipped, node, Math.min(2 * delay, MAX_BACKLOG_DELAY_NANOS));
			}
		});
	}

	/** Schedule a check for missing keys. The delay doubles with each check. */
	private void scheduleCheck() {
		if (this.timer == null) {
			this.timer = later(this.delayNanos, this::check);
			this.delayNanos = Math.min(2 * this.delayNanos, MAX_DELAY_NANOS);
		}
	}

	private void check() {
		this.timer = null;
		sendCheck((round, _, _) -> {
			if (round.isWon()) {
				watch(round);
			}
		});
	}

	/**
	 * Look for the keys after a node has restarted, and either repair them or report the
	 * loss. The next renewal would be too late if the next node restarts a few seconds
	 * later. The check does not extend the lock, so a lease still ends on time.
	 */
	void verify() {
		if (this.lastRenewal != null) {
			verify(FIRST_VERIFY_DELAY_NANOS);
		}
		else {
			// The lock has been registered, and is about to start.
			later(FIRST_DELAY_NANOS, this::verify);
		}
	}

	private void verify(long retryDelay) {
		VotingRound renewal = this.lastRenewal;
		AtomicBoolean decided = new AtomicBoolean();
		sendCheck((round, _, _) -> {
			if ((round.isWon() || round.isDenied() || round.isComplete()) && decided.compareAndSet(false, true)) {
				later(0, () -> verified(round, renewal, retryDelay));
			}
		});
	}

	/** Repeat a check that too few nodes have answered, until a renewal takes over. */
	private void verified(VotingRound round, @Nullable VotingRound renewal, long retryDelay) {
		if (round.isWon()) {
			watch(round);
		}
		else if (round.isDenied()) {
			this.onLoss.accept(round);
		}
		else {
			repairableNodes(round).forEach(this::repair);
			later(retryDelay, () -> {
				if (Objects.equals(renewal, this.lastRenewal)) {
					verify(Math.min(2 * retryDelay, MAX_DELAY_NANOS));
				}
			});
		}
	}

	private void sendCheck(VotingRound.Owner owner) {
		this.nodes.sendToAll(this.nodes.open(LockCommand.EXTEND,
				this.lockValue.request().withTtl(LockRequest.CHECK_ONLY), this.lockValue, owner));
	}

	private void repair(int node) {
		Duration ttl = Duration.ofMillis(Math.max(this.remainingMillis.getAsLong(), 1));
		VotingRound round = this.nodes.open(LockCommand.REPAIR, this.lockValue.request().withTtl(ttl), this.lockValue,
				this::react);
		this.repairs.put(node, round);
		this.nodes.sendTo(node, round);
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

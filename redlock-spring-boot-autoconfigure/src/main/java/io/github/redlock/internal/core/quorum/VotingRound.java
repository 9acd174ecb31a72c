/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockAttempt;
import io.github.redlock.NodeResult.Status;
import io.github.redlock.NodeResult;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * One request to the nodes, together with their votes. The thread that reads a response
 * records the vote and notifies the owner of the round. The {@link Owner} interprets the
 * votes. Votes that arrive after the outcome is known are still recorded for diagnostics.
 * <p>
 * An acquisition is evaluated with {@link #outcome()}, and a release with
 * {@link #releaseOutcome()}, which must also tell a lost lock from a lost reply. Other
 * rounds only need to know whether they are {@linkplain #isWon() won} or
 * {@linkplain #isDenied() denied}.
 * <p>
 * A node <em>grants</em> a request, <em>denies</em> it because another client holds the
 * resource or the key is missing, or <em>fails</em> to respond properly. A <em>stale</em>
 * vote has set the key, but requires a higher fencing token. With three nodes, two are a
 * quorum and one failure is tolerated, which gives these outcomes:
 *
 * <pre>
 * Votes so far                Acquisition   Release
 * granted                     PENDING       PENDING
 * granted, granted            GRANTED       RELEASED
 * granted, stale              STALE_TOKEN
 * granted, denied             CONTESTED     PENDING
 * granted, denied, failed     REJECTED      RELEASED
 * denied, denied              REJECTED      KEYS_MISSING
 * denied, failed              PENDING       PENDING
 * failed, failed              UNREACHABLE   UNREACHABLE
 * </pre>
 *
 * A release reports a loss only if the votes prove it. After a reconnection, a node may
 * run the release a second time and find no key. Such a denial proves nothing, so the
 * round waits for the third vote, and can end as {@code REPLY_LOST}.
 * <p>
 * Thread-safe. The vote counts only increase, so once a method such as {@link #isWon()}
 * has returned {@code true}, it always returns {@code true}.
 */
public final class VotingRound {

	public final LockCommand command;

	public final LockRequest request;

	public final LockValue lockValue;

	/** The monotonic time before the first request was sent. */
	public final long start;

	private final Quorum quorum;

	private volatile @Nullable Owner owner;

	@GuardedBy("this")
	private final @Nullable Vote[] votes;

	@GuardedBy("this")
	private final long[] latencyNanos;

	/** One bit for each node that may have run the request twice. */
	@GuardedBy("this")
	private long repeatedOn;

	private volatile int granted;

	/**
	 * The number of nodes that responded without granting the request.
	 */
	private volatile int denied;

	/**
	 * The number of denials that prove nothing, because a repeated release never finds
	 * its key.
	 */
	@GuardedBy("this")
	private int deniedAfterRepeat;

	private volatile int failed;

	/**
	 * The number of nodes that set the keys but require a higher fencing token.
	 */
	private volatile int stale;

	public VotingRound(Quorum quorum, LockCommand command, LockRequest request, LockValue lockValue, long start,
			@Nullable Owner owner) {
		this.quorum = quorum;
		this.command = command;
		this.request = request;
		this.lockValue = lockValue;
		this.start = start;
		this.owner = owner;
		this.votes = new Vote[quorum.nodes.size()];
		this.latencyNanos = new long[this.votes.length];
	}

	/**
	 * Create the message for the nodes. It is not stored, because a held lock retains its
	 * round.
	 */
	LockMessage newMessage() {
		return new LockMessage(this.command, this.request);
	}

	/**
	 * Record a vote and notify the round's {@link Owner}. Only the first vote of each
	 * node counts.
	 */
	public void vote(int node, Vote vote, long now) {
		synchronized (this) {
			if (this.votes[node] == null) {
				this.votes[node] = vote;
				this.latencyNanos[node] = now - this.start;
				if (vote instanceof Vote.Granted) {
					this.granted++;
				}
				else if (vote instanceof Vote.Failed) {
					this.failed++;
				}
				else if (vote instanceof Vote.Stale) {
					this.stale++;
				}
				else {
					this.denied++;
					this.deniedAfterRepeat += ((this.repeatedOn & (1L << node)) != 0) ? 1 : 0;
				}
			}
		}
		Owner current = this.owner;
		if (current != null) {
			current.voted(this, node, vote);
		}
	}

	/**
	 * Replace the round's {@link Owner}. The new owner is notified of all later votes.
	 */
	public void setOwner(Owner next) {
		this.owner = next;
	}

	/**
	 * Stop notifying the round's {@link Owner}, and allow that object to be garbage
	 * collected.
	 */
	public void ignoreVotes() {
		this.owner = null;
	}

	/**
	 * Return whether the request removes its lock value from the nodes. Such a request is
	 * repeated until each node has confirmed it.
	 */
	boolean isRelease() {
		return switch (this.command) {
			case RELEASE, RELEASE_LATER, ROLLBACK -> true;
			case ACQUIRE, EXTEND, REPAIR, PROBE -> false;
		};
	}

	/**
	 * Return whether a quorum has granted the request.
	 */
	public boolean isWon() {
		return this.granted >= this.quorum.size;
	}

	/** Evaluate the votes that have arrived for an acquisition. */
	public synchronized Outcome outcome() {
		if (isWon()) {
			return Outcome.GRANTED;
		}
		if (this.granted + this.stale >= this.quorum.size) {
			return Outcome.STALE_TOKEN;
		}
		if (this.failed > this.quorum.tolerated) {
			return Outcome.UNREACHABLE;
		}
		if (this.granted + this.stale + this.denied < this.quorum.size) {
			return Outcome.PENDING;
		}
		return isDecided() ? Outcome.REJECTED : Outcome.CONTESTED;
	}

	/** Evaluate the votes that have arrived for a request that removes a lock value. */
	public synchronized ReleaseOutcome releaseOutcome() {
		if (this.failed > this.quorum.tolerated) {
			return ReleaseOutcome.UNREACHABLE;
		}
		if (this.denied - this.deniedAfterRepeat > this.quorum.tolerated) {
			return ReleaseOutcome.KEYS_MISSING;
		}
		if (!isWon() && !isComplete()) {
			return ReleaseOutcome.PENDING;
		}
		return isDenied() ? ReleaseOutcome.REPLY_LOST : ReleaseOutcome.RELEASED;
	}

	/**
	 * Return whether the round is won, or so many nodes have denied the request or failed
	 * that it cannot be won.
	 */
	public boolean isDecided() {
		return isWon() || this.denied + this.failed > this.quorum.tolerated;
	}

	/**
	 * Return whether so many nodes have denied the request that a quorum cannot hold the
	 * lock.
	 */
	public boolean isDenied() {
		return this.denied > this.quorum.tolerated;
	}

	/**
	 * Return whether a retry cannot reach a quorum, because too many nodes reject the
	 * request itself. This happens if its keys are in different Redis Cluster slots.
	 */
	public boolean isRetryUseless() {
		return votesOf(Vote.Failed.class).stream()
			.filter((failure) -> failure.error() instanceof Vote.InvalidRequestException)
			.count() > this.quorum.tolerated;
	}

	/** Record that a node may have run the request twice, before it votes. */
	synchronized void markRepeated(int node) {
		this.repeatedOn |= 1L << node;
	}

	/**
	 * Count the nodes on which no holder or earlier waiter has blocked an acquisition.
	 */
	public synchronized int countEligible() {
		return this.granted + this.stale + votesOf(Vote.Taken.class).size();
	}

	public synchronized @Nullable Vote voteOf(int node) {
		return this.votes[node];
	}

	/**
	 * Return the votes of the given type received so far, in node order.
	 */
	public synchronized <V extends Vote> List<V> votesOf(Class<V> kind) {
		List<V> found = new ArrayList<>();
		for (Vote vote : this.votes) {
			if (kind.isInstance(vote)) {
				found.add(kind.cast(vote));
			}
		}
		return found;
	}

	public @Nullable Throwable lastError() {
		List<Vote.Failed> failures = votesOf(Vote.Failed.class);
		return failures.isEmpty() ? null : failures.getLast().error();
	}

	/**
	 * Return whether every node has voted.
	 */
	public synchronized boolean isComplete() {
		return this.granted + this.stale + this.denied + this.failed == this.votes.length;
	}

	/** Return the votes received so far. */
	public synchronized LockAttempt snapshot() {
		Status granted = (this.command == LockCommand.RELEASE || this.command == LockCommand.RELEASE_LATER)
				? Status.RELEASED : Status.GRANTED;
		List<NodeResult> results = new ArrayList<>(this.votes.length);
		for (int i = 0; i < this.votes.length; i++) {
			Vote vote = this.votes[i];
			if (vote != null) {
				results.add(vote.toResult(this.quorum.nodes.get(i), Duration.ofNanos(this.latencyNanos[i]), granted));
			}
		}
		return new LockAttempt(this.votes.length, this.quorum.size, results);
	}

	/** Describe, for a message, which nodes have not granted the request and why. */
	public synchronized String describeFailures() {
		Map<String, String> problems = new LinkedHashMap<>();
		for (int i = 0; i < this.votes.length; i++) {
			Vote vote = this.votes[i];
			if (vote instanceof Vote.Failed failure) {
				problems.put(this.quorum.nodes.get(i), failure.describe());
			}
			else if (vote instanceof Vote.Missing || vote instanceof Vote.Held) {
				problems.put(this.quorum.nodes.get(i),
						(vote instanceof Vote.Held) ? "held by another caller" : "key missing");
			}
			else if (vote == null && !isDecided()) {
				problems.put(this.quorum.nodes.get(i), "no response yet");
			}
		}
		return problems.isEmpty() ? "the responses came too late" : group(problems);
	}

	/**
	 * Format the problems of nodes, and list the nodes with the same problem together.
	 */
	public static String group(Map<String, String> problemsByNode) {
		Map<String, StringJoiner> nodes = new LinkedHashMap<>();
		problemsByNode
			.forEach((node, problem) -> nodes.computeIfAbsent(problem, (_) -> new StringJoiner(", ")).add(node));
		StringJoiner text = new StringJoiner("; ");
		nodes.forEach((problem, names) -> text.add(names + ": " + problem));
		return text.toString();
	}

	@Override
	public String toString() {
		return snapshot().toString();
	}

	/** The state of an acquisition round. */
	public enum Outcome {

		/** Fewer nodes than a quorum have responded so far. */
		PENDING,

		/** A quorum has responded, but the remaining nodes decide the attempt. */
		CONTESTED,

		/** A quorum has granted the lock and accepted its fencing token. */
		GRANTED,

		/** A quorum has set the keys, but requires a higher fencing token. */
		STALE_TOKEN,

		/** A quorum has responded, and too few nodes can still grant the lock. */
		REJECTED,

		/** So many nodes have failed that a quorum cannot respond. */
		UNREACHABLE

	}

	/** The state of a release round. */
	public enum ReleaseOutcome {

		/** The remaining nodes decide the release. */
		PENDING,

		/** A quorum has responded, and the votes do not show that the lock was lost. */
		RELEASED,

		/** Too many nodes no longer had the keys, so the lock was lost. */
		KEYS_MISSING,

		/**
		 * Too many nodes did not find the keys, but some of them may have run the request
		 * twice.
		 */
		REPLY_LOST,

		/** So many nodes have failed that a quorum cannot respond. */
		UNREACHABLE

	}

	/**
	 * The operation that sent the request and interprets the votes.
	 */
	@FunctionalInterface
	public interface Owner {

		/**
		 * Process a recorded vote. Implementations must not block, because the calling
		 * thread also reads the responses to other requests.
		 */
		void voted(VotingRound round, int node, Vote vote);

	}

}

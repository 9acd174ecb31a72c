package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;

/**
 * Implements {@code Redlock.resume}, which takes over a detached lock by replacing its
 * lock value in a {@link ValueSwap}.
 */
final class Resumption {

	private final LockContext client;

	private final NodeGroup nodes;

	private final LockReference reference;

	private final LockSettings settings;

	Resumption(LockContext client, LockReference reference, LockSettings settings) {
		this.client = client;
		this.nodes = client.nodes();
		this.reference = reference;
		this.settings = settings;
	}

	DefaultLockHandle run(Duration ttl) {
		LockRequest request = this.reference.request();
		Lease detached = Lease.existing(request, this.nodes.time.nanoTime(), this.nodes.members.size());
		long heldMicros = Math.max(this.nodes.time.wallClockMicros() - this.reference.acquiredAtMicros(), 0);
		VotingRound round = ValueSwap.run(this.nodes, detached, this.client.values().get(), ttl, false);
		if (!round.isWon()) {
			throw explain(round);
		}
		DefaultLockHandle lock = new DefaultLockHandle(this.client, round, request.resources(), ttl,
				detached.requestedAt - TimeUnit.MICROSECONDS.toNanos(heldMicros), this.settings, List.of(round),
				new CallerContext(this.client.callbacks()), null);
		if (!lock.isValid()) {
			this.nodes.releaseInBackground(round.lease);
			throw fail(round, Reason.EXPIRED, "its TTL or maximum hold time has elapsed, so it was released");
		}
		lock.start();
		this.nodes.events
			.observe((observer) -> observer.acquired(this.settings.name(), lock, elapsed(round), Duration.ZERO));
		return lock;
	}

	private LockNotAcquiredException explain(VotingRound round) {
		if (!round.isDenied()) {
			int consumed = round.votesOf(Vote.Granted.class).size() + round.votesOf(Vote.Missing.class).size();
			return fail(round, Reason.NO_QUORUM,
					"no quorum of nodes confirmed it. " + ((consumed > this.nodes.quorum.tolerated)
							? "The reference is no longer usable; acquire the lock again"
							: "The reference may still be usable; retry when the nodes are available"));
		}
		if (this.nodes.time.wallClockMicros() >= this.reference.expiresAtMicros()) {
			return fail(round, Reason.EXPIRED, "the reference has expired; acquire the lock again");
		}
		return fail(round, Reason.NOT_FOUND, "the reference has already been used, or it does not match a lock on"
				+ " these nodes (it was altered, the lock was deleted, or the key prefix or nodes differ)");
	}

	private LockNotAcquiredException fail(VotingRound round, Reason reason, String detail) {
		List<String> resources = round.request.resources();
		LockNotAcquiredException error = new LockNotAcquiredException(resources, reason, List.of(round.snapshot()),
				"Could not resume the lock on " + resources + ": " + detail + " (" + round + ")", round.lastError());
		this.nodes.events.fire(LockNotAcquiredEvent.class, (set) -> new LockNotAcquiredEvent(set, resources, error));
		this.nodes.events
			.observe((observer) -> observer.notAcquired(this.settings.name(), reason, elapsed(round), Duration.ZERO));
		return error;
	}

	private Duration elapsed(VotingRound round) {
		return Duration.ofNanos(this.nodes.time.nanoTime() - round.start);
	}

}

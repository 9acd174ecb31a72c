/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.detach;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.github.redlock.LockAttempt;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.lock.LockContext;
import io.github.redlock.internal.lock.LockState;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.LockSettings;
import io.github.redlock.internal.options.Validity;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;

/**
 * Implements {@code Redlock.resume}, which takes over a detached lock by replacing its
 * lock value in a {@link ValueSwap}. A call that fails restores the previous value, so
 * the reference stays usable.
 */
public final class Resumption {

	private final LockContext context;

	private final NodeGroup nodes;

	private final LockReference reference;

	private final LockSettings settings;

	/**
	 * Validate a call to {@code resume}, without contacting the nodes.
	 * @throws IllegalArgumentException if the reference or the options are invalid
	 */
	public Resumption(LockContext context, String reference, LockOptions options, LockOptions defaults) {
		this.context = context;
		this.nodes = context.nodes();
		this.reference = LockReference.parse(Objects.requireNonNull(reference, "reference must not be null"));
		LockOptions detached = this.reference.options();
		if (Objects.requireNonNull(options, "options must not be null")
			.mode()
			.filter((mode) -> !detached.mode().orElseThrow().equals(mode))
			.isPresent()
				|| options.permits()
					.filter((permits) -> permits != this.reference.request().maxHolders())
					.isPresent()) {
			throw new IllegalArgumentException(
					"A resumed lock keeps its mode and permits; remove 'mode' and 'permits' from the options");
		}
		this.settings = LockSettings.of(options.withDefaults(detached), defaults);
		Validity.check(this.settings.ttl(), this.settings.driftFactor());
		this.nodes.ttls.warnIfAboveQuarantine("TTL", this.settings.ttl());
	}

	public List<String> resources() {
		return this.reference.request().resources();
	}

	/** Take over the lock. The caller must deliver it to its holder. */
	public LockState run() {
		LockRequest request = this.reference.request();
		Lease detached = Lease.existing(request, this.nodes.time.nanoTime(), this.nodes.members.size());
		long heldMicros = Math.max(this.nodes.time.wallClockMicros() - this.reference.acquiredAtMicros(), 0);
		ValueSwap swap = new ValueSwap(this.nodes, detached, this.context.values().get(),
				timeToKeep(this.settings.ttl()));
		VotingRound round = swap.run(false);
		if (!round.isWon()) {
			swap.undo();
			throw explain(round);
		}
		LockState lock = new LockState(this.context, round, request.resources(),
				detached.requestedAt - TimeUnit.MICROSECONDS.toNanos(heldMicros), this.settings, List.of(round),
				new CallerContext(this.context.callbacks()), null);
		if (lock.endsByMaxHold() && !lock.isValid()) {
			this.nodes.releaseInBackground(round.lease);
			this.nodes.releaseInBackground(detached);
			throw fail(round, Reason.EXPIRED,
					"its maximum hold time has elapsed, so it was released. Acquire the lock again");
		}
		if (!lock.isValid()) {
			swap.undo();
			throw fail(round, Reason.EXPIRED,
					"a quorum confirmed it only after its validity had ended. Use a longer TTL");
		}
		// Delete the previous value from nodes that missed the swap. Do so again at the
		// end, because a simultaneous call may have restored that value on a node.
		this.nodes.releaseInBackground(detached);
		lock.whenEnded(() -> this.nodes
			.releaseInBackground(Lease.existing(request, this.nodes.time.nanoTime(), this.nodes.members.size())));
		lock.start();

		this.nodes.events
			.observe((observer) -> observer.acquired(this.settings.label(), elapsed(round), Duration.ZERO));
		return lock;
	}

	/**
	 * Return the TTL for the keys. It covers the rest of the detached lock's time, so
	 * that a failed call does not shorten that time.
	 */
	private Duration timeToKeep(Duration ttl) {
		long remaining = (this.reference.expiresAtMicros() - this.nodes.time.wallClockMicros()) / 1000;
		long limit = Math.max(this.reference.request().ttl().toMillis(), this.reference.holdAtLeast().toMillis());
		return Duration.ofMillis(Math.max(ttl.toMillis(), Math.min(remaining, limit)));
	}

	private LockNotAcquiredException explain(VotingRound round) {
		if (!round.isDenied()) {
			return fail(round, Reason.NO_QUORUM, "no quorum of nodes confirmed it (" + round.describeFailures()
					+ "). The lock was not released; retry when this instance can reach the nodes");
		}
		if (this.nodes.time.wallClockMicros() >= this.reference.expiresAtMicros()) {
			return fail(round, Reason.EXPIRED, "the reference has expired. Acquire the lock again");
		}
		return fail(round, Reason.NOT_FOUND,
				"the reference has already been used, another call is using it, or it does not match a lock on"
						+ " these nodes (it was altered, the lock was deleted, or the key prefix or nodes differ). Acquire the lock again");
	}

	private LockNotAcquiredException fail(VotingRound round, Reason reason, String detail) {
		List<String> resources = round.request.resources();
		List<LockAttempt> attempts = List.of(round.snapshot());
		String message = "Could not resume the lock on " + resources + ": " + detail;
		// An expired reference is not an outage.
		LockNotAcquiredException error = (reason == Reason.NO_QUORUM)
				? LockNotAcquiredException.of(resources, reason, attempts, message, null, round.lastError())
				: new LockNotAcquiredException(resources, reason, attempts, message, round.lastError());
		this.nodes.events.fire(LockNotAcquiredEvent.class, (set) -> new LockNotAcquiredEvent(set, resources, error));
		this.nodes.events
			.observe((observer) -> observer.notAcquired(this.settings.label(), reason, elapsed(round), Duration.ZERO));
		return error;
	}

	private Duration elapsed(VotingRound round) {
		return Duration.ofNanos(this.nodes.time.nanoTime() - round.start);
	}

}

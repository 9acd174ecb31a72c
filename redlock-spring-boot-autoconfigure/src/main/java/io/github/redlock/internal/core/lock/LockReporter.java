/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.github.redlock.LockLostException;
import io.github.redlock.LockReleaseException;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.event.EventDispatcher;
import io.github.redlock.internal.core.event.RedlockObserver;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.core.quorum.VotingRound;
import org.slf4j.Logger;

/** Reports what happens to one held lock to the log, the listeners and the metrics. */
final class LockReporter {

	private static final Logger logger = BackgroundLogger.of(LockReporter.class);

	private static final AtomicLong ids = new AtomicLong();

	/** Identifies the lock in events without revealing the secret lock value. */
	private final long id = ids.incrementAndGet();

	private final EventDispatcher events;

	private final List<String> resources;

	private final String name;

	final OptionalLong token;

	private final Supplier<Duration> heldFor;

	LockReporter(EventDispatcher events, List<String> resources, String name, OptionalLong token,
			Supplier<Duration> heldFor) {
		this.events = events;
		this.resources = resources;
		this.name = name;
		this.token = token;
		this.heldFor = heldFor;
	}

	void acquired() {
		this.events.fire(LockAcquiredEvent.class,
				(set) -> new LockAcquiredEvent(set, this.id, this.resources, this.token));
	}

	void extended(Duration remaining) {
		this.events.fire(LockExtendedEvent.class,
				(set) -> new LockExtendedEvent(set, this.id, this.resources, this.token, remaining));
	}

	/**
	 * Report a loss.
	 * @param warns whether to log it as a warning
	 * @param unprotected whether work may have overlapped that of the next holder
	 */
	void lost(LockLostException error, boolean warns, boolean unprotected) {
		if (warns) {
			logger.warn("{}", error.getMessage());
		}
		else {
			logger.debug("{}", error.getMessage());
		}
		this.events.fire(LockLostEvent.class,
				(set) -> new LockLostEvent(set, this.id, this.resources, this.token, error));
		observeEnd(RedlockObserver.End.LOST);
		if (unprotected) {
			this.events.observe((observer) -> observer.lostUnprotected(this.name));
		}
	}

	/**
	 * Report a release. If the lock was not valid, its loss has already been reported.
	 */
	void released(boolean wasValid) {
		if (wasValid) {
			observeEnd(RedlockObserver.End.RELEASED);
		}
		fireReleased(wasValid);
	}

	private void fireReleased(boolean wasValid) {
		this.events.fire(LockReleasedEvent.class,
				(set) -> new LockReleasedEvent(set, this.id, this.resources, this.token, wasValid));
	}

	/** Report a release that has found no key after its first reply was lost. */
	void releaseReplyLost() {
		logger.warn("The release of {} is unconfirmed: its reply was lost with the connection, and the repeated"
				+ " request found no key. The lock was valid unless a deletion, eviction or failover had removed its key",
				this.resources);
		observeEnd(RedlockObserver.End.UNCONFIRMED);
		fireReleased(true);
	}

	/** Report a release that no quorum has confirmed, and return its exception. */
	LockReleaseException releaseUnconfirmed(VotingRound round, Duration ttl) {
		LockReleaseException error = new LockReleaseException(this.resources, round.snapshot(),
				"The release of " + this.resources + " was not confirmed by a quorum (" + round.describeFailures()
						+ "). No action is needed: it is retried when the nodes recover, or the keys expire within "
						+ MessageValues.format(ttl),
				round.lastError());
		logger.warn("{}", error.getMessage());
		this.events.fire(LockReleaseFailedEvent.class,
				(set) -> new LockReleaseFailedEvent(set, this.id, this.resources, this.token, error));
		observeEnd(RedlockObserver.End.UNCONFIRMED);
		return error;
	}

	private void observeEnd(RedlockObserver.End end) {
		if (this.events.isObserved()) {
			Duration held = this.heldFor.get();
			this.events.observe((observer) -> observer.ended(this.name, end, held));
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.function.Function;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.NodeResult;
import io.github.redlock.internal.core.concurrent.FullHeap;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.VotingRound;

/**
 * Puts a client back to work after the heap was full. An {@link OutOfMemoryError} can end
 * any step halfway, for example after a waiter has been marked as woken, but before its
 * timer is set. Three mechanisms cover that:
 * <ul>
 * <li>The library's threads and timer tasks begin again ({@link FullHeap}).</li>
 * <li>An acquisition or a lock that cannot go on lists itself among the
 * {@link Leftovers}, which this class cleans up once per second.</li>
 * <li>Other steps lose at most a wakeup, a timer or a request. This class calls the
 * {@code afterFullHeap} method of each component, which repeats them.</li>
 * </ul>
 * The error can strike on any thread, and a future can swallow it. A soft reference
 * reveals it anyway, because the JVM clears all of those before it throws that error. It
 * can also clear them without one, so <b>each {@code afterFullHeap} method must be
 * harmless if nothing has failed</b>.
 */
public final class Recovery implements Runnable {

	private static final Duration INTERVAL = Duration.ofSeconds(1);

	static {
		FullHeap.prepare(MethodHandles.lookup(), AcquisitionFailure.class, LockNotAcquiredException.Reason.class,
				NodeResult.Status.class, Vote.Failed.class, VotingRound.Outcome.class, VotingRound.ReleaseOutcome.class,
				SplitVote.Decision.class);
	}

	private final LockContext context;

	private final Function<Object, Reference<Object>> references;

	private Reference<Object> memory;

	/** A failing thread may not have ended its step before the first repetition. */
	private boolean repeatAgain;

	public Recovery(LockContext context) {
		this(context, SoftReference::new);
	}

	Recovery(LockContext context, Function<Object, Reference<Object>> references) {
		this.context = context;
		this.references = references;
		this.memory = references.apply(new Object());
	}

	/** Check the client regularly, until its timers are closed. */
	public void start() {
		this.context.nodes().time.scheduleForWaiter(INTERVAL.toNanos(), this);
	}

	@Override
	public void run() {
		// Unlike refersTo(), get() tells the garbage collector that it is still in use.
		boolean cleared = this.memory.get() == null;
		if (cleared) {
			this.memory = this.references.apply(new Object());
		}
		this.context.active().leftovers.cleanUp();
		if (cleared || this.repeatAgain) {
			this.context.nodes().afterFullHeap();
			this.context.queues().afterFullHeap();
			this.context.active().afterFullHeap();
		}
		this.repeatAgain = cleared;
		start();
	}

}

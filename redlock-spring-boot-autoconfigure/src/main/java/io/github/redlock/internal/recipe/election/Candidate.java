/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe.election;

import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.LeaderElection;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockRunnable;
import io.github.redlock.event.LeaderElectedEvent;
import io.github.redlock.event.LeaderRevokedEvent;
import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.FullHeap;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.lock.LockState;
import io.github.redlock.internal.core.lock.Release;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.recipe.election.LeadershipTerm.End;
import io.github.redlock.internal.scope.DefaultLockHandle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The thread of one leader election. While the candidate is active, the thread repeats a
 * round of four steps: acquire the lock, run {@code onElected}, run {@code onRevoked}
 * when the {@link LeadershipTerm} has ended, and release the lock. Only the first two
 * steps can be interrupted. Thread-safe.
 */
final class Candidate {

	private static final long MIN_BACKOFF_NANOS = Duration.ofMillis(500).toNanos();

	private static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(30).toNanos();

	private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

	/** A literal would be allocated at its first use, when the heap may be full. */
	private static final String ON_REVOKED = "onRevoked";

	static {
		FullHeap.prepare(MethodHandles.lookup(), End.class);
	}

	private static final Logger logger = LoggerFactory.getLogger(LeaderElection.class);

	private final String name;

	/**
	 * The escaped name, for messages and for the name of the thread, which logs also
	 * show.
	 */
	private final String displayName;

	private final NodeGroup nodes;

	private final Supplier<DefaultLockHandle> acquire;

	private final Callbacks callbacks;

	private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

	// The fields below are written only while holding this object's monitor.

	private volatile boolean active;

	private volatile @Nullable Thread thread;

	private volatile @Nullable LeadershipTerm term;

	/** Opens when the current round has ended. */
	private volatile CountDownLatch round = new CountDownLatch(0);

	/** The time at which this candidate was last told to withdraw, if it is inactive. */
	private volatile long withdrawnAt;

	private boolean interruptible;

	Candidate(String name, NodeGroup nodes, Supplier<DefaultLockHandle> acquire, Callbacks callbacks) {
		this.name = name;
		this.displayName = MessageValues.format(name);
		this.nodes = nodes;
		this.acquire = acquire;
		this.callbacks = callbacks;
	}

	/** Join or leave the election, without waiting for the callbacks. */
	synchronized void setActive(boolean active) {
		boolean withdrawing = this.active && !active;
		this.withdrawnAt = this.nodes.time.nanoTime();
		this.active = active;
		if (active && this.thread == null) {
			Thread created = DaemonThreads.create("redlock-leader-" + this.displayName, FullHeap.restarting(this::run));
			created.setContextClassLoader(this.classLoader);
			created.start();
			this.thread = created;
		}
		else if (withdrawing) {
			endTerm(End.STOPPED);
			interrupt(End.STOPPED);
			notifyAll();
		}
	}

	boolean isActive() {
		return this.active;
	}

	boolean isLeader() {
		LeadershipTerm current = this.term;
		return current != null && current.isActive();
	}

	void endTerm(End reason) {
		Optional.ofNullable(this.term).ifPresent((current) -> current.end(reason));
	}

	/**
	 * Wait for the callbacks and the release, for the given time since the withdrawal.
	 * @param abandon whether to stop renewing the lock if a callback does not return
	 */
	void awaitRelease(Duration timeout, boolean abandon) {
		CountDownLatch current = this.round;
		LeadershipTerm last = this.term;
		long deadline = this.withdrawnAt + Nanos.of(timeout);
		try {
			while (!this.active && !isCallbackWaitingForCaller() && deadline - this.nodes.time.nanoTime() > 0) {
				if (current.await(Math.min(deadline - this.nodes.time.nanoTime(), POLL_NANOS), TimeUnit.NANOSECONDS)) {
					return;
				}
			}
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
			return;
		}
		if (this.active || current.getCount() == 0) {
			return;
		}
		if (!isCallbackWaitingForCaller()) {
			logger.warn(
					"A callback of leader election '{}' did not return within {}, so the lock {}."
							+ " Check where thread 'redlock-leader-{}' is blocked",
					this.displayName, MessageValues.format(timeout), abandon ? "is left to expire" : "is still held",
					this.displayName);
		}
		if (abandon) {
			// Do not release the lock, because the leader's work may still be running.
			Optional.ofNullable(last).ifPresent(LeadershipTerm::abandonLock);
			current.countDown();
		}
	}

	/**
	 * Return whether a callback cannot return before the current thread stops waiting.
	 * The callback is then either the caller, or has called {@link System#exit}, which
	 * waits for the shutdown hooks and never returns.
	 */
	private boolean isCallbackWaitingForCaller() {
		Thread running = this.thread;
		return running != null && (running.equals(Thread.currentThread()) || Stream.of(running.getStackTrace())
			.anyMatch((frame) -> frame.getClassName().equals(Runtime.class.getName())
					&& frame.getMethodName().equals("exit")));
	}

	private void run() {
		long backoff = MIN_BACKOFF_NANOS;
		while (beginRound()) {
			backoff = runRound() ? MIN_BACKOFF_NANOS : backoff;
			pause(backoff);
			backoff = Math.min(2 * backoff, MAX_BACKOFF_NANOS);
		}
	}

	private synchronized boolean beginRound() {
		if (!this.active) {
			this.thread = null;
			return false;
		}
		this.round = new CountDownLatch(1);
		setInterruptible(true);
		return true;
	}

	/** Run one round, and return whether it showed no sign of a persistent problem. */
	private boolean runRound() {
		try {
			DefaultLockHandle lock = this.acquire.get();
			try {
				lock.state().markLeadership();
				return lead(lock);
			}
			finally {
				release(lock.state());
			}
		}
		catch (RuntimeException | Error ex) {
			boolean stopped = !this.active
					|| (ex instanceof LockNotAcquiredException failure && failure.getReason() == Reason.INTERRUPTED);
			if (!stopped) {
				logger.warn("Leader election '{}' failed and is retried", this.displayName, ex);
			}
			return stopped;
		}
		finally {
			this.round.countDown();
		}
	}

	private void release(LockState lock) {
		setInterruptible(false);
		try {
			new Release(lock).run(Duration.ZERO);
		}
		catch (OutOfMemoryError ex) {
			lock.orphan();
			throw ex;
		}
	}

	private boolean lead(DefaultLockHandle lock) {
		long start = this.nodes.time.nanoTime();
		lock.markScoped();
		LeadershipTerm current = new LeadershipTerm(lock.state(), this.callbacks.margin, this.nodes.time);
		Runnable revoked = this.callbacks.onRevoked;
		LockRunnable<Exception> onRevoked = (revoked != null) ? (_) -> revoked.run() : null;
		if (!beginTerm(current)) {
			return !this.active;
		}
		logger.info("Elected leader of '{}'", this.displayName);
		this.nodes.events.fire(LeaderElectedEvent.class, (set) -> new LeaderElectedEvent(set, this.name));
		End end;
		try {
			end = serve(current, lock);
		}
		finally {
			// After an error too, the leader's work must stop before the lock is
			// released.
			current.end(End.FAILED);
			setInterruptible(false);
			invoke(ON_REVOKED, onRevoked, lock);
		}
		return end.isPlanned() || this.nodes.time.nanoTime() - start >= MAX_BACKOFF_NANOS;
	}

	private End serve(LeadershipTerm current, DefaultLockHandle lock) {
		if (!invoke("onElected", this.callbacks.onElected, lock)) {
			current.end(End.FAILED);
		}
		End end = current.awaitEnd();
		setInterruptible(false);
		logger.atLevel((end == End.NOT_RENEWED) ? Level.WARN : Level.INFO)
			.log("No longer the leader of '{}': {}", this.displayName, end.description);
		this.nodes.events.fire(LeaderRevokedEvent.class,
				(set) -> new LeaderRevokedEvent(set, this.name, end.description));
		return end;
	}

	private synchronized boolean beginTerm(LeadershipTerm next) {
		if (!this.active || !next.isActive()) {
			return false;
		}
		setInterruptible(true);
		this.term = next;
		CountDownLatch roundOfTerm = this.round;
		next.start((end) -> {
			synchronized (this) {
				if (roundOfTerm.equals(this.round)) {
					interrupt(end);
				}
			}
		});
		return true;
	}

	private boolean invoke(String method, @Nullable LockRunnable<Exception> callback, LockHandle lock) {
		try {
			if (callback != null) {
				callback.run(lock);
			}
			return true;
		}
		catch (Throwable ex) {
			if (isLeader() || !(ex instanceof InterruptedException || ex instanceof LockLostException)) {
				logger.error("The {} callback of leader election '{}' failed", method, this.displayName, ex);
			}
			return false;
		}
	}

	private synchronized void pause(long nanos) {
		setInterruptible(false);
		try {
			if (this.active) {
				TimeUnit.NANOSECONDS.timedWait(this, nanos);
			}
		}
		catch (InterruptedException _) {
			logger.debug("Leader election '{}' was interrupted", this.displayName);
		}
	}

	/**
	 * Set whether the election thread may be interrupted, and clear its interrupt flag.
	 */
	private synchronized void setInterruptible(boolean interruptible) {
		this.interruptible = interruptible;
		Thread.interrupted();
	}

	private void interrupt(End reason) {
		Thread running = this.thread;
		// A callback that steps down itself may go on to close the application context,
		// which Spring does not do on an interrupted thread.
		if (this.interruptible && running != null && !(reason.isPlanned() && running.equals(Thread.currentThread()))) {
			running.interrupt();
		}
	}

	/** What the application has configured. It does not change once the thread runs. */
	static final class Callbacks {

		volatile @Nullable LockRunnable<Exception> onElected;

		volatile @Nullable Runnable onRevoked;

		volatile Duration margin;

		Callbacks(Duration margin) {
			this.margin = margin;
		}

	}

}

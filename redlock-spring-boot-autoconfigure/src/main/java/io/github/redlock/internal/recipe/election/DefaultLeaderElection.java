/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe.election;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import io.github.redlock.LeaderElection;
import io.github.redlock.LockInfo;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.LockRunnable;
import io.github.redlock.RedlockStatus.ElectionStatus;
import io.github.redlock.internal.core.options.LockRules;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.recipe.election.LeadershipTerm.End;
import io.github.redlock.internal.scope.DefaultLockHandle;
import org.jspecify.annotations.Nullable;

/**
 * Default {@link LeaderElection} implementation. It decides whether its {@link Candidate}
 * is active. An election is a candidate if the application has started it and the
 * application context has not {@linkplain #suspend() suspended} it.
 */
public final class DefaultLeaderElection implements LeaderElection {

	/**
	 * How often a waiting candidate polls. It waits for as long as the application runs,
	 * so it polls less often than an ordinary waiter. That does not delay a takeover,
	 * because the nodes announce a release, and a waiter retries when the holder's keys
	 * expire. However, a lost notification costs up to this time, and so does each
	 * crashed candidate that is still in the queue.
	 */
	private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

	private final String name;

	private final Duration ttl;

	private final Registry elections;

	private final Candidate.Callbacks callbacks;

	private final Candidate candidate;

	private final Supplier<Optional<LockInfo>> inspect;

	/** Guards the changes of the fields below and of the callbacks. */
	private final Object monitor = new Object();

	private State state = State.NEW;

	private boolean suspended;

	public DefaultLeaderElection(String name, Duration ttl, NodeGroup nodes, Registry elections,
			Supplier<DefaultLockHandle> acquire, Supplier<Optional<LockInfo>> inspect) {
		this.name = name;
		this.ttl = ttl;
		this.elections = elections;
		this.inspect = inspect;
		this.callbacks = new Candidate.Callbacks(ttl.dividedBy(3));
		this.candidate = new Candidate(name, nodes, acquire, this.callbacks);
	}

	/** Reject options that would limit a candidate's wait or a leader's term. */
	private static void check(LockOptions options) {
		if (options.mode().orElse(null) == LockMode.READ || options.permits().orElse(1) != 1
				|| !options.autoExtend().orElse(true) || options.waitTime().isPresent()
				|| options.retryCount().isPresent() || options.maxHold().isPresent()
				|| options.failFastAfter().isPresent()) {
			throw new IllegalArgumentException("A leader election waits indefinitely for an exclusive lock and renews "
					+ "the lock automatically; remove 'mode', 'permits', 'autoExtend', 'waitTime', 'retryCount', "
					+ "'failFastAfter' and 'maxHold' from the election's options");
		}
	}

	/**
	 * Return the options for the election's lock, which no configured limit applies to.
	 * @param requested the options that the application has passed
	 * @param options those options with the configured overrides
	 */
	public static LockOptions lockOptions(LockOptions requested, LockOptions options) {
		check(requested);
		return options.toBuilder()
			.label(options.label().orElse("leader-election"))
			.retryDelay(options.retryDelay().orElse(RETRY_DELAY))
			.holdAtLeast(options.holdAtLeast().orElse(Duration.ZERO))
			.mode(LockMode.EXCLUSIVE)
			.permits(1)
			.autoExtend(true)
			.interruptible(true)
			.asyncRelease(false)
			.waitTime(LockRules.MAX_TTL)
			.failFastAfter(LockRules.MAX_TTL)
			.maxHold(LockRules.MAX_TTL)
			.build();
	}

	public String name() {
		return this.name;
	}

	@Override
	public LeaderElection onElected(LockRunnable<Exception> callback) {
		Objects.requireNonNull(callback, "callback must not be null");
		return configure("onElected", this.callbacks.onElected, () -> this.callbacks.onElected = callback);
	}

	@Override
	public LeaderElection onRevoked(Runnable callback) {
		Objects.requireNonNull(callback, "callback must not be null");
		return configure("onRevoked", this.callbacks.onRevoked, () -> this.callbacks.onRevoked = callback);
	}

	@Override
	public LeaderElection revocationMargin(Duration margin) {
		LockRules.require("revocationMargin", margin, (value) -> LockRules.revocationMargin(value, this.ttl));
		return configure("revocationMargin", null, () -> this.callbacks.margin = margin);
	}

	private LeaderElection configure(String method, @Nullable Object current, Runnable setter) {
		synchronized (this.monitor) {
			if (current != null || this.state != State.NEW) {
				throw new IllegalStateException("Call " + method + " of leader election '"
						+ MessageValues.format(this.name) + "' once, before start()");
			}
			setter.run();
			return this;
		}
	}

	@Override
	public void start() {
		change(() -> {
			if (this.state == State.CLOSED) {
				throw new IllegalStateException(
						"Leader election '" + MessageValues.format(this.name) + "' is closed; create a new one");
			}
			this.elections.add(this);
			this.suspended = !this.candidate.isActive() && this.elections.areDeferred();
			this.state = State.STARTED;
		});
	}

	/** Start this election unless the application has started, stopped or closed it. */
	public void startIfNew() {
		synchronized (this.monitor) {
			if (this.state == State.NEW) {
				start();
			}
		}
	}

	/** Return whether this election is waiting to be started or resumed. */
	public boolean isPending() {
		synchronized (this.monitor) {
			return this.state == State.NEW || (this.state == State.STARTED && this.suspended);
		}
	}

	/** Withdraw until {@link #resume()} is called, without waiting for the callbacks. */
	public void suspend() {
		change(() -> this.suspended = true);
	}

	public void resume() {
		change(() -> this.suspended = false);
	}

	@Override
	public void stop() {
		change(() -> this.state = (this.state == State.CLOSED) ? State.CLOSED : State.STOPPED);
		awaitRelease(this.ttl);
	}

	@Override
	public void close() {
		change(() -> this.state = State.CLOSED);
		awaitRelease(this.ttl);
		this.elections.remove(this);
	}

	/** Apply a change, and start or withdraw the candidate accordingly. */
	private void change(Runnable change) {
		synchronized (this.monitor) {
			change.run();
			this.candidate.setActive(this.state == State.STARTED && !this.suspended);
		}
	}

	@Override
	public void resign() {
		this.candidate.endTerm(End.RESIGNED);
	}

	/**
	 * Wait for the callbacks and the release, for the given time since the withdrawal.
	 */
	public void awaitRelease(Duration timeout) {
		this.candidate.awaitRelease(timeout, false);
	}

	/**
	 * Wait like {@link #awaitRelease}, and then stop renewing the lock, so that the later
	 * steps of a shutdown do not wait for the same callback again.
	 */
	public void awaitReleaseOrAbandon(Duration timeout) {
		this.candidate.awaitRelease(timeout, true);
	}

	Duration ttl() {
		return this.ttl;
	}

	@Override
	public boolean isLeader() {
		return this.candidate.isLeader();
	}

	@Override
	public Optional<String> currentLeader() {
		return this.inspect.get().map((lock) -> lock.owners().stream().findFirst().orElse("unknown"));
	}

	public ElectionStatus status() {
		return new ElectionStatus(this.name, this.candidate.isActive(), isLeader());
	}

	/** Tracks the elections that have been started and not closed. */
	public interface Registry {

		/**
		 * Add an election, unless it has already been added.
		 * @throws IllegalStateException if the client is closed
		 */
		void add(DefaultLeaderElection election);

		void remove(DefaultLeaderElection election);

		/**
		 * Return whether an election that is started now must wait until it is resumed.
		 */
		boolean areDeferred();

	}

	private enum State {

		NEW, STARTED, STOPPED, CLOSED

	}

}

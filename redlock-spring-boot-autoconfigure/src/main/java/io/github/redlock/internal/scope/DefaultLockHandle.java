/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

import io.github.redlock.LockAttempt;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockReleaseException;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.StackReserve;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.detach.Detachment;
import io.github.redlock.internal.event.RedlockObserver;
import io.github.redlock.internal.lock.LockState;
import io.github.redlock.internal.lock.Release;
import io.github.redlock.internal.lock.Renewal;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.Validity;
import io.github.redlock.internal.scope.Scopable;
import io.github.redlock.internal.scope.ThreadScopes;
import org.jspecify.annotations.Nullable;

/**
 * Default {@link LockHandle} implementation. It checks the calls of the application and
 * passes them to the {@link LockState}. The library's threads use only that object, so
 * the application cannot block them by synchronizing on a handle, and a handle that the
 * application has dropped becomes unreachable. Thread-safe.
 */
public final class DefaultLockHandle implements LockHandle, Scopable {

	private final LockState state;

	private final ScopeContext context;

	/** Create an additional view of a lock. Use {@link #deliver} for its holder. */
	public DefaultLockHandle(LockState state, ScopeContext context) {
		this.state = state;
		this.context = context;
	}

	/** Create the handle of the lock's holder. */
	public static DefaultLockHandle deliver(LockState state, ScopeContext context) {
		DefaultLockHandle handle = new DefaultLockHandle(state, context);
		if (state.settings().autoExtend()) {
			state.renewal.delivered(state.context.nodes().time.watchReachability(handle));
		}
		return handle;
	}

	public LockState state() {
		return this.state;
	}

	@Override
	public List<String> resources() {
		return this.state.resources();
	}

	@Override
	public String value() {
		return this.state.value();
	}

	@Override
	public Duration ttl() {
		return this.state.ttl();
	}

	@Override
	public int permits() {
		return this.state.permits();
	}

	@Override
	public LockMode mode() {
		return this.state.mode();
	}

	@Override
	public List<LockAttempt> attempts() {
		return this.state.attempts();
	}

	@Override
	public boolean isValid() {
		return this.state.isValid();
	}

	@Override
	public Duration remainingValidity() {
		return this.state.remainingValidity();
	}

	@Override
	public long fencingToken() {
		return this.state.fencingToken();
	}

	@Override
	public CompletionStage<LockLostException> lost() {
		return this.state.lost();
	}

	@Override
	public void ensureValid() {
		this.state.ensureValid();
	}

	@Override
	public void fenceTransaction() {
		long unused = fencingToken();
		this.context.transactions().fence(this);
	}

	@Override
	public LockHandle extend(Duration ttl) {
		checkExtension(ttl);
		try {
			return awaitExtension(this.state.renewal.extend(ttl));
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new RedlockException("Interrupted while extending the lock on " + resources(), ex);
		}
	}

	@Override
	public CompletableFuture<LockHandle> extendAsync(Duration ttl) {
		checkExtension(ttl);
		return this.state.renewal.extend(ttl).thenApplyAsync(this::extendedOrThrow, this.state.caller);
	}

	private void checkExtension(Duration ttl) {
		StackReserve.check();
		Validity.check(ttl, this.state.settings().driftFactor());
		this.state.context.nodes().ttls.warnIfAboveQuarantine("TTL", ttl);
	}

	private LockHandle awaitExtension(CompletableFuture<Boolean> confirmed) throws InterruptedException {
		try {
			return extendedOrThrow(this.state.context.nodes().time.await(confirmed));
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex.getCause());
		}
	}

	private LockHandle extendedOrThrow(boolean extended) {
		if (extended) {
			return this;
		}
		ensureValid();
		throw this.state.ended();
	}

	@Override
	public LockHandle downgrade() {
		StackReserve.check();
		if (permits() != 1 || resources().size() > 1) {
			throw new IllegalStateException("Cannot downgrade the lock on " + resources()
					+ ": only an exclusive lock on a single resource can become a read lock");
		}
		ThreadScopes.get().checkNoOuterScope(this, true);
		try {
			return awaitExtension(this.state.downgrade());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return this;
		}
	}

	@Override
	public String detach() {
		return keepReachableUntil(new Detachment(this.state).run());
	}

	@Override
	public boolean release(Duration delay) {
		checkRelease();
		this.state.context.nodes().ttls.warnIfAboveQuarantine("holdAtLeast",
				LockRules.require("delay", delay, LockRules::holdAtLeast));
		return wasValidOrThrow(keepReachableUntil(new Release(this.state).run(delay)));
	}

	@Override
	public CompletableFuture<Boolean> releaseAsync() {
		checkRelease();
		return keepReachableUntil(new Release(this.state).runAsync(DefaultLockHandle::wasValidOrThrow));
	}

	/**
	 * Release the lock. If no quorum confirms the release, the failure is logged and
	 * published as an event, but no exception is thrown.
	 */
	@Override
	public void close() {
		checkRelease();
		if (keepReachableUntil(new Release(this.state).run(Duration.ZERO)) instanceof LockLostException first) {
			throw LockState.forCaller(first);
		}
	}

	/** Keep this handle from being reported as a leak during its last call. */
	private <T extends @Nullable Object> T keepReachableUntil(T result) {
		try {
			return result;
		}
		finally {
			Reference.reachabilityFence(this);
		}
	}

	/** Check a release that the application requests instead of leaving it to a scope. */
	private void checkRelease() {
		boolean inScope = ThreadScopes.get().checkNoOuterScope(this, false);
		if ((inScope || !this.state.isScoped()) && permits() == 1 && isValid()) {
			this.context.transactions().releasing(this, this.state.settings().name());
		}
	}

	private static boolean wasValidOrThrow(@Nullable RedlockException problem) {
		if (problem instanceof LockReleaseException first) {
			throw new LockReleaseException(first.getResources(), first.getAttempt(), String.valueOf(first.getMessage()),
					first);
		}
		return problem == null;
	}

	@Override
	public void markScoped() {
		this.state.markScoped();
	}

	@Override
	public void discard() {
		new Release(this.state).discard();
	}

	@Override
	public void skipReleaseConfirmation() {
		this.state.skipReleaseConfirmation();
	}

	@Override
	public void lose(String reason, @Nullable Throwable cause) {
		this.state.lose(reason, cause);
	}

	@Override
	public boolean hasExpired() {
		Renewal renewal = this.state.renewal;
		return renewal.remainingNanos() <= 0 && (!this.state.settings().autoExtend() || renewal.endsByMaxHold());
	}

	@Override
	public boolean isRequestedByCurrentThread() {
		return this.state.caller.isCurrentThread();
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable task) {
		return this.state.context.nodes().time.scheduleForWaiter(Nanos.of(delay),
				() -> this.state.caller.execute(task));
	}

	@Override
	public String namespace() {
		return this.context.namespace();
	}

	@Override
	public void learnToken(long token) {
		this.state.context.tokens().learn(token);
	}

	@Override
	public void fenced(RedlockObserver.Fencing outcome) {
		this.state.context.nodes().events.observe((observer) -> observer.fenced(this.state.settings().name(), outcome));
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof DefaultLockHandle handle && this.state.equals(handle.state);
	}

	@Override
	public int hashCode() {
		return this.state.hashCode();
	}

	@Override
	public String toString() {
		return this.state.toString();
	}

}

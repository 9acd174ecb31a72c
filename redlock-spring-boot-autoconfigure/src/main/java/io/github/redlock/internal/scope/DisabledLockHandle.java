/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.LockAttempt;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;

/**
 * A placeholder {@link LockHandle} that annotated methods receive when
 * {@code redlock.enabled} is {@code false}. The placeholder locks nothing and always
 * reports that it is valid.
 *
 * @param resources the resources that the method would have locked
 * @param mode the requested mode
 * @param permits the requested number of permits
 * @param fencingToken an increasing number based on the current time in microseconds.
 * Real fencing tokens use the same scale, so tokens that the application has stored
 * remain comparable if locking is enabled later.
 */
record DisabledLockHandle(List<String> resources, LockMode mode, int permits, long fencingToken) implements LockHandle {

	private static final AtomicLong LAST_TOKEN = new AtomicLong();

	DisabledLockHandle(List<String> resources, LockOptions options) {
		this(resources, options.mode().orElse(LockMode.EXCLUSIVE), options.permits().orElse(1),
				LAST_TOKEN.updateAndGet((last) -> Math.max(last + 1, System.currentTimeMillis() * 1000)));
	}

	@Override
	public String value() {
		return "disabled";
	}

	@Override
	public Duration ttl() {
		return Redlock.MAX_TTL;
	}

	@Override
	public Duration remainingValidity() {
		return Redlock.MAX_TTL;
	}

	@Override
	public boolean isValid() {
		return true;
	}

	@Override
	public void ensureValid() {
	}

	@Override
	public void fenceTransaction() {
	}

	@Override
	public List<LockAttempt> attempts() {
		return List.of();
	}

	@Override
	public CompletionStage<LockLostException> lost() {
		return new CompletableFuture<>();
	}

	@Override
	public LockHandle extend(Duration ttl) {
		return this;
	}

	@Override
	public CompletableFuture<LockHandle> extendAsync(Duration ttl) {
		return CompletableFuture.completedFuture(this);
	}

	@Override
	public LockHandle downgrade() {
		return this;
	}

	@Override
	public boolean release(Duration delay) {
		return true;
	}

	@Override
	public CompletableFuture<Boolean> releaseAsync() {
		return CompletableFuture.completedFuture(true);
	}

	@Override
	public String detach() {
		throw new IllegalStateException(
				"Cannot detach the lock on " + this.resources + " because it belongs to an annotated method");
	}

	@Override
	public void close() {
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LockCallback;
import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.LockRunnable;
import io.github.redlock.Redlock;
import io.github.redlock.internal.core.options.LockRules;
import io.github.redlock.internal.core.options.LockSettings;
import org.jspecify.annotations.Nullable;

/**
 * Default {@link DistributedSemaphore} implementation. Each permit is an ordinary lock.
 */
public final class DefaultSemaphore implements DistributedSemaphore {

	private final Redlock redlock;

	private final String resource;

	private final LockOptions options;

	public DefaultSemaphore(Redlock redlock, String resource, int permits, LockOptions options) {
		this.redlock = redlock;
		this.resource = resource;
		this.options = LockSettings.renewedByDefault(options)
			.toBuilder()
			.permits(permits)
			.waitTime(options.waitTime().orElse(LockRules.FOREVER))
			.build();
	}

	/**
	 * Check the arguments that the application has passed, before any override applies.
	 */
	public static void check(int permits, LockOptions options) {
		LockRules.require("permits", permits, LockRules::permits);
		if (options.permits().orElse(permits) != permits || options.mode().orElse(null) == LockMode.READ) {
			throw new IllegalArgumentException("The options conflict with a semaphore of " + permits
					+ " permits; remove 'mode' and 'permits' from the options");
		}
	}

	@Override
	public LockHandle acquire() {
		return this.redlock.acquire(this.resource, this.options);
	}

	@Override
	public Optional<LockHandle> tryAcquire() {
		return this.redlock.tryAcquire(this.resource,
				this.options.toBuilder().waitTime(Duration.ZERO).interruptible(false).build());
	}

	@Override
	public Optional<LockHandle> tryAcquire(Duration waitTime) {
		return this.redlock.tryAcquire(this.resource, this.options.toBuilder().waitTime(waitTime).build());
	}

	@Override
	public <X extends Throwable> void runChecked(LockRunnable<X> callback) throws X {
		this.redlock.runChecked(this.resource, this.options, callback);
	}

	@Override
	public <T extends @Nullable Object, X extends Throwable> T usingChecked(LockCallback<T, X> callback) throws X {
		return this.redlock.usingChecked(this.resource, this.options, callback);
	}

	@Override
	public <T extends @Nullable Object> CompletableFuture<T> usingAsync(AsyncLockCallback<T> callback) {
		return this.redlock.usingAsync(this.resource, this.options, callback);
	}

	@Override
	public int availablePermits() {
		int permits = this.options.permits().orElseThrow();
		return this.redlock.inspect(this.resource)
			.map((info) -> (info.permitsInUse() == 0) ? 0 : Math.max(permits - info.permitsInUse(), 0))
			.orElse(permits);
	}

}

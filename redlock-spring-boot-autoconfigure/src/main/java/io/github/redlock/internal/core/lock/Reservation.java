/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.CallerContext;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.quorum.LockValue;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an acquisition that reserves a resource for a scheduled time. Its key is
 * granted like that of a lock, but nothing holds it: it has no token, is not renewed, and
 * expires by itself. Only a failure is reported, because the lock follows a success.
 */
public final class Reservation extends AcquisitionResult {

	private @Nullable LockValue lockValue;

	Reservation(LockContext context, String resource, String label) {
		super(context, List.of(resource), label);
	}

	@Override
	boolean needsToken() {
		return false;
	}

	@Override
	void succeed(LockValue lockValue, Supplier<LockState> lock) {
		this.lockValue = lockValue;
	}

	/** A blocking call waits for this callback, so it must not need a free thread. */
	@Override
	void deliver(CallerContext caller, Consumer<AcquisitionResult> callback) {
		callback.accept(this);
	}

	@Override
	void report() {
		if (this.lockValue == null) {
			super.report();
		}
	}

	/** Let the key expire later, without waiting for the nodes. */
	public void prolong(Duration lifetime) {
		LockValue granted = Objects.requireNonNull(this.lockValue);
		this.context.nodes().sendToAll(LockCommand.EXTEND, granted.request().withTtl(lifetime), granted, null);
	}

	/** Delete the key, without waiting for the nodes. */
	public void cancel() {
		this.context.nodes().releaseInBackground(Objects.requireNonNull(this.lockValue));
	}

}

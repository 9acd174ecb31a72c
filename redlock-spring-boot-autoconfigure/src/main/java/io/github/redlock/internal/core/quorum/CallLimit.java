/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.concurrent.TimeSource;

/**
 * Ends a call that the nodes have not answered for too long. The command timeout cannot
 * do so, because it restarts for as long as a node is answering earlier requests.
 * <p>
 * The last part of the limit has its own timer. A pause of this process therefore always
 * leaves the nodes some time to answer. Thread-safe.
 */
public final class CallLimit implements Cancellable {

	/** The limit as a multiple of the longest timeout. */
	private static final int TIMEOUTS = 5;

	private final Cancellable timer;

	private volatile boolean canceled;

	private volatile boolean exceeded;

	CallLimit(TimeSource time, long waitNanos, long timeout, Runnable onExceeded) {

		Runnable exceed = () -> {
			if (!this.canceled) {
				this.exceeded = true;
				onExceeded.run();
			}
		};
		this.timer = time.schedule(waitNanos + (TIMEOUTS - 1) * timeout, () -> time.schedule(timeout, exceed));
	}

	public boolean isExceeded() {
		return this.exceeded;
	}

	@Override
	public void cancel() {
		this.canceled = true;
		this.timer.cancel();
	}

}

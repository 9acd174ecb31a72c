/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.List;

import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ScriptCall;

/** Receives the events of a dispatcher on its threads. Methods must not block. */
@FunctionalInterface
interface DispatcherListener {

	/** See {@link LockNode#onProgress}. */
	void onProgress();

	/** Called before the pending calls fail because there is no connection. */
	default void onConnectionFailure(Vote.Failed failure) {
	}

	/** Return whether to replace a failed connection although no call needs it. */
	default boolean watchesForRestart() {
		return false;
	}

	/** Return the keys with which an idle connection is pinged. */
	default List<String> keepAliveKeys() {
		return List.of();
	}

	/** Take over a call that has received an error reply, or return {@code false}. */
	default boolean redirect(ScriptCall call, Throwable error) {
		return false;
	}

	/** Return a listener that {@linkplain #watchesForRestart() watches for a restart}. */
	static DispatcherListener watchingForRestart(Runnable onProgress) {
		return new DispatcherListener() {

			@Override
			public void onProgress() {
				onProgress.run();
			}

			@Override
			public boolean watchesForRestart() {
				return true;
			}

		};
	}

	/** Return a listener that takes over calls as this one does, and ignores the rest. */
	default DispatcherListener redirectsOnly() {
		return new DispatcherListener() {

			@Override
			public void onProgress() {
			}

			@Override
			public boolean redirect(ScriptCall call, Throwable error) {
				return DispatcherListener.this.redirect(call, error);
			}

		};
	}

}

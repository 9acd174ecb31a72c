/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.membership;

import java.time.Duration;

/**
 * Gives {@link Membership} access to the locks of this instance. The instance's heartbeat
 * record must remain on the nodes for as long as any of its lock keys exist.
 * Implementations are thread-safe.
 */
public interface LocalLocks {

	/** Return the longest remaining validity of the held locks, or zero. */
	Duration longestValidity();

	int countHeld();

	int countWaiting();

	void setKeyListener(KeyListener listener);

	/** A listener that is told how long the keys of a lock will remain on the nodes. */
	interface KeyListener {

		void keysRemain(Duration remaining, boolean released);

	}

}

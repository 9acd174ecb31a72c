/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.node.LockRequest;

/**
 * Converts between the public {@link LockOptions} and the permit count that is sent to
 * the nodes. A permit count of {@link LockRequest#SHARED} represents a read lock.
 */
public final class Permits {

	private Permits() {
	}

	public static LockOptions.Builder set(LockOptions.Builder options, int permits) {
		return (permits == LockRequest.SHARED) ? options.mode(LockMode.READ) : options.permits(permits);
	}

	public static int of(LockOptions options) {
		return (options.mode().orElse(null) == LockMode.READ) ? LockRequest.SHARED : options.permits().orElse(1);
	}

	public static int of(LockHandle lock) {
		return (lock.mode() == LockMode.READ) ? LockRequest.SHARED : lock.permits();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

/** Decides which calls fail instead of receiving the server's reply. */
@FunctionalInterface
interface Rejection {

	/** Return the failure of a call, or {@code null} if the call is not affected. */
	Vote.@Nullable Failed failureOf(ScriptCall call);

	/** Reject each call to which the reason of the failure applies. */
	static Rejection of(Vote.Failed failure) {
		return (call) -> call.isRejectedFor(failure.reason()) ? failure : null;
	}

}

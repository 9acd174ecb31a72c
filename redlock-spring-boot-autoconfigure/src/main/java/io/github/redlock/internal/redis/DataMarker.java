/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.List;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ServerError;
import org.jspecify.annotations.Nullable;

/**
 * A key that shows whether a server has kept its data in a restart. {@code INFO} cannot
 * show that, because a container without a volume reports an AOF, but starts with an
 * empty one.
 * <p>
 * The first client that finds no marker stores the server's {@code run_id} in it, before
 * that client sends a lock request. The key never expires or changes, so it has the same
 * value after any outage, unless the server has started without its data.
 *
 * @param key the name of the key, or {@code null} for a shard that cannot have any key
 * with the client's prefix
 */
record DataMarker(@Nullable String key) {

	private static final String NO_DATA = "none";

	/**
	 * Read the marker, and create it if it is missing.
	 * @return the marker, an exception if the server cannot run scripts at present, or
	 * {@code null} if it denies the key or cannot store it
	 */
	@Nullable Object read(DriverConnection connection, String runId) {
		if (this.key == null) {
			return NO_DATA;
		}
		Invocation script = Invocation.withSource(new QueryCall(LockScript.MARKER, List.of(this.key), runId));
		Object reply = connection.send(List.of(script), null).get().getFirst();
		if (reply instanceof Throwable error) {
			ServerError known = ServerError.of(error);
			boolean moved = known == ServerError.MOVED || known == ServerError.TRYAGAIN;
			return (!moved && (NodeErrors.endsConnection(error) || NodeErrors.isTemporary(error))) ? error : null;
		}
		return QueryCall.texts(reply).stream().findFirst().orElse(null);
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;

/**
 * A key that shows whether a server has the data of its predecessor. {@code INFO} cannot
 * show that. A container without a volume reports an AOF, but starts with an empty one,
 * and a promoted replica may have copied a master that had been emptied.
 * <p>
 * The marker has a count for each server process, which the clients raise along with
 * their other requests. Suppose that a client has raised the count of process P to 90,
 * and that the server returns from a backup as process Q. The client then finds a lower
 * count for P, or none. A single count would not show that, because other clients could
 * have raised it again in the meantime.
 * <p>
 * The same request stores and reads a <em>notice</em> of the latest loss. It informs the
 * instances that have not seen the predecessor, for example because they have just
 * started.
 *
 * @param key returns the current name of the key, or {@code null} for a shard that cannot
 * have any key with the client's prefix
 */
record DataMarker(Supplier<@Nullable String> key) {

	/** The interval while a client locks, and thus the least age of a detected copy. */
	static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

	/** The interval at other times, because some providers bill each command. */
	static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

	/** Two clients derive the time of one loss from uptimes in whole seconds. */
	static final Duration TOLERANCE = Duration.ofSeconds(2);

	/** The count that a marker has had for one server process. */
	record Mark(@Nullable String key, String runId, long count) {

		/** Return the mark that any copy with this process has, even a lagging one. */
		Mark earliest() {
			return new Mark(this.key, this.runId, 1);
		}

	}

	/**
	 * A request that advances a marker.
	 *
	 * @param runId the process that receives the request
	 * @param sought the mark to look for
	 * @param lossAge the time since the latest loss that this client knows of
	 * @param noticeLifetime for how long a loss can delay a lock
	 */
	record Request(@Nullable String key, String runId, @Nullable Mark sought, @Nullable Duration lossAge,
			Duration noticeLifetime) {

		/** Return the script, or {@code null} if there is no key and so no reply. */
		@Nullable Invocation invocation() {
			return (this.key == null) ? null
					: Invocation.withSource(new QueryCall(LockScript.MARKER, List.of(this.key, this.key + ":loss"),
							this.runId, (this.sought != null) ? this.sought.runId : "",
							Long.toString((this.lossAge != null) ? this.lossAge.toMillis() : -1),
							Long.toString(this.noticeLifetime.toMillis()), Long.toString(TOLERANCE.toMillis())));
		}

		/** Parse the reply, or return {@code null} if it is an error. */
		@Nullable Reading parse(@Nullable Object reply) {
			if (this.key == null) {
				return new Reading(new Mark(null, this.runId, 1), this.sought != null && this.sought.key == null, null);
			}
			if (reply instanceof List<?> fields && fields.size() == 3 && fields.get(0) instanceof Long count
					&& fields.get(1) instanceof Long found && fields.get(2) instanceof Long age) {
				return new Reading((count > 0) ? new Mark(this.key, this.runId, count) : null,
						this.sought != null && this.key.equals(this.sought.key) && found >= this.sought.count,
						(age >= 0) ? Duration.ofMillis(age) : null);
			}
			return null;
		}

	}

	/**
	 * The reply to a {@link Request}.
	 *
	 * @param mark the new mark, or {@code null} if the server cannot store one
	 * @param found whether the server had the sought mark
	 * @param lossAge the time since the loss in the server's notice
	 */
	record Reading(@Nullable Mark mark, boolean found, @Nullable Duration lossAge) {
	}

}

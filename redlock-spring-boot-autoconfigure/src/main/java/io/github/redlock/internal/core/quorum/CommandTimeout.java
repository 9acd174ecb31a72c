/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * The times that derive from {@code redlock.command-timeout}. The default limit is far
 * above the usual response time, because it includes the time in which the I/O threads of
 * a busy application get no processor. That delays no call as long as a quorum of nodes
 * responds and agrees.
 * <p>
 * A timeout of 200ms seems sufficient for three nodes, because two can vote without the
 * third. However, a lack of processor time affects all nodes together, so calls could
 * fail on healthy nodes. Giving up early helps only after a split vote, so only such an
 * attempt is retried after 200ms. The price is that a hung node is detected later, and
 * that a short TTL may not outlast dropped connections.
 *
 * @param limit the time after which a request fails
 * @param expected the time within which a node that is not stalled responds
 * @param readTimeout the time after which a connection is replaced if its server is
 * silent. The requests on that connection fail, even if their limit has not elapsed
 */
public record CommandTimeout(Duration limit, Duration expected, Duration readTimeout) {

	/**
	 * Outlasts a slow command of another client, such as the clearing of a cache, and the
	 * delays that 200 computing threads cause on two processors.
	 */
	private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(2);

	private static final Duration DEFAULT_EXPECTED = Duration.ofMillis(200);

	/**
	 * If other nodes can vote instead, a silent connection is replaced early, so that a
	 * hung node soon stops receiving requests.
	 */
	private static final Duration READ_TIMEOUT_WITH_SPARE_NODE = Duration.ofMillis(1200);

	/**
	 * Return the times for a set of nodes.
	 * @param configured the explicit value, if any. It is also the expected time, because
	 * the nodes may be in distant regions
	 */
	public static CommandTimeout of(@Nullable Duration configured, int nodes) {
		if (configured != null) {
			return new CommandTimeout(configured, configured, configured.multipliedBy(2));
		}
		return new CommandTimeout(DEFAULT_LIMIT, DEFAULT_EXPECTED,
				(nodes > 2) ? READ_TIMEOUT_WITH_SPARE_NODE : DEFAULT_LIMIT.plus(DEFAULT_EXPECTED));
	}

}

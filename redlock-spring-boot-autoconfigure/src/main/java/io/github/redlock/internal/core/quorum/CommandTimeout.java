/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * The time that a node has for a response, and the time on which estimates are based.
 * They differ only by default, and only if no node may fail: giving up on a node early
 * helps only if another node can vote instead.
 *
 * @param limit the time after which a request fails
 * @param expected the time within which a node that is not stalled responds
 */
public record CommandTimeout(Duration limit, Duration expected) {

	private static final Duration DEFAULT = Duration.ofMillis(200);

	/** Outlasts a slow command of another client, such as the clearing of a cache. */
	private static final Duration DEFAULT_WITHOUT_SPARE_NODE = Duration.ofSeconds(2);

	/**
	 * Return the timeout for a set of nodes.
	 * @param configured the explicit value, if any
	 */
	public static CommandTimeout of(@Nullable Duration configured, int nodes) {
		return (configured != null) ? new CommandTimeout(configured, configured)
				: new CommandTimeout((nodes <= 2) ? DEFAULT_WITHOUT_SPARE_NODE : DEFAULT, DEFAULT);
	}

	/**
	 * Return the time after which a silent connection is replaced. Its request has failed
	 * by then, and a node that has just recovered has had the time to respond.
	 */
	public Duration readTimeout() {
		return this.limit.plus(this.expected);
	}

}

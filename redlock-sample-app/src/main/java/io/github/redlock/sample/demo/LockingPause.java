/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.RedlockStatus.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * The time during which a restarted node grants no new lock, because it may have lost
 * locks that are still held. Such a node still counts as available, so locking can be
 * paused although a quorum of nodes is available.
 *
 * @param seconds the remaining time, or {@code null} if it is unknown
 */
record LockingPause(@Nullable Long seconds) {

	/** The status of a node contains the remaining time only in its description. */
	private static final Pattern REMAINING = Pattern.compile("for another (\\d+)s");

	private static final Comparator<LockingPause> SHORTEST_FIRST = Comparator
		.comparingLong((pause) -> (pause.seconds != null) ? pause.seconds : Long.MAX_VALUE);

	/**
	 * Return the pause of a node, if the node is available but grants no lock.
	 */
	static Optional<LockingPause> ofNode(NodeStatus node) {
		return node.reason()
			.filter((reason) -> node.available()
					&& (reason == FailureReason.RESTARTED || reason == FailureReason.QUARANTINED))
			.map((_) -> {
				Matcher remaining = REMAINING.matcher(node.error().orElse(""));
				return new LockingPause(remaining.find() ? Long.valueOf(remaining.group(1)) : null);
			});
	}

	/**
	 * Return the pause after which a quorum of nodes grants locks again. The result is
	 * empty if a quorum grants locks now, or if too few nodes are available anyway.
	 */
	static Optional<LockingPause> ofQuorum(RedlockStatus status) {
		List<LockingPause> pauses = status.nodes()
			.stream()
			.flatMap((node) -> ofNode(node).stream())
			.sorted(SHORTEST_FIRST)
			.toList();
		int missing = status.quorum() - (status.availableNodes() - pauses.size());
		return (missing > 0 && missing <= pauses.size()) ? Optional.of(pauses.get(missing - 1)) : Optional.empty();
	}

	/**
	 * Return the remaining time as a phrase, such as "for another 25 s".
	 */
	@JsonProperty
	String remaining() {
		return (this.seconds != null) ? "for another " + this.seconds + " s" : "temporarily";
	}

}

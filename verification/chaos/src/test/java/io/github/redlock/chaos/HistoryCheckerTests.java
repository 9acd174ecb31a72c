/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.chaos;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Corrupts a valid history in several ways and verifies that {@link HistoryChecker}
 * detects each corruption.
 */
class HistoryCheckerTests {

	/**
	 * A valid history. Numbers with the suffix "s" are seconds, which the tests convert
	 * to nanoseconds.
	 */
	private static final String HISTORY = """
			1s CALL a 1 0 order
			1s GRANTED a 1 1 -
			1s TOKEN a 1 70 -
			2s VALID a 1 0 -
			2s RELEASED a 1 0 true
			3s CALL b 1 0 order
			3s GRANTED b 1 1 -
			3s TOKEN b 1 71 -
			4s VALID b 1 0 -
			4s PAUSED b 0 9s -
			9s INVALID b 1 0 -
			9s LOST b 1 0 -
			9s RELEASED b 1 0 false
			10s CALL a 2 0 pool
			10s GRANTED a 2 2 -
			11s VALID a 2 0 -
			11s RELEASED a 2 0 true
			10s CALL a 3 0 pool
			10s GRANTED a 3 2 -
			13s VALID a 3 0 -
			13s RELEASED a 3 0 true
			10s CALL a 4 5s pool
			12s GRANTED a 4 2 -
			13s VALID a 4 0 -
			13s RELEASED a 4 0 true
			20s NODE_FAULT n0 0 22s PAUSE
			20s NODE_FAULT n1 0 22s PAUSE
			20s NODE_FAULT n2 0 22s PAUSE
			21s QUORUM_ALARM a 0 0 -
			21s CALL a 5 0 order
			22s REJECTED a 5 0 NO_QUORUM
			30s CALL a 6 9s report
			31s GRANTED a 6 1 -
			32s VALID a 6 0 -
			32s RELEASED a 6 0 true
			60s ENDED a 0 0 -
			60s ENDED b 0 0 -
			""";

	/**
	 * A call and a release that wait for a silent node with a replica. The times of the
	 * call are those of a real run. Another permit is in use, so the semaphore is not
	 * idle. Numbers with the suffix "ms" are milliseconds.
	 */
	private static final String SILENT_NODE = """
			39s CALL a 7 0 order
			39s GRANTED a 7 1 -
			40000ms NODE_FAULT node2 0 45s BLACK_HOLE
			40100ms VALID a 7 0 -
			42650ms RELEASED a 7 0 true
			40383ms CALL a 8 0 pool
			42948ms GRANTED a 8 3 -
			40s CALL b 2 0 pool
			40s GRANTED b 2 3 -
			44s VALID b 2 0 -
			44s RELEASED b 2 0 true
			""";

	@Test
	void acceptsValidHistory() {
		assertThat(check(HISTORY)).isEmpty();
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			overlapping holders, 2s VALID a 1, 4s VALID a 1
			too many permits, 12s GRANTED, 10s GRANTED
			token order, b 1 71, b 1 70
			silent loss, 9s LOST, 9s INVALID
			silent loss, false, true
			blocked call, 22s REJECTED, 30s REJECTED
			blocked call, 22s REJECTED a 5 0 NO_QUORUM, 21s CALL a 5 0 order
			blocked release, 11s RELEASED, 19s RELEASED
			idle lock, 30s CALL, 29s CALL
			no quorum, n2, n1
			false alarm, 21s QUORUM_ALARM, 40s QUORUM_ALARM
			false alarm, QUORUM_ALARM, CONFLICT_ALARM
			needless loss, PAUSED b, PAUSED a
			needless loss, 4s PAUSED b 0 9s -, 4s NODE_FAULT n0 0 9s PAUSE
			leftover key, QUORUM_ALARM, LEFTOVER
			leak, QUORUM_ALARM, LEAK
			""")
	void detectsCorruption(String kind, String original, String corrupted) {
		assertThat(check(HISTORY.replace(original, corrupted)))
			.anyMatch((violation) -> violation.startsWith(kind + ":"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "BLACK_HOLE", "PAUSE" })
	void acceptsWaitForSilentNodeWithReplica(String fault) {
		assertThat(check(HISTORY + SILENT_NODE.replace("BLACK_HOLE", fault))).isEmpty();
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# The node has no replica.
			blocked call, node2, node4
			blocked release, node2, node4
			# The node is not silent.
			blocked call, BLACK_HOLE, RESTART
			blocked call, BLACK_HOLE, DELAY
			# The silence is short.
			blocked call, 0 45s, 0 40900ms
			# The client has had the time to give up on the node.
			blocked call, 42948ms, 43701ms
			blocked release, 42650ms, 43701ms
			blocked call, 40000ms, 39000ms
			# The call was overdue before the node fell silent.
			blocked call, 40000ms, 41000ms
			blocked call, 40000ms, 44000ms
			""")
	void detectsDelayThatNoSilentNodeExplains(String kind, String original, String corrupted) {
		assertThat(check(HISTORY + SILENT_NODE.replace(original, corrupted)))
			.anyMatch((violation) -> violation.startsWith(kind + ":"));
	}

	@Test
	void detectsOvertakenWaiter() {
		String overtakers = IntStream.rangeClosed(0, HistoryChecker.MAX_OVERTAKES)
			.mapToObj((i) -> "T CALL b N 0 report\nT GRANTED b N 1 -\nT VALID b N 0 -\nT RELEASED b N 0 true\n"
				.replaceAll("(?m)^T", Long.toString(30_500_000_000L + i))
				.replace(" N ", " " + (10 + i) + " "))
			.collect(Collectors.joining());
		assertThat(check(HISTORY + overtakers)).singleElement().asString().startsWith("overtaken waiter:");
	}

	private static List<String> check(String history) {
		String nanos = history.replaceAll("(?<=\\d)s", "000000000").replaceAll("(?<=\\d)ms", "000000");
		return new HistoryChecker(nanos.lines().map(Event::parse).toList()).check();
	}

}

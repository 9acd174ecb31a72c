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
		return new HistoryChecker(history.replaceAll("(?<=\\d)s", "000000000").lines().map(Event::parse).toList())
			.check();
	}

}

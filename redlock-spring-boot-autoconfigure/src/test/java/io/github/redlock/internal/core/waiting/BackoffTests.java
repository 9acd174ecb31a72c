/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.options.LockSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Backoff}. Times in the parameter tables are in milliseconds. */
class BackoffTests {

	private static final long START = Long.MAX_VALUE - ms(100);

	private static final RandomGenerator NO_JITTER = () -> {
		throw new AssertionError("Unexpected request for jitter");
	};

	private static long ms(long millis) {
		return Duration.ofMillis(millis).toNanos();
	}

	/** Create a {@link Backoff} with a retry delay of 200ms and no jitter. */
	private static Backoff backoff(Long waitMillis, int retryCount) {
		LockOptions.Builder options = LockOptions.builder().retryCount(retryCount).retryJitter(Duration.ZERO);
		Optional.ofNullable(waitMillis).map(Duration::ofMillis).ifPresent(options::waitTime);
		return new Backoff(LockFixtures.settings(options), START);
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# wait time, retry count, retries so far, bound by time, elapsed, exhausted
			          ,           0,               0, false,          0, true
			          ,           3,               2, false,       9999, false
			          ,           3,               3, false,        600, true
			          ,           3,               9, true,         599, false
			          ,           3,               0, true,         600, true
			          ,          -1,            9999, false,     999999, false
			          ,          -1,            9999, true,      999999, false
			      1000,           0,            9999, false,        999, false
			      1000,          -1,               0, false,       1000, true
			         0,          -1,               0, false,          0, true
			""")
	void isExhaustedWhenWaitTimeOrRetryLimitIsReached(Long waitMillis, int retryCount, int retries, boolean boundByTime,
			long elapsed, boolean exhausted) {
		Backoff backoff = backoff(waitMillis, retryCount);
		for (int i = 0; i < retries; i++) {
			backoff.nextPauseNanos(0, 1, START, NO_JITTER);
		}
		if (boundByTime) {
			backoff.boundByTime();
		}
		assertThat(backoff.isExhausted(START + ms(elapsed))).isEqualTo(exhausted);
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# wait time, until free, elapsed, bound by time, pause
			          ,           0,      0, false,       200
			          ,          -1,      0, false,       200
			          ,          50,      0, false,        51
			          ,         300,      0, false,       200
			          ,           0,    550, false,       200
			          ,           0,    550, true,         50
			      1000,           0,    900, false,       100
			      1000,          20,    900, false,        21
			""")
	void pauseIsCappedByHolderTtlAndRemainingWaitTime(Long waitMillis, long untilFree, long elapsed,
			boolean boundByTime, long pause) {
		Backoff backoff = backoff(waitMillis, 3);
		if (boundByTime) {
			backoff.boundByTime();
		}
		assertThat(backoff.nextPauseNanos(ms(untilFree), 1, START + ms(elapsed), NO_JITTER)).isEqualTo(ms(pause));
	}

	@Test
	void pauseGrowsWithNumberOfWaiters() {
		assertThat(backoff(600_000L, 3).nextPauseNanos(0, 200, START, NO_JITTER)).isEqualTo(ms(200));
		assertThat(backoff(600_000L, 3).nextPauseNanos(0, 5000, START, NO_JITTER)).isBetween(ms(5000), ms(5050));
		Backoff backoff = backoff(600_000L, 3);
		assertThat(backoff.nextPauseNanos(ms(700), 10_000, START, NO_JITTER)).as("pause capped by the holder's TTL")
			.isEqualTo(ms(701));
	}

	@Test
	void longPausesAreRoundedToEndAtCommonTimerTicks() {
		long[] ends = new long[3];
		for (int i = 0; i < ends.length; i++) {
			long now = START - ms(2000) + i * ms(6);
			ends[i] = now + backoff(600_000L, 3).nextPauseNanos(0, 1000, now, NO_JITTER);
		}
		assertThat(Math.floorMod(ends[0], ms(50))).isZero();
		assertThat(ends[2] - ends[0]).isIn(0L, ms(50));
	}

	@Test
	void longPauseIsCappedByTotalRetryTime() {
		Backoff backoff = backoff(null, 3);
		assertThat(backoff.nextPauseNanos(0, 1, START, NO_JITTER)).isEqualTo(ms(200));
		assertThat(backoff.nextPauseNanos(0, 10_000, START + ms(300), NO_JITTER)).isEqualTo(ms(300));
		assertThat(backoff.isExhausted(START + ms(599))).isFalse();
		assertThat(backoff.isExhausted(START + ms(600))).isTrue();
	}

	@Test
	void allowsLimitedImmediateRetriesBetweenPauses() {
		Backoff backoff = backoff(null, 3);
		for (int round = 0; round < 2; round++) {
			for (int i = 0; i < Backoff.MAX_CORRECTIONS; i++) {
				assertThat(backoff.tryCorrection(0)).isTrue();
			}
			assertThat(backoff.tryCorrection(0)).as("immediate retry beyond the limit").isFalse();
			backoff.nextPauseNanos(0, 1, START, NO_JITTER);
		}
	}

	@Test
	void immediateRetriesContinueOnlyWhileSemaphoreFillsUp() {
		Backoff backoff = backoff(0L, 3);
		assertThat(IntStream.rangeClosed(1, 50).mapToObj(backoff::tryCorrection)).containsOnly(true);
		assertThat(IntStream.of(49, 50, 49, 50, 49).mapToObj(backoff::tryCorrection)).containsExactly(true, true, true,
				true, false);
	}

	@Test
	void queueEntryLifetimeCoversThreePollingIntervals() {
		assertThat(backoff(null, 3).entryLifetime(1)).isEqualTo(Duration.ofMillis(600));
		assertThat(backoff(null, 3).entryLifetime(5000)).isEqualTo(Duration.ofSeconds(15));
	}

	@Test
	void jitterSpreadsPollsOfManyWaiters() {
		LockSettings settings = LockFixtures.settings(LockOptions.builder().retryCount(-1));
		Random random = new Random(1);
		assertThat(IntStream.range(0, 100)
			.mapToLong((i) -> new Backoff(settings, START).nextPauseNanos(0, 10_000, START, random)))
			.anyMatch((pause) -> pause < ms(6000))
			.anyMatch((pause) -> pause > ms(14_000));
	}

}

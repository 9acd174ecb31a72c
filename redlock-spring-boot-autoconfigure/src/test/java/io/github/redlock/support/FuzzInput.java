/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Generates reproducible random input for fuzz tests. If a check fails, the error message
 * includes the random seed.
 */
public final class FuzzInput {

	private static final List<String> EDGE_CASES = List.of("", " ", "\t", "\n", "\r\n", "\0", "a", "A", "ä",
			"\u0000\u0001", "\u202e", "\u2028", "𝕏", "👩‍👩‍👧", "\ud800", "{", "}", "{}", "{a}", "}{", ":", "::",
			"fence:{", "#", "'", "\"", "\\", "$", "${", "${x}", "#{", "#{1}", "%", "%2", "%s", "*", "?", "[", "]", "(",
			")", "@", "/", "../", "null", "-1", "0", "1e309", "NaN", "redis://", "rediss://", "http://", "localhost",
			"127.0.0.1", "6379", "99999", "secret", "user:secret@", "T(java.lang.Math).abs(1)", "#root", "#item", "#p0",
			"#a0", ".", "..", "!", "==", "&&", "?:", "new", "true", "1", "{1,2}", "matches", "PT10S", "10s", "\uFEFF");

	/**
	 * The interval between the seeds that are tested. By default, every fifth seed is
	 * tested. Set {@code -Dgarbage.share=1} to test all seeds.
	 */
	private static final int SEED_STEP = Integer.getInteger("garbage.share", 5);

	/**
	 * If a test requests fewer seeds than this threshold, all of its seeds are used
	 * rather than a sample.
	 */
	private static final int SAMPLING_THRESHOLD = 500;

	private final Random random;

	private FuzzInput(long seed) {
		this.random = new Random(seed);
	}

	/**
	 * Run the check once for each seed from zero to {@code count - 1}. If {@code count}
	 * is large, only a sample of the seeds is used.
	 */
	public static void forSeeds(int count, Consumer<FuzzInput> check) {
		int step = (count < SAMPLING_THRESHOLD) ? 1 : SEED_STEP;
		for (long seed = 0; seed < count; seed += step) {
			try {
				check.accept(new FuzzInput(seed));
			}
			catch (AssertionError | RuntimeException ex) {
				throw new AssertionError("Fuzz test failed for seed " + seed + ": " + ex, ex);
			}
		}
	}

	public Random random() {
		return this.random;
	}

	public <T> T anyOf(List<T> values) {
		return values.get(this.random.nextInt(values.size()));
	}

	/**
	 * Return a string that consists of edge-case fragments or random code points.
	 * Occasionally, the string is very long.
	 */
	public String text() {
		StringBuilder text = new StringBuilder();
		if (this.random.nextInt(4) > 0) {
			IntStream.range(0, this.random.nextInt(6)).forEach((i) -> text.append(anyOf(EDGE_CASES)));
		}
		else {
			this.random.ints(this.random.nextInt(20), 0, 0x110000).forEach(text::appendCodePoint);
		}
		return (this.random.nextInt(40) > 0) ? text.toString() : text.append('x').toString().repeat(10_000);
	}

	/** Return a random duration, which may be zero, tiny, negative or extremely long. */
	public Duration duration() {
		return switch (this.random.nextInt(7)) {
			case 0 -> Duration.ZERO;
			case 1 -> Duration.ofSeconds(this.random.nextLong(), this.random.nextInt(1_000_000_000) - 500L);
			case 2 -> Duration.ofNanos(this.random.nextInt(10_000_000) - 5_000_000L);
			case 3 -> Duration.ofMillis(this.random.nextInt(10) - 5L);
			case 4 -> Duration.ofSeconds(anyOf(List.of(Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE / 1000)));
			case 5 -> Duration.ofDays(this.random.nextInt(1000));
			default -> Duration.ofMillis(1 + this.random.nextInt(100_000));
		};
	}

}

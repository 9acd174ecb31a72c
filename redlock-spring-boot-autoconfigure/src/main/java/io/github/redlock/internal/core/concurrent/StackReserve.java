/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

/**
 * Checks that the calling thread has enough stack space before an operation starts.
 * <p>
 * Callers modify state that is shared with other threads, so a stack overflow in the
 * middle of an operation could break other callers, or leave a lock that is renewed
 * forever. The check recurses to a fixed depth first, so that a caller with too little
 * stack space gets its {@link StackOverflowError} before any state has changed.
 */
public final class StackReserve {

	/**
	 * The recursion depth of the check. At this depth, the check uses about 20 KB of
	 * stack, but less than 8 KB once the optimizing compiler has compiled it. That covers
	 * the usual paths. Loading a class or linking a lambda can need more, so the code
	 * that handles an overflow must do neither.
	 */
	private static final int DEPTH = 80;

	private StackReserve() {
	}

	/**
	 * Check the available stack space.
	 * @throws StackOverflowError if too little space remains
	 */
	public static void check() {
		check(DEPTH);
	}

	/**
	 * Check that the smaller space for setting a timer is available. An overflow could
	 * corrupt the queue of all timers.
	 * @throws StackOverflowError if too little space remains
	 */
	public static void checkForTimer() {
		check(DEPTH / 4);
	}

	private static void check(int depth) {
		if (use(depth, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12) == 0) {
			throw new IllegalStateException("Unexpected result of the stack check");
		}
	}

	/**
	 * Recurse to the given depth. Every argument is used after the recursive call, so
	 * that the JIT compiler cannot remove them from the stack frames.
	 */
	private static long use(int depth, long a, long b, long c, long d, long e, long f, long g, long h, long i, long j,
			long k, long l) {
		return (depth == 0) ? a + l : use(depth - 1, l, a, b, c, d, e, f, g, h, i, j, k) + (a ^ b) + (c ^ d) + (e ^ f)
				+ (g ^ h) + (i ^ j) + (k ^ l);
	}

}

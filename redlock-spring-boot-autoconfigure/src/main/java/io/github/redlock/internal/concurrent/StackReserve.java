package io.github.redlock.internal.concurrent;

/**
 * Makes sure that a caller's stack has room for what follows, before anything is changed.
 * <p>
 * A caller's thread changes what it shares with others. If its stack ended in the middle
 * of that, they would pay for it. So the stack is entered up to a reserve and left again
 * at the entrance: a caller that has not that much left gets its
 * {@link StackOverflowError} here, where nothing has begun.
 */
public final class StackReserve {

	/**
	 * Some 20 KB, compiled or not. The deepest path is the first warning with a stack
	 * trace, in code that is not compiled yet; StackOverflowIT runs it.
	 */
	private static final int DEPTH = 80;

	/** How deep the recursion is; the model checker would take it for an endless loop. */
	private static int depth = DEPTH;

	private StackReserve() {
	}

	/**
	 * Take the reserve away, for a model checker.
	 */
	public static void disable() {
		depth = 0;
	}

	/**
	 * Use the reserve once.
	 * @throws StackOverflowError if it is not there
	 */
	public static void check() {
		if (use(depth, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12) == 0) {
			throw new IllegalStateException("the sum is another number");
		}
	}

	/**
	 * Each frame has to keep the numbers while the next one is at work.
	 */
	private static long use(int depth, long a, long b, long c, long d, long e, long f, long g, long h, long i, long j,
			long k, long l) {
		return (depth == 0) ? a + l : use(depth - 1, l, a, b, c, d, e, f, g, h, i, j, k) + (a ^ b) + (c ^ d) + (e ^ f)
				+ (g ^ h) + (i ^ j) + (k ^ l);
	}

}

package io.github.redlock.fault;

import java.util.Set;
import java.util.TreeSet;

/**
 * A hook that instrumented code invokes before every method call. It either records the
 * call sites or throws an error at one of them.
 */
public final class FaultPoint {

	private static volatile Thread targetThread;

	private static volatile int site = -1;

	private static volatile boolean thrown;

	private static volatile Set<Integer> recordedSites = new TreeSet<>();

	private FaultPoint() {
	}

	/**
	 * Handle a call site. Has no effect unless the current thread is recording or armed.
	 */
	public static void beforeCall(int reached) {
		if (Thread.currentThread() != targetThread) {
			return;
		}
		if (site < 0) {
			recordedSites.add(reached);
		}
		else if (site == reached && !thrown) {
			thrown = true;
			throw new StackOverflowError("Injected at call site " + reached);
		}
	}

	/** Record the call sites that the current thread reaches. */
	static void record() {
		site = -1;
		recordedSites = new TreeSet<>();
		targetThread = Thread.currentThread();
	}

	/**
	 * Throw an error the first time that the current thread reaches the given call site.
	 */
	static void arm(int at) {
		site = at;
		thrown = false;
		targetThread = Thread.currentThread();
	}

	/** Stop recording call sites and injecting errors. */
	static void disarm() {
		targetThread = null;
	}

	static Set<Integer> recordedSites() {
		return recordedSites;
	}

}

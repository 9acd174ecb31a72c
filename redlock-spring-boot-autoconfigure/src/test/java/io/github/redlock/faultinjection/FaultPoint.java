/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.faultinjection;

import java.util.Set;
import java.util.TreeSet;

/**
 * A hook that instrumented code invokes before every method call. The hook either records
 * the call sites that a thread reaches or throws an error at one selected call site.
 */
public final class FaultPoint {

	private static volatile Thread targetThread;

	private static volatile int site = -1;

	private static volatile boolean thrown;

	private static volatile Set<Integer> recordedSites = new TreeSet<>();

	private FaultPoint() {
	}

	/**
	 * Record the given call site, or throw an error if it is the selected call site. Only
	 * the thread that last called {@link #record()} or {@link #arm(int)} is affected.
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

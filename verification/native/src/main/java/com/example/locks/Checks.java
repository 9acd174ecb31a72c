/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.github.redlock.CurrentLock;

/** A group of checks, each of which prints one line. */
public abstract class Checks {

	abstract void run();

	/** Check that an action has a result with the given text. */
	static void returns(String name, Object expected, Callable<?> action) {
		try {
			String actual = String.valueOf(action.call());
			report(name, actual.equals(expected.toString()), actual);
		}
		catch (Throwable ex) {
			ex.printStackTrace();
			report(name, false, ex.toString());
		}
	}

	/** Check that an action fails with an exception whose text contains the given one. */
	static void fails(String name, String expected, Callable<?> action) {
		try {
			report(name, false, "returned " + action.call());
		}
		catch (Throwable ex) {
			report(name, ex.toString().contains(expected), ex.toString());
		}
	}

	private static void report(String name, boolean passed, String actual) {
		System.out.println(passed ? "PASS " + name : "FAIL " + name + ": " + actual);
	}

	/** Return the resources of the current lock. */
	static String held() {
		return CurrentLock.find().map((lock) -> String.join(" ", lock.resources())).orElse("no lock");
	}

	/** Run an action on a thread that does not hold the locks of the current one. */
	static <T> T asOtherCaller(Callable<T> action) throws Exception {
		try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
			return thread.submit(action).get();
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the CPU time of the Java threads in this process, from the creation of an
 * instance. That omits the garbage collector, the JIT compiler and the
 * {@link DelayProxy}.
 */
final class ClientCpu {

	private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

	private final Map<Long, Long> start = nanosByThread();

	long elapsedNanos() {
		return nanosByThread().entrySet()
			.stream()
			.mapToLong((thread) -> Math.max(thread.getValue() - this.start.getOrDefault(thread.getKey(), 0L), 0))
			.sum();
	}

	private static Map<Long, Long> nanosByThread() {
		Map<Long, Long> nanos = new HashMap<>();
		for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
			if (thread != null && !thread.getThreadName().equals(DelayProxy.THREAD_NAME)) {
				nanos.put(thread.getThreadId(), THREADS.getThreadCpuTime(thread.getThreadId()));
			}
		}
		return nanos;
	}

}

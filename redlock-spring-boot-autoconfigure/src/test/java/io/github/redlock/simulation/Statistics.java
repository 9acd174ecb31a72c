/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * Counts of operations and faults. Only {@link #add} and {@link #steps} are thread-safe.
 */
final class Statistics {

	private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);

	private long runs;

	private long steps;

	private long calls;

	private long granted;

	private long extended;

	private long lost;

	private long handedOff;

	private long notified;

	private long mergedBatches;

	private long overlappingBatches;

	private long longestWaitNanos;

	void ran(long steps) {
		this.runs++;
		this.steps += steps;
	}

	void called() {
		this.calls++;
	}

	void granted() {
		this.granted++;
	}

	void extended() {
		this.extended++;
	}

	void lost() {
		this.lost++;
	}

	void handedOff() {
		this.handedOff++;
	}

	void notified() {
		this.notified++;
	}

	void batchSent(boolean merged, boolean overlapping) {
		this.mergedBatches += merged ? 1 : 0;
		this.overlappingBatches += overlapping ? 1 : 0;
	}

	long mergedBatches() {
		return this.mergedBatches;
	}

	long overlappingBatches() {
		return this.overlappingBatches;
	}

	void waited(long nanos) {
		this.longestWaitNanos = Math.max(this.longestWaitNanos, nanos);
	}

	void happened(Fault fault, long times) {
		this.faults.merge(fault, times, Long::sum);
	}

	synchronized long steps() {
		return this.steps;
	}

	long grants() {
		return this.granted;
	}

	long handoffs() {
		return this.handedOff;
	}

	long notifications() {
		return this.notified;
	}

	long happened(Fault fault) {
		return this.faults.getOrDefault(fault, 0L);
	}

	synchronized void add(Statistics other) {
		this.runs += other.runs;
		this.steps += other.steps;
		this.calls += other.calls;
		this.granted += other.granted;
		this.extended += other.extended;
		this.lost += other.lost;
		this.handedOff += other.handedOff;
		this.notified += other.notified;
		this.mergedBatches += other.mergedBatches;
		this.overlappingBatches += other.overlappingBatches;
		this.longestWaitNanos = Math.max(this.longestWaitNanos, other.longestWaitNanos);
		other.faults.forEach(this::happened);
	}

	@Override
	public String toString() {
		StringBuilder text = new StringBuilder();
		text.append(String.format(
				"runs %,d, steps %,d, acquisitions requested %,d, granted %,d, extensions %,d, losses %,d, "
						+ "handoffs %,d, notifications %,d, longest wait %.3f s%n",
				this.runs, this.steps, this.calls, this.granted, this.extended, this.lost, this.handedOff,
				this.notified, Duration.ofNanos(this.longestWaitNanos).toMillis() / 1000.0));
		this.faults.forEach((fault, count) -> text.append(String.format("  %-26s %,12d%n", fault, count)));
		return text.toString();
	}

}

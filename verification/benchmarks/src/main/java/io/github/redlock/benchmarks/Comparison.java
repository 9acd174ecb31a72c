/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.springframework.util.Assert;

/**
 * Compares the throughput of several implementations under several workloads. The
 * implementations take turns in short slices, and each ratio is calculated within one
 * round.
 *
 * @param <W> the type of the workloads, whose string form is their heading
 */
final class Comparison<W> {

	/** A shorter warm-up favors the libraries that have less code to compile. */
	static final Duration WARM_UP = Duration.ofMillis(Long.getLong("benchmarks.warm-up", 20_000));

	static final Duration SLICE = Duration.ofMillis(Long.getLong("benchmarks.slice", 800));

	private static final Pattern ROWS = Pattern.compile(System.getProperty("benchmarks.rows", ""));

	/** The threads outlive a slice, so that {@link ClientCpu} can read their time. */
	private static final ExecutorService CALLERS = Executors.newCachedThreadPool((task) -> {
		Thread thread = new Thread(task, "caller");
		thread.setDaemon(true);
		return thread;
	});

	private final String title;

	private final String baseline;

	private final Map<String, Implementation<W>> implementations = new LinkedHashMap<>();

	/** The rate in each round, by workload and implementation. */
	private final Map<String, Map<String, List<Double>>> rates = new LinkedHashMap<>();

	/**
	 * Create a comparison.
	 * @param baseline the name of the implementation to which the ratios refer
	 */
	Comparison(String title, String baseline) {
		this.title = title;
		this.baseline = baseline;
	}

	void add(String name, Implementation<W> implementation) {
		this.implementations.put(name, implementation);
	}

	void warmUp(List<String> names, W workload, Duration duration) throws Exception {
		for (String name : names) {
			Objects.requireNonNull(this.implementations.get(name)).run(workload, duration);
		}
	}

	void measure(List<W> workloads, int rounds) throws Exception {
		measure(workloads, rounds, SLICE);
	}

	/** Measure each workload, after one round whose results are discarded. */
	void measure(List<W> workloads, int rounds, Duration slice) throws Exception {
		List<Map.Entry<String, Implementation<W>>> order = new ArrayList<>(this.implementations.entrySet());
		for (W workload : workloads) {
			warmUp(names(), workload, slice);
			Map<String, List<Double>> results = new LinkedHashMap<>();
			for (int round = 0; round < rounds; round++) {
				for (Map.Entry<String, Implementation<W>> entry : order) {
					results.computeIfAbsent(entry.getKey(), (name) -> new ArrayList<>())
						.add(entry.getValue().run(workload, slice));
				}
				// Background work can outlast a slice, so vary which slice follows it.
				Collections.reverse(order);
			}
			this.rates.put(workload.toString(), results);
		}
	}

	String title() {
		return this.title;
	}

	String baseline() {
		return this.baseline;
	}

	List<String> names() {
		return List.copyOf(this.implementations.keySet());
	}

	List<String> workloads() {
		return List.copyOf(this.rates.keySet());
	}

	List<Double> rates(String workload, String name) {
		return Objects.requireNonNull(this.rates.getOrDefault(workload, Map.of()).get(name));
	}

	List<Double> ratios(String workload, String name) {
		return Report.ratios(rates(workload, name), rates(workload, this.baseline));
	}

	/**
	 * Return the rows of a table whose headings the option {@code benchmarks.rows}
	 * selects.
	 */
	static <T> List<T> select(List<T> rows, Function<T, String> heading) {
		List<T> selected = rows.stream().filter((row) -> ROWS.matcher(heading.apply(row)).find()).toList();
		Assert.state(!selected.isEmpty(), () -> "'benchmarks.rows' (" + ROWS + ") matches none of these rows: "
				+ rows.stream().map(heading).collect(Collectors.joining("; ")));
		return selected;
	}

	/** Repeat an operation on several threads, and return the operations per second. */
	static double repeat(Operation operation, int threads, Duration duration)
			throws InterruptedException, ExecutionException {
		long start = System.nanoTime();
		Callable<Long> caller = () -> {
			long count = 0;
			do {
				operation.run();
				count++;
			}
			while (System.nanoTime() - start < duration.toNanos());
			return count;
		};
		long total = 0;
		for (Future<Long> count : CALLERS.invokeAll(Collections.nCopies(threads, caller))) {
			total += count.get();
		}
		return total * 1e9 / (System.nanoTime() - start);
	}

	@FunctionalInterface
	interface Implementation<W> {

		/** Run a workload, and return the operations per second. */
		double run(W workload, Duration duration) throws Exception;

	}

	@FunctionalInterface
	interface Operation {

		void run() throws Exception;

	}

}

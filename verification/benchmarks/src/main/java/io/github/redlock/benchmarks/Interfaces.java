/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

/**
 * Compares each feature, through each interface that offers it, with its equivalent in
 * Redisson. Both libraries use their defaults and one server each. No call has to wait
 * for another.
 */
final class Interfaces {

	private static final String REDISSON = "Redisson";

	/** There are about a hundred comparisons, so each gets fewer and shorter turns. */
	private static final Duration SLICE = Comparison.SLICE.dividedBy(5);

	private static final int MAX_ROUNDS = 5;

	private static final int THREADS = 32;

	private static final Input SHORT = new Input("Short name", 1, "");

	private static final Input LONG = new Input("1 KB name", 1, "x".repeat(1024));

	private static final Input MANY = new Input("100 resources", 100, "");

	private static final List<Workload> ONE_RESOURCE = List.of(new Workload(SHORT, 1), new Workload(SHORT, THREADS),
			new Workload(LONG, 1), new Workload(LONG, THREADS));

	private static final List<Workload> MANY_RESOURCES = List.of(new Workload(MANY, 1), new Workload(MANY, 4));

	private Interfaces() {
	}

	static void run(Report report, int rounds) throws Exception {
		try (Nodes ours = new Nodes(1);
				Nodes theirs = new Nodes(1);
				RedlockCalls library = new RedlockCalls(ours);
				RedissonCalls redisson = new RedissonCalls(theirs)) {
			redisson.createSemaphores(SHORT.calls);
			redisson.createSemaphores(LONG.calls);
			List<Comparison<Workload>> single = Comparison.select(
					compare(library, redisson, Feature.EXCLUSIVE, Feature.READ, Feature.WRITE, Feature.PERMIT),
					Comparison::title);
			List<Comparison<Workload>> several = compare(library, redisson, Feature.SEVERAL);
			several.removeIf((each) -> single.stream().noneMatch((other) -> other.title().equals(each.title())));
			for (Comparison<Workload> comparison : single) {
				comparison.warmUp(comparison.names(), new Workload(SHORT, THREADS),
						Comparison.WARM_UP.dividedBy(single.size()));
			}
			measure(report, "Interfaces with one resource", single, ONE_RESOURCE, rounds);
			if (!several.isEmpty()) {
				measure(report, "Interfaces with several resources", several, MANY_RESOURCES, rounds);
			}
		}
	}

	private static List<Comparison<Workload>> compare(RedlockCalls library, RedissonCalls redisson,
			Feature... features) {
		List<Comparison<Workload>> comparisons = new ArrayList<>();
		for (Feature feature : features) {
			for (Style style : Style.values()) {
				Call call = library.find(feature, style);
				if (call != null) {
					Comparison<Workload> comparison = new Comparison<>(feature.heading + ", " + style.heading,
							REDISSON);
					comparison.add(Report.LIBRARY, repeating(call));
					comparison.add(REDISSON, repeating(redisson.find(feature, style)));
					comparisons.add(comparison);
				}
			}
		}
		return comparisons;
	}

	private static Comparison.Implementation<Workload> repeating(Call call) {
		return (workload, duration) -> Comparison.repeat(() -> call.lockAndRelease(workload.input().next()),
				workload.threads(), duration);
	}

	private static void measure(Report report, String title, List<Comparison<Workload>> comparisons,
			List<Workload> workloads, int rounds) throws Exception {
		for (Comparison<Workload> comparison : comparisons) {
			comparison.measure(workloads, Math.min(rounds, MAX_ROUNDS), SLICE);
		}
		report.addRatios(title + " (" + REDISSON + " = 1.00)", comparisons, Report.LIBRARY);
	}

	static void lockAndUnlock(Lock lock) {
		lock.lock();
		try {
			// Only the lock is measured.
		}
		finally {
			lock.unlock();
		}
	}

	enum Feature {

		EXCLUSIVE("Exclusive lock"), READ("Read lock"), WRITE("Write lock"), PERMIT("Permit"),
		SEVERAL("Exclusive lock");

		static final int PERMITS = 10;

		private final String heading;

		Feature(String heading) {
			this.heading = heading;
		}

	}

	/** The interface through which an application uses a feature. */
	enum Style {

		ANNOTATION("annotation"), CALLBACK("callback"), HANDLE("handle"), LOCK("`Lock`"), FUTURE("future"),
		PUBLISHER("publisher");

		private final String heading;

		Style(String heading) {
			this.heading = heading;
		}

	}

	@FunctionalInterface
	interface Call {

		/** Lock the resources, do no work, and return when they have been released. */
		void lockAndRelease(List<String> resources) throws Exception;

	}

	/** The resources of many calls, which are used in turn. */
	private static final class Input {

		/** So many more than there are threads that two calls practically never meet. */
		private static final int CALLS = 2048;

		private final String heading;

		private final List<List<String>> calls;

		private final AtomicInteger position = new AtomicInteger();

		private Input(String heading, int resources, String padding) {
			this.heading = heading;
			this.calls = IntStream.range(0, CALLS)
				.mapToObj((call) -> IntStream.range(0, resources)
					.mapToObj((resource) -> "order:" + padding + (call * resources + resource))
					.toList())
				.toList();
		}

		private List<String> next() {
			return this.calls.get(Math.floorMod(this.position.incrementAndGet(), CALLS));
		}

	}

	private record Workload(Input input, int threads) {

		@Override
		public String toString() {
			return this.input.heading + ", " + this.threads + ((this.threads == 1) ? " thread" : " threads");
		}

	}

}

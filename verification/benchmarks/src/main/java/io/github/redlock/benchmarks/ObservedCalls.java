/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import com.sun.management.OperatingSystemMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Measures the overhead that metrics and observations add to annotated methods. The
 * methods lock distinct resources.
 * <p>
 * An instrumented application and an uninstrumented application run as separate processes
 * against the same servers. The two applications take turns in short time slices so that
 * background load affects both equally. The application that goes first changes after
 * each pair of slices. Each benchmark round starts new processes, because the results of
 * JIT compilation vary from one JVM to the next.
 */
final class ObservedCalls {

	private static final String WITH = "with metrics and observations";

	private static final String WITHOUT = "without";

	/**
	 * The warm-up time, keyed by thread count. The benchmark runs with the higher thread
	 * count first, because more threads warm up the JVM faster.
	 */
	private static final Map<Integer, Duration> WARM_UP = new LinkedHashMap<>();

	static {
		WARM_UP.put(64, Duration.ofSeconds(10));
		WARM_UP.put(1, Duration.ofSeconds(4));
	}

	private static final Duration SLICE = Duration.ofMillis(250);

	private static final int PAIRS_PER_ROUND = 40;

	private final Map<Integer, Pairs> results = new LinkedHashMap<>();

	private ObservedCalls() {
	}

	static void run(Report report, int rounds) {
		ObservedCalls calls = new ObservedCalls();
		for (int i = 0; i < rounds; i++) {
			calls.round();
		}
		calls.results.forEach((threads, pairs) -> pairs.report(report,
				"Metrics and observations, " + threads + ((threads == 1) ? " thread" : " threads") + ", 3 nodes"));
	}

	private void round() {
		try (Nodes nodes = new Nodes(3);
				WorkerProcess with = start(nodes, true);
				WorkerProcess without = start(nodes, false)) {
			WARM_UP.forEach((threads, warmUp) -> {
				slice(with, threads, warmUp);
				slice(without, threads, warmUp);
				Pairs pairs = this.results.computeIfAbsent(threads, (key) -> new Pairs());
				for (int i = 0; i < PAIRS_PER_ROUND; i++) {
					boolean first = i % 2 == 0;
					Slice one = slice(first ? with : without, threads, SLICE);
					Slice other = slice(first ? without : with, threads, SLICE);
					pairs.with.add(first ? one : other);
					pairs.without.add(first ? other : one);
				}
			});
		}
	}

	private static WorkerProcess start(Nodes nodes, boolean observed) {
		List<String> arguments = new ArrayList<>(nodes.properties());
		arguments.add("--observed=" + observed);
		return new WorkerProcess(Application.class, arguments, "-Xmx384m");
	}

	private static Slice slice(WorkerProcess process, int threads, Duration time) {
		process.send(threads + " " + time.toMillis());
		String[] response = process.readResponse().get(0).split(" ", 2);
		return new Slice(Double.parseDouble(response[0]), Double.parseDouble(response[1]));
	}

	/**
	 * The result of one time slice.
	 *
	 * @param rate the throughput in locks per second
	 * @param cpu the CPU time per lock in microseconds
	 */
	private record Slice(double rate, double cpu) {
	}

	/**
	 * Pairs of time slices, each with one result from the instrumented application and
	 * one from the uninstrumented application.
	 */
	private static final class Pairs {

		private final List<Slice> with = new ArrayList<>();

		private final List<Slice> without = new ArrayList<>();

		private List<Double> ratios() {
			List<Double> ratios = new ArrayList<>();
			for (int i = 0; i < this.with.size(); i++) {
				ratios.add(this.with.get(i).rate() / this.without.get(i).rate());
			}
			return ratios;
		}

		/** Format the median throughput ratio of each round. */
		private String rounds() {
			List<String> rounds = new ArrayList<>();
			List<Double> ratios = ratios();
			for (int i = 0; i < ratios.size(); i += PAIRS_PER_ROUND) {
				rounds.add(Report.number(median(ratios.subList(i, i + PAIRS_PER_ROUND))));
			}
			return String.join(", ", rounds);
		}

		private void report(Report report, String title) {
			Report.Table table = report.table(title, "locks/s", "95% confidence interval of ratio", "ratio per round",
					"client CPU per lock, us");
			table.add(WITH, rates(this.with), List.of("-", "-", cpu(this.with)));
			table.add(WITHOUT, rates(this.without), List.of(Report.confidence(ratios()), rounds(), cpu(this.without)));
		}

		private static List<Double> rates(List<Slice> slices) {
			return slices.stream().map(Slice::rate).toList();
		}

		private static String cpu(List<Slice> slices) {
			return Report.number(median(slices.stream().map(Slice::cpu).toList()));
		}

		private static double median(List<Double> values) {
			return Samples.of(values).quantile(0.5);
		}

	}

	/**
	 * An application that reads a thread count and a duration in milliseconds from
	 * standard input. It prints the calls per second and the CPU time per call in
	 * microseconds.
	 */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import({ AnnotationBenchmark.Application.class, Application.Observed.class })
	static class Application {

		private static final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory
			.getOperatingSystemMXBean();

		private final ExecutorService callers = Executors.newCachedThreadPool();

		private final AnnotationBenchmark.Service service;

		Application(AnnotationBenchmark.Service service) {
			this.service = service;
		}

		public static void main(String[] args) throws Exception {
			PrintStream out = System.out;
			System.setOut(System.err);
			ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
				.web(WebApplicationType.NONE)
				.bannerMode(org.springframework.boot.Banner.Mode.OFF)
				.logStartupInfo(false)
				.run(args);
			Application application = context.getBean(Application.class);
			application.call(1, Duration.ofMillis(1));
			out.println(WorkerProcess.DONE);
			BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
			for (String line = commands.readLine(); line != null; line = commands.readLine()) {
				Scanner command = new Scanner(line);
				out.println(application.call(command.nextInt(), Duration.ofMillis(command.nextLong())));
				out.println(WorkerProcess.DONE);
				out.flush();
			}
			Runtime.getRuntime().halt(0);
		}

		private String call(int threads, Duration time) throws Exception {
			List<Callable<Long>> calls = new ArrayList<>();
			long cpu = system.getProcessCpuTime();
			long start = System.nanoTime();
			for (int i = 0; i < threads; i++) {
				String prefix = "resource-" + i + "-" + start + "-";
				calls.add(() -> {
					long n = 0;
					while (System.nanoTime() - start < time.toNanos()) {
						this.service.locked(prefix + n++);
					}
					return n;
				});
			}
			long sum = 0;
			for (Future<Long> result : this.callers.invokeAll(calls)) {
				sum += result.get();
			}
			return sum * 1e9 / (System.nanoTime() - start) + " " + (system.getProcessCpuTime() - cpu) / 1e3 / sum;
		}

		/**
		 * Configures observations in the same way as Spring Boot Actuator. Actuator
		 * passes each observation to the first meter handler that supports the
		 * observation.
		 */
		@Configuration(proxyBeanMethods = false)
		@ConditionalOnBooleanProperty("observed")
		static class Observed {

			@Bean
			MeterRegistry meterRegistry() {
				return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
			}

			@Bean
			ObservationRegistry observationRegistry(MeterRegistry meterRegistry,
					ObjectProvider<ObservationHandler<Observation.Context>> handlers) {
				ObservationHandler<Observation.Context> defaultHandler = DefaultMeterObservationHandler
					.builder(meterRegistry)
					.build();
				ObservationRegistry registry = ObservationRegistry.create();
				registry.observationConfig()
					.observationHandler(new FirstMatchingCompositeObservationHandler(
							Stream.concat(handlers.orderedStream(), Stream.of(defaultHandler)).toList()));
				return registry;
			}

		}

	}

}

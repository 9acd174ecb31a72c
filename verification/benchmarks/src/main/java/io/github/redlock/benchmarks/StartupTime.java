/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Measures application startup time with and without the starter. Each measurement uses a
 * new process.
 */
final class StartupTime {

	private static final int RUNS = 15;

	private StartupTime() {
	}

	static void run(Report report) {
		Map<String, List<Double>> millis = new LinkedHashMap<>();
		try (Nodes nodes = new Nodes(3); Nodes oneDown = new Nodes(3)) {
			oneDown.kill(1);
			Map<String, List<String>> scenarios = new LinkedHashMap<>();
			scenarios.put("Without Redlock",
					List.of("--spring.autoconfigure.exclude=io.github.redlock.autoconfigure.RedlockAutoConfiguration"));
			scenarios.put("3 nodes", nodes.properties());
			scenarios.put("3 nodes, one unavailable", oneDown.properties());
			for (int i = 0; i < RUNS; i++) {
				scenarios.forEach((scenario, properties) -> millis.computeIfAbsent(scenario, (key) -> new ArrayList<>())
					.add(start(properties)));
			}
		}
		Report.Table table = report.table("Application startup", "startups/s", "startup time, ms");
		millis.forEach((scenario, times) -> table.add(scenario, times.stream().map((time) -> 1000 / time).toList(),
				List.of(Report.spread(times))));
	}

	private static double start(List<String> properties) {
		List<String> command = WorkerProcess.jvm();
		command.add(Application.class.getName());
		command.addAll(properties);
		try {
			Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
			String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
			return Double.parseDouble(output.lines().reduce((first, last) -> last).orElseThrow());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * An empty application that prints its startup time in milliseconds as its last line.
	 */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		public static void main(String[] args) {
			long start = System.nanoTime();
			ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
				.web(WebApplicationType.NONE)
				.run(args);
			long nanos = System.nanoTime() - start;
			context.close();
			System.out.println(nanos / 1e6);
		}

	}

}

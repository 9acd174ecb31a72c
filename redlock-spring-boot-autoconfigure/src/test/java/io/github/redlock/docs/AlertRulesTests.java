/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockMetricsAutoConfiguration;
import io.github.redlock.support.Programs;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the documented Prometheus alert rules. Evaluating the rules requires
 * {@code promtool}.
 */
class AlertRulesTests {

	private static final Path RULES = Document.ROOT.resolve("docs/operations/prometheus-alerts.yml").toAbsolutePath();

	private static boolean isInstalled() {
		return Pattern.compile(File.pathSeparator)
			.splitAsStream(System.getenv("PATH"))
			.anyMatch((directory) -> Files.isExecutable(Path.of(directory, "promtool")));
	}

	@Test
	@Tag("long")
	void alertsFireOnlyUnderExpectedConditions(@TempDir Path directory) throws Exception {
		Programs.assumeInstalled("promtool", isInstalled());
		String cases = Files.readString(Path.of("src/test/resources/prometheus-alerts-test.yml"));
		Path file = Files.writeString(directory.resolve("test.yml"), cases.replace("- RULES", "- " + RULES));
		Process process = new ProcessBuilder("promtool", "test", "rules", file.toString()).redirectErrorStream(true)
			.start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(process.waitFor()).as(output).isZero();
		assertThat(alerts()).isNotEmpty().allSatisfy((alert) -> assertThat(cases).contains(alert));
	}

	@Test
	void ruleForMissedRunsIsTestedAndUsesMeterOfOneRun() throws IOException {
		String rule = "absent(max_over_time(redlock_hold_seconds_max{name=\"nightly-report\"}[25h]) > 0)";
		assertThat(Document.ROOT.resolve("docs/operations/monitoring.md")).content().contains(rule);
		assertThat(Path.of("src/test/resources/prometheus-alerts-test.yml")).content().contains(rule);
		MockClock clock = new MockClock();
		PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT,
				new PrometheusRegistry(), clock);
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, RedlockMetricsAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean(MeterRegistry.class, () -> registry)
			.run((context) -> {
				context.getBean(Redlock.class)
					.run("report", LockOptions.builder().label("nightly-report").build(), LockHandle::ensureValid);
				Pattern positive = Pattern
					.compile("redlock_hold_seconds_max.name=\"nightly-report\".* (?!0\\.0\\n)\\d");
				await().untilAsserted(() -> assertThat(registry.scrape()).containsPattern(positive));
				clock.add(Duration.ofMinutes(2));
				assertThat(registry.scrape()).containsPattern(positive);
				clock.add(Duration.ofMinutes(2));
				assertThat(registry.scrape()).doesNotContainPattern(positive);
			});
	}

	@Test
	void everyAlertLinksToItsRunbook() throws IOException {
		String page = Files.readString(Document.ROOT.resolve("docs/operations/monitoring.md"));
		String rules = Files.readString(RULES);
		assertThat(alerts()).allSatisfy((alert) -> {
			assertThat(rules).contains("docs/operations/monitoring.md#" + alert.toLowerCase(Locale.ROOT) + "\n");
			assertThat(page).contains("### " + alert + "\n");
		});
	}

	private static List<String> alerts() throws IOException {
		return Pattern.compile("- alert: (\\w+)")
			.matcher(Files.readString(RULES))
			.results()
			.map((match) -> match.group(1))
			.toList();
	}

}

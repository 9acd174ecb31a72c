/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests jobs with {@code holdAtLeast}, on instances that share their nodes and virtual
 * time.
 */
class MinimumHoldTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private ApplicationContextRunner instance(Class<?> job) {
		return new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withBean(Redlock.class, () -> this.cluster.client())
			.withBean(job);
	}

	@Test
	void holdEndsOnTime() {
		instance(EveryFiveMinutes.class).withPropertyValues("hold=299s").run((context) -> {
			EveryFiveMinutes job = context.getBean(EveryFiveMinutes.class);
			job.run();
			this.cluster.time().advance(Duration.ofSeconds(299).minusMillis(1));
			job.run();
			assertThat(job.runs()).isOne();
			this.cluster.time().advance(Duration.ofMillis(10));
			job.run();
			assertThat(job.runs()).isEqualTo(2);
		});
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 150, 280, 290 })
	void valueFromStartupErrorGivesOneRunForEachIntervalOnTwoInstances(int offsetSeconds) {
		String hold = startupError(instance(WithoutHold.class)).replaceAll("(?s).*holdAtLeast = \"(\\w+)\".*", "$1");
		assertThat(hold).isEqualTo("285s");
		ApplicationContextRunner corrected = instance(EveryFiveMinutes.class).withPropertyValues("hold=" + hold);
		corrected.run((first) -> corrected.run((second) -> {
			EveryFiveMinutes early = first.getBean(EveryFiveMinutes.class);
			EveryFiveMinutes late = second.getBean(EveryFiveMinutes.class);
			early.run();
			for (int interval = 1; interval <= 6; interval++) {
				this.cluster.time().advance(Duration.ofSeconds(offsetSeconds));
				late.run();
				this.cluster.time().advance(Duration.ofMinutes(5).minusSeconds(offsetSeconds));
				early.run();
				assertThat(early.runs() + late.runs()).isEqualTo(1 + interval);
			}
		}));
	}

	@ParameterizedTest
	@CsvSource({ "1h, 57m", "PT10S, 9500ms", "60000, 57s" })
	void startupErrorResolvesPlaceholderOfFixedDelay(String delay, String hold) {
		assertThat(startupError(instance(Delayed.class).withPropertyValues("delay=" + delay)))
			.contains("holdAtLeast = \"" + hold + "\"");
	}

	@ParameterizedTest
	@ValueSource(strings = { "0 0 3 * * *", "#{'0 0 3 * * *'}" })
	void startupErrorAdvisesNoHoldForCronJobThatAlsoRunsAtStartup(String cron) {
		assertThat(startupError(instance(CronAndDelayed.class).withPropertyValues("cron=" + cron, "delay=")))
			.contains("holdAtLeast = \"0\"", "each starting instance may then run the job")
			.doesNotContain("95%", "fixed rate");
	}

	@ParameterizedTest
	@CsvSource({ "0 0 3 * * *, 57m, A cron time that falls within that hold is skipped",
			"0 * * * * *, 0, repeat it at its fixed rate or delay" })
	void startupErrorNeverDerivesHoldFromCronInterval(String cron, String hold, String consequence) {
		assertThat(startupError(instance(CronAndDelayed.class).withPropertyValues("cron=" + cron, "delay=1h")))
			.contains("holdAtLeast = \"" + hold + "\"", consequence);
	}

	@Test
	void startupErrorExplainsMethodsWithoutInterval() {
		assertThat(startupError(instance(Unscheduled.class))).contains("loop over tenants", "95% of the interval");
		assertThat(startupError(instance(Delayed.class).withPropertyValues("delay="))).contains("runs only once");
		assertThat(startupError(instance(CronAndDelayed.class).withPropertyValues("cron=-", "delay=")))
			.contains("runs only once");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void warnsOnceThatRetryOfFailedJobIsSkipped(boolean failsOnInnerLock) {
		this.cluster.client().acquire("inner", Duration.ofHours(1));
		instance(RetriedJobs.class).run((context) -> {
			Runnable failing = failsOnInnerLock ? () -> context.getBean(Redlock.class).acquire("inner")
					: MinimumHoldTests::failJob;
			Runnable run = () -> context.getBean(RetriedJobs.class).held(failing);
			assertThat(LogCapture.during(run)).singleElement()
				.asString()
				.contains("RetriedJobs.held", "is skipped until holdAtLeast has elapsed",
						failsOnInnerLock ? "[inner]" : "partner is down");
			this.cluster.time().advance(Duration.ofMinutes(2));
			assertThat(LogCapture.during(run)).isEmpty();
		});
	}

	@Test
	void warnsIfJobFailsWithError() {
		Runnable failing = () -> {
			throw new NoClassDefFoundError("Partner");
		};
		instance(RetriedJobs.class).run((context) -> {
			Runnable run = () -> context.getBean(RetriedJobs.class).held(failing);
			assertThat(LogCapture.during(run)).singleElement().asString().contains("NoClassDefFoundError");
		});
	}

	@Test
	void doesNotWarnUnlessRetryOfFailedJobIsSkipped() {
		instance(RetriedJobs.class).run((context) -> assertThat(LogCapture.during(() -> {
			RetriedJobs jobs = context.getBean(RetriedJobs.class);
			jobs.held(CurrentLock::assertLocked);
			// The hold of the first call skips this one.
			jobs.held(MinimumHoldTests::failJob);
			assertThatIllegalStateException().isThrownBy(jobs::withoutHold);
			assertThatExceptionOfType(LockContentionException.class).isThrownBy(jobs::withoutSkipping);
		})).isEmpty());
	}

	private static void failJob() {
		throw new IllegalStateException("The partner is down");
	}

	private static String startupError(ApplicationContextRunner instance) {
		StringBuilder message = new StringBuilder();
		instance.run((context) -> message
			.append(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()).getLocalizedMessage()));
		return message.toString();
	}

	@EnableResilientMethods
	static class RetriedJobs {

		@Retryable(delay = 0)
		@ScheduledLock(name = "held", holdAtLeast = "1m")
		public void held(Runnable work) {
			work.run();
		}

		@Retryable(delay = 0)
		@Scheduled(cron = "-")
		@ScheduledLock(name = "cron")
		public void withoutHold() {
			failJob();
		}

		@Retryable(delay = 0)
		@DistributedLock(name = "throttle", holdAtLeast = "1m")
		public void withoutSkipping() {
			failJob();
		}

	}

	static class Delayed {

		@Scheduled(initialDelay = 1, fixedDelayString = "${delay}")
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

	static class CronAndDelayed {

		@Scheduled(cron = "${cron}")
		@Scheduled(initialDelay = 1, fixedDelayString = "${delay}")
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

	static class WithoutHold {

		@Scheduled(fixedRate = 5, timeUnit = TimeUnit.MINUTES)
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

	static class Unscheduled {

		@ScheduledLock(name = "job", key = "#tenant")
		public void run(String tenant) {
		}

	}

	static class EveryFiveMinutes {

		private int runs;

		@Scheduled(fixedRate = 5, timeUnit = TimeUnit.MINUTES)
		@ScheduledLock(name = "job", holdAtLeast = "${hold:}")
		public void run() {
			this.runs++;
		}

		public int runs() {
			return this.runs;
		}

	}

}

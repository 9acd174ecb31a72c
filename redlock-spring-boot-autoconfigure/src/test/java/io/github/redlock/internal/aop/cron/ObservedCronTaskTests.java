/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests which execution a run belongs to, with schedulers that behave differently. */
class ObservedCronTaskTests {

	private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

	private final List<CronExecution> executions = new ArrayList<>();

	private Duration elapsed = Duration.ZERO;

	private Duration clockOffset = Duration.ZERO;

	private final InstantSource time = () -> START.plus(this.elapsed).plus(this.clockOffset);

	private final SimpleTriggerContext context = new SimpleTriggerContext(this.time.withZone(ZoneOffset.UTC));

	private final ObservedCronTask task = new ObservedCronTask(this::work, new CronTrigger("@hourly"),
			() -> this.elapsed.toNanos());

	private Instant next = this.task.trigger().nextExecution(this.context);

	private boolean failing;

	private void work() {
		this.executions.add(CronExecution.current());
		Assert.state(!this.failing, "test failure");
	}

	/** Let an hour pass, and plan the next run without running the task. */
	private void fire() {
		this.elapsed = this.elapsed.plusHours(1);
		this.context.update(this.next, this.time.instant(), this.time.instant());
		this.next = this.task.trigger().nextExecution(this.context);
	}

	private void assertPlannedHours(Integer... hours) {
		assertThat(this.executions).extracting("planned")
			.isEqualTo(Stream.of(hours).map((hour) -> START.plus(Duration.ofHours(hour))).toList());
	}

	@Test
	void runBelongsToItsPlannedTimeAfterClockWasSetBack() {
		this.clockOffset = Duration.ofSeconds(-5);
		this.elapsed = Duration.ofHours(1);
		this.task.run();
		assertPlannedHours(1);
		assertThat(CronExecution.current()).isNull();
	}

	@Test
	void delayedRunsOfAsynchronousSchedulerAreSeparateExecutionsOfLatestTime() {
		fire();
		fire();
		this.task.run();
		this.task.run();
		assertPlannedHours(2, 2);
		assertThat(this.executions).doesNotHaveDuplicates();
	}

	@Test
	void repeatedRunContinuesExecution() {
		fire();
		this.task.run();
		this.task.run();
		assertThat(this.executions.get(1)).isNotNull().isSameAs(this.executions.get(0));
	}

	@Test
	void runAfterCompletedExecutionIsManual() {
		this.elapsed = Duration.ofHours(1);
		this.task.run();
		this.context.update(this.next, this.time.instant(), this.time.instant());
		this.task.trigger().nextExecution(this.context);
		this.task.run();
		assertThat(this.executions).extracting(Objects::nonNull).containsExactly(true, false);
	}

	@Test
	void runAfterFailedExecutionContinuesIt() {
		fire();
		this.task.run();
		this.elapsed = Duration.ofHours(2);
		this.failing = true;
		assertThatIllegalStateException().isThrownBy(this.task::run);
		assertThat(CronExecution.current()).isNull();
		this.context.update(this.next, this.time.instant(), this.time.instant());
		this.task.trigger().nextExecution(this.context);
		this.failing = false;
		this.task.run();
		assertThat(this.executions.get(2)).isNotNull().isSameAs(this.executions.get(1));
	}

	@Test
	void runBeforeFirstTimeIsManual() {
		this.task.run();
		assertThat(this.executions).containsOnlyNulls();
	}

}

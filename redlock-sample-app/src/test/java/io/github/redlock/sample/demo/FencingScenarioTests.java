/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Map;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.sample.demo.ScenarioProgress.StepState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static io.github.redlock.sample.demo.NodeStatuses.down;
import static io.github.redlock.sample.demo.NodeStatuses.restarted;
import static io.github.redlock.sample.demo.NodeStatuses.status;
import static io.github.redlock.sample.demo.NodeStatuses.up;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;

/**
 * Tests the stored progress of a fencing scenario that cannot start or finish.
 */
class FencingScenarioTests {

	private static final String SCENARIO_LOCK = "demo:fencing";

	private static final String SHOW_LOCK = "show:premiere";

	private static final ScenarioProgress RUNNING = FencingScenario.NOT_STARTED.start();

	private final AnnotationConfigApplicationContext context = DemoDatabase.start();

	private final DemoRepository repository = this.context.getBean(DemoRepository.class);

	private final Redlock redlock = mock();

	private final DemoExecutor executor = new DemoExecutor();

	private FencingScenario scenario;

	@BeforeEach
	void start() {
		given(this.redlock.status()).willReturn(status(up(), down(), down()));
		LocalInstance instance = mock();
		given(instance.id()).willReturn("a");
		this.scenario = new FencingScenario(this.redlock, mock(), this.repository, mock(), this.executor, instance,
				new EventLog());
		this.repository.saveInstance(new InstanceView("a", "a", 0, false, false, 2, List.of(), Map.of()));
	}

	@AfterEach
	void stop() {
		this.executor.stop();
		this.context.close();
	}

	@Test
	void refusalKeepsPreviousResultAndEndsWithNextRun() {
		ScenarioProgress previous = RUNNING.withStep(6, "Rejected", StepState.REJECTED).finish();
		this.repository.saveFencingProgress("a", previous);
		assertStartFails(LockContentionException.forResource(SCENARIO_LOCK), "held the lock demo:fencing");
		assertThat(progress().steps()).isEqualTo(previous.steps());
		assertThat(progress().refusal()).contains("did not start", SCENARIO_LOCK);
		given(this.redlock.acquire(eq(SHOW_LOCK), any(LockOptions.class)))
			.willThrow(NoQuorumException.forResource(SHOW_LOCK));
		runScenario();
		assertThat(progress().refusal()).isNull();
	}

	@Test
	void storedRefusalStaysTrueAfterItsCauseHasEnded() {
		assertStartFails(NoQuorumException.forResource(SCENARIO_LOCK), "quorum");
		assertThat(progress().refusal())
			.isEqualTo("The scenario did not start: too few nodes were available for a quorum.");
		assertStartFails(LockContentionException.forResource(SCENARIO_LOCK), "Try again when it is free.");
		assertThat(progress().refusal())
			.isEqualTo("The scenario did not start: another caller held the lock demo:fencing.");
	}

	@Test
	void refusedStartLeavesRunningScenarioAlone() {
		this.repository.saveFencingProgress("a", RUNNING);
		assertStartFails(LockContentionException.forResource(SCENARIO_LOCK), "already running");
		assertStartFails(NoQuorumException.forResource(SCENARIO_LOCK), "already running");
		assertThat(progress()).isEqualTo(RUNNING);
	}

	@Test
	void stopDuringAcquisitionIsReportedAsStop() {
		given(this.redlock.acquire(eq(SHOW_LOCK), any(LockOptions.class))).willAnswer((call) -> {
			this.executor.stop();
			throw LockNotAcquiredException.of(List.of(SHOW_LOCK), Reason.INTERRUPTED, List.of(), "Interrupted", null,
					null);
		});
		runScenario();
		this.repository.deleteInstance("a");
		assertThat(firstStep()).isEqualTo("The instance that ran the scenario has stopped.");
	}

	@Test
	void instanceWithOverdueHeartbeatKeepsItsOwnScenarioRunning() {
		this.repository.saveFencingProgress("a", RUNNING);
		DemoDatabase.setLastSeen(this.context, "a", 600);
		assertThat(this.repository.findFencingProgress("a")).contains(RUNNING);
	}

	@Test
	void failedAcquisitionIsReportedAsFailure() {
		given(this.redlock.acquire(eq(SHOW_LOCK), any(LockOptions.class)))
			.willThrow(NoQuorumException.forResource(SHOW_LOCK));
		runScenario();
		assertThat(firstStep()).startsWith("Scenario failed: ");
	}

	@Test
	void namesPauseThatPreventsStartOrAcquisition() {
		given(this.redlock.status()).willReturn(status(restarted(25), restarted(27), up()));
		assertStartFails(NoQuorumException.forResource(SCENARIO_LOCK), "locking was paused for another 25 s");
		given(this.redlock.acquire(eq(SHOW_LOCK), any(LockOptions.class)))
			.willThrow(NoQuorumException.forResource(SHOW_LOCK));
		runScenario();
		assertThat(firstStep()).startsWith("Scenario failed: locking was paused for another 25 s");
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "b" })
	void resumedInstanceLeavesResultOfLaterRunAlone(String instanceOfLaterRun) {
		ScenarioProgress later = RUNNING.withStep(6, "Rejected", StepState.REJECTED).finish();
		LockHandle lock = mock();
		given(this.redlock.acquire(eq(SHOW_LOCK), any(LockOptions.class))).willAnswer((call) -> {
			this.repository.saveFencingProgress(instanceOfLaterRun, later);
			return lock;
		});
		runScenario();
		assertThat(progress()).isEqualTo(later);
		then(lock).should().release();
	}

	private void assertStartFails(LockNotAcquiredException cause, String message) {
		willThrow(cause).given(this.redlock).acquire(eq(SCENARIO_LOCK), any(LockOptions.class));
		assertThatExceptionOfType(DemoConflictException.class).isThrownBy(this.scenario::start)
			.withMessageContaining(message);
	}

	private void runScenario() {
		LockHandle lock = mock();
		willReturn(lock).given(this.redlock).acquire(eq(SCENARIO_LOCK), any(LockOptions.class));
		this.scenario.start();
		then(lock).should(timeout(30_000)).release();
	}

	private ScenarioProgress progress() {
		return this.repository.findFencingProgress("b").orElseThrow();
	}

	private String firstStep() {
		return progress().steps().get(0).text();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import ch.qos.logback.classic.Level;
import io.github.redlock.LeaderElection;
import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.ElectionStatus;
import io.github.redlock.actuate.RedlockEndpoint;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockMetricsAutoConfiguration;
import io.github.redlock.event.LeaderElectedEvent;
import io.github.redlock.event.LeaderRevokedEvent;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.support.Jvm;
import io.github.redlock.support.LogCapture;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;

/** Tests for {@link ElectionLifecycle}. */
@Timeout(60)
class ElectionLifecycleTests {

	private final List<String> steps = new CopyOnWriteArrayList<>();

	private ConfigurableApplicationContext run(Consumer<GenericApplicationContext> beans, String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.properties("redlock.mode=in-memory")
			.properties(properties)
			.initializers((GenericApplicationContext context) -> beans.accept(context))
			.run();
	}

	private LeaderElection election(ApplicationContext context) {
		return context.getBean(Redlock.class)
			.createLeaderElection("job")
			.onElected((lock) -> this.steps.add("elected"))
			.onRevoked(() -> this.steps.add("revoked"));
	}

	private void addElection(GenericApplicationContext context) {
		context.registerBean(LeaderElection.class, () -> election(context));
	}

	private static boolean isCandidate(ApplicationContext context) {
		return context.getBean(Redlock.class).status().elections().stream().anyMatch(ElectionStatus::candidate);
	}

	private void awaitSteps(String... expected) {
		await().untilAsserted(() -> assertThat(this.steps).containsExactly(expected));
	}

	@ParameterizedTest
	@CsvSource({ "false,false", "true,false", "false,true" })
	void electionStartsAfterRunners(boolean lazy, boolean initMethod) {
		ConfigurableApplicationContext started = run((context) -> {
			context.registerBean(LeaderElection.class, () -> election(context),
					(bean) -> bean.setInitMethodName(initMethod ? "start" : null));
			context.registerBean(ApplicationRunner.class,
					() -> (arguments) -> this.steps.add("candidate " + isCandidate(context)));
			context.addApplicationListener((event) -> {
				if (event instanceof ContextClosedEvent) {
					this.steps.add("closing");
				}
			});
		}, "spring.main.lazy-initialization=" + lazy);
		awaitSteps("candidate false", "elected");
		started.close();
		assertThat(this.steps).containsExactly("candidate false", "elected", "revoked", "closing");
	}

	@Test
	void applicationThatFailsToStartIsNeverACandidate() {
		assertThatIllegalStateException().isThrownBy(() -> run((context) -> {
			addElection(context);
			context.addApplicationListener((event) -> {
				if (event instanceof ApplicationReadyEvent) {
					throw new IllegalStateException("candidate " + isCandidate(context));
				}
			});
		})).withMessage("candidate false");
		assertThat(this.steps).isEmpty();
	}

	@Test
	void runnerCanStartElectionAndWaitForLeadership() {
		run((context) -> context.registerBean(ApplicationRunner.class, () -> (arguments) -> {
			election(context).start();
			awaitSteps("elected");
		})).close();
		awaitSteps("elected", "revoked");
	}

	@Test
	void stoppedContextWithdrawsInFirstPhaseAndResumesOnStart() {
		SmartLifecycle consumer = mock();
		given(consumer.getPhase()).willReturn(SmartLifecycle.DEFAULT_PHASE - 1);
		given(consumer.isRunning()).willReturn(true);
		willAnswer((call) -> {
			this.steps.add("stopped");
			call.<Runnable>getArgument(0).run();
			return null;
		}).given(consumer).stop(any());
		try (ConfigurableApplicationContext context = run((beans) -> {
			addElection(beans);
			beans.registerBean(SmartLifecycle.class, () -> consumer);
		})) {
			awaitSteps("elected");
			context.stop();
			assertThat(this.steps).containsExactly("elected", "revoked", "stopped");
			assertThat(context.getBean(InMemoryNodes.class).isHeld("job")).isFalse();
			context.start();
			awaitSteps("elected", "revoked", "stopped", "elected");
		}
	}

	@Test
	void plainLifecycleBeanIsNotStarted() {
		Lifecycle consumer = mock();
		try (ConfigurableApplicationContext context = run((beans) -> {
			addElection(beans);
			beans.registerBean("consumer", Lifecycle.class, () -> consumer);
		})) {
			awaitSteps("elected");
			assertThat(context.isRunning()).isTrue();
			Mockito.verify(consumer, Mockito.never()).start();
		}
	}

	@Test
	void closingChildContextDoesNotEndElectionOfParent() {
		try (ConfigurableApplicationContext parent = run(this::addElection)) {
			try (GenericApplicationContext child = new GenericApplicationContext(parent)) {
				child.refresh();
			}
			assertThat(isCandidate(parent)).isTrue();
		}
	}

	@Test
	void electionThatApplicationHasStoppedStaysStopped() {
		try (ConfigurableApplicationContext context = run((beans) -> beans.registerBean(LeaderElection.class, () -> {
			LeaderElection election = election(beans);
			election.stop();
			return election;
		}))) {
			context.stop();
			context.start();
			assertThat(isCandidate(context)).isFalse();
		}
	}

	@Test
	void closingContextWaitsOnceForBlockedCallbackAndThenStopsRenewing() {
		CompletableFuture<Boolean> proceed = new CompletableFuture<>();
		CompletableFuture<LockHandle> lock = new CompletableFuture<>();
		ConfigurableApplicationContext started = run((context) -> {
			context.registerBean(LeaderElection.class,
					() -> context.getBean(Redlock.class)
						.createLeaderElection("job")
						.onElected(lock::complete)
						.onRevoked(proceed::join));
			context.addApplicationListener((event) -> {
				if (event instanceof ContextClosedEvent) {
					this.steps.add("valid " + lock.join().isValid() + ", held "
							+ context.getBean(InMemoryNodes.class).isHeld("job"));
				}
			});
		}, "spring.lifecycle.timeout-per-shutdown-phase=200ms");
		lock.join();
		assertThat(LogCapture.during(started::close)).filteredOn((line) -> line.contains("did not return")).hasSize(1);
		assertThat(this.steps).containsExactly("valid false, held true");
		proceed.complete(true);
	}

	@Test
	void callbackThatClosesTheContextIsNotWaitedFor() {
		run((context) -> context.registerBean(LeaderElection.class,
				() -> context.getBean(Redlock.class).createLeaderElection("job").onElected((lock) -> {
					context.close();
					this.steps.add("closed, interrupted " + Thread.currentThread().isInterrupted());
				})), "spring.lifecycle.timeout-per-shutdown-phase=1h");
		awaitSteps("closed, interrupted false");
	}

	@Test
	void callbackThatExitsTheJvmIsNotWaitedFor() throws Exception {
		Process process = new ProcessBuilder(Jvm.command(ExitingLeader.class))

			.redirectErrorStream(true)
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start();
		try {
			assertThat(process.waitFor()).isEqualTo(ExitingLeader.STATUS);
		}
		finally {
			process.destroyForcibly();
		}
	}

	@ParameterizedTest
	@CsvSource({ "false, 1", "true, 0" })
	void warnsIfElectionWaitsForSlowRunner(boolean startedByRunner, int warnings) {
		List<Runnable> timers = new ArrayList<>();
		run((context) -> {
			addElection(context);
			context.registerBean(ApplicationRunner.class, () -> (arguments) -> {
				ElectionLifecycle lifecycle = new ElectionLifecycle(context, context.getBean(RedlockFactory.class),
						timers::add);
				lifecycle.start();
				lifecycle.onApplicationEvent(new AvailabilityChangeEvent<>(context, LivenessState.CORRECT));
				if (startedByRunner) {
					context.getBean(LeaderElection.class).start();
				}
				assertThat(LogCapture.during(Level.WARN, timers.get(0))).hasSize(warnings)
					.allMatch((line) -> line.contains("[job] have not started") && line.contains("runners"));
			});
		}).close();
	}

	@Test
	void leadershipIsReportedAsEventsGaugeAndEndpointEntry() {
		MeterRegistry meters = new SimpleMeterRegistry();
		List<Object> events = new CopyOnWriteArrayList<>();
		try (ConfigurableApplicationContext context = run((beans) -> {
			addElection(beans);
			beans.registerBean(MeterRegistry.class, () -> meters);
			beans.addApplicationListener(ApplicationListener.forPayload(events::add));
		})) {
			awaitSteps("elected");
			Gauge leader = meters.get("redlock.leader").tag("name", "job").gauge();
			assertThat(leader.value()).isOne();
			assertThat(new RedlockEndpoint(context.getBean(RedlockFactory.class)::clients).sets()
				.get("redlock")
				.elections()).containsExactly(new ElectionStatus("job", true, true));
			context.getBean(LeaderElection.class).stop();
			assertThat(leader.value()).isZero();
			await().untilAsserted(() -> assertThat(events).endsWith(new LeaderElectedEvent("redlock", "job"),
					new LeaderRevokedEvent("redlock", "job", "the election was stopped")));
		}
	}

	@ImportAutoConfiguration({ RedlockAutoConfiguration.class, RedlockMetricsAutoConfiguration.class })
	static class Application {

	}

	/** A leader that resigns, and ends its process when it is revoked. */
	static final class ExitingLeader {

		static final int STATUS = 7;

		public static void main(String[] arguments) {
			ConfigurableApplicationContext context = new ElectionLifecycleTests().run((beans) -> {
			}, "spring.lifecycle.timeout-per-shutdown-phase=1h", "spring.main.keep-alive=true",
					"spring.docker.compose.enabled=false");
			LeaderElection election = context.getBean(Redlock.class).createLeaderElection("job");
			election.onElected((lock) -> election.resign()).onRevoked(() -> System.exit(STATUS)).start();
		}

	}

}

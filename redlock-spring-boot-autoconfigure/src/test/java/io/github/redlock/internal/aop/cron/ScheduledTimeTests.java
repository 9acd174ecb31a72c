/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.options.LockOverrides;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.ManualScheduler;
import io.github.redlock.support.SecondProxyCreator;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.observation.tck.TestObservationRegistry;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedConstruction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.NotReadablePropertyException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.PriorityOrdered;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockConstruction;

/** Tests hourly tasks on several instances, in virtual time. */
class ScheduledTimeTests {

	private static final String HOURLY = "0 0 * * * *";

	/** One minute before the first scheduled time. */
	private static final Instant START = Instant.parse("2026-01-01T00:59:00Z");

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final FakeCluster cluster = new FakeCluster(3);

	private final FakeCluster.Recorder recorder = new FakeCluster.Recorder();

	private final Work work = new Work();

	private Consumer<DefaultRedlockBuilder> customizer = (builder) -> {
	};

	private Instance start(Class<?>... beans) {
		return start(Duration.ZERO, beans);
	}

	private Instance start(Duration ahead, Class<?>... beans) {
		return start(() -> now().plus(ahead), beans);
	}

	private Instant now() {
		return START.plus(this.cluster.time().elapsed());
	}

	private Instance start(InstantSource clock, Class<?>... beans) {
		ManualScheduler scheduler = new ManualScheduler(clock);
		DefaultRedlock redlock = this.cluster
			.client((builder) -> this.customizer.accept(builder.listener(this.recorder)));
		AnnotationConfigApplicationContext context = this.opened.add(new AnnotationConfigApplicationContext());
		context.registerBean(Redlock.class, () -> redlock);
		context.registerBean(TaskScheduler.class, () -> scheduler);
		context.registerBean("taskExecutor", Executor.class, () -> this.cluster.time());
		context.registerBean(Work.class, () -> this.work);
		context.register(beans);
		context.register(Application.class);
		context.refresh();
		return new Instance(context, scheduler, redlock);
	}

	/**
	 * Advance to a time of the first day, and let the instances run their tasks in turn.
	 */
	private void at(String time, Instance... instances) {
		Instant target = Instant.parse("2026-01-01T" + time + "Z");
		this.cluster.time().advance(Duration.between(now(), target));
		for (Instance instance : instances) {
			instance.scheduler.runDueTasks();
			this.cluster.time().advance(Duration.ofMillis(10));
		}
	}

	private List<String> reservations() {
		return this.cluster.node(0).redis().keys().stream().filter((key) -> key.startsWith("scheduled-time:")).toList();
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, AsyncJob.class, FutureJob.class, MonoJob.class, CoincidingSchedules.class })
	void lateInstanceSkipsTimeThatHasRun(Class<?> job) {
		Instance punctual = start(job);
		Instance late = start(job);
		at("01:00:00", punctual);
		at("01:59:00", late);
		assertThat(this.work.runs).containsExactly("job");
		at("02:00:00", late, punctual);
		assertThat(this.work.runs).containsExactly("job", "job");
	}

	@Test
	void retriedReactiveJobKeepsItsScheduledTime() {
		Instance retrying = start(MonoJob.class, ReactiveRetry.class);
		Instance late = start(MonoJob.class);
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		at("01:00:00", retrying);
		this.cluster.nodes().forEach((node) -> node.refuse(false));
		at("01:00:10");
		assertThat(this.work.runs).isEmpty();
		retrying.context.getBean(ReactiveRetry.class).due.tryEmitValue(true);
		at("01:00:20");
		assertThat(this.work.runs).hasSize(1);
		at("01:00:30", late);
		assertThat(this.work.runs).hasSize(1);
	}

	@Test
	void reservationReachesLockOfInnerProxy() {
		Instance punctual = start(AsyncJob.class, SecondProxyCreator.class);
		Instance late = start(AsyncJob.class, SecondProxyCreator.class);
		assertThat(AopProxyUtils.getSingletonTarget(late.context.getBean(AsyncJob.class))).isInstanceOf(Advised.class);
		at("01:00:00", punctual, late);
		assertThat(this.work.runs).hasSize(1);
	}

	@Test
	void lateRunDoesNotBlockFollowingTime() {
		Instance first = start(Job.class);
		Instance second = start(Job.class);
		at("01:59:59", first, second);
		at("02:00:00", second, first);
		assertThat(this.work.runs).hasSize(2);
	}

	@Test
	void lateCallReservesLatestTimeThatIsDue() {
		Instance late = start(Job.class);
		Instance other = start(Job.class);
		at("09:30:00", late, other);
		assertThat(this.work.runs).hasSize(1);
		assertThat(reservations()).containsExactly("scheduled-time:{job}:2026-01-01T09:00:00Z");
	}

	@Test
	void reservationExpiresOneMinuteAfterFollowingTime() {
		Instance instance = start(Job.class);
		at("01:00:00", instance);
		at("02:00:59");
		assertThat(reservations()).hasSize(1);
		at("02:01:01");
		assertThat(reservations()).isEmpty();
		assertThat(instance.redlock.reservations()).extracting("entries", InstanceOfAssertFactories.MAP).isEmpty();
	}

	@Test
	void reservationIsNotReportedAsLock() {
		Instance first = start(Job.class);
		Instance second = start(Job.class);
		at("01:00:00", first, second);
		assertThat(this.recorder.events()).containsExactly("acquired [job]", "released [job] true",
				"acquireFailed [job] HELD");
		assertThat(first.redlock.status().held()).isEmpty();
	}

	@Test
	void eachTenantIsImportedOnceAlthoughOneOutlastsTheHold() {
		Instance first = start(TenantLoop.class, Importer.class);
		Instance second = start(TenantLoop.class, Importer.class);
		this.work.during = (name) -> {
			if (name.equals("large")) {
				at("01:00:01", second);
				at("01:05:00");
			}
		};
		at("01:00:00", first);
		assertThat(this.work.runs).containsExactly("large", "small");
	}

	@Test
	void permitsLimitNumberOfInstances() {
		at("01:00:00", start(TwoPermits.class), start(TwoPermits.class), start(TwoPermits.class));
		assertThat(this.work.runs).hasSize(2);
	}

	@Test
	void executionMayCallAgainAfterFollowingTime() {
		Instance first = start(Repeating.class, Importer.class);
		Instance second = start(Repeating.class, Importer.class);
		this.work.during = (name) -> {
			if (this.work.runs.size() == 2) {
				this.work.during = (ignored) -> {
				};
				at("02:00:00", second);
			}
		};
		at("01:00:00", first);
		assertThat(this.work.runs).filteredOn("a"::equals).hasSize(4);
	}

	@Test
	void tasksOfOneInstanceThatShareNameBothRun() {
		at("01:00:00", start(Job.class, OtherJob.class), start(Job.class, OtherJob.class));
		assertThat(this.work.runs).containsExactlyInAnyOrder("job", "other");
	}

	@Test
	void twoBeansOfOneClassBothRun() {
		at("01:00:00", start(Job.class, SecondJob.class), start(Job.class, SecondJob.class));
		assertThat(this.work.runs).hasSize(2);
	}

	@Test
	void onlyScheduledLockAmongPlainLocksReservesTime() {
		at("01:00:00", start(JobAmongPlainLocks.class, PlainLock.class));
		assertThat(reservations()).containsExactly("scheduled-time:{job}:2026-01-01T01:00:00Z");
	}

	@Test
	void lessFrequentTaskProlongsSharedReservation() {
		Instance first = start(Job.class, OtherJob.class);
		Instance late = start(OtherJob.class);
		at("01:00:00", first);
		at("05:00:00", late);
		assertThat(this.work.runs).containsExactly("job", "other");
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, FutureJob.class, MonoJob.class })
	void earlyInstanceGivesBackTimeIfLockIsStillHeld(Class<?> job) {
		Instance early = start(Duration.ofSeconds(30), job);
		Instance punctual = start(job);
		LockHandle previousRun = punctual.redlock.acquire("job");
		at("00:59:30", early);
		previousRun.close();
		at("01:00:00", punctual);
		assertThat(this.work.runs).hasSize(1);
	}

	@Test
	void reservationThatAnotherTaskHasUsedIsNotGivenBack() {
		Instance first = start(HeldJob.class, OtherJob.class);
		Instance late = start(OtherJob.class);
		at("01:00:00", first);
		assertThat(this.recorder.events("acquireFailed")).hasSize(1);
		at("01:30:00", late);
		assertThat(this.work.runs).hasSize(1);
	}

	@Test
	void manualCallReservesNothing() {
		Instance instance = start(Job.class);
		instance.context.getBean(Job.class).run();
		assertThat(reservations()).isEmpty();
		at("01:00:00", instance);
		instance.context.getBean(Job.class).run();
		assertThat(this.work.runs).hasSize(3);
	}

	@Test
	void outageFailsCallAndLeavesTimeToLateInstance() {
		Instance first = start(Job.class);
		Instance late = start(Job.class);
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> at("01:00:00", first))
			.withMessageContaining("[job]");
		this.cluster.nodes().forEach((node) -> node.refuse(false));
		at("01:01:00", late);
		assertThat(this.work.runs).hasSize(1);
	}

	@Test
	void schedulerSeesMethodOfEachCronTask() {
		assertThat(start(Job.class, TenantLoop.class, Importer.class).scheduler.tasks())
			.extracting((task) -> ((ScheduledMethodRunnable) task).getMethod())
			.containsExactlyInAnyOrder(ClassUtils.getMethod(Job.class, "run"),
					ClassUtils.getMethod(TenantLoop.class, "run"));
	}

	@ParameterizedTest
	@MethodSource
	void reservesTimeIfMethodOfTaskCannotBeFound(RuntimeException failure) {
		try (MockedConstruction<DirectFieldAccessor> fields = mockConstruction(DirectFieldAccessor.class,
				(accessor, context) -> given(accessor.getPropertyValue("runnable")).willThrow(failure))) {
			at("01:00:00", start(Job.class), start(Job.class));
			assertThat(fields.constructed()).hasSize(2);
		}
		assertThat(this.work.runs).containsExactly("job");
	}

	static Stream<RuntimeException> reservesTimeIfMethodOfTaskCannotBeFound() {
		return Stream.of(new NotReadablePropertyException(Runnable.class, "runnable"),
				new InaccessibleObjectException());
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, AsyncJob.class, FutureJob.class, MonoJob.class })
	void warnsOnceIfApplicationRunsTaskWithoutItsTrigger(Class<?> job) {
		Instance instance = start(job);
		assertThat(LogCapture.during(() -> runWithoutTrigger(instance))).singleElement()
			.asString()
			.contains(job.getName(), "no scheduled time to reserve", "holdAtLeast");
		assertThat(this.work.runs).hasSize(2);
	}

	private void runWithoutTrigger(Instance instance) {
		for (int i = 0; i < 2; i++) {
			instance.context.getBean(ScheduledTaskHolder.class)
				.getScheduledTasks()
				.forEach((task) -> task.getTask().getRunnable().run());
			this.cluster.time().advance(Duration.ofSeconds(1));
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, AsyncJob.class, FutureJob.class, MonoJob.class })
	void doesNotWarnAboutTaskWithScheduledTime(Class<?> job) {
		assertThat(LogCapture.during(() -> at("01:00:00", start(job)))).isEmpty();
		assertThat(this.work.runs).hasSize(1);
	}

	@Test
	void doesNotWarnAboutManualCallOrTaskWithHold() {
		assertThat(LogCapture.during(() -> {
			start(Job.class).context.getBean(Job.class).run();
			runWithoutTrigger(start(HeldJob.class));
		})).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, FutureJob.class, MonoJob.class })
	void logsReasonOfEachSkip(Class<?> job) {
		Instance first = start(job);
		Instance second = start(job);
		assertThat(LogCapture.during(Level.DEBUG, () -> {
			at("01:00:00", first, second);
			first.redlock.acquire("job", Duration.ofHours(2));
			at("02:00:00", second);
		})).filteredOn((message) -> message.startsWith("Skipping " + job.getName()))
			.satisfiesExactly(
					(taken) -> assertThat(taken).contains("[job], because its scheduled time is already taken"),
					(held) -> assertThat(held).contains("[job], because its lock is held"));
	}

	/** The outer job is due at 01:00, and calls whatever {@link Work#during} says. */
	@Nested
	class NestedCalls {

		private final Work work = ScheduledTimeTests.this.work;

		/** Let the first run of a job call the index job, and subscribe if necessary. */
		private void callIndexOf(Instance instance) {
			this.work.during = (name) -> {
				if (name.equals("job") && instance.context.getBean(Index.class).update() instanceof Mono<?> mono) {
					mono.subscribe();
				}
			};
		}

		/**
		 * Run a job on one instance, after another has run the index job for that time.
		 */
		private void assertCallRuns(Class<?> index, Class<?>... beans) {
			Instance other = start(index);
			Instance caller = start(Stream.concat(Stream.of(index), Stream.of(beans)).toArray(Class<?>[]::new));
			callIndexOf(caller);
			assertThat(LogCapture.during(() -> at("01:00:00", other, caller))).isEmpty();
			assertThat(this.work.runs).containsExactly("index", "job", "index");
		}

		static Stream<Arguments> jobs() {
			return Stream.of(Job.class, AsyncJob.class, FutureJob.class, AsyncFutureJob.class, MonoJob.class)
				.flatMap((job) -> Stream.of(BlockingIndex.class, AsyncIndex.class, MonoIndex.class)
					.map((index) -> Arguments.of(job, index)));
		}

		@ParameterizedTest
		@MethodSource("jobs")
		void callRunsAlthoughAnotherInstanceHasRunThatJob(Class<?> job, Class<?> index) {
			assertCallRuns(index, job);
		}

		@ParameterizedTest
		@MethodSource("jobs")
		void callRunsBehindTwoProxies(Class<?> job, Class<?> index) {
			assertCallRuns(index, job, SecondProxyCreator.class);
		}

		@Test
		void callRunsIfInnerProxyHasNoLock() {
			assertCallRuns(BlockingIndex.class, Job.class, PlainInnerProxy.class);
		}

		@ParameterizedTest
		@ValueSource(classes = { Job.class, AsyncJob.class, FutureJob.class, MonoJob.class })
		void callRunsIfJobStaysOnThreadOfScheduler(Class<?> job) {
			Instance other = start(BlockingIndex.class);
			Instance caller = start(job, BlockingIndex.class);
			callIndexOf(caller);
			at("01:00:00", other);
			// Run the callbacks while the scheduler's execution is still bound.
			CronExecution.runWithin(new CronExecution(mock(), new CronTrigger(HOURLY, ZoneOffset.UTC),
					caller.scheduler.getClock(), START.plusSeconds(60)), () -> {
						at("01:00:01", caller);
					});
			assertThat(this.work.runs).containsExactly("index", "job", "index");
		}

		@Test
		void publisherThatJobSubscribesToLaterRuns() {
			Instance other = start(MonoIndex.class);
			Instance caller = start(DelayedMonoJob.class, MonoIndex.class);
			at("01:00:00", other, caller);
			caller.context.getBean(DelayedMonoJob.class).resume();
			at("01:00:01");
			assertThat(this.work.runs).containsExactly("index", "index");
		}

		@Test
		void publisherRunsIfAnotherCronTaskResumesJob() {
			Instance other = start(MonoIndex.class);
			Instance caller = start(DelayedMonoJob.class, MonoIndex.class, ResumingTask.class);
			at("01:00:00", other, caller);
			at("01:00:30", caller);
			assertThat(this.work.runs).containsExactly("index", "index");
			assertThat(reservations()).hasSize(2);
		}

		@Test
		void callIsSkippedWhileLockIsHeld() {
			Instance caller = start(Job.class, BlockingIndex.class);
			callIndexOf(caller);
			start(PlainLock.class).redlock.acquire("index", Duration.ofHours(1));
			at("01:00:00", caller);
			assertThat(this.work.runs).containsExactly("job");
		}

		@Test
		void callsLeaveNoReservation() {
			Instance instance = start(LockedTenantLoop.class, Importer.class);
			at("01:00:00", instance, start(LockedTenantLoop.class, Importer.class));
			assertThat(this.work.runs).containsExactly("large", "small");
			assertThat(reservations()).containsExactly("scheduled-time:{job}:2026-01-01T01:00:00Z");
			assertThat(instance.redlock.reservations()).extracting("entries", InstanceOfAssertFactories.MAP).hasSize(1);
		}

		@ParameterizedTest
		@ValueSource(classes = { TenantLoop.class, TenantLoopWithPlainLock.class, TenantLoopWithPermits.class })
		void callerThatSeveralInstancesRunReservesEachCall(Class<?> loop) {
			at("01:00:00", start(loop, Importer.class), start(loop, Importer.class));
			assertThat(this.work.runs).containsExactly("large", "small");
		}

		/** The first publisher emits while it is being subscribed to. */
		@Test
		void publisherAfterCompletedPublisherReserves() {
			at("01:00:00", start(ChainedLoop.class, FluxImporter.class), start(ChainedLoop.class, FluxImporter.class));
			assertThat(this.work.runs).containsExactly("large", "small");
		}

		@Test
		void callAfterFailedCallReserves() {
			this.work.during = (name) -> Assert.state(!name.equals("large"), "The import has failed");
			at("01:00:00", start(ForgivingLoop.class, Importer.class), start(ForgivingLoop.class, Importer.class));
			assertThat(this.work.runs).containsExactly("large", "small");
		}

		/**
		 * A reactive job is called at startup, so its inner call is the execution's
		 * first.
		 */
		@Test
		void callDoesNotRetry() {
			Instance instance = start(MonoJob.class, Importer.class);
			FakeCluster cluster = ScheduledTimeTests.this.cluster;
			this.work.during = (name) -> {
				cluster.nodes().forEach((node) -> node.refuse(true));
				instance.context.getBean(Importer.class).run("tenant");
			};
			assertThat(LogCapture.during(() -> at("01:00:00", instance)))
				.noneMatch((warning) -> warning.contains("waiting for a quorum"));
			assertThat(ScheduledTimeTests.this.recorder.events("acquireFailed")).hasSize(1);
		}

	}

	@Nested
	class Outages {

		private final FakeCluster cluster = ScheduledTimeTests.this.cluster;

		private final Work work = ScheduledTimeTests.this.work;

		private void refuse(boolean refuse) {
			this.cluster.nodes().forEach((node) -> node.refuse(refuse));
		}

		private void after(Duration delay, Runnable action) {
			this.cluster.time().schedule(delay.toNanos(), action);
		}

		private void refuseFor(Duration outage) {
			refuse(true);
			after(outage, () -> refuse(false));
		}

		/** Run a task that must fail, and return how long it has taken. */
		private Duration timeToFail(Runnable task) {
			Instant start = now();
			assertThatExceptionOfType(NoQuorumException.class).isThrownBy(task::run);
			return Duration.between(start, now());
		}

		private void assertEndsAt(Duration limit, Duration actual) {
			assertThat(actual).isBetween(limit.minusMillis(300), limit.plusMillis(10));
		}

		private int countFailures() {
			this.cluster.time().advance(Duration.ofMillis(10));
			return ScheduledTimeTests.this.recorder.events("acquireFailed").size();
		}

		@ParameterizedTest
		@ValueSource(classes = { Job.class, AsyncJob.class, TwoPermits.class })
		void runsAfterShortOutageAndWarnsOnce(Class<?> job) {
			Instance instance = start(job);
			at("01:00:00");
			refuseFor(Duration.ofSeconds(4));
			assertThat(LogCapture.during(() -> {
				instance.scheduler.runDueTasks();
				this.cluster.time().advance(Duration.ofSeconds(20));
			})).filteredOn((warning) -> warning.contains("waiting for a quorum")).hasSize(1);
			assertThat(this.work.runs).hasSize(1);
		}

		@Test
		void runsOnceAfterStallThatExecutesAbandonedRequests() {
			Instance first = start(Job.class);
			Instance late = start(Job.class);
			at("01:00:00");
			this.cluster.nodes().forEach(FakeLockNode::freeze);
			after(Duration.ofSeconds(3), () -> this.cluster.nodes().forEach(FakeLockNode::thaw));
			first.scheduler.runDueTasks();
			at("01:01:00", late);
			assertThat(this.work.runs).hasSize(1);
		}

		@Test
		void retriesIfOutageBeginsAfterReservation() {
			Instance instance = start(Job.class);
			at("01:00:00");
			this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(1)));
			AtomicBoolean reserved = new AtomicBoolean();
			whenReserved(() -> {
				reserved.set(true);
				refuseFor(Duration.ofSeconds(2));
			});
			instance.scheduler.runDueTasks();
			assertThat(reserved).isTrue();
			assertThat(countFailures()).isPositive();
			assertThat(this.work.runs).hasSize(1);
		}

		@Test
		void retryDoesNotSkipBecauseOfOwnKeyOnRecoveredShard() {
			this.cluster.nodes().forEach(FakeLockNode::sharded);
			Instance instance = start(Job.class);
			at("01:00:00");
			this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(1)));
			whenReserved(() -> refuseFor(Duration.ofSeconds(4)));
			instance.scheduler.runDueTasks();
			assertThat(this.work.runs).hasSize(1);
		}

		@ParameterizedTest
		@ValueSource(strings = { "job", "scheduled-time:{job}:2026-01-01T01:00:00Z" })
		void retryRecognizesOwnKeyIfOnlyItsShardHasFailed(String key) {
			Instance instance = start(Job.class);
			at("01:00:00");
			List<FakeLockNode> nodes = this.cluster.nodes();
			nodes.forEach((node) -> node.sharded().latency(Duration.ofMillis(1), Duration.ofMillis(1)));
			Runnable loseNextReplies = () -> {
				nodes.forEach((node) -> node.loseReplies(true));
				when(() -> nodes.stream().allMatch((node) -> node.redis().keys().contains(key)), () -> {
					nodes.forEach((node) -> node.loseReplies(false).failShardOf("[" + key + "]"));
					after(Duration.ofSeconds(4), () -> nodes.forEach(FakeLockNode::recoverShards));
				});
			};
			if (key.equals("job")) {
				whenReserved(loseNextReplies);
			}
			else {
				loseNextReplies.run();
			}
			instance.scheduler.runDueTasks();
			assertThat(countFailures()).isPositive();
			assertThat(this.work.runs).hasSize(1);
		}

		@Test
		void retrySkipsAlthoughUnavailableNodeStillHasOwnKey() {
			Instance instance = start(Job.class);
			at("01:00:00");
			this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(1)));
			whenReserved(() -> {
				refuse(true);
				after(Duration.ofSeconds(2),
						() -> this.cluster.nodes()
							.subList(1, 3)
							.forEach((node) -> node.hold("job", "other", Duration.ofMinutes(1)).refuse(false)));
			});
			instance.scheduler.runDueTasks();
			assertThat(this.work.runs).isEmpty();
			assertThat(now()).isBefore(START.plusSeconds(66));
		}

		@Test
		void retrySkipsAlthoughReleaseOfAnotherResourceIsUnconfirmed() {
			this.cluster.nodes().forEach(FakeLockNode::sharded);
			Instance first = start(Job.class);
			Instance waiting = start(Job.class);
			at("01:00:00", first);
			LockHandle unrelated = waiting.redlock.acquire("unrelated");
			this.cluster.node(0).failShardOf("unrelated");
			unrelated.release();
			refuseFor(Duration.ofSeconds(1));
			waiting.scheduler.runDueTasks();
			assertThat(this.work.runs).hasSize(1);
			assertThat(now()).isBefore(START.plusSeconds(66));
		}

		@Test
		void ownKeyDoesNotExplainContentionForLockOfAnotherAnnotation() {
			this.cluster.nodes().forEach(FakeLockNode::sharded);
			Instance instance = start(JobWithBusyLock.class);
			at("01:00:00");
			this.cluster.nodes().forEach((node) -> node.hold("other", "rival", Duration.ofMinutes(1)));
			LockHandle earlier = instance.redlock.acquire("job");
			this.cluster.node(0).failShardOf("[job]");
			earlier.release();
			refuseFor(Duration.ofSeconds(1));
			instance.scheduler.runDueTasks();
			assertThat(this.work.runs).isEmpty();
			assertThat(now()).isBefore(START.plusSeconds(66));
		}

		private void whenReserved(Runnable action) {
			when(() -> !reservations().isEmpty(), action);
		}

		private void when(BooleanSupplier condition, Runnable action) {
			after(Duration.ofNanos(100_000), () -> {
				if (condition.getAsBoolean()) {
					action.run();
				}
				else {
					when(condition, action);
				}
			});
		}

		@Test
		void retrySkipsTimeThatAnotherInstanceHasRun() {
			Instance first = start(Job.class);
			Instance waiting = start(Job.class);
			at("01:00:00", first);
			refuseFor(Duration.ofSeconds(2));
			waiting.scheduler.runDueTasks();
			assertThat(this.work.runs).hasSize(1);
		}

		@Test
		void contentionIsSkippedWithoutRetryOrWarning() {
			Instance first = start(Job.class);
			Instance second = start(Job.class);
			assertThat(LogCapture.during(() -> at("01:00:00", first, second))).isEmpty();
			assertThat(countFailures()).isOne();
		}

		@ParameterizedTest
		@CsvSource({ "01:00:00, PT10S", "01:00:06, PT4S" })
		void retriesEndTenSecondsAfterScheduledTime(String start, Duration expected) {
			Instance instance = start(Job.class);
			at(start);
			refuse(true);
			assertEndsAt(expected, timeToFail(instance.scheduler::runDueTasks));
		}

		@Test
		void retriesEndAfterTenthOfInterval() {
			Instance instance = start(FrequentJob.class);
			at("00:59:20");
			refuse(true);
			assertEndsAt(Duration.ofSeconds(2), timeToFail(instance.scheduler::runDueTasks));
		}

		@Test
		void retriesEndAtFailFastLimit() {
			ScheduledTimeTests.this.customizer = (builder) -> builder
				.defaultOptions(LockOptions.builder().failFastAfter(Duration.ofSeconds(3)).build());
			Instance instance = start(Job.class);
			at("01:00:00");
			refuse(true);
			assertEndsAt(Duration.ofSeconds(3), timeToFail(instance.scheduler::runDueTasks));
		}

		@Test
		void failFastLimitOfLockOverridesDefault() {
			LockOptions own = LockOptions.builder().failFastAfter(Duration.ofSeconds(5)).build();
			ScheduledTimeTests.this.customizer = (builder) -> builder
				.defaultOptions(LockOptions.builder().failFastAfter(Duration.ofSeconds(3)).build())
				.overrides(new LockOverrides(Map.of("job", own)));
			Instance instance = start(Job.class);
			at("01:00:00");
			refuse(true);
			assertEndsAt(Duration.ofSeconds(5), timeToFail(instance.scheduler::runDueTasks));
		}

		@ParameterizedTest
		@ValueSource(ints = { 0, 30 })
		void retriesEndAlthoughClockStandsStill(int secondsSetBack) {
			AtomicReference<Instant> clock = new AtomicReference<>(START);
			Instance instance = start(clock::get, Job.class);
			clock.set(START.plusSeconds(60));
			after(Duration.ZERO, () -> clock.set(clock.get().minusSeconds(secondsSetBack)));
			refuse(true);
			assertEndsAt(Duration.ofSeconds(10), timeToFail(instance.scheduler::runDueTasks));
		}

		@Test
		void interruptEndsRetriesWithLastException() {
			Instance instance = start(Job.class);
			at("01:00:00");
			refuse(true);
			after(Duration.ofSeconds(1), Thread.currentThread()::interrupt);
			Duration taken = timeToFail(instance.scheduler::runDueTasks);
			assertThat(Thread.interrupted()).isTrue();
			assertThat(taken).isLessThan(Duration.ofMillis(1100));
		}

		@Test
		void laterCallOfExecutionDoesNotRetry() {
			Instance instance = start(Repeating.class, Importer.class);
			at("01:00:00");
			this.work.during = (name) -> refuse(name.equals("pause"));
			timeToFail(instance.scheduler::runDueTasks);
			assertThat(countFailures()).isOne();
		}

		@Test
		void manualCallDoesNotRetry() {
			Instance instance = start(Job.class);
			refuse(true);
			timeToFail(instance.context.getBean(Job.class)::run);
			assertThat(countFailures()).isOne();
		}

		@Test
		void methodThatHasStartedIsNotRepeated() {
			Instance instance = start(Job.class);
			at("01:00:00");
			this.work.during = (name) -> {
				refuseFor(Duration.ofSeconds(1));
				instance.redlock.tryAcquire("other");
			};
			timeToFail(instance.scheduler::runDueTasks);
			assertThat(this.work.runs).hasSize(1);
		}

		@Test
		void lockOfAnotherAnnotationIsNotRetried() {
			Instance instance = start(JobWithSecondLock.class, UnavailableNodes.class);
			at("01:00:00");
			assertThat(LogCapture.during(() -> timeToFail(instance.scheduler::runDueTasks)))
				.noneMatch((warning) -> warning.contains("waiting for a quorum"));
		}

		@ParameterizedTest
		@ValueSource(classes = { FutureJob.class, AsyncFutureJob.class, MonoJob.class })
		void methodThatReturnsFutureOrPublisherDoesNotRetry(Class<?> job) {
			Instance instance = start(job);
			at("01:00:00");
			refuseFor(Duration.ofSeconds(2));
			instance.scheduler.runDueTasks();
			at("01:01:00");
			assertThat(countFailures()).isOne();
			assertThat(this.work.runs).isEmpty();
		}

		@Test
		void eachAttemptHasItsOwnObservation() {
			Instance instance = start(Job.class, Observations.class);
			at("01:00:00");
			refuseFor(Duration.ofSeconds(2));
			instance.scheduler.runDueTasks();
			assertThat(instance.context.getBean(Observations.class).parents).hasSize(countFailures() + 1)
				.hasSizeGreaterThan(2)
				.noneMatch((parent) -> parent != null && "redlock.section".equals(parent.getContextView().getName()));
		}

	}

	private record Instance(ApplicationContext context, ManualScheduler scheduler, DefaultRedlock redlock) {
	}

	@EnableScheduling
	@EnableAsync
	@ImportAutoConfiguration(DistributedLockAutoConfiguration.class)
	static class Application {

	}

	static class Work {

		private final List<String> runs = new ArrayList<>();

		private Consumer<String> during = (name) -> {
		};

		void run(String name) {
			this.runs.add(name);
			this.during.accept(name);
		}

	}

	abstract static class Task {

		@Autowired
		Work work;

	}

	static class Job extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public void run() {
			this.work.run("job");
		}

	}

	static class HeldJob extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job", holdAtLeast = "1m")
		public void run() {
			this.work.run("job");
		}

	}

	static class OtherJob extends Task {

		@Scheduled(cron = "0 0 1 * * *")
		@ScheduledLock(name = "job")
		public void run() {
			this.work.run("other");
		}

	}

	static class AsyncJob extends Task {

		@Async
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public void run() {
			this.work.run("job");
		}

	}

	static class FutureJob extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public Future<String> run() {
			this.work.run("job");
			return CompletableFuture.completedFuture("done");
		}

	}

	static class AsyncFutureJob extends Task {

		@Async
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public Future<String> run() {
			this.work.run("job");
			return CompletableFuture.completedFuture("done");
		}

	}

	static class FrequentJob extends Task {

		@Scheduled(cron = "*/20 * * * * *")
		@ScheduledLock(name = "job")
		public void run() {
			this.work.run("job");
		}

	}

	static class JobWithSecondLock extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		@DistributedLock(name = "other", redlock = "unavailable", waitTime = 0)
		public void run() {
			this.work.run("job");
		}

	}

	static class JobWithBusyLock extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		@DistributedLock(name = "other", waitTime = 0, onContention = LockFailurePolicy.SKIP)
		public void run() {
			this.work.run("job");
		}

	}

	static class SecondJob {

		@Bean
		Job anotherJob() {
			return new Job();
		}

	}

	static class PlainLock {

		@DistributedLock
		public void update() {
		}

	}

	static class JobAmongPlainLocks extends PlainLock {

		@Async
		@Scheduled(cron = HOURLY)
		@DistributedLock(name = "other")
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

	static class UnavailableNodes {

		@Bean(defaultCandidate = false)
		Redlock unavailable() {
			FakeCluster other = new FakeCluster(1);
			other.node(0).refuse(true);
			return other.client();
		}

	}

	/** Records the parent of each observation. */
	static class Observations {

		private final List<ObservationView> parents = new ArrayList<>();

		@Bean
		ObservationRegistry registry() {
			ObservationRegistry registry = TestObservationRegistry.create();
			registry.observationConfig().observationFilter((context) -> {
				this.parents.add(context.getParentObservation());
				return context;
			});
			return registry;
		}

	}

	static class MonoJob extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public Mono<Void> run() {
			return Mono.fromRunnable(() -> this.work.run("job"));
		}

	}

	/**
	 * Subscribes again when the test says so, and thus outside the scheduler's call, as a
	 * retry with a delay does.
	 */
	static class ReactiveRetry extends AbstractAdvisingBeanPostProcessor {

		private static final long serialVersionUID = 1L;

		private final transient Sinks.One<Boolean> due = Sinks.one();

		ReactiveRetry() {
			MethodInterceptor retry = (call) -> {
				Mono<?> job = (Mono<?>) call.proceed();
				return job.then().onErrorResume((error) -> this.due.asMono().then(job).then());
			};
			this.advisor = new DefaultPointcutAdvisor(
					AnnotationMatchingPointcut.forMethodAnnotation(ScheduledLock.class), retry);
			setBeforeExistingAdvisors(true);
		}

	}

	static class CoincidingSchedules extends Task {

		@Scheduled(cron = HOURLY)
		@Scheduled(cron = "0 0 1,2 * * *")
		@ScheduledLock(name = "job")
		public void run() {
			this.work.run("job");
		}

	}

	static class TwoPermits extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job", permits = 2)
		public void run() {
			this.work.run("job");
		}

	}

	static class Importer extends Task {

		@ScheduledLock(name = "import", key = "#tenant", holdAtLeast = "0")
		public void run(String tenant) {
			this.work.run(tenant);
		}

	}

	static class TenantLoop {

		@Autowired
		private Importer importer;

		@Scheduled(cron = HOURLY)
		public void run() {
			List.of("large", "small").forEach(this.importer::run);
		}

	}

	static class LockedTenantLoop extends TenantLoop {

		@Override
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public void run() {
			super.run();
		}

	}

	static class TenantLoopWithPlainLock extends TenantLoop {

		@Override
		@Scheduled(cron = HOURLY)
		@DistributedLock(name = "job", waitTime = 0)
		public void run() {
			super.run();
		}

	}

	static class TenantLoopWithPermits extends TenantLoop {

		@Override
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job", permits = 2)
		public void run() {
			super.run();
		}

	}

	static class FluxImporter extends Task {

		@ScheduledLock(name = "import", key = "#tenant", holdAtLeast = "0")
		public Flux<String> run(String tenant) {
			return Flux.just(tenant).doOnNext(this.work::run);
		}

	}

	static class ChainedLoop {

		@Autowired
		private FluxImporter importer;

		@Scheduled(cron = HOURLY)
		public void run() {
			this.importer.run("large").next().thenMany(this.importer.run("small")).subscribe();
		}

	}

	static class ForgivingLoop {

		@Autowired
		private Importer importer;

		@Scheduled(cron = HOURLY)
		public void run() {
			catchThrowable(() -> this.importer.run("large"));
			this.importer.run("small");
		}

	}

	/** A job that other jobs call. */
	abstract static class Index extends Task {

		public abstract Object update();

	}

	static class BlockingIndex extends Index {

		@Override
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "index")
		public String update() {
			this.work.run("index");
			return "done";
		}

	}

	static class AsyncIndex extends Index {

		@Async
		@Override
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "index")
		public Future<String> update() {
			this.work.run("index");
			return CompletableFuture.completedFuture("done");
		}

	}

	static class MonoIndex extends Index {

		@Override
		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "index")
		public Mono<Void> update() {
			return Mono.fromRunnable(() -> this.work.run("index"));
		}

	}

	static class DelayedMonoJob {

		private final Sinks.Empty<Void> imported = Sinks.empty();

		@Autowired
		private MonoIndex index;

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public Mono<Void> run() {
			return this.imported.asMono().then(Mono.defer(this.index::update));
		}

		public void resume() {
			this.imported.tryEmitEmpty();
		}

	}

	static class ResumingTask {

		@Autowired
		private DelayedMonoJob job;

		@Scheduled(cron = "30 0 * * * *")
		public void run() {
			this.job.resume();
		}

	}

	/** Wraps the job in a proxy before the auto-proxy creator adds the lock. */
	@ImportAutoConfiguration(AopAutoConfiguration.class)
	static class PlainInnerProxy implements BeanPostProcessor, PriorityOrdered {

		@Override
		public Object postProcessAfterInitialization(Object bean, String beanName) {
			return (bean instanceof Job) ? new ProxyFactory(bean).getProxy() : bean;
		}

		@Override
		public int getOrder() {
			return 0;
		}

	}

	static class Repeating extends Task {

		@Autowired
		private Importer importer;

		@Scheduled(cron = HOURLY)
		public void run() {
			this.importer.run("a");
			this.work.run("pause");
			this.importer.run("a");
		}

	}

}

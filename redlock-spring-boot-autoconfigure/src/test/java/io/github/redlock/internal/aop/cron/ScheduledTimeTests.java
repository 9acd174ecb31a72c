/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.ManualScheduler;
import io.github.redlock.support.SecondProxyCreator;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedConstruction;
import reactor.core.publisher.Mono;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.NotReadablePropertyException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.given;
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

	private Instance start(Class<?>... beans) {
		return start(Duration.ZERO, beans);
	}

	private Instance start(Duration ahead, Class<?>... beans) {
		ManualScheduler scheduler = new ManualScheduler(() -> START.plus(this.cluster.time().elapsed()).plus(ahead));
		DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));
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
		this.cluster.time().advance(Duration.between(START.plus(this.cluster.time().elapsed()), target));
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

	static class MonoJob extends Task {

		@Scheduled(cron = HOURLY)
		@ScheduledLock(name = "job")
		public Mono<Void> run() {
			return Mono.fromRunnable(() -> this.work.run("job"));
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

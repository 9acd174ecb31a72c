/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.scheduling;

import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.TaskDecorator;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.endpoint.PollingConsumer;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a job console that reschedules Spring's task. The asynchronous scheduler is the
 * one that Spring Boot uses for virtual threads, which it does here if the JDK has them.
 */
@ParameterizedClass
@ValueSource(booleans = { false, true })
class UnreservedTasksTests {

	private static final String NEVER = "0 0 0 29 2 *";

	private static final String RAN = "ran";

	private static final ThreadLocal<String> DECORATED = new ThreadLocal<>();

	/** The results and errors of the runs. */
	private final BlockingQueue<Object> outcomes = new LinkedBlockingQueue<>();

	@Parameter
	boolean asynchronous;

	private ApplicationContextRunner runner(Class<?> job) {
		return new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withUserConfiguration(Scheduling.class)
			.withBean(TaskScheduler.class, this::scheduler)
			.withBean(job, this.outcomes);
	}

	private TaskScheduler scheduler() {
		TaskDecorator decorator = (task) -> () -> {
			DECORATED.set(RAN);
			task.run();
		};
		if (!this.asynchronous) {
			ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
			pool.setErrorHandler(this.outcomes::add);
			pool.setTaskDecorator(decorator);
			return pool;
		}
		SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
		scheduler.setVirtualThreads(true);
		scheduler.setErrorHandler(this.outcomes::add);
		scheduler.setTaskDecorator(decorator);
		return scheduler;
	}

	/** Take Spring's task away from its scheduler. */
	private static Runnable takeTask(ApplicationContext context) {
		ScheduledTask task = context.getBean(ScheduledTaskHolder.class).getScheduledTasks().iterator().next();
		task.cancel();
		return task.getTask().getRunnable();
	}

	private Object triggerOnce(ApplicationContext context, Runnable task) throws InterruptedException {
		Future<?> run = context.getBean(TaskScheduler.class)
			.schedule(task, (times) -> (times.lastScheduledExecution() == null) ? Instant.EPOCH : null);
		assertThat(run).isNotNull();
		return nextOutcome();
	}

	private Object nextOutcome() throws InterruptedException {
		return this.outcomes.poll(20, TimeUnit.SECONDS);
	}

	private void assertRejected(Object outcome) {
		assertThat(outcome).asInstanceOf(InstanceOfAssertFactories.THROWABLE)
			.isInstanceOf(RedlockConfigurationException.class)
			.hasMessageContainingAll("Job.run()", "'holdAtLeast' is not set", "rescheduled");
		assertThat(this.outcomes).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, AsyncJob.class })
	void failsEachRunThatTriggerHasStarted(Class<?> job) {
		runner(job).run((context) -> {
			Runnable task = takeTask(context);
			assertRejected(triggerOnce(context, task));
			assertRejected(triggerOnce(context, task));
		});
	}

	@Test
	void failsTriggeredCallOfMethod() {
		runner(Job.class).run((context) -> assertRejected(triggerOnce(context, context.getBean(Job.class)::run)));
	}

	@Test
	void failsTriggeredSubscription() {
		runner(MonoJob.class).run((context) -> {
			Mono<Void> job = context.getBean(MonoJob.class).run();
			assertRejected(triggerOnce(context, () -> job.subscribe(null, this.outcomes::add)));
		});
	}

	@Test
	void runsTriggeredJobThatHasHold() {
		runner(Job.class).withPropertyValues("redlock.locks.job.hold-at-least=0s")
			.run((context) -> assertThat(triggerOnce(context, takeTask(context))).isEqualTo(RAN));
	}

	@Test
	void runsManualTaskOnScheduler() {
		runner(Job.class).run((context) -> {
			context.getBean(TaskScheduler.class).schedule(takeTask(context), Instant.EPOCH).get(20, TimeUnit.SECONDS);
			assertThat(nextOutcome()).isEqualTo(RAN);
		});
	}

	@Test
	void runsManualCommandThatSpringIntegrationPolls() {
		runner(Job.class).run((context) -> {
			QueueChannel commands = new QueueChannel();
			commands.send(new GenericMessage<>("run now"));
			PollingConsumer poller = new PollingConsumer(commands, (command) -> context.getBean(Job.class).run());
			poller.setBeanFactory(context.getBeanFactory());
			poller.setTaskScheduler(context.getBean(TaskScheduler.class));
			poller.setErrorHandler(this.outcomes::add);
			poller.afterPropertiesSet();
			poller.start();
			assertThat(nextOutcome()).isEqualTo(RAN);
			poller.stop();
		});
	}

	@Test
	void runsJobThatTriggeredTaskCallsUnderItsOwnLock() {
		runner(Job.class).withBean(Import.class).run((context) -> {
			Import outer = context.getBean(Import.class);
			Job job = context.getBean(Job.class);
			assertThat(triggerOnce(context, () -> outer.run(job::run))).isEqualTo(RAN);
		});
	}

	@Test
	void runsJobThatLockedTaskSubmitsToScheduler() {
		runner(Job.class).withBean(Import.class).run((context) -> {
			Import outer = context.getBean(Import.class);
			Job job = context.getBean(Job.class);
			Executor executor = (Executor) context.getBean(TaskScheduler.class);
			assertThat(triggerOnce(context, () -> outer.run(() -> executor.execute(job::run)))).isEqualTo(RAN);
		});
	}

	@EnableAsync
	@EnableScheduling
	static class Scheduling {

	}

	static class Job {

		private final BlockingQueue<Object> outcomes;

		Job(BlockingQueue<Object> outcomes) {
			this.outcomes = outcomes;
		}

		/** The result also shows that the scheduler has kept its decorator. */
		@Scheduled(cron = NEVER)
		@ScheduledLock(name = "job")
		public void run() {
			this.outcomes.add(String.valueOf(DECORATED.get()));
		}

	}

	@Async
	static class AsyncJob extends Job {

		AsyncJob(BlockingQueue<Object> outcomes) {
			super(outcomes);
		}

		@Override
		@Scheduled(cron = NEVER)
		public void run() {
			super.run();
		}

	}

	static class MonoJob {

		private final BlockingQueue<Object> outcomes;

		MonoJob(BlockingQueue<Object> outcomes) {
			this.outcomes = outcomes;
		}

		@Scheduled(cron = NEVER)
		@ScheduledLock(name = "job")
		public Mono<Void> run() {
			return Mono.fromRunnable(() -> this.outcomes.add(RAN));
		}

	}

	static class Import {

		@ScheduledLock(name = "import", holdAtLeast = "1m")
		public void run(Runnable step) {
			step.run();
		}

	}

}

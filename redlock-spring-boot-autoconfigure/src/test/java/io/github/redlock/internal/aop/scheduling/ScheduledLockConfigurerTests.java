/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.scheduling;

import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.aop.cron.CronExecution;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.ManualScheduler;
import io.micrometer.observation.tck.TestObservationRegistry;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/**
 * Tests that {@link ScheduledLockConfigurer} leaves the application's scheduling alone.
 */
class ScheduledLockConfigurerTests {

	private static final String EVERY_SECOND = "cron=* * * * * *";

	private final ApplicationContextRunner withoutScheduling = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				TaskSchedulingAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private final ApplicationContextRunner runner = this.withoutScheduling.withUserConfiguration(Scheduling.class);

	private final ManualScheduler manual = new ManualScheduler(InstantSource.system());

	@Test
	void wrapsNothingWithoutScheduledLock() {
		this.runner.withBean(TaskScheduler.class, () -> this.manual)
			.withBean(Unlocked.class)
			.run((context) -> assertThat(this.manual.tasks()).containsExactly(runnableOf(context)));
	}

	private static Runnable runnableOf(ApplicationContext context) {
		return taskOf(context).getTask().getRunnable();
	}

	private static ScheduledTask taskOf(ApplicationContext context) {
		return context.getBean(ScheduledTaskHolder.class).getScheduledTasks().iterator().next();
	}

	@Test
	void taskKeepsItsSchedulerErrorHandlerObservationAndCancellation() {
		CompletableFuture<Throwable> handled = new CompletableFuture<>();
		TestObservationRegistry registry = TestObservationRegistry.create();
		this.runner.withPropertyValues(EVERY_SECOND, "scheduler=other")
			.withBean("taskScheduler", TaskScheduler.class, () -> this.manual)
			.withBean("other", ThreadPoolTaskScheduler.class, () -> {
				ThreadPoolTaskScheduler other = new ThreadPoolTaskScheduler();
				other.setErrorHandler(handled::complete);
				return other;
			})
			.withBean(SchedulingConfigurer.class, () -> (registrar) -> registrar.setObservationRegistry(registry))
			.withBean(Job.class)
			.run((context) -> {
				assertThat(handled.get(20, TimeUnit.SECONDS)).hasMessage("other-1 with a scheduled time");
				assertThat(registry).hasObservationWithNameEqualTo("tasks.scheduled.execution");
				assertThat(context).hasSingleBean(ScheduledTaskHolder.class);
				ScheduledTask task = taskOf(context);
				assertThat(task.getTask()).isInstanceOf(CronTask.class).hasToString(Job.class.getName() + ".run");
				// Spring reports no next execution while the task runs.
				await().until(() -> task.nextExecution() != null);
				task.cancel();
				assertThat(task.nextExecution()).isNull();
			});
	}

	@Test
	void observesLazyApplicationAfterStopAndStart() {
		BlockingQueue<Throwable> handled = new LinkedBlockingQueue<>();
		this.runner.withPropertyValues(EVERY_SECOND)
			.withInitializer(
					(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
			.withBean(ThreadPoolTaskSchedulerCustomizer.class,
					() -> (scheduler) -> scheduler.setErrorHandler(handled::add))
			.withBean(Job.class)
			.run((context) -> {
				context.stop();
				handled.clear();
				context.start();
				assertThat(handled.poll(20, TimeUnit.SECONDS)).hasMessageEndingWith("with a scheduled time");
			});
	}

	@Test
	void startsIfTaskIsNotReallyScheduled() {
		Stream
			.of(this.withoutScheduling,
					this.runner.withBean(TaskScheduler.class, () -> mock(ThreadPoolTaskScheduler.class)),
					displaced().withPropertyValues("cron=-"))
			.forEach((each) -> each.withBean(Job.class).run((context) -> assertThat(context).hasNotFailed()));
	}

	@Test
	void requiresHoldOnlyIfLaterConfigurerReplacesScheduler() {
		displaced().withBean(Job.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("Job.run", "holdAtLeast")
				.hasStackTraceContaining("@Order(0)"));
		displaced().withBean(HeldJob.class).run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void lazyBeanOfUnknownClassNeedsHold() {
		this.runner.withUserConfiguration(HiddenJobs.class).run((context) -> {
			assertThat(context.getBean("heldJob")).isInstanceOf(HeldJob.class);
			assertThatException().isThrownBy(() -> context.getBean("job"))
				.withMessageContaining("holdAtLeast")
				.withStackTraceContaining("return type");
			assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks()).hasSize(1);
		});
	}

	@Test
	void doesNotWarnAboutRescheduledTaskWhoseHoldIsProperty() {
		this.runner.withPropertyValues("redlock.locks.job.hold-at-least=1m")
			.withBean(Job.class)
			.run((context) -> assertThat(
					LogCapture.during(() -> assertThatIllegalStateException().isThrownBy(runnableOf(context)::run)))
				.noneMatch((warning) -> warning.contains("no scheduled time")));
	}

	@Test
	void keepsPublisherTypeOfMethodBehindGenericInterface() {
		this.runner.withPropertyValues("spring.aop.proxy-target-class=false")
			.withBean("step", Step.class, ReactiveStep::new)
			.run((context) -> assertThat(context.getBean("step", Step.class).get()).isInstanceOf(Mono.class));
	}

	@Test
	void locksProxyWithoutTarget() {
		MethodInterceptor remoteCall = (call) -> call.getMethod().getName().equals("sync") ? "done" : null;
		this.runner.withBean(Client.class, () -> ProxyFactory.getProxy(Client.class, remoteCall))
			.run((context) -> assertThat(context.getBean(Client.class).sync()).isEqualTo("done"));
	}

	private ApplicationContextRunner displaced() {
		SchedulingConfigurer replacing = (registrar) -> registrar.setScheduler(this.manual);
		return this.runner.withBean(BeanDefinitionRegistryPostProcessor.class, () -> (registry) -> registry
			.registerBeanDefinition("replacing", new RootBeanDefinition(SchedulingConfigurer.class, () -> replacing)));
	}

	@ParameterizedTest
	@ValueSource(classes = { FixedRate.class, AlsoAtStartup.class, PerTenant.class })
	void requiresHoldUnlessMethodHasOnlyCronSchedules(Class<?> type) {
		this.runner.withBean(type)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("'holdAtLeast' is not set, but it is required unless")
				.hasStackTraceContaining(
						(type == AlsoAtStartup.class) ? "holdAtLeast = \"0\"" : "95% of the interval"));
	}

	@Test
	void childContextThatSchedulesNeedsAutoConfigurationOrHold() {
		this.withoutScheduling.run((parent) -> {
			ApplicationContextRunner child = new ApplicationContextRunner().withParent(parent)
				.withUserConfiguration(Scheduling.class)
				.withBean(TaskScheduler.class, () -> this.manual);
			child.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class))
				.withBean(Job.class)
				.run((context) -> assertThat(this.manual.tasks()).hasSize(1).doesNotContain(runnableOf(context)));
			child = child.withBean(DefaultAdvisorAutoProxyCreator.class);
			child.withBean(HeldJob.class).run((context) -> assertThat(context).hasNotFailed());
			child.withBean(Job.class)
				.run((context) -> assertThat(context).getFailure()
					.hasMessageContaining("holdAtLeast")
					.hasStackTraceContaining("@ImportAutoConfiguration"));
		});
	}

	@EnableScheduling
	static class Scheduling {

	}

	static class HiddenJobs {

		@Bean
		@Lazy
		Object job() {
			return new Job();
		}

		@Bean
		@Lazy
		Object heldJob() {
			return new HeldJob();
		}

	}

	public interface Client {

		@ScheduledLock(name = "sync", holdAtLeast = "1m")
		String sync();

	}

	interface Step<R extends Publisher<?>> {

		R get();

	}

	static class ReactiveStep implements Step<Mono<String>> {

		@Override
		@ScheduledLock(name = "step", holdAtLeast = "1m")
		public Mono<String> get() {
			return Mono.just("done");
		}

	}

	static class Job {

		@Scheduled(cron = "${cron:@yearly}", scheduler = "${scheduler:}")
		@ScheduledLock(name = "job")
		public void run() {
			throw new IllegalStateException(Thread.currentThread().getName()
					+ ((CronExecution.current() != null) ? " with a scheduled time" : ""));
		}

	}

	static class HeldJob {

		@Scheduled(cron = "@yearly")
		@ScheduledLock(name = "job", holdAtLeast = "1m")
		public void run() {
		}

	}

	static class Unlocked {

		@Scheduled(cron = "@yearly")
		@DistributedLock(name = "job", holdAtLeast = "1m")
		public void run() {
		}

	}

	static class FixedRate {

		@Scheduled(fixedRate = 60_000)
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

	static class AlsoAtStartup {

		@Scheduled(cron = "@yearly")
		@Scheduled(initialDelay = 60_000)
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

	static class PerTenant {

		@ScheduledLock(name = "job", key = "#tenant")
		public void run(String tenant) {
		}

	}

}

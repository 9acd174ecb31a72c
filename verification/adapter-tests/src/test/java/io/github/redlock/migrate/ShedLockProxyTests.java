/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.Redlock;
import io.github.redlock.adapter.RedlockLockProvider;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import net.javacrumbs.shedlock.core.LockManager;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.LockableTaskScheduler;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests an application in which ShedLock proxies the scheduler. */
class ShedLockProxyTests {

	private final ApplicationContextRunner empty = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				TaskSchedulingAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private final ApplicationContextRunner runner = this.empty.withAllowBeanDefinitionOverriding(true)
		.withUserConfiguration(Application.class);

	@Test
	void schedulerProxyStillLocksJobOfShedLock() {
		this.runner.withBean(HeldJob.class)
			.run((context) -> assertThat(context.getBean(Application.class).locked)
				.succeedsWithin(Duration.ofSeconds(20))
				.isEqualTo(true));
	}

	@Test
	void migratedJobNeedsHold() {
		this.runner.withBean(Job.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("holdAtLeast")
				.hasStackTraceContaining("PROXY_SCHEDULER"));
	}

	@Test
	void jobNeedsHoldOnlyIfShedLockDecoratesDefaultScheduler() {
		ApplicationContextRunner decorated = this.empty.withUserConfiguration(Scheduling.class)
			.withBean("lockable", TaskScheduler.class,
					() -> new LockableTaskScheduler(new SimpleAsyncTaskScheduler(), mock(LockManager.class)))
			.withBean(Job.class);
		decorated.run((context) -> assertThat(context).getFailure()
			.hasStackTraceContaining("Remove the LockableTaskScheduler"));
		decorated.withBean("taskScheduler", SimpleAsyncTaskScheduler.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void cronJobWithPlainLockStartsIfShedLockLocksItToo() {
		this.empty.withUserConfiguration(Scheduling.class)
			.withBean(JobWithBothLocks.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	static class JobWithBothLocks {

		@Scheduled(cron = "@yearly")
		@SchedulerLock(name = "old")
		@DistributedLock(name = "index")
		public void run() {
		}

	}

	@EnableScheduling
	static class Scheduling {

	}

	/** Replaces the advice with that of the deprecated {@code PROXY_SCHEDULER} mode. */
	static class SchedulerProxy implements ImportSelector {

		@Override
		public String[] selectImports(AnnotationMetadata metadata) {
			return new String[] { "net.javacrumbs.shedlock.spring.aop.SchedulerProxyLockConfiguration" };
		}

	}

	@EnableScheduling
	@EnableSchedulerLock(defaultLockAtMostFor = "1m")
	@Import(SchedulerProxy.class)
	static class Application {

		final CompletableFuture<Boolean> locked = new CompletableFuture<>();

		@Bean
		static LockProvider lockProvider(Redlock redlock) {
			return new RedlockLockProvider(redlock);
		}

		@Scheduled(cron = "* * * * * *")
		@SchedulerLock(name = "old")
		public void run() {
			this.locked.complete(StackWalker.getInstance()
				.walk((frames) -> frames.anyMatch((frame) -> frame.getClassName().endsWith("LockableRunnable"))));
		}

	}

	static class Job {

		@Scheduled(cron = "@yearly")
		@ScheduledLock(name = "new")
		public void run() {
		}

	}

	static class HeldJob {

		@Scheduled(cron = "@yearly")
		@ScheduledLock(name = "new", holdAtLeast = "1m")
		public void run() {
		}

	}

}

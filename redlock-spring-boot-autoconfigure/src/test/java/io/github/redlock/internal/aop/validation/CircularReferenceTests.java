/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for locked beans in an application that allows circular references. */
class CircularReferenceTests {

	private static final String YEARLY = "0 0 0 1 1 *";

	private final List<Boolean> locked = new ArrayList<>();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				AopAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withUserConfiguration(Scheduling.class)
		.withBean(Work.class, () -> () -> this.locked.add(CurrentLock.find().isPresent()))
		.withAllowCircularReferences(true);

	static Stream<List<Class<?>>> unlockedCycles() {
		return Stream.of(List.of(JobInCycle.class, Peer.class), List.of(JobThatLooksItselfUp.class),
				List.of(ListenerInCycle.class), List.of(RepeatedListenerInCycle.class));
	}

	@ParameterizedTest
	@MethodSource("unlockedCycles")
	void rejectsJobOrListenerThatSpringWouldCallWithoutProxy(List<Class<?>> beans) {
		this.runner.withUserConfiguration(beans.toArray(Class<?>[]::new))
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("CircularReferenceTests$", ".run()", "circular reference")
				.isInstanceOfSatisfying(RedlockConfigurationException.class,
						(ex) -> assertThat(ex.getAction()).contains("new bean", "@Lazy")));
	}

	static Stream<List<Class<?>>> lockedJobs() {
		return Stream.of(List.of(JobOutsideCycle.class, ServiceInCycle.class),
				List.of(JobInCycle.class, LazyPeer.class), List.of(JobInCycle.class, ProviderPeer.class),
				// Spring completes the job before the peer, so the job keeps its proxy.
				List.of(Peer.class, JobInCycle.class));
	}

	@ParameterizedTest
	@MethodSource("lockedJobs")
	void schedulerLocksJobThatIsNotInjectedBeforeItIsComplete(List<Class<?>> beans) {
		this.runner.withUserConfiguration(beans.toArray(Class<?>[]::new)).run((context) -> {
			context.getBean(ScheduledTaskHolder.class)
				.getScheduledTasks()
				.forEach((task) -> task.getTask().getRunnable().run());
			assertThat(this.locked).containsExactly(true);
		});
	}

	@Test
	void locksOtherMethodsOfBeanInCycle() {
		this.runner.withUserConfiguration(ServiceInCycle.class).run((context) -> {
			context.getBean(ServiceInCycle.class).update();
			context.getBean(ServiceInCycle.class).handleWebSocketMessage();
			assertThat(this.locked).containsExactly(true, true);
		});
	}

	@Test
	void acceptsUnlockedJobBesideLockedMethod() {
		this.runner.withUserConfiguration(ServiceWithUnlockedJob.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@EnableScheduling
	static class Scheduling {

	}

	interface Work {

		void run();

	}

	static class Job {

		@Autowired
		Work work;

		@Scheduled(cron = YEARLY)
		@ScheduledLock(name = "job")
		public void run() {
			this.work.run();
		}

	}

	static class JobInCycle extends Job {

		@Autowired
		JobUser peer;

	}

	interface JobUser {

	}

	static class Peer implements JobUser {

		@Autowired
		JobInCycle job;

	}

	static class LazyPeer implements JobUser {

		@Autowired
		@Lazy
		JobInCycle job;

	}

	static class ProviderPeer implements JobUser {

		@Autowired
		ObjectProvider<JobInCycle> job;

	}

	static class JobThatLooksItselfUp extends Job {

		@Autowired
		void lookUp(BeanFactory beans) {
			beans.getBean(JobThatLooksItselfUp.class);
		}

	}

	static class JobOutsideCycle extends Job {

		@Autowired
		ServiceInCycle service;

	}

	static class ServiceInCycle {

		@Autowired
		ServiceInCycle self;

		@Autowired
		Work work;

		@DistributedLock(name = "service")
		public void update() {
			this.work.run();
		}

		@MessageMapping("/orders")
		@DistributedLock(name = "service")
		public void handleWebSocketMessage() {
			this.work.run();
		}

	}

	static class ServiceWithUnlockedJob extends ServiceInCycle {

		@Scheduled(cron = YEARLY)
		public void refreshLocalCache() {
		}

	}

	/** Declared like the listener annotations of JMS, Kafka and RabbitMQ. */
	@Retention(RetentionPolicy.RUNTIME)
	@Repeatable(Listeners.class)
	@MessageMapping
	@interface Listener {

	}

	@Retention(RetentionPolicy.RUNTIME)
	@interface Listeners {

		Listener[] value();

	}

	static class ListenerInCycle {

		@Autowired
		ListenerInCycle self;

		@Listener
		@DistributedLock(name = "listener")
		public void run() {
		}

	}

	static class RepeatedListenerInCycle {

		@Autowired
		RepeatedListenerInCycle self;

		@Listener
		@Listener
		@DistributedLock(name = "listener")
		public void run() {
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.SecondProxyCreator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.Ordered;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests for the check that a lock is acquired on the thread of an {@code @Async} method.
 */
class AsyncOrderTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, new FakeCluster(1)::client);

	@Test
	void rejectsLockOutsideAsyncAdvice() {
		this.runner.withUserConfiguration(AsyncFirst.class, Combined.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("Combined.run", "outside the @Async advice"));
	}

	@ParameterizedTest
	@ValueSource(classes = { SecondProxyCreator.class, Alias.class })
	void beanWithTwoProxiesLocksOnlyOnExecutorThread(Class<?> secondProxy) {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withUserConfiguration(DefaultOrder.class, secondProxy, Jobs.class)
			.run((context) -> {
				Jobs jobs = context.getBean(Jobs.class);
				assertThat(AopProxyUtils.getSingletonTarget(jobs)).isInstanceOf(Advised.class);
				CompletableFuture<Boolean> locked = new CompletableFuture<>();
				jobs.runOnce(locked);
				assertThat(locked).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
				assertThat(jobs.compute()).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
			});
	}

	@Test
	void rejectsLockOutsideAsyncAdviceOfBeanWithTwoProxies() {
		this.runner.withUserConfiguration(AsyncFirst.class, SecondProxyCreator.class, Combined.class)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("outside the @Async advice"));
	}

	/**
	 * Build each chain of up to three proxies from the lock advice (L) and one
	 * {@code @Async} advice (A), with the outermost proxy first.
	 */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void eachChainOfProxiesIsRejectedOrRunsUnderItsLock(boolean subclasses) {
		List<String> proxies = List.of("L", "A", "AL", "LA");
		List<String> chains = new ArrayList<>(proxies);
		proxies.forEach((first) -> proxies.forEach((second) -> {
			chains.add(first + ">" + second);
			proxies.forEach((third) -> chains.add(first + ">" + second + ">" + third));
		}));
		chains.removeIf((chain) -> !chain.contains("L") || !chain.matches("[^A]*A[^A]*"));
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.run((context) -> {
				for (String chain : chains) {
					Work work = proxy(chain, subclasses, context.getBean(DistributedLockAdvisor.class));
					Throwable rejection = catchThrowable(
							() -> context.getBean(ProxyValidator.class).postProcessAfterInitialization(work, "work"));
					if (rejection == null || chain.startsWith("A") || chain.equals("L>AL")) {
						assertThat(rejection).as(chain).isNull();
						assertRunsUnderLock(chain, work);
					}
				}
			});
	}

	private static Work proxy(String chain, boolean subclasses, Advisor lock) {
		Advisor async = new AsyncAnnotationAdvisor(new SimpleAsyncTaskExecutor(), null);
		Object bean = new DefaultWork();
		String[] proxies = chain.split(">");
		for (int i = proxies.length - 1; i >= 0; i--) {
			ProxyFactory factory = new ProxyFactory();
			factory.setTarget(bean);
			factory.setProxyTargetClass(subclasses);
			factory.addInterface(Work.class);
			proxies[i].chars().forEach((advice) -> factory.addAdvisor((advice == 'L') ? lock : async));
			bean = factory.getProxy();
		}
		return (Work) bean;
	}

	private static void assertRunsUnderLock(String chain, Work work) {
		for (BiConsumer<String, CompletableFuture<Boolean>> method : List
			.<BiConsumer<String, CompletableFuture<Boolean>>>of(work::plain, work::future, work::task)) {
			CompletableFuture<Boolean> locked = new CompletableFuture<>();
			method.accept(chain, locked);
			assertThat(locked).as(chain).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
		}
	}

	@Test
	void acceptsDefaultOrder() {
		this.runner.withUserConfiguration(DefaultOrder.class, Combined.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsCustomOrderIfOtherMethodsAreAsynchronous() {
		this.runner.withUserConfiguration(AsyncFirst.class, Separate.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(classes = { Combined.class, Jobs.class, AsyncClass.class })
	void rejectsLockOnMethodThatAspectJSubmits(Class<?> type) {
		this.runner.withUserConfiguration(Woven.class, type)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll(type.getName(), "@EnableAsync(mode = ASPECTJ)")
				.isInstanceOfSatisfying(RedlockConfigurationException.class,
						(ex) -> assertThat(ex.getAction()).contains("Remove 'mode'", "another bean")));
	}

	@ParameterizedTest
	@ValueSource(classes = { Separate.class, ValueInAsyncClass.class })
	void acceptsLockOnMethodThatAspectJLeavesAlone(Class<?> type) {
		this.runner.withUserConfiguration(Woven.class, type).run((context) -> assertThat(context).hasNotFailed());
	}

	/** Has the bean of {@code @EnableAsync(mode = ASPECTJ)}, which would need AspectJ. */
	static class Woven {

		@Bean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)
		Object asyncAspect() {
			return new Object();
		}

	}

	@Async
	static class AsyncClass {

		@DistributedLock("a")
		public CompletableFuture<String> compute() {
			return CompletableFuture.completedFuture("done");
		}

	}

	@Async
	static class ValueInAsyncClass {

		@DistributedLock("a")
		public String read() {
			return "value";
		}

	}

	@EnableAsync(order = Ordered.HIGHEST_PRECEDENCE, proxyTargetClass = true)
	static class AsyncFirst {

	}

	@EnableAsync
	static class DefaultOrder {

	}

	static class Combined {

		@Async
		@DistributedLock("a")
		public void run() {
		}

	}

	static class Separate {

		@Async
		public void submit() {
		}

		@DistributedLock("a")
		public void run() {
		}

	}

	static class Alias {

		@Bean
		@Primary
		Jobs alias(Jobs jobs) {
			return jobs;
		}

	}

	static class Jobs {

		@Async
		@ScheduledLock(name = "once", holdAtLeast = "1m")
		public void runOnce(CompletableFuture<Boolean> locked) {
			locked.complete(CurrentLock.get().isValid());
		}

		@Async
		@DistributedLock("a")
		public CompletableFuture<Boolean> compute() {
			return CompletableFuture.completedFuture(CurrentLock.get().isValid());
		}

	}

	interface Work {

		void plain(String key, CompletableFuture<Boolean> locked);

		CompletableFuture<Void> future(String key, CompletableFuture<Boolean> locked);

		void task(String key, CompletableFuture<Boolean> locked);

	}

	static class DefaultWork implements Work {

		@Override
		@Async
		@DistributedLock(name = "plain", key = "#key")
		public void plain(String key, CompletableFuture<Boolean> locked) {
			locked.complete(CurrentLock.find().isPresent());
		}

		@Override
		@Async
		@DistributedLock(name = "future", key = "#key")
		public CompletableFuture<Void> future(String key, CompletableFuture<Boolean> locked) {
			locked.complete(CurrentLock.find().isPresent());
			return CompletableFuture.completedFuture(null);
		}

		@Override
		@Async
		@ScheduledLock(name = "task", key = "#key", holdAtLeast = "1m")
		public void task(String key, CompletableFuture<Boolean> locked) {
			locked.complete(CurrentLock.find().isPresent());
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.internal.boot.properties.RedlockPropertyMapper;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.SecondProxyCreator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Measures in virtual time how long a call waits for a holder that hangs. The tasks of
 * the executor run on the test's thread, after their caller has returned.
 */
class BackgroundWaitTests {

	private static final long MINUTE = 60;

	/** The default retries end within the first second. */
	private static final long SHORT = 0;

	private final FakeCluster cluster = new FakeCluster(1);

	private final Queue<Runnable> tasks = new ArrayDeque<>();

	private LockOptions customized = LockOptions.defaults();

	private final ApplicationContextRunner withoutAsync = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withInitializer((context) -> ((GenericApplicationContext) context).registerBean(Redlock.class,
				() -> client(context.getEnvironment())))
		.withBean("taskExecutor", Executor.class, () -> this.tasks::add)
		.withBean(Work.class);

	private final ApplicationContextRunner runner = this.withoutAsync.withUserConfiguration(Enabled.class);

	private Redlock client(Environment environment) {
		RedlockProperties properties = Binder.get(environment).bindOrCreate("redlock", RedlockProperties.class);
		return this.cluster.client((builder) -> {
			new RedlockPropertyMapper(properties, environment).applyTo(builder, null);
			builder.defaultOptions(this.customized);
		});
	}

	private long secondsWaited(Runnable call) {
		this.cluster.node(0).hold("job", "another holder", Duration.ofHours(1));
		Duration start = this.cluster.time().elapsed();
		call.run();
		while (!this.tasks.isEmpty()) {
			this.tasks.remove().run();
		}
		return this.cluster.time().elapsed().minus(start).toSeconds();
	}

	private void assertWaits(ApplicationContextRunner runner, Consumer<Work> call, long seconds) {
		runner.run((context) -> assertThat(secondsWaited(() -> call.accept(context.getBean(Work.class))))
			.isEqualTo(seconds));
	}

	private static Consumer<Work> failing(Consumer<Work> call) {
		return (work) -> assertThatExceptionOfType(LockContentionException.class).isThrownBy(() -> call.accept(work));
	}

	@Test
	void workRunsOnceLockOfCrashedHolderHasExpired() {
		this.runner.run((context) -> {
			this.cluster.node(0).hold("job", "crashed holder", Duration.ofSeconds(30));
			CompletableFuture<String> done = new CompletableFuture<>();
			context.getBean(Work.class).complete(done);
			this.tasks.remove().run();
			assertThat(done).isCompleted();
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "plain", "listener", "explicitThrow", "withoutHold", "besideExplicitWait" })
	void waitsForOneMinuteIfNoCallerReceivesFailure(String method) {
		assertWaits(this.runner, (work) -> ReflectionTestUtils.invokeMethod(work, method), MINUTE);
	}

	@ParameterizedTest
	@ValueSource(strings = { "future", "noWait", "skip", "proceedInOutage", "fallback", "hold", "scheduled",
			"besideHold", "besideSkip", "besideScheduledLock" })
	void otherAsynchronousMethodsKeepShortWait(String method) {
		assertWaits(this.runner, (work) -> ReflectionTestUtils.invokeMethod(work, method), SHORT);
	}

	@ParameterizedTest
	@CsvSource({ "redlock.wait-time=5s, 5", "redlock.retry.count=3, 0", "redlock.locks.job.wait-time=5s, 5",
			"redlock.locks.job.retry.count=3, 0", "redlock.locks.job.hold-at-least=1m, 0",
			"redlock.locks.other.wait-time=5s, 60", "redlock.retry.delay=50ms, 60", "redlock.retry.delay=30500ms, 91" })
	void propertiesTakePrecedence(String property, long seconds) {
		assertWaits(this.runner.withPropertyValues(property), Work::plain, seconds);
	}

	@Test
	void defaultOptionsOfBuilderTakePrecedence() {
		this.customized = LockOptions.builder().retryCount(3).build();
		assertWaits(this.runner, Work::plain, SHORT);
		this.customized = LockOptions.builder().holdAtLeast(Duration.ofMinutes(1)).build();
		assertWaits(this.runner, Work::plain, SHORT);
		this.customized = LockOptions.builder().waitTime(Duration.ofSeconds(5)).build();
		assertWaits(this.runner, Work::plain, 5);
	}

	@Test
	void inMemoryClientsOfAllSetsLeaveWaitUnset() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "redlock.sets.other.key-prefix=other:")
			.run((context) -> assertThat(context.getBeansOfType(Redlock.class).values()).hasSize(2)
				.map((redlock) -> Proxies.getClient(redlock).defaultOptions())
				.allMatch((defaults) -> LockSettings.hasDefaultWait(LockOptions.defaults(), defaults)));
	}

	@Test
	void synchronousMethodOfSameBeanKeepsShortWait() {
		assertWaits(this.runner, failing(Work::synchronous), SHORT);
	}

	@Test
	void keepsShortWaitWithoutEnableAsync() {
		assertWaits(this.withoutAsync, failing(Work::plain), SHORT);
	}

	@Test
	void customAnnotationReplacesAsync() {
		ApplicationContextRunner custom = this.withoutAsync.withUserConfiguration(Custom.class);
		assertWaits(custom, Work::synchronous, MINUTE);
		assertWaits(custom, failing(Work::plain), SHORT);
	}

	@Test
	void asyncOnClassCounts() {
		this.runner.withBean(AsyncClass.class)
			.run((context) -> assertThat(secondsWaited(context.getBean(AsyncClass.class)::run)).isEqualTo(MINUTE));
	}

	@ParameterizedTest
	@ValueSource(classes = { SecondProxyCreator.class, Wrapper.class })
	void secondProxyChangesNoWait(Class<?> secondProxy) {
		ApplicationContextRunner twice = this.withoutAsync.withUserConfiguration(secondProxy, Enabled.class);
		assertWaits(twice, Work::plain, MINUTE);
		assertWaits(twice, failing(Work::synchronous), SHORT);
	}

	@Test
	void callDuringStartupWaitsForOneMinute() {
		CompletableFuture<Long> waited = new CompletableFuture<>();
		this.withoutAsync.withUserConfiguration(Wrapper.class, Enabled.class)
			.withInitializer(
					(context) -> ((GenericApplicationContext) context).registerBean(SmartInitializingSingleton.class,
							() -> () -> waited.complete(secondsWaited(context.getBean(Work.class)::plain))))
			.run((_) -> assertThat(waited).isCompletedWithValue(MINUTE));
	}

	@Test
	void keepsShortWaitInsideTransactionOfCaller() {
		TransactionTemplate transaction = new TransactionTemplate(
				new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
		assertWaits(this.runner, (work) -> transaction.executeWithoutResult((_) -> {
			work.plain();
			this.tasks.remove().run();
		}), SHORT);
	}

	@EnableAsync
	static class Enabled {

	}

	@EnableAsync(annotation = Background.class)
	static class Custom {

	}

	@Retention(RetentionPolicy.RUNTIME)
	@interface Background {

	}

	/** Adds a proxy without a lock, which then receives the advice of {@code @Async}. */
	static class Wrapper {

		@Bean
		static WrappingProcessor wrappingProcessor() {
			return new WrappingProcessor();
		}

	}

	static class WrappingProcessor implements BeanPostProcessor, Ordered {

		@Override
		public Object postProcessAfterInitialization(Object bean, String beanName) {
			if (!(bean instanceof Work)) {
				return bean;
			}
			ProxyFactory factory = new ProxyFactory();
			factory.setTarget(bean);
			return factory.getProxy();
		}

		@Override
		public int getOrder() {
			return 0;
		}

	}

	@Async
	static class AsyncClass {

		@DistributedLock(name = "job")
		public void run() {
		}

	}

	static class Work {

		@Async
		@DistributedLock(name = "job")
		public void plain() {
		}

		@Async
		@DistributedLock(name = "job")
		public void complete(CompletableFuture<String> done) {
			done.complete("done");
		}

		@Background
		@DistributedLock(name = "job")
		public void synchronous() {
		}

		@Async
		@EventListener(Work.class)
		@DistributedLock(name = "job")
		public CompletableFuture<String> listener() {
			return CompletableFuture.completedFuture("next event");
		}

		@Async
		@DistributedLock(name = "job", onContention = LockFailurePolicy.THROW, onNoQuorum = LockFailurePolicy.THROW)
		public void explicitThrow() {
		}

		@Async
		@DistributedLock(name = "job", holdAtLeast = "0")
		public void withoutHold() {
		}

		@Async
		@DistributedLock(name = "job")
		@DistributedLock(name = "other", waitTimeString = "5s")
		public void besideExplicitWait() {
		}

		@Async
		@DistributedLock(name = "job")
		public CompletableFuture<String> future() {
			return CompletableFuture.completedFuture("result");
		}

		@Async
		@DistributedLock(name = "job", waitTime = 0)
		public void noWait() {
		}

		@Async
		@DistributedLock(name = "job", onContention = LockFailurePolicy.SKIP)
		public void skip() {
		}

		@Async
		@DistributedLock(name = "job", onNoQuorum = LockFailurePolicy.PROCEED)
		public void proceedInOutage() {
		}

		@Async
		@DistributedLock(name = "job", fallback = "busy")
		public void fallback() {
		}

		void busy() {
		}

		@Async
		@DistributedLock(name = "job", holdAtLeast = "2s")
		public void hold() {
		}

		@Async
		@Scheduled(fixedDelayString = "1h")
		@DistributedLock(name = "job")
		public void scheduled() {
		}

		@Async
		@DistributedLock(name = "job")
		@DistributedLock(name = "other", holdAtLeast = "2s")
		public void besideHold() {
		}

		@Async
		@DistributedLock(name = "job")
		@DistributedLock(name = "other", onContention = LockFailurePolicy.SKIP)
		public void besideSkip() {
		}

		@Async
		@DistributedLock(name = "job")
		@ScheduledLock(name = "other", holdAtLeast = "0")
		public void besideScheduledLock() {
		}

	}

}

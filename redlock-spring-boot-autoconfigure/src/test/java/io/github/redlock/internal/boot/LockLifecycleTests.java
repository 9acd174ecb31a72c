/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Level;
import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.support.LogCapture;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

/**
 * Tests for the behavior of locks when a context is stopped, paused or closed.
 */
class LockLifecycleTests {

	private static final Duration TTL = Duration.ofSeconds(20);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				AopAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory", "redlock.sets.other.key-prefix=x");

	private static final List<String> done = new CopyOnWriteArrayList<>();

	private static Thread closeInBackground(ConfigurableApplicationContext context) {
		Thread closer = new Thread(context::close, "closer");
		closer.start();
		return closer;
	}

	private static void assertWaits(Thread closer) {
		await().during(Duration.ofMillis(300)).until(closer::isAlive);
	}

	private static void assertEnds(Thread closer) throws InterruptedException {
		closer.join(20_000);
		assertThat(closer.isAlive()).isFalse();
	}

	static class Service {

		@DistributedLock(key = "#id")
		public void run(String id) {
			done.add(id + " " + CurrentLock.get().isValid());
		}

		@DistributedLock(key = "#id", redlock = "other")
		public void runOnOtherSet(String id) {
			done.add(id + " " + CurrentLock.get().isValid());
		}

	}

	/**
	 * A bean that acquires locks during its destruction. The bean also acquires locks on
	 * an executor that Spring does not manage.
	 */
	static class LocksOnDestroy implements DisposableBean {

		private final Service service;

		LocksOnDestroy(Service service) {
			this.service = service;
		}

		@PreDestroy
		void beforeDestruction() {
			this.service.run("@PreDestroy");
			this.service.runOnOtherSet("other @PreDestroy");
		}

		@Override
		public void destroy() throws Exception {
			this.service.run("destroy()");
			ExecutorService executor = Executors.newSingleThreadExecutor();
			executor.submit(() -> this.service.run("drained"));
			executor.shutdown();
			executor.awaitTermination(20, TimeUnit.SECONDS);
		}

	}

	@Test
	void beansCanAcquireLocksDuringDestruction() {
		done.clear();
		this.runner.withBean(LocksOnDestroy.class).withBean(Service.class).run((context) -> assertThat(done).isEmpty());
		assertThat(done).containsExactly("@PreDestroy true", "other @PreDestroy true", "destroy() true",
				"drained true");
	}

	/**
	 * If a listener throws an exception, later listeners do not receive the
	 * {@code ContextClosedEvent}.
	 */
	@Test
	void closeWaitsForHoldersWhenListenerThrows() {
		this.runner.withInitializer((context) -> context.addApplicationListener((event) -> {
			if (event instanceof ContextClosedEvent) {
				throw new IllegalStateException("simulated listener failure");
			}
		})).run((context) -> assertCloseWaitsForHolder(context.getSourceApplicationContext()));
	}

	private static void assertCloseWaitsForHolder(ConfigurableApplicationContext context) throws Exception {
		LockHandle lock = context.getBean("redlock", Redlock.class).acquire("a", TTL);
		Thread closer = closeInBackground(context);
		assertWaits(closer);
		assertThat(lock.isValid()).isTrue();
		assertThat(lock.release()).isTrue();
		assertEnds(closer);
	}

	static class Jobs {

		private final CountDownLatch started = new CountDownLatch(1);

		private final CountDownLatch proceed = new CountDownLatch(1);

		@Async
		@DistributedLock(key = "#job")
		public void run(int job) throws InterruptedException {
			this.started.countDown();
			this.proceed.await(20, TimeUnit.SECONDS);
			done.add(job + " " + CurrentLock.get().isValid());
		}

		public CountDownLatch started() {
			return this.started;
		}

		public CountDownLatch proceed() {
			return this.proceed;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAsync
	static class AsyncConfiguration {

		@Bean
		ThreadPoolTaskExecutor taskExecutor() {
			ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
			executor.setCorePoolSize(1);
			executor.setMaxPoolSize(1);
			executor.setWaitForTasksToCompleteOnShutdown(true);
			executor.setAwaitTerminationSeconds(20);
			return executor;
		}

		@Bean
		DefaultLifecycleProcessor lifecycleProcessor() {
			DefaultLifecycleProcessor processor = new DefaultLifecycleProcessor();
			processor.setTimeoutPerShutdownPhase(200);
			return processor;
		}

	}

	/**
	 * Three of the four jobs are still queued when the context starts to close.
	 */
	@Test
	void queuedAsyncJobsRunWithLocksDuringShutdown() {
		done.clear();
		this.runner.withUserConfiguration(AsyncConfiguration.class).withBean(Jobs.class).run((context) -> {
			Jobs jobs = context.getBean(Jobs.class);
			for (int i = 1; i <= 4; i++) {
				jobs.run(i);
			}
			assertThat(jobs.started().await(20, TimeUnit.SECONDS)).isTrue();
			Thread closer = closeInBackground(context.getSourceApplicationContext());
			await().until(context.getSourceApplicationContext()::isClosed);
			jobs.proceed().countDown();
			closer.join(20_000);
		});
		assertThat(done).containsExactly("1 true", "2 true", "3 true", "4 true");
	}

	/**
	 * Such a bean is created before the clients and does not depend on them, so Spring
	 * alone would destroy it last.
	 */
	@ParameterizedTest
	@ValueSource(classes = { Executor.class, TaskScheduler.class })
	void executorOrSchedulerIsDestroyedWhileLocksStillWork(Class<Object> type) {
		done.clear();
		Object executor = mock(type, withSettings().extraInterfaces(DisposableBean.class));
		this.runner.withBean("executor", type, () -> executor).run((context) -> {
			Collection<Redlock> clients = context.getBeansOfType(Redlock.class).values();
			willAnswer((call) -> {
				clients.forEach((client) -> client.run("last task", (lock) -> done.add(client.status().name())));
				return null;
			}).given((DisposableBean) executor).destroy();
		});
		assertThat(done).containsExactlyInAnyOrder("redlock", "other");
	}

	@ParameterizedTest
	@ValueSource(classes = { RedlockBuilderCustomizer.class, RedlockListener.class })
	void executorOfCustomizerOrListenerOutlivesClient(Class<Object> type) {
		done.clear();
		Executor executor = mock(Executor.class, withSettings().extraInterfaces(DisposableBean.class));
		this.runner.withBean("executor", Executor.class, () -> executor)
			.withBean("user", type, () -> mock(type), (definition) -> definition.setDependsOn("executor"))
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				willAnswer((call) -> done.add(String.valueOf(catchThrowable(() -> redlock.acquire("a").release()))))
					.given((DisposableBean) executor)
					.destroy();
			});
		assertThat(done).singleElement().asString().contains("closed");
	}

	@Test
	void closeWaitsForHoldersAndLogsTheirResources() {
		List<String> log = LogCapture.during(Level.INFO, () -> this.runner.run((context) -> {
			LockHandle lock = context.getBean(Redlock.class)
				.acquire(List.of("order:42", "order:43"), LockOptions.defaults().withTtl(TTL));
			LockHandle other = context.getBean("otherRedlock", Redlock.class).acquire("invoice", TTL);
			CompletableFuture<Boolean> valid = new CompletableFuture<>();
			Thread closer = closeInBackground(context.getSourceApplicationContext());
			assertWaits(closer);
			valid.complete(lock.release() && other.release());
			assertEnds(closer);
			assertThat(valid).isCompletedWithValue(true);
		}));
		assertThat(log).anySatisfy((line) -> assertThat(line).contains("Waiting for the release of 2 lock(s)",
				"[order:42, order:43]", "[invoice]", "timeout-per-shutdown-phase"));
	}

	@Test
	void closeFailsWaitingCallersWithoutBlocking() {
		CompletableFuture<Reason> reason = new CompletableFuture<>();
		this.runner.run((context) -> {
			context.getBean(InMemoryNodes.class).hold("busy", Duration.ofHours(1));
			Redlock redlock = context.getBean(Redlock.class);
			Thread waiter = new Thread(() -> {
				try {
					redlock.acquire("busy", LockOptions.builder().ttl(TTL).waitTime(Duration.ofHours(1)).build());
				}
				catch (LockNotAcquiredException ex) {
					reason.complete(ex.getReason());
				}
			});
			waiter.start();
			await().until(
					() -> waiter.getState() == Thread.State.WAITING || waiter.getState() == Thread.State.TIMED_WAITING);
			Thread closer = closeInBackground(context.getSourceApplicationContext());
			assertEnds(closer);
		});
		assertThat(reason).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(Reason.CLOSED);
	}

	/**
	 * Pausing must not block, because the TestContext Framework pauses cached contexts.
	 */
	@Test
	void pauseAndStopDoNotWaitForHolders() {
		this.runner.run((context) -> {
			ConfigurableApplicationContext source = context.getSourceApplicationContext();
			LockHandle lock = context.getBean(Redlock.class)
				.acquire("left behind", LockOptions.builder().ttl(TTL).autoExtend(true).build());
			Thread stopper = new Thread(() -> {
				source.pause();
				source.restart();
				source.stop();
				source.start();
			});
			stopper.start();
			stopper.join(5_000);
			assertThat(stopper.isAlive()).as("lifecycle call is still blocked").isFalse();
			assertThat(lock.isValid()).isTrue();
			source.stop();
			Thread closer = closeInBackground(source);
			assertWaits(closer);
			assertThat(lock.release()).isTrue();
			assertEnds(closer);
		});
	}

	@Test
	void repeatedRestartsDoNotLeakThreads() {
		Set<Thread> before = Thread.getAllStackTraces().keySet();
		for (int i = 0; i < 10; i++) {
			this.runner.withBean(Service.class).run((context) -> {
				context.getBean(Service.class).run("restart");
				assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> {
					context.getBean(InMemoryNodes.class).hold("busy", Duration.ofHours(1));
					context.getBean(Redlock.class)
						.acquire("busy", LockOptions.builder().ttl(TTL).waitTime(Duration.ofMillis(1)).build());
				});
			});
		}
		await().atMost(Duration.ofSeconds(20))
			.untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
				.filteredOn((thread) -> thread.getName().startsWith("redlock-"))
				.isSubsetOf(before));
	}

}

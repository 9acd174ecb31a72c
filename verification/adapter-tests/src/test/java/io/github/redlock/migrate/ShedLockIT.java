/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.adapter.RedlockLockProvider;
import io.github.redlock.annotation.DistributedLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies the examples in the ShedLock migration guide. */
class ShedLockIT extends AbstractMigrationIT {

	private static final List<String> executions = new CopyOnWriteArrayList<>();

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(excludeName = { "com.baomidou.lock.spring.boot.autoconfigure.LockAutoConfiguration",
			"com.baomidou.lock.spring.boot.autoconfigure.RedissonLockAutoConfiguration",
			"cn.dev33.satoken.aop.SaAopPointcutAdvisorBeanRegister" })
	@EnableSchedulerLock(defaultLockAtMostFor = "10m")
	static class Instance {

		@Bean
		LockProvider lockProvider(Redlock redlock) {
			return new RedlockLockProvider(redlock);
		}

		@Bean
		Reports reports() {
			return new Reports();
		}

		@Bean
		Jobs jobs(Reports reports) {
			return new Jobs(reports);
		}

	}

	static class Reports {

		@DistributedLock(name = "send-reports")
		public void write(long token) {
			executions.add((token > 0) ? "written" : "missing token");
		}

	}

	static class Jobs {

		private final Reports reports;

		Jobs(Reports reports) {
			this.reports = reports;
		}

		@SchedulerLock(name = "send-reports", lockAtLeastFor = "1m")
		public void sendReports() {
			CurrentLock.get().ensureValid();
			this.reports.write(CurrentLock.get().fencingToken());
		}

	}

	private static ConfigurableApplicationContext application() {
		return new SpringApplicationBuilder(Instance.class).web(WebApplicationType.NONE)
			.properties(servers.properties())
			.properties("spring.main.banner-mode=off")
			.run();
	}

	@Test
	void jobRunsOnceWhenTriggeredOnTwoInstances() throws Exception {
		List<CompletableFuture<Void>> ticks = new ArrayList<>();
		try (ConfigurableApplicationContext first = application();
				ConfigurableApplicationContext second = application()) {
			CyclicBarrier tick = new CyclicBarrier(2);
			for (ConfigurableApplicationContext each : List.of(first, second)) {
				Jobs jobs = each.getBean(Jobs.class);
				ticks.add(CompletableFuture.runAsync(() -> {
					await(tick);
					jobs.sendReports();
				}, new SimpleAsyncTaskExecutor()));
			}
			for (CompletableFuture<Void> each : ticks) {
				each.get(30, TimeUnit.SECONDS);
			}
		}
		assertThat(executions).containsExactly("written");
		// Expect the key on only two nodes, because the other instance may have locked
		// the third node first.
		assertThat(servers.holding("redlock:send-reports")).as("lockAtLeastFor").isGreaterThanOrEqualTo(2);
	}

	private static void await(CyclicBarrier barrier) {
		try {
			barrier.await(30, TimeUnit.SECONDS);
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static LockProvider createOldProvider() {
		return new OldProvider();
	}

	@Bean
	LockProvider lockProvider(Redlock redlock) {
		return bothProviders(createOldProvider(), new RedlockLockProvider(redlock));
	}

	private static LockProvider bothProviders(LockProvider old, LockProvider next) {
		return (configuration) -> old.lock(configuration).flatMap((first) -> {
			Optional<SimpleLock> second = Optional.empty();
			try {
				second = next.lock(configuration);
			}
			finally {
				if (second.isEmpty()) {
					first.unlock();
				}
			}
			return second.map((lock) -> () -> {
				try {
					lock.unlock();
				}
				finally {
					first.unlock();
				}
			});
		});
	}

	/** An in-memory substitute for the application's previous provider. */
	private static final class OldProvider implements LockProvider {

		private final Map<String, LockConfiguration> locked = new ConcurrentHashMap<>();

		@Override
		public Optional<SimpleLock> lock(LockConfiguration configuration) {
			boolean free = this.locked.putIfAbsent(configuration.getName(), configuration) == null;
			return free ? Optional.of(() -> this.locked.remove(configuration.getName())) : Optional.empty();
		}

	}

	@Test
	void combinedProviderHoldsKeyOfScheduledLock() {
		Redlock next = instance();
		List<Boolean> acquired = new ArrayList<>();
		run(lockProvider(instance()), () -> acquired.add(next.tryAcquire("job").isPresent()));
		assertThat(acquired).containsExactly(false);
	}

	@Test
	void preservesMutualExclusionDuringRollingMigration() {
		OldProvider old = new OldProvider();
		LockProvider next = new RedlockLockProvider(instance());
		LockProvider both = bothProviders(old, new RedlockLockProvider(instance()));
		List<String> ran = new ArrayList<>();
		run(both, () -> {
			run(old, () -> ran.add("old overlapped both"));
			run(next, () -> ran.add("new overlapped both"));
			ran.add("both");
		});
		run(next, () -> run(both, () -> ran.add("both overlapped new")));
		run(old, () -> run(both, () -> ran.add("both overlapped old")));
		run(both, () -> ran.add("both again"));
		assertThat(ran).containsExactly("both", "both again");
	}

	@Test
	void runThatOldProviderRejectsLeavesNoMinimumHold() {
		LockConfiguration job = new LockConfiguration(ClockProvider.now(), "rejected-job", Duration.ofMinutes(2),
				Duration.ofMinutes(1));
		OldProvider old = new OldProvider();
		LockProvider both = bothProviders(old, new RedlockLockProvider(instance()));
		SimpleLock oldInstance = old.lock(job).orElseThrow();
		assertThat(both.lock(job)).isEmpty();
		oldInstance.unlock();
		assertThat(both.lock(job)).hasValueSatisfying(SimpleLock::unlock);
	}

	/** Run the job on a new thread, because ShedLock is reentrant within a thread. */
	private static void run(LockProvider provider, Runnable job) {
		CompletableFuture
			.runAsync(
					() -> new DefaultLockingTaskExecutor(provider).executeWithLock(job,
							new LockConfiguration(ClockProvider.now(), "job", Duration.ofMinutes(1), Duration.ZERO)),
					(task) -> new Thread(task).start())
			.join();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockMetricsAutoConfiguration;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.ShortShutdown;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests for {@link LockFailurePolicy#PROCEED}. */
@Timeout(60)
class ProceedPolicyTests {

	private final MeterRegistry meters = new SimpleMeterRegistry();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedlockAutoConfiguration.class,
				DistributedLockAutoConfiguration.class, RedlockMetricsAutoConfiguration.class))
		.withUserConfiguration(Transactions.class)
		// With fencing, the reactive method would fail the startup.
		.withPropertyValues("redlock.mode=in-memory", "redlock.wait-time=0", "redlock.fencing.jdbc.enabled=false")
		.withBean(MeterRegistry.class, () -> this.meters)
		.withBean(PlatformTransactionManager.class,
				() -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:proceed;DB_CLOSE_DELAY=-1")));

	private static String describeCall() {
		return CurrentLock.find().map(LockHandle::resources).orElse(List.of()) + " "
				+ TransactionSynchronizationManager.isActualTransactionActive();
	}

	private double proceeded(String reason) {
		return this.meters.find("redlock.proceeded")
			.tags("name", "cache", "reason", reason)
			.counters()
			.stream()
			.mapToDouble(Counter::count)
			.sum();
	}

	@ParameterizedTest
	@CsvSource({ "true,no_quorum", "false,held" })
	void everyKindOfMethodRunsWithoutTheLock(boolean outage, String reason) {
		this.runner.withBean(Cache.class).run((context) -> {
			Cache cache = context.getBean(Cache.class);
			assertThat(cache.blocking()).isEqualTo("[cache] true");
			context.getBean(InMemoryNodes.class).hold("cache", Duration.ofHours(1));
			if (outage) {
				context.getBean(InMemoryNodes.class).fail();
			}
			assertThat(cache.blocking()).isEqualTo("[] true");
			assertThat(cache.future().join()).isEqualTo("[] false");
			assertThat(cache.reactive().block()).isEqualTo("[] false");
			assertThat(proceeded(reason)).isEqualTo(3);
		});
	}

	@Test
	void otherLocksOfTheMethodStillApply() {
		this.runner.withBean(Cache.class).run((context) -> {
			Cache cache = context.getBean(Cache.class);
			context.getBean(InMemoryNodes.class).hold("cache", Duration.ofHours(1));
			assertThat(cache.threeLocks()).isEqualTo("[a] false");
			context.getBean(InMemoryNodes.class).hold("z", Duration.ofHours(1));
			assertThatExceptionOfType(LockContentionException.class).isThrownBy(cache::threeLocks);
			assertThat(proceeded("held")).isOne();
		});
	}

	@Test
	void countsEachLockThatIsOmitted() {
		this.runner.withBean(Cache.class).run((context) -> {
			context.getBean(InMemoryNodes.class).fail();
			context.getBean(Cache.class).twoOptionalLocks();
			assertThat(this.meters.get("redlock.proceeded").counters())
				.extracting((counter) -> counter.getId().getTag("name"))
				.containsExactlyInAnyOrder("cache", "index");
		});
	}

	@Test
	void unexpectedErrorIsThrownDespiteThePolicy() {
		this.runner.with(ShortShutdown::apply)
			.withBean(Cache.class)
			.withBean(Redlock.class, () -> new FakeCluster(3).client((builder) -> builder.values(() -> {
				throw new IllegalStateException("bug");
			})))
			.run((context) -> assertThatThrownBy(context.getBean(Cache.class)::blocking)
				.isExactlyInstanceOf(LockNotAcquiredException.class)
				.hasFieldOrPropertyWithValue("reason", LockNotAcquiredException.Reason.ERROR));
	}

	@Test
	void fencingTableRequiresAnExemption() {
		ApplicationContextRunner fencing = this.runner.withPropertyValues("redlock.fencing.jdbc.enabled=true");
		fencing.withBean(Fenced.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("bypass the fencing table"));
		fencing.withBean(Exempt.class).run((context) -> assertThat(context).hasNotFailed());
	}

	@DistributedLock(name = "cache", onContention = LockFailurePolicy.PROCEED, onNoQuorum = LockFailurePolicy.PROCEED)
	static class Cache {

		@Transactional
		public String blocking() {
			return describeCall();
		}

		public CompletableFuture<String> future() {
			return CompletableFuture.completedFuture(describeCall());
		}

		public Mono<String> reactive() {
			return Mono.just(describeCall());
		}

		@DistributedLock("a")
		@DistributedLock("z")
		public String threeLocks() {
			CurrentLock.assertLocked("a", "z");
			return describeCall();
		}

		@DistributedLock(name = "index", onNoQuorum = LockFailurePolicy.PROCEED)
		public void twoOptionalLocks() {
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class Transactions {

	}

	static class Fenced {

		@DistributedLock(onNoQuorum = LockFailurePolicy.PROCEED)
		public void run() {
		}

	}

	static class Exempt {

		@DistributedLock(onNoQuorum = LockFailurePolicy.PROCEED, fenced = false)
		public void run() {
		}

	}

}

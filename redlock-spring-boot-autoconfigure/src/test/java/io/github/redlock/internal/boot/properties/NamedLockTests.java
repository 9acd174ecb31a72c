/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests for the {@code redlock.locks.<name>.*} properties. */
class NamedLockTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedlockAutoConfiguration.class,
				DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withBean(Service.class);

	@Test
	void propertiesOverrideAnnotationAndOptionsOfOneLock() {
		this.runner
			.withPropertyValues("redlock.locks.order.ttl=7s", "redlock.locks[Service.unnamed].ttl=8s",
					"redlock.locks.nightly-report.ttl=9s")
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				assertThat(context.getBean(Service.class).pay(1).ttl()).hasSeconds(7);
				assertThat(context.getBean(Service.class).unnamed().ttl()).hasSeconds(8);
				assertThat(ttlOf(redlock.acquire("order:1", LockOptions.builder().label("order").build())))
					.hasSeconds(7);
				assertThat(redlock.using("nightly-report", Duration.ofSeconds(1), LockHandle::ttl)).hasSeconds(9);
				assertThat(ttlOf(redlock.tryAcquireAsync("nightly-report").join().orElseThrow())).hasSeconds(9);
				assertThat(ttlOf(redlock.acquire("other"))).hasSeconds(30);
			});
	}

	@Test
	void eachSettingOverridesItsOwnOption() {
		Stream<String> settings = Stream.of("ttl=7s", "wait-time=2s", "fail-fast-after=3s", "hold-at-least=4s",
				"max-hold=5s", "permits=6", "retry.count=9", "retry.delay=80ms", "retry.jitter=10ms");
		this.runner.withPropertyValues(settings.map("redlock.locks.a."::concat).toArray(String[]::new))
			.run((context) -> {
				LockOptions.Builder options = LockOptions.builder().permits(2);
				assertThat(context.getBean(DefaultRedlock.class).effectiveOptions(List.of("a"), options.build()))
					.isEqualTo(options.ttl(Duration.ofSeconds(7))
						.waitTime(Duration.ofSeconds(2))
						.failFastAfter(Duration.ofSeconds(3))
						.holdAtLeast(Duration.ofSeconds(4))
						.maxHold(Duration.ofSeconds(5))
						.permits(6)
						.retryCount(9)
						.retryDelay(Duration.ofMillis(80))
						.retryJitter(Duration.ofMillis(10))
						.build());
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { ".upgrade-pipeline", ".upgradePipeline", ".upgrade_pipeline", ".upgradepipeline",
			"[upgrade-pipeline]" })
	void nameFollowsRelaxedBinding(String key) {
		this.runner.withPropertyValues("redlock.locks" + key + ".ttl=7s").run((context) -> {
			assertThat(context.getBean(Service.class).upgrade(1).ttl()).hasSeconds(7);
			assertThat(List.of("upgrade-pipeline", "UPGRADE_PIPELINE", "upgradepipeline"))
				.allSatisfy((label) -> assertThat(ttlOfLabel(context, label)).hasSeconds(7));
			assertThat(ttlOfLabel(context, "upgrade-pipelines")).hasSeconds(30);
		});
	}

	@Test
	void spellingsOfOneNameAreMergedByPrecedence() {
		this.runner
			.withPropertyValues("redlock.locks.upgrade-pipeline.ttl=5s", "redlock.locks.upgradePipeline.max-hold=3s")
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment",
						Map.of("REDLOCK_LOCKS_UPGRADEPIPELINE_TTL", "7s"))))
			.run((context) -> assertThat(List.of("upgrade-pipeline", "upgradePipeline", "Upgrade_Pipeline"))
				.allSatisfy((label) -> context.getBean(Redlock.class)
					.run("a", LockOptions.builder().label(label).build(), (lock) -> {
						assertThat(lock.ttl()).hasSeconds(7);
						assertThat(lock.remainingValidity()).isLessThanOrEqualTo(Duration.ofSeconds(3));
					})));
	}

	@ParameterizedTest
	@CsvSource({ "true, 7", "false, 5" })
	void nameInBracketsIsMergedWithItsVariablesByPrecedence(boolean variablesFirst, int ttl) {
		var variables = new SystemEnvironmentPropertySource("test-systemEnvironment",
				Map.of("REDLOCK_LOCKS_UPGRADEPIPELINE_TTL", "7s", "REDLOCK_LOCKS_UPGRADEPIPELINE_RETRY_COUNT", "9",
						"REDLOCK_LOCKS_UPGRADEPIPELINE_WAITTIME", "2s"));
		this.runner
			.withPropertyValues("redlock.locks[upgrade-pipeline].ttl=5s",
					"redlock.locks[upgrade-pipeline].max-hold=${limit:3s}")
			.withInitializer((context) -> {
				var sources = context.getEnvironment().getPropertySources();
				if (variablesFirst) {
					sources.addFirst(variables);
				}
				else {
					sources.addLast(variables);
				}
			})
			.run((context) -> assertThat(List.of("upgrade-pipeline", "upgradePipeline")).allSatisfy((label) -> {
				LockOptions.Builder options = LockOptions.builder().label(label);
				assertThat(context.getBean(DefaultRedlock.class).effectiveOptions(List.of("a"), options.build()))
					.isEqualTo(options.ttl(Duration.ofSeconds(ttl))
						.maxHold(Duration.ofSeconds(3))
						.waitTime(Duration.ofSeconds(2))
						.retryCount(9)
						.build());
			}));
	}

	@Test
	void similarNamesInFileStaySeparate() {
		this.runner.withPropertyValues("redlock.locks[a-b].ttl=5s", "redlock.locks.ab.ttl=7s").run((context) -> {
			assertThat(ttlOfLabel(context, "a-b")).hasSeconds(5);
			assertThat(ttlOfLabel(context, "ab")).hasSeconds(7);
		});
	}

	@Test
	void exactSpellingSelectsOneOfSimilarEntries() {
		this.runner
			.withPropertyValues("redlock.locks[upgrade-pipeline].ttl=5s", "redlock.locks[upgradePipeline].ttl=7s")
			.run((context) -> {
				assertThat(context.getBean(Service.class).upgrade(1).ttl()).hasSeconds(7);
				assertThat(ttlOfLabel(context, "upgrade-pipeline")).hasSeconds(5);
				assertThat(ttlOf(context.getBean(Redlock.class).acquire("upgrade-pipeline"))).hasSeconds(5);
			});
	}

	@Test
	void nameThatMatchesDifferentEntriesFailsStartup() {
		this.runner
			.withPropertyValues("redlock.locks[upgrade-pipeline].ttl=5s", "redlock.locks[UPGRADE_PIPELINE].ttl=7s")
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("'upgradePipeline'", "[UPGRADE_PIPELINE, upgrade-pipeline]"));
	}

	private static Duration ttlOfLabel(ApplicationContext context, String label) {
		return ttlOf(context.getBean(Redlock.class).acquire("a", LockOptions.builder().label(label).build()));
	}

	private static Duration ttlOf(LockHandle lock) {
		try (lock) {
			return lock.ttl();
		}
	}

	@Test
	@Timeout(20)
	void waitTimeDoesNotApplyToMethodsThatDefineTheirWait() {
		this.runner.withPropertyValues("redlock.locks.a.wait-time=1h", "redlock.locks.order.wait-time=0")
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				context.getBean(InMemoryNodes.class).hold("a", Duration.ofHours(1));
				context.getBean(InMemoryNodes.class).hold("order:1", Duration.ofHours(1));
				assertThat(redlock.tryAcquire("a")).isEmpty();
				assertThat(redlock.getLock("a").tryLock()).isFalse();
				assertThatExceptionOfType(LockContentionException.class)
					.isThrownBy(() -> context.getBean(Service.class).pay(1));
			});
	}

	@Test
	void permitsOverrideOnlySemaphores() {
		this.runner.withPropertyValues("redlock.locks.partner.permits=9").run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			DistributedSemaphore semaphore = redlock.getSemaphore("partner", 1);
			assertThat(semaphore.availablePermits()).isEqualTo(9);
			assertThat(semaphore.using((permit) -> context.getBean(Service.class).call()).permits()).isEqualTo(9);
			assertThat(context.getBean(Service.class).call(1).permits()).isEqualTo(9);
			assertThatIllegalArgumentException().isThrownBy(() -> redlock.acquire("partner"))
				.withMessageContaining("not a semaphore");
		});
	}

	@Test
	void environmentVariableThatSplitsLockNameIsReported() {
		Map<String, Object> variables = Map.of("REDLOCK_LOCKS_ORDER_IMPORT_TTL", "5s", "REDLOCK_LOCKS_ORDER_WAIT_TIME",
				"1s", "REDLOCK_LOCKS_ORDER_TTL", "7s");
		List<String> log = LogCapture.during(() -> this.runner
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables)))
			.run((context) -> assertThat(context.getBean(Service.class).pay(1).ttl()).hasSeconds(7)));
		assertThat(log).filteredOn((line) -> line.contains("Ignoring"))
			.singleElement()
			.asString()
			.contains("redlock.locks.order.import.ttl");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			order.tll=5s               | Unknown property redlock.locks.order.tll
			order.max-hold=3600        | redlock.locks.order.max-hold = 3600 has no unit
			order.retry.count=-2       | redlock.locks.order.retry.count = -2 is below -1
			order.permits=2            | which is not a semaphore
			resource.permits=2         | which is not a semaphore
			partner.max-hold=1s        | maxHold = 1s is less than holdAtLeast = 2s
			""")
	void invalidSettingFailsStartup(String property, String message) {
		this.runner.withPropertyValues("redlock.locks." + property)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining(message));
	}

	static class Service {

		@DistributedLock(name = "order", key = "#id", ttl = 10_000, waitTimeString = "1h")
		public LockHandle pay(int id) {
			return CurrentLock.get();
		}

		@DistributedLock(name = "partner", permitsString = "#limit")
		public LockHandle call(int limit) {
			return CurrentLock.get();
		}

		@DistributedLock(name = "upgradePipeline", key = "#id")
		public LockHandle upgrade(int id) {
			return CurrentLock.get();
		}

		@DistributedLock("resource")
		public LockHandle unnamed() {
			return CurrentLock.get();
		}

		@DistributedLock(name = "partner", permits = 5, holdAtLeast = "2s")
		public LockHandle call() {
			return CurrentLock.get();
		}

	}

	@ParameterizedTest
	@CsvSource({ "nightly-report, 7s", "Nightly_Report, 30s", "nightly-re-port, 30s" })
	void resourceReceivesOnlySettingsOfItsExactName(String resource, String ttl) {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "redlock.locks.nightly-report.ttl=5s")
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment",
						Map.of("REDLOCK_LOCKS_NIGHTLYREPORT_TTL", "7s"))))
			.run((context) -> assertThat(context.getBean(Redlock.class).using(resource, LockHandle::ttl))
				.isEqualTo(DurationStyle.detectAndParse(ttl)));
	}

}

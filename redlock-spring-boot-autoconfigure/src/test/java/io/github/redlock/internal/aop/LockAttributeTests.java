/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests for individual attributes of the lock annotations.
 */
class LockAttributeTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class,
				PropertyPlaceholderAutoConfiguration.class))
		.withBean(Redlock.class, () -> this.redlock);

	private <T> void with(Class<T> type, Consumer<T> test) {
		this.runner.withPropertyValues("partner.permits=3")
			.withBean(type)
			.run((context) -> test.accept(context.getBean(type)));
	}

	private void assertRejected(Class<?> type, String... parts) {
		this.runner.withBean(type).run((context) -> {
			assertThat(context).getFailure().isInstanceOf(RedlockConfigurationException.class);
			RedlockConfigurationException failure = (RedlockConfigurationException) context.getStartupFailure();
			assertThat(failure.getMessage() + " " + failure.getAction()).contains(parts);
		});
	}

	private void holdElsewhere(String resource, Duration time) {
		this.cluster.nodes().forEach((node) -> node.hold(resource, "other", time));
	}

	@Test
	void valueAttributeIsAliasForKeyAttribute() {
		with(Service.class, (bean) -> assertThat(bean.report().resources()).containsExactly("report"));
		assertRejected(ParameterName.class, "Did you mean #report?");
	}

	@Test
	void readsPermitsFromAPlaceholder() {
		with(Service.class, (bean) -> assertThat(bean.configured().permits()).isEqualTo(3));
	}

	@Test
	void evaluatesPermitsForEachCall() {
		with(Service.class, (bean) -> {
			assertThat(bean.perTenant(2).permits()).isEqualTo(2);
			assertThat(bean.perTenant(5L).permits()).isEqualTo(5);
			assertThat(bean.perTenant("1").permits()).isEqualTo(1);
			Stream.of(0, 1.5, "many", null, 10_001, Long.MAX_VALUE)
				.forEach((limit) -> assertThatIllegalArgumentException().isThrownBy(() -> bean.perTenant(limit))
					.withMessageContainingAll("permitsString", "#limit", String.valueOf(limit)));
		});
	}

	@Test
	void rejectsInvalidPermitsAtStartup() {
		assertRejected(WordAsPermits.class, "permitsString = \"limit\" is not an integer");
		assertRejected(UnknownPermitsVariable.class, "#limit");
		assertRejected(BothPermits.class, "is set together with permits = 2");
		assertRejected(ReadPermits.class, "LockMode.READ");
	}

	@Test
	void namedFallbackHandlesContentionButNotAnOutage() {
		with(Service.class, (bean) -> {
			holdElsewhere("a", Duration.ofHours(1));
			assertThat(bean.withFallback()).isEqualTo("fallback");
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(bean::withOutageFallback);
			this.cluster.nodes().forEach((node) -> node.refuse(true));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(bean::withFallback);
			assertThat(bean.withOutageFallback()).isEqualTo("fallback");
		});
	}

	@Test
	void scheduledLockWithKeyRunsOncePerTenant() {
		with(Service.class, (bean) -> assertThat(Stream.of("a", "b", "a").map(bean::importFor))
			.containsExactly(List.of("import:a"), List.of("import:b"), List.of()));
	}

	@ParameterizedTest
	@ValueSource(classes = { ScheduledTemplateName.class, VariableName.class, QuotedName.class })
	void rejectsANameThatLooksLikeAnExpression(Class<?> type) {
		assertRejected(type, "looks like an expression", "key = \"#id\"");
	}

	@ParameterizedTest
	@ValueSource(classes = { ScheduledTemplateName.class, ScheduledWithoutUnit.class, ScheduledBadTtl.class,
			ScheduledShortMaxHold.class, ScheduledPrimitive.class })
	void scheduledLockErrorsUseScheduledLockAttributeNames(Class<?> type) {
		this.runner.withBean(type).run((context) -> {
			RedlockConfigurationException failure = (RedlockConfigurationException) context.getStartupFailure();
			assertThat(failure.getMessage() + failure.getAction()).doesNotContain("@DistributedLock", "timeUnit",
					"onContention", "FALLBACK", "waitTime");
		});
	}

	@Test
	void supportsRecursiveGenericTypes() {
		with(Service.class, (bean) -> {
			assertThat(bean.next(LockMode.READ)).isEqualTo(LockMode.READ);
			assertThat(bean.sorted(List.of("a"))).containsExactly("a");
		});
		assertRejected(RecursiveWithFuture.class, "CompletableFuture");
	}

	static class Service {

		@DistributedLock("report")
		public LockHandle report() {
			return CurrentLock.get();
		}

		@DistributedLock(key = "partner", permitsString = "${partner.permits}")
		public LockHandle configured() {
			return CurrentLock.get();
		}

		@DistributedLock(key = "partner", permitsString = "#limit")
		public LockHandle perTenant(Object limit) {
			return CurrentLock.get();
		}

		@DistributedLock(key = "a", fallback = "fallback")
		public String withFallback() {
			return "locked";
		}

		@DistributedLock(key = "a", fallback = "fallback", onContention = LockFailurePolicy.THROW,
				onNoQuorum = LockFailurePolicy.FALLBACK)
		public String withOutageFallback() {
			return "locked";
		}

		String fallback() {
			return "fallback";
		}

		@ScheduledLock(name = "import", key = "#tenant", holdAtLeast = "1m")
		public List<String> importFor(String tenant) {
			return CurrentLock.get().resources();
		}

		@DistributedLock("#state")
		public <S extends Enum<S>> S next(S state) {
			return state;
		}

		@DistributedLock(key = "sorted", onContention = LockFailurePolicy.SKIP)
		public <T extends Comparable<? super T>> List<T> sorted(List<T> values) {
			return values;
		}

		@DistributedLock(key = "#state", fallback = "keep")
		public <S extends Enum<S>> void consume(S state) {
		}

		<S extends Enum<S>> S keep(S state) {
			return state;
		}

	}

	static class ParameterName {

		@DistributedLock("report")
		public void run(String report) {
		}

	}

	static class WordAsPermits {

		@DistributedLock(permitsString = "limit")
		public void run() {
		}

	}

	static class UnknownPermitsVariable {

		@DistributedLock(permitsString = "#limit")
		public void run() {
		}

	}

	static class BothPermits {

		@DistributedLock(permits = 2, permitsString = "3")
		public void run() {
		}

	}

	static class ReadPermits {

		@DistributedLock(mode = LockMode.READ, permitsString = "3")
		public void run() {
		}

	}

	static class ScheduledTemplateName {

		@ScheduledLock(name = "job-#{#id}", holdAtLeast = "1m")
		public void run(int id) {
		}

	}

	static class VariableName {

		@DistributedLock(name = "#id")
		public void run(int id) {
		}

	}

	static class QuotedName {

		@DistributedLock(name = "'job'")
		public void run() {
		}

	}

	static class ScheduledWithoutUnit {

		@ScheduledLock(name = "job", holdAtLeast = "30")
		public void run() {
		}

	}

	static class ScheduledBadTtl {

		@ScheduledLock(name = "job", holdAtLeast = "1m", ttlString = "soon")
		public void run() {
		}

	}

	static class ScheduledShortMaxHold {

		@ScheduledLock(name = "job", holdAtLeast = "1m", maxHold = "1s")
		public void run() {
		}

	}

	static class ScheduledPrimitive {

		@ScheduledLock(name = "job", holdAtLeast = "1m")
		public int run() {
			return 1;
		}

	}

	static class RecursiveWithFuture {

		@DistributedLock
		public <S extends Enum<S>> Map<S, CompletableFuture<S>> run() {
			return Map.of();
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.internal.aop.CoroutineService;
import io.github.redlock.internal.aop.Coroutines;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests annotated Kotlin suspending functions and flows. */
class CoroutineMethodTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final Work work = new Work();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> this.cluster.client((builder) -> builder.listener(this.recorder)))
		.withBean(CoroutineService.class);

	private interface BeanTest {

		void accept(Coroutines bean) throws Exception;

	}

	private void run(BeanTest test) {
		this.runner.run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(new Coroutines(context.getBean(CoroutineService.class)));
		});
	}

	private void settle() {
		this.cluster.time().advance(Duration.ofMillis(1));
	}

	private void assertReleasedOnce() {
		settle();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.recorder.events("released")).hasSize(1);
	}

	@Test
	void suspendingFunctionHoldsItsLockUntilItEnds() {
		run((bean) -> {
			CompletableFuture<String> result = bean.suspending("a", this.work);
			this.cluster.time().advance(TTL.multipliedBy(5));
			assertThat(this.work.getSeen()).hasSize(1);
			assertThat(this.work.getSeen().get(0).isValid()).isTrue();
			assertThat(result).isNotDone();
			this.work.getGo().complete("done");
			settle();
			assertThat(result).isCompletedWithValue("a done");
			assertReleasedOnce();
		});
	}

	@Test
	void suspendingFunctionHoldsLocksOfRepeatedAnnotations() {
		run((bean) -> {
			CompletableFuture<String> result = bean.suspending("b", this.work);
			settle();
			assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isEqualTo(6);
			this.work.getGo().complete("done");
			settle();
			assertThat(result).isCompletedWithValue("b done");
			assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
		});
	}

	@Test
	void twoCallsRunConcurrentlyWhenSemaphoreHasTwoPermits() {
		run((bean) -> {
			List<CompletableFuture<String>> results = Stream.generate(() -> bean.together(this.work)).limit(2).toList();
			settle();
			assertThat(results).noneMatch(CompletableFuture::isDone);
			this.work.getGo().complete("done");
			settle();
			assertThat(results).allSatisfy((result) -> assertThat(result).isCompletedWithValue("done"));
		});
	}

	@Test
	void functionReturningUnitHoldsLockUntilItCompletes() {
		run((bean) -> {
			CompletableFuture<?> result = bean.nothing(this.work);
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.work.getGo().complete("done");
			settle();
			assertThat(result).isCompleted();
			assertReleasedOnce();
		});
	}

	@Test
	void propagatesExceptionUnchanged() {
		run((bean) -> {
			CompletableFuture<String> result = bean.suspending("a", this.work);
			settle();
			this.work.getGo().completeExceptionally(new IllegalStateException("test failure"));
			settle();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.havingRootCause()
				.withMessage("test failure");
			assertReleasedOnce();
		});
	}

	@Test
	void canceledCoroutineFinishesUnderItsLock() {
		run((bean) -> {
			CompletableFuture<String> result = bean.suspending("a", this.work);
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			result.cancel(true);
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.work.getGo().complete("done");
			assertReleasedOnce();
		});
	}

	@Test
	void flowHoldsItsLockUntilItIsCollected() {
		run((bean) -> {
			CompletableFuture<?> result = bean.flowing(this.work);
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.work.getGo().complete("second");
			settle();
			assertThat(result.get()).asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.LIST)
				.containsExactly("first", "second");
			assertReleasedOnce();
		});
	}

	@Test
	void releasesLockWhenFlowIsPartiallyCollected() {
		run((bean) -> {
			CompletableFuture<String> result = bean.firstOfFlow(this.work);
			settle();
			assertThat(result).isCompletedWithValue("first");
			assertReleasedOnce();
		});
	}

	@Test
	void lockIsAvailableImmediatelyAfterFlowIsPartiallyCollected() {
		run((bean) -> {
			CompletableFuture<?> result = bean.firstOfFlowTwice("a");
			settle();
			assertThat(result.get()).isEqualTo(java.util.List.of("a first", "a first"));
			settle();
			assertThat(this.cluster.holding("a")).isZero();
			assertThat(this.recorder.events("acquired")).hasSize(2);
			assertThat(this.recorder.events("released")).hasSize(2);
		});
	}

	@Test
	void flowOfASuspendingFunctionHoldsItsLockUntilItIsCollected() {
		run((bean) -> {
			CompletableFuture<?> result = bean.suspendingFlow(this.work);
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.work.getGo().complete("second");
			settle();
			assertThat(result).isCompleted();
			assertReleasedOnce();
		});
	}

	@Test
	void deferredHoldsItsLockUntilItCompletes() {
		run((bean) -> {
			CompletableFuture<String> result = bean.deferred(this.work);
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.work.getGo().complete("done");
			settle();
			assertThat(result).isCompletedWithValue("done");
			assertReleasedOnce();
		});
	}

	@Test
	void lossCancelsCoroutineWithInterruptPolicy() {
		run((bean) -> {
			CompletableFuture<String> result = bean.cancelledOnLoss(this.work);
			settle();
			this.cluster.nodes().forEach(FakeLockNode::wipe);
			this.cluster.time().advance(TTL);
			assertThat(this.work.getCancelled()).isTrue();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.havingRootCause()
				.isInstanceOf(LockLostException.class);
		});
	}

	@Test
	void skipsOrCallsFallbackOnContention() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		run((bean) -> {
			CompletableFuture<String> skipped = bean.skipped();
			CompletableFuture<String> fallback = bean.withFallback("42");
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(skipped).isCompletedWithValue(null);
			assertThat(fallback).isCompletedWithValue("busy 42 HELD");
		});
	}

	@Test
	void nestedFunctionReentersCallersLock() {
		this.runner.withBean(OuterCoroutineService.class).run((context) -> {
			Coroutines bean = new Coroutines(context.getBean(CoroutineService.class));
			CompletableFuture<String> result = bean.nested(context.getBean(OuterCoroutineService.class), this.work);
			settle();
			this.work.getGo().complete("done");
			settle();
			assertThat(result).isCompletedWithValue("a done");
			assertThat(this.recorder.events("acquired")).hasSize(1);
		});
	}

	@Test
	void skippedFunctionReturnsEmptyValue() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		run((bean) -> {
			CompletableFuture<?> list = bean.skippedList();
			CompletableFuture<?> unit = bean.skippedUnit();
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(list.get()).isEqualTo(java.util.List.of());
			assertThat(unit).isCompleted();
		});
	}

	@Test
	void rejectsSkipPolicyForNonNullableReturnType() {
		this.runner.withBean(SkippingNumber.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("SkippingNumber.run")
				.hasMessageContaining("Integer is not nullable"));
		this.runner.withBean(SkippingText.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("SkippingText.run")
				.hasMessageContaining("not nullable"));
	}

	@Test
	void functionCanAssertThatItIsLocked() {
		run((bean) -> {
			CompletableFuture<String> result = bean.asserting("a");
			settle();
			settle();
			assertThat(result).isCompletedWithValue("asserted");
		});
	}

	@Test
	void cancelingWaitingCoroutineLeavesNoLock() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		run((bean) -> {
			CompletableFuture<String> result = bean.suspending("a", this.work);
			settle();
			result.cancel(true);
			this.cluster.nodes().forEach((node) -> node.delete("a"));
			this.cluster.time().advance(Duration.ofMinutes(1));
			assertThat(this.work.getSeen()).isEmpty();
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

}

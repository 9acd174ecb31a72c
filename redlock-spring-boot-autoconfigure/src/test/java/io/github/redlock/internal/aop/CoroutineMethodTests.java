/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.SingleResultContract;
import kotlin.Unit;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests annotated Kotlin suspending functions and flows. */
class CoroutineMethodTests extends SingleResultContract implements AnnotatedMethodContract {

	private final Work work = new Work();

	@Override
	protected CompletableFuture<String> start(Variant variant, AsyncWork work) {
		return service().start(variant.name(), work);
	}

	private Coroutines service() {
		return new Coroutines(bean(CoroutineService.class, OuterCoroutineService.class));
	}

	@Test
	void suspendingFunctionHoldsLocksOfRepeatedAnnotations() {
		CompletableFuture<String> result = service().suspending("b", this.work);
		settle();
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isEqualTo(6);
		this.work.getGo().complete("done");
		settle();
		assertThat(result).isCompletedWithValue("b done");
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
	}

	@Test
	void twoCallsRunConcurrentlyWhenSemaphoreHasTwoPermits() {
		List<CompletableFuture<String>> results = Stream.generate(() -> service().together(this.work))
			.limit(2)
			.toList();
		settle();
		assertThat(results).noneMatch(CompletableFuture::isDone);
		this.work.getGo().complete("done");
		settle();
		assertThat(results).allSatisfy((result) -> assertThat(result).isCompletedWithValue("done"));
	}

	@Test
	void functionReturningUnitHoldsLockUntilItCompletes() {
		assertHeldUntilWorkCompletes(service().nothing(this.work), Unit.INSTANCE);
	}

	@Test
	void flowHoldsItsLockUntilItIsCollected() {
		assertHeldUntilWorkCompletes(service().flowing(this.work), List.of("first", "done"));
	}

	@Test
	void releasesLockWhenFlowIsPartiallyCollected() {
		CompletableFuture<String> result = service().firstOfFlow(this.work);
		settle();
		assertThat(result).isCompletedWithValue("first");
		assertReleasedOnce();
	}

	@Test
	void lockIsAvailableImmediatelyAfterFlowIsPartiallyCollected() throws Exception {
		CompletableFuture<?> result = service().firstOfFlowTwice("a");
		settle();
		assertThat(result.get()).isEqualTo(List.of("a first", "a first"));
		settle();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.recorder.events("acquired")).hasSize(2);
		assertThat(this.recorder.events("released")).hasSize(2);
	}

	@Test
	void flowOfASuspendingFunctionHoldsItsLockUntilItIsCollected() {
		assertHeldUntilWorkCompletes(service().suspendingFlow(this.work), List.of("first", "done"));
	}

	@Test
	void deferredHoldsItsLockUntilItCompletes() {
		assertHeldUntilWorkCompletes(service().deferred(this.work), "done");
	}

	private <T> void assertHeldUntilWorkCompletes(CompletableFuture<T> result, T expected) {
		settle();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		this.work.getGo().complete("done");
		settle();
		assertThat(result).isCompletedWithValue(expected);
		assertReleasedOnce();
	}

	@Test
	void nestedFunctionReentersCallersLock() {
		CompletableFuture<String> result = service().nested(bean(OuterCoroutineService.class), this.work);
		settle();
		this.work.getGo().complete("done");
		settle();
		assertThat(result).isCompletedWithValue("a done");
		assertThat(this.recorder.events("acquired")).hasSize(1);
	}

	@Test
	void skippedFunctionReturnsEmptyValue() throws Exception {
		holdElsewhere();
		CompletableFuture<?> list = service().skippedList();
		CompletableFuture<?> unit = service().skippedUnit();
		advance(Duration.ofSeconds(1));
		assertThat(list.get()).isEqualTo(List.of());
		assertThat(unit).isCompleted();
	}

	@Test
	void rejectsSkipPolicyForNonNullablePrimitive() {
		assertThatThrownBy(() -> bean(SkippingNumber.class)).hasMessageContaining("SkippingNumber.run")
			.hasMessageContaining("Integer is not nullable");
	}

	@Test
	void rejectsSkipPolicyForNonNullableReference() {
		assertThatThrownBy(() -> bean(SkippingText.class)).hasMessageContaining("SkippingText.run")
			.hasMessageContaining("not nullable");
	}

}

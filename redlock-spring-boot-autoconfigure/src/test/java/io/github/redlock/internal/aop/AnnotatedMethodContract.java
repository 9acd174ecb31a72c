/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import io.github.redlock.LockCallback;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.scope.LockedWorkContract.Variant;
import io.github.redlock.internal.scope.LockedWorkContract;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * The behavior that annotated methods of every style add to the
 * {@link LockedWorkContract}, which also implements the helper methods.
 */
interface AnnotatedMethodContract {

	String call(Variant variant, LockCallback<String, Exception> work) throws Throwable;

	void holdElsewhere();

	void breakQuorum();

	void loseLock();

	/** Return whether the running work has been interrupted or canceled. */
	boolean isWorkInterrupted();

	@Test
	default void doesNotRunMethodWhenKeyIsBlank() {
		assertThatIllegalArgumentException().isThrownBy(() -> call(Variant.BLANK_KEY, LockedWorkContract::mustNotRun))
			.withMessageContaining("blank key");
	}

	@Test
	default void skipsMethodOnlyOnContention() throws Throwable {
		assertAppliesOnlyToContention(Variant.SKIP, null);
	}

	@Test
	default void callsFallbackOnlyOnContention() throws Throwable {
		assertAppliesOnlyToContention(Variant.FALLBACK, "busy 42 HELD");
	}

	private void assertAppliesOnlyToContention(Variant policy, String expected) throws Throwable {
		assertThat(call(policy, (lock) -> "done")).isEqualTo("done");
		holdElsewhere();
		assertThat(call(policy, LockedWorkContract::mustNotRun)).isEqualTo(expected);
		breakQuorum();
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> call(policy, LockedWorkContract::mustNotRun))
			.satisfies((ex) -> assertThat(ex.getReason()).isEqualTo(LockNotAcquiredException.Reason.NO_QUORUM));
	}

	@Test
	default void keepsOutcomeWhenLockIsLostAndPolicyIsLog() throws Throwable {
		assertThat(call(Variant.LOG_LOSS, (lock) -> {
			loseLock();
			return "done";
		})).isEqualTo("done");
		assertThatThrownBy(() -> call(Variant.LOG_LOSS, (lock) -> {
			loseLock();
			throw new IllegalStateException("test failure");
		})).isInstanceOf(IllegalStateException.class).hasMessage("test failure");
	}

	@Test
	default void interruptsWorkWhenLockIsLostAndPolicyIsInterrupt() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> call(Variant.INTERRUPT_ON_LOSS, (lock) -> {
			loseLock();
			assertThat(isWorkInterrupted()).isTrue();
			return "done";
		}));
		assertThat(Thread.interrupted()).as("the interrupt reaches the thread's next task").isFalse();
	}

	/**
	 * Declares a locked method for each {@link Variant}.
	 *
	 * @param <W> the type of the work
	 * @param <R> the return type of the style
	 */
	interface Methods<W, R> {

		@DistributedLock(key = "#key", ttl = 9_000)
		R locked(String key, W work) throws Exception;

		@DistributedLock(key = "a", ttl = 9_000, autoExtend = false)
		R notRenewed(W work) throws Exception;

		@DistributedLock(key = "a", waitTime = 0, onContention = LockFailurePolicy.SKIP)
		R skipped(W work) throws Exception;

		@DistributedLock(key = "a", waitTime = 0, onContention = LockFailurePolicy.FALLBACK, fallback = "busy")
		R withFallback(String id, W work) throws Exception;

		@DistributedLock(key = "a", ttl = 9_000, onLost = LockLossPolicy.LOG)
		R loggedOnLoss(W work) throws Exception;

		@DistributedLock(key = "a", ttl = 9_000, onLost = LockLossPolicy.INTERRUPT)
		R interruptedOnLoss(W work) throws Exception;

		static <W, R> R invoke(Methods<W, R> bean, Variant variant, W work) throws Exception {
			return switch (variant) {
				case DEFAULT -> bean.locked("a", work);
				case BLANK_KEY -> bean.locked(" ", work);
				case NO_RENEWAL -> bean.notRenewed(work);
				case SKIP -> bean.skipped(work);
				case FALLBACK -> bean.withFallback("42", work);
				case LOG_LOSS -> bean.loggedOnLoss(work);
				case INTERRUPT_ON_LOSS -> bean.interruptedOnLoss(work);
			};
		}

	}

}

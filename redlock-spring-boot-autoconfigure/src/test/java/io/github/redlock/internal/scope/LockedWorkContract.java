/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockCallback;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * The behavior that is common to all ways of running work under a lock. Each subclass
 * runs these tests for one style, such as a callback or an annotated method.
 */
public abstract class LockedWorkContract {

	protected static final Duration TTL = Duration.ofSeconds(9);

	protected final FakeCluster cluster = new FakeCluster(3);

	protected final Recorder recorder = new Recorder();

	protected final Exception failure = new WorkException();

	private AnnotationConfigApplicationContext context;

	/**
	 * Run the work under the lock on resource {@code a}, and return or throw the outcome
	 * that the caller receives.
	 */
	public abstract String call(Variant variant, LockCallback<String, Exception> work) throws Throwable;

	private String call(LockCallback<String, Exception> work) throws Throwable {
		return call(Variant.DEFAULT, work);
	}

	@AfterEach
	void closeContext() {
		if (this.context != null) {
			this.context.close();
		}
	}

	@Test
	void holdsAndRenewsLockUntilWorkCompletes() throws Throwable {
		assertThat(call((lock) -> {
			assertThat(lock.isValid()).isTrue();
			assertThat(this.cluster.holding("a", lock.value())).isGreaterThanOrEqualTo(2);
			advance(TTL.multipliedBy(10));
			lock.ensureValid();
			assertThat(this.cluster.holding("a", lock.value())).isEqualTo(3);
			return "done";
		})).isEqualTo("done");
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(CurrentLock.find()).isEmpty();
		assertReleasedOnce();
		assertThat(this.recorder.events("extended")).hasSizeGreaterThan(20);
	}

	@Test
	void releasesLockWhenWorkHasNoResult() throws Throwable {
		assertThat(call((lock) -> null)).isNull();
		assertReleasedOnce();
	}

	@Test
	void releasesLockAndPropagatesExceptionWhenWorkFails() {
		assertThatThrownBy(() -> call((lock) -> {
			throw this.failure;
		})).isSameAs(this.failure).hasNoSuppressedExceptions();
		assertReleasedOnce();
	}

	@Test
	void exposesIncreasingFencingTokens() throws Throwable {
		LockCallback<String, Exception> token = (lock) -> Long.toString(lock.fencingToken());
		assertThat(Long.parseLong(call(token))).isLessThan(Long.parseLong(call(token)));
	}

	@Test
	void waitsUntilOtherHolderIsGone() throws Throwable {
		Duration remaining = Duration.ofMillis(100);
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", remaining));
		assertThat(call((lock) -> {
			assertThat(this.cluster.time().elapsed()).isGreaterThanOrEqualTo(remaining);
			return "done";
		})).isEqualTo("done");
	}

	@Test
	void doesNotRunWorkWhenLockIsHeld() {
		holdElsewhere();
		assertThatExceptionOfType(LockContentionException.class).isThrownBy(() -> call(LockedWorkContract::mustNotRun));
	}

	@Test
	void failsWhenLockIsLost() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> call((lock) -> {
			loseLock();
			assertThat(lock.isValid()).isFalse();
			return "done";
		})).withMessageContaining("[a]");
	}

	@Test
	void failsWhenLossIsFirstDetectedByRelease() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> call((lock) -> {
			settle();
			this.cluster.nodes().forEach(FakeLockNode::wipe);
			return "done";
		}));
	}

	@Test
	void failsWhenWorkOutlastsTtlWithoutRenewal() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> call(Variant.NO_RENEWAL, (lock) -> {
			advance(TTL);
			return "done";
		}));
	}

	@Test
	void addsLossAsSuppressedWhenWorkFails() {
		for (Runnable loss : losses()) {
			Exception failure = new WorkException();
			assertThatThrownBy(() -> call((lock) -> {
				loss.run();
				throw failure;
			})).isSameAs(failure);
			assertThat(failure.getSuppressed()).hasExactlyElementsOfTypes(LockLostException.class);
		}
	}

	@Test
	void reportsLossOnceWhenWorkDetectsIt() {
		for (Runnable loss : losses()) {
			assertThatThrownBy(() -> call((lock) -> {
				assertThatNoException().isThrownBy(lock::ensureValid);
				loss.run();
				lock.ensureValid();
				throw new AssertionError("continued without the lock");
			})).isInstanceOf(LockLostException.class).hasNoSuppressedExceptions();
		}
	}

	@Test
	void returnsResultWhenReleaseFails() throws Throwable {
		assertThat(call((lock) -> {
			breakQuorum();
			return "done";
		})).isEqualTo("done");
		settle();
		assertThat(this.recorder.events("releaseFailed")).containsExactly("releaseFailed [a]");
	}

	@Test
	void addsReleaseFailureAsSuppressedWhenWorkFails() {
		assertThatThrownBy(() -> call((lock) -> {
			breakQuorum();
			throw this.failure;
		})).isSameAs(this.failure);
		assertThat(this.failure.getSuppressed()).hasExactlyElementsOfTypes(LockReleaseException.class);
	}

	/** Return a loss that a renewal detects, and an expiry before any timer has run. */
	private List<Runnable> losses() {
		return List.of(this::loseLock, () -> this.cluster.time().pause(TTL));
	}

	protected Redlock newClient() {
		return this.cluster.client((builder) -> builder.listener(this.recorder));
	}

	/** Return the proxy of an annotated bean. The first call creates the context. */
	protected <T> T bean(Class<T> type, Class<?>... others) {
		if (this.context == null) {
			this.context = new AnnotationConfigApplicationContext();
			this.context.registerBean(Redlock.class, this::newClient);
			this.context.register(AopAutoConfiguration.class, DistributedLockAutoConfiguration.class, type);
			List.of(others).forEach(this.context::register);
			this.context.refresh();
		}
		return this.context.getBean(type);
	}

	protected void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

	protected void settle() {
		advance(Duration.ofMillis(1));
	}

	protected void assertReleasedOnce() {
		settle();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.recorder.events("released")).hasSize(1);
		assertThat(this.cluster.time().scheduled()).as("remaining timers").isLessThanOrEqualTo(3);
	}

	public void holdElsewhere() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
	}

	public void breakQuorum() {
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
	}

	public void loseLock() {
		settle();
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		advance(TTL);
	}

	public static String mustNotRun(LockHandle lock) {
		throw new AssertionError("The work must not run");
	}

	/** The lock settings of a call. Callbacks support only the first two variants. */
	public enum Variant {

		DEFAULT, NO_RENEWAL, BLANK_KEY, SKIP, FALLBACK, LOG_LOSS, INTERRUPT_ON_LOSS;

		public LockOptions options() {
			return LockOptions.builder().ttl(TTL).autoExtend(this != NO_RENEWAL).build();
		}

	}

	/**
	 * A checked exception without a public constructor, so that the stack trace recovery
	 * of Kotlin coroutines does not replace it with a copy.
	 */
	@SuppressWarnings("serial")
	private static final class WorkException extends Exception {

	}

}

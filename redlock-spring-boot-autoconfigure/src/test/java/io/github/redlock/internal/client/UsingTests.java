/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests {@code using} and {@code usingAsync}, which run a callback while holding a lock.
 */
class UsingTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));

	private void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

	private void breakQuorum() {
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
	}

	@Test
	void returnsCallbackResultAndReleasesLock() {
		String result = this.redlock.using("a", TTL, (lock) -> {
			assertThat(lock.isValid()).isTrue();
			assertThat(this.cluster.holding("a", lock.value())).isGreaterThanOrEqualTo(2);
			return "done";
		});
		assertThat(result).isEqualTo("done");
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void extendsLockWhileCallbackRuns() {
		this.redlock.using("a", TTL, (lock) -> {
			advance(TTL.multipliedBy(10));
			lock.ensureValid();
			return null;
		});
		assertThat(this.recorder.events("extended")).hasSizeGreaterThan(20);
	}

	@Test
	void doesNotExtendLockWhenAutoExtensionIsDisabled() {
		LockOptions options = LockOptions.builder().autoExtend(false).build();
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> this.redlock.using(List.of("a"), options.withTtl(TTL), (lock) -> {
				advance(TTL);
				return null;
			}));
	}

	@Test
	void rethrowsCallbackExceptionWithReleaseFailureSuppressed() {
		IOException failure = new IOException("callback failed");
		assertThatExceptionOfType(IOException.class)
			.isThrownBy(() -> this.redlock.usingChecked("a", LockOptions.defaults().withTtl(TTL), (lock) -> {
				breakQuorum();
				throw failure;
			}))
			.isSameAs(failure);
		assertThat(failure.getSuppressed()).singleElement().isInstanceOf(LockReleaseException.class);
	}

	@Test
	void returnsCallbackResultWhenReleaseFails() {
		String result = this.redlock.using("a", TTL, (lock) -> {
			breakQuorum();
			return "done";
		});
		assertThat(result).isEqualTo("done");
		advance(Duration.ofMillis(1));
		assertThat(this.recorder.events("releaseFailed")).containsExactly("releaseFailed [a]");
	}

	@Test
	void throwsWhenLockIsLostDuringCallback() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.using("a", TTL, (lock) -> {
			this.cluster.nodes().forEach(FakeLockNode::wipe);
			advance(TTL);
			assertThat(lock.isValid()).isFalse();
			return "done";
		})).withMessageContaining("[a]");
	}

	@Test
	void throwsWhenLossIsFirstDetectedByRelease() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.using("a", TTL, (lock) -> {
			advance(Duration.ofMillis(1));
			this.cluster.nodes().forEach(FakeLockNode::wipe);
			return "done";
		}));
	}

	@Test
	void rethrowsCallbackExceptionWithLossSuppressed() {
		IllegalStateException failure = new IllegalStateException("callback failed");
		assertThatExceptionOfType(IllegalStateException.class).isThrownBy(() -> this.redlock.using("a", TTL, (lock) -> {
			this.cluster.time().pause(TTL);
			throw failure;
		})).isSameAs(failure);
		assertThat(failure.getSuppressed()).singleElement().isInstanceOf(LockLostException.class);
	}

	@Test
	void ensureValidDetectsExpiryBeforeTimerRuns() {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.using("a", TTL, (lock) -> {
			lock.ensureValid();
			this.cluster.time().pause(TTL);
			lock.ensureValid();
			throw new AssertionError("continued without the lock");
		})).satisfies((ex) -> assertThat(ex.getSuppressed()).isEmpty());
	}

	@Test
	void ensureValidRejectsReleasedLock() {
		LockHandle lock = this.redlock.using("a", TTL, (held) -> held);
		assertThatIllegalStateException().isThrownBy(lock::ensureValid).withMessageContaining("already released");
	}

	@Test
	void doesNotRunCallbackWhenLockIsNotAcquired() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> this.redlock.using("a", TTL, (lock) -> {
				throw new AssertionError("ran without the lock");
			}));
	}

	@Test
	void releasesLockWhenCallbackIsInterruptedOrThrowsError() {
		assertThatExceptionOfType(InterruptedException.class)
			.isThrownBy(() -> this.redlock.usingChecked("a", LockOptions.defaults().withTtl(TTL), (lock) -> {
				Thread.currentThread().interrupt();
				throw new InterruptedException("a blocking call was interrupted");
			}));
		assertThat(Thread.interrupted()).isTrue();
		assertThatExceptionOfType(StackOverflowError.class).isThrownBy(() -> this.redlock.using("b", TTL, (lock) -> {
			throw new StackOverflowError();
		}));
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
		assertThat(this.recorder.events("extended")).isEmpty();
	}

	@Test
	void callbackCanReleaseLockEarly() {
		this.redlock.using("a", TTL, (lock) -> {
			assertThat(lock.release()).isTrue();
			assertThat(lock.lost().toCompletableFuture()).isNotDone();
			return null;
		});
		advance(Duration.ofMillis(1));
		assertThat(this.recorder.events("released")).hasSize(1);
	}

	@Test
	void usingAsyncHoldsLockUntilStageCompletes() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> work);
		advance(TTL.multipliedBy(5));
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		assertThat(result).isNotDone();
		work.complete("done");
		advance(Duration.ofMillis(1));
		assertThat(result).isCompletedWithValue("done");
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void usingAsyncReleasesLockWhenCallbackFails() {
		IllegalStateException failure = new IllegalStateException("callback failed");
		CompletableFuture<String> failed = this.redlock.usingAsync("a", TTL,
				(lock) -> CompletableFuture.failedFuture(failure));
		CompletableFuture<String> thrown = this.redlock.usingAsync("b", TTL, (lock) -> {
			throw failure;
		});
		advance(Duration.ofMillis(1));
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(failed::get).havingCause().isSameAs(failure);
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(thrown::get).havingCause().isSameAs(failure);
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
	}

	@Test
	void usingAsyncReleasesLockWhenCallbackThrowsError() {
		AssertionError failure = new AssertionError("callback failed");
		CompletableFuture<String> thrown = this.redlock.usingAsync("a", TTL, (lock) -> {
			throw failure;
		});
		advance(Duration.ofMillis(1));
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(thrown::get).havingCause().isSameAs(failure);
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void cancelledUsingAsyncHoldsLockUntilUncancellableStageCompletes() {
		CompletableFuture<String> work = new CompletableFuture<>() {
			@Override
			public CompletableFuture<String> toCompletableFuture() {
				throw new UnsupportedOperationException();
			}
		};
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> work);
		advance(Duration.ofMillis(1));
		result.cancel(true);
		advance(Duration.ofMillis(1));
		assertThat(this.cluster.holding("a")).as("keys while the stage is running").isEqualTo(3);
		work.complete("done");
		advance(Duration.ofMillis(1));
		assertThat(this.cluster.holding("a")).isZero();
	}

	static List<RuntimeException> rejections() {
		return List.of(new RejectedExecutionException("full"), new IllegalStateException("not running"));
	}

	@ParameterizedTest
	@MethodSource("rejections")
	void locksAndEventsWorkWhenExecutorRejectsAllTasks(RuntimeException rejection) {
		DefaultRedlock redlock = this.cluster
			.client((builder) -> builder.listener(this.recorder).callbackExecutor((task) -> {
				throw rejection;
			}));
		assertThat(redlock.acquire("a", TTL).release()).isTrue();
		CompletableFuture<LockHandle> future = redlock.acquireAsync("b", TTL);
		advance(Duration.ofMillis(1));
		assertThat(future).succeedsWithin(Duration.ofSeconds(20)).matches(LockHandle::isValid);
		Awaitility.await().until(() -> this.recorder.events().size() == 3);
		assertThat(this.recorder.events()).containsExactly("acquired [a]", "released [a] true", "acquired [b]");
	}

	@Test
	void asyncCallbackIsNotifiedOfLoss() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> {
			lock.lost().thenAccept((error) -> work.complete("stopped"));
			return work;
		});
		advance(Duration.ofMillis(1));
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		advance(TTL);
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
			.withCauseInstanceOf(LockLostException.class);
	}

	@Test
	void cancellingUsingAsyncCancelsStageAfterOneFurtherTtl() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> work);
		advance(Duration.ofMillis(1));
		result.cancel(true);
		advance(Duration.ofMillis(1));
		assertThat(work).isNotDone();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		advance(TTL);
		assertThat(work).isCancelled();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.recorder.events("lost")).hasSize(1);
	}

	@Test
	void usingAsyncFailsWhenLockIsNotAcquired() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> {
			throw new AssertionError("ran without the lock");
		});
		advance(Duration.ofSeconds(2));
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
			.withCauseInstanceOf(LockNotAcquiredException.class);
	}

	@Test
	void failingListenerDoesNotAffectLockOrOtherListeners() {
		DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener((event) -> {
			throw new IllegalStateException("a bug in the listener");
		}).listener(this.recorder));
		assertThat(redlock.acquire("a", TTL).release()).isTrue();
		advance(Duration.ofMillis(1));
		assertThat(this.recorder.events()).containsExactly("acquired [a]", "released [a] true");
	}

	@Test
	void listenerReceivesLaterEventsAfterThrowingError() {
		List<String> received = new ArrayList<>();
		DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener((event) -> {
			if (event instanceof LockAcquiredEvent) {
				received.add("acquired");
			}
			throw new AssertionError("a bug in the listener");
		}));
		redlock.acquire("a", TTL);
		redlock.acquire("b", TTL);
		advance(Duration.ofMillis(1));
		assertThat(received).hasSize(2);
	}

	@Test
	void reportsNodeErrorEvenWhenQuorumIsReached() {
		this.cluster.node(2).failWith(new IllegalStateException("OOM"));
		this.redlock.acquire("a", TTL);
		advance(Duration.ofMillis(1));
		assertThat(this.recorder.events()).startsWith("acquired [a]", "nodeError node2");
	}

	@Test
	void usingAsyncFailsWithCallbackExceptionAndLossSuppressed() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> work);
		advance(Duration.ofMillis(1));
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		advance(TTL);
		work.completeExceptionally(new IllegalStateException("card declined"));
		advance(Duration.ofMillis(1));
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
			.satisfies((ex) -> assertThat(ex.getCause()).hasMessage("card declined")
				.satisfies((cause) -> assertThat(cause.getSuppressed())
					.hasExactlyElementsOfTypes(LockLostException.class)));
	}

	@Test
	void cancellingUsingAsyncStopsWaitingForLock() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		LockOptions slowRetries = LockOptions.builder().retryDelay(Duration.ofMinutes(1)).build();
		CompletableFuture<String> result = this.redlock.usingAsync(List.of("a"), slowRetries.withTtl(TTL),
				(lock) -> CompletableFuture.completedFuture("ran"));
		advance(Duration.ofSeconds(1));
		assertThat(this.cluster.time().scheduled()).as("retry and subscription timers").isEqualTo(2);
		result.cancel(true);
		advance(Duration.ofSeconds(20));
		assertThat(this.cluster.time().scheduled()).as("timers after cancellation").isZero();
	}

	@Test
	void closingClientTwiceClosesNodesOnlyOnce() {
		List<String> closed = new ArrayList<>();
		DefaultRedlock redlock = TestClients.builder()
			.time(this.cluster.time())
			.nodes(List.of(new FakeLockNode("node", this.cluster.time()) {
				@Override
				public void close() {
					closed.add(name());
				}
			}))
			.assemble();
		redlock.close();
		redlock.close();
		assertThat(closed).containsExactly("node");
	}

	@Test
	void builderRejectsInvalidSettings() {
		DefaultRedlockBuilder builder = TestClients.builder();
		assertThatIllegalArgumentException().isThrownBy(builder::assemble).withMessageContaining("nodes");
		builder.nodes(this.cluster.nodes()).defaultTtl(Duration.ofMillis(1));
		assertThatIllegalArgumentException().isThrownBy(builder::assemble).withMessageContaining("ttl");
		assertThatIllegalArgumentException().isThrownBy(() -> builder.commandTimeout(Duration.ZERO))
			.withMessageContaining("commandTimeout");
		for (double fraction : new double[] { 0, -1, 0.91, Double.NaN }) {
			assertThatIllegalArgumentException().isThrownBy(() -> builder.extendAfter(fraction))
				.withMessageContaining("extendAfter");
		}
	}

}

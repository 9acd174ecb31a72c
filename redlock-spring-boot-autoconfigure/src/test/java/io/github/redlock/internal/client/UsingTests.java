/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

import io.github.redlock.LockCallback;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.internal.scope.LockedWorkContract;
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

/** Tests {@code using}, which runs a blocking callback while holding a lock. */
class UsingTests extends LockedWorkContract {

	private final Redlock redlock = newClient();

	@Override
	public String call(Variant variant, LockCallback<String, Exception> work) throws Exception {
		return this.redlock.usingChecked("a", variant.options(), work);
	}

	@Test
	void ensureValidRejectsReleasedLock() {
		LockHandle lock = this.redlock.using("a", TTL, (held) -> held);
		assertThatIllegalStateException().isThrownBy(lock::ensureValid).withMessageContaining("already released");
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
		builder.nodes(this.cluster.nodes()).ttl(Duration.ofMillis(1));
		assertThatIllegalArgumentException().isThrownBy(builder::assemble).withMessageContaining("ttl");
		assertThatIllegalArgumentException().isThrownBy(() -> builder.commandTimeout(Duration.ZERO))
			.withMessageContaining("commandTimeout");
		for (double fraction : new double[] { 0, -1, 0.91, Double.NaN }) {
			assertThatIllegalArgumentException().isThrownBy(() -> builder.autoExtendAfter(fraction))
				.withMessageContaining("autoExtendAfter");
		}
	}

}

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

import io.github.redlock.LockHandle;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the delivery of events to listeners that fail or have no free thread. */
class ListenerTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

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
		this.cluster.time().advance(Duration.ofMillis(1));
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
		this.cluster.time().advance(Duration.ofMillis(1));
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
		this.cluster.time().advance(Duration.ofMillis(1));
		assertThat(received).hasSize(2);
	}

	@Test
	void reportsNodeErrorEvenWhenQuorumIsReached() {
		DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));
		this.cluster.node(2).failWith(new IllegalStateException("OOM"));
		redlock.acquire("a", TTL);
		this.cluster.time().advance(Duration.ofMillis(1));
		assertThat(this.recorder.events()).startsWith("acquired [a]", "nodeError node2");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link MovingSlots}.
 */
class MovingSlotsTests {

	private final AtomicLong clock = new AtomicLong();

	private final List<ScriptCall> sent = new CopyOnWriteArrayList<>();

	private final MovingSlots moving = new MovingSlots(this.sent::add, this.clock::get, () -> {
	});

	@Test
	void deferredCallStaysAheadInItsSlotAndFailsAfterOneSecond() {
		Exception error = new IllegalStateException("TRYAGAIN");
		QueryCall first = call("a");
		QueryCall second = call("a");
		QueryCall other = call("b");
		// The monitor holds back the retry.
		synchronized (this.moving) {
			this.moving.retryLater(first, error);
			assertThat(this.moving.queueBehindEarlierCalls(second.slot(), second)).isTrue();
			assertThat(this.moving.queueBehindEarlierCalls(other.slot(), other)).isFalse();
		}
		await().untilAsserted(() -> assertThat(this.sent).containsExactly(first, second));
		this.clock.set(Duration.ofSeconds(1).toNanos());
		this.moving.retryLater(first, error);
		assertThat(first.result.getNow(null)).isInstanceOf(Vote.Failed.class);
	}

	@Test
	void additionalRetrySendsNoCallTwice() {
		QueryCall first = call("a");
		QueryCall later = call("b");
		synchronized (this.moving) {
			this.moving.retryLater(first, new IllegalStateException("TRYAGAIN"));
			this.moving.afterFullHeap();
			this.moving.retryLater(later, new IllegalStateException("TRYAGAIN"));
		}
		await().untilAsserted(() -> assertThat(this.sent).containsExactly(first, later));
	}

	private static QueryCall call(String key) {
		return new QueryCall(LockScript.PING, List.of(key));
	}

}

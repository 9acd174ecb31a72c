/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests for {@link StaggeredAttempts}. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StaggeredAttemptsTests {

	private final AtomicInteger attempts = new AtomicInteger();

	private final CompletableFuture<Integer> discarded = new CompletableFuture<>();

	@Test
	void laterAttemptOvertakesSilentOneWhoseConnectionIsClosed() {
		CompletableFuture<Integer> silent = new CompletableFuture<>();
		CompletableFuture<Integer> late = new CompletableFuture<>();
		int connection = StaggeredAttempts.<Integer>connect("node",
				() -> (this.attempts.incrementAndGet() == 1) ? silent.join() : 2, (each) -> {
					if (each == 1) {
						late.complete(each);
					}
				}, Duration.ofMillis(20));
		assertThat(connection).isEqualTo(2);
		silent.complete(1);
		assertThat(late).succeedsWithin(Duration.ofSeconds(10));
	}

	@Test
	void responsiveServerGetsOneAttempt() {
		assertThat(connect(this.attempts::incrementAndGet)).isOne();
		assertThat(this.attempts).hasValue(1);
		assertThat(this.discarded).isNotDone();
	}

	@Test
	void failureIsThrownUnchanged() {
		IllegalStateException failure = new IllegalStateException();
		assertThatThrownBy(() -> connect(() -> {
			throw failure;
		})).isSameAs(failure);
	}

	private int connect(Supplier<Integer> opener) {
		return StaggeredAttempts.connect("node", opener, this.discarded::complete, Duration.ofMinutes(1));
	}

}

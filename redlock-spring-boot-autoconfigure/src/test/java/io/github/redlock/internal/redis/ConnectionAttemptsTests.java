/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.function.Supplier;

import io.github.redlock.internal.redis.driver.DriverConnection;
import org.junit.jupiter.api.Test;

import org.springframework.data.redis.RedisConnectionFailureException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mock;

/** Tests for {@link ConnectionAttempts}. */
class ConnectionAttemptsTests {

	private final ConnectionAttempts attempts = new ConnectionAttempts();

	private final DriverConnection connection = mock();

	@Test
	void rejectsAttemptAfterAbort() {
		Supplier<DriverConnection> opener = this.attempts.abortable(() -> this.connection);
		this.attempts.abort();
		assertThatExceptionOfType(RedisConnectionFailureException.class).isThrownBy(opener::get);
	}

	@Test
	void doesNotInterruptThreadThatHasConnected() {
		this.attempts.abortable(() -> this.connection).get();
		this.attempts.abort();
		assertThat(Thread.interrupted()).isFalse();
	}

	@Test
	void discardsInterruptIfAttemptSucceedsAnyway() {
		Supplier<DriverConnection> opener = this.attempts.abortable(() -> {
			this.attempts.abort();
			assertThat(Thread.currentThread().isInterrupted()).isTrue();
			return this.connection;
		});
		assertThat(opener.get()).isSameAs(this.connection);
		assertThat(Thread.interrupted()).isFalse();
	}

}

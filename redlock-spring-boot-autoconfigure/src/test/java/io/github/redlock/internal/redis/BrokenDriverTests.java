/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.stream.Stream;

import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.lettuce.core.AbstractRedisClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Tests that a driver with missing classes or methods is not reported as an outage. */
class BrokenDriverTests {

	/** Lettuce wraps the errors of its own threads, and Jedis throws them directly. */
	static Stream<Throwable> errors() {
		Throwable missingClass = new NoClassDefFoundError("Missing").initCause(new ClassNotFoundException("other"));
		return Stream.of(new NoSuchMethodError("Missing"),
				new RedisConnectionFailureException("Unable to connect", missingClass));
	}

	@ParameterizedTest
	@MethodSource("errors")
	void callsNameDriverInsteadOfServers(Throwable error) {
		LettuceConnectionFactory factory = new LettuceConnectionFactory() {

			@Override
			public AbstractRedisClient getRequiredNativeClient() {
				if (error instanceof Error linkage) {
					throw linkage;
				}
				throw (RuntimeException) error;
			}

		};
		try (Redlock redlock = Redlock.builder().node("node", factory).build()) {
			assertNamesDriver(catchThrowable(() -> redlock.inspect("a")));
			assertNamesDriver(catchThrowable(() -> redlock.tryAcquire("a")));
			// The next caller waits behind this one, and never contacts the node.
			redlock.acquireAsync("a", LockOptions.builder().waitTime(Duration.ofMinutes(1)).build());
			assertNamesDriver(catchThrowable(() -> redlock.tryAcquire("a")));
		}
	}

	private static void assertNamesDriver(Throwable failure) {
		assertThat(failure).isNotInstanceOf(NoQuorumException.class)
			.hasMessageContainingAll("driver is incompatible", "Error: Missing")
			.hasMessageNotContainingAny("Check the Redis servers", "TLS");
	}

}

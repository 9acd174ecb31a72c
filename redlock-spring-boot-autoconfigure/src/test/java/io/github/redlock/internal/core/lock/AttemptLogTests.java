/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that the debug log contains each failed attempt once. */
class AttemptLogTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	@ParameterizedTest
	@ValueSource(ints = { 0, 2 })
	void logsEachAttemptOfFailedCall(int retries) {
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		assertThat(failedAttempts(LockOptions.builder().retryCount(retries).build())).hasSize(retries + 1);
	}

	@Test
	void doesNotRepeatLastAttemptIfCallEndsDuringPause() {
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		this.cluster.time().schedule(Duration.ofMillis(50).toNanos(), Thread.currentThread()::interrupt);
		List<String> attempts = failedAttempts(LockOptions.defaults());
		assertThat(Thread.interrupted()).isTrue();
		assertThat(attempts).hasSize(1);
	}

	private List<String> failedAttempts(LockOptions options) {
		return LogCapture
			.during(Level.DEBUG,
					() -> assertThatExceptionOfType(LockNotAcquiredException.class)
						.isThrownBy(() -> this.redlock.acquire("a", options)))
			.stream()
			.filter((message) -> message.startsWith("An attempt to lock"))
			.toList();
	}

}

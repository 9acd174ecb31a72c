/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;

import io.github.redlock.LockHandle;
import io.github.redlock.internal.core.concurrent.StackReserve;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mockStatic;

/** Tests for a release whose thread has too little stack space. */
class FullStackReleaseTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final LockHandle lock = this.cluster.client().acquire("a");

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anotherThreadReleasesLock(boolean spaceForTimer) {
		// A callback thread can need more stack space to start than is left.
		this.cluster.time().setCallbacks((task) -> {
			throw new StackOverflowError();
		});
		try (MockedStatic<StackReserve> stack = mockStatic(StackReserve.class)) {
			stack.when(StackReserve::check).thenThrow(new StackOverflowError());
			if (!spaceForTimer) {
				stack.when(StackReserve::checkForTimer).thenThrow(new StackOverflowError());
			}
			assertThatExceptionOfType(StackOverflowError.class).isThrownBy(this.lock::close);
		}
		this.cluster.time().advance(spaceForTimer ? Duration.ofSeconds(1) : this.lock.ttl().dividedBy(2));
		assertThat(this.cluster.holding("a")).isZero();
	}

}

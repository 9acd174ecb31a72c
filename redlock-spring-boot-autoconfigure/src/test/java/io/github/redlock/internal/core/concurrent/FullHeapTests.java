/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link FullHeap}. */
class FullHeapTests {

	@Test
	void loopIsLoggedAndRestartedUntilItReturns() {
		AtomicInteger runs = new AtomicInteger();
		Runnable loop = FullHeap.restarting(() -> {
			if (runs.incrementAndGet() == 1) {
				throw new OutOfMemoryError("simulated");
			}
		});
		assertThat(LogCapture.during(loop)).singleElement().asString().contains("failed and continues");
		assertThat(runs).hasValue(2);
	}

}

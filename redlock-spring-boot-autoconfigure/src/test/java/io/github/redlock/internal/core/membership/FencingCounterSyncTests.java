/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests for {@link FencingCounterSync}.
 */
class FencingCounterSyncTests {

	private static final int COUNTERS = 70;

	private final VirtualTime time = new VirtualTime();

	private final FencingCounterSync sync = new FencingCounterSync(this.time, "list");

	@Test
	void failedCopyIsRepeatedBeforeNodesAreMarkedAsSynchronized() {
		MembershipStore old = store(7);
		MembershipStore added = store(0);
		given(added.raiseFence(0, 7)).willReturn(CompletableFuture.failedFuture(new IllegalStateException("down")))
			.willReturn(CompletableFuture.completedFuture(7L));
		// The second heartbeat starts the copy that fails.
		for (String marker : List.of("", "", "list")) {
			this.sync.advance(Map.of(old, "list", added, ""), List.of(), true);
			this.time.advance(Duration.ZERO);
			assertThat(this.sync.takeMarker(added)).isEqualTo(marker);
		}
		IntStream.range(0, COUNTERS).forEach((number) -> verify(added, atLeastOnce()).raiseFence(number, 7));
	}

	private static MembershipStore store(long token) {
		MembershipStore store = mock();
		given(store.fences()).willReturn(COUNTERS);
		given(store.raiseFence(anyInt(), anyLong())).willReturn(CompletableFuture.completedFuture(token));
		return store;
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.github.redlock.Redlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.health.contributor.Health;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RedlockHealthIndicator}. */
class RedlockHealthIndicatorTests {

	@ParameterizedTest
	@CsvSource({ "3, UP, HEALTHY", "2, UP, DEGRADED", "1, DOWN, NO_QUORUM" })
	void isUpWhileQuorumIsAvailable(int available, String status, RedlockHealth.State state) {
		InMemoryNodes failing = new InMemoryNodes(System::nanoTime);
		List<LockNode> nodes = new ArrayList<>(new InMemoryNodes(System::nanoTime).newNodes().subList(0, available));
		nodes.addAll(failing.newNodes().subList(available, 3));
		try (Redlock redlock = TestClients.builder().nodes(nodes).assemble()) {
			failing.fail();
			Health health = new RedlockHealthIndicator(redlock).health();
			assertThat(health.getStatus().getCode()).isEqualTo(status);
			assertThat(health.getDetails()).containsAllEntriesOf(Map.of("state", state, "availableNodes", available,
					"totalNodes", 3, "quorum", 2, "quorumMargin", available - 2));
			assertThat(((Map<?, ?>) health.getDetails().get("nodes")).values()).extracting("available")
				.containsExactly(true, available > 1, available > 2);
		}
	}

}

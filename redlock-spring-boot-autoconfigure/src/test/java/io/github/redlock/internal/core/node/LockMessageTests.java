/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.time.Duration;
import java.util.List;

import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.quorum.LockValue;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.VoteCall;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/** Tests for {@link LockMessage}. */
class LockMessageTests {

	private final LockRequest request = new LockRequest(List.of("a"), "secret", Duration.ofSeconds(1), 1);

	@Test
	void isEncodedOnceForAllNodes() {
		List<LockNode> nodes = List.of(node("first"), node("second"));
		LockFixtures.context(nodes, new VirtualTime())
			.nodes()
			.sendToAll(LockCommand.ACQUIRE, this.request, new LockValue(this.request, 0, nodes.size()), null);
		VoteCall first = callOf(nodes.get(0));
		VoteCall second = callOf(nodes.get(1));
		assertThat(second.keys()).contains("p:a").isSameAs(first.keys());
		assertThat(second.arguments()).contains("secret").isSameAs(first.arguments());
	}

	private static LockNode node(String name) {
		LockNode node = mock();
		given(node.name()).willReturn(name);
		return node;
	}

	private static VoteCall callOf(LockNode node) {
		ArgumentCaptor<LockMessage> message = ArgumentCaptor.captor();
		then(node).should().send(message.capture(), any());
		return new VoteCall(new LockKeys("p:"), message.getValue(), mock());
	}

}

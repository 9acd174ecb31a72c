/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for a server that accepts connections but never responds to the handshake. */
@Tag("long")
class HandshakeTimeoutTests {

	@Test
	@Timeout(60)
	void reconnectsAfterHandshakeTimeout() throws Exception {
		try (ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
				RedisLockNodes nodes = new RedisLockNodes("", TestConnections.DEFAULT_POLICY, Duration.ofSeconds(1),
						Duration.ofMillis(100), Duration.ofSeconds(1))) {
			listener.setSoTimeout(20_000);
			nodes.add(TestConnections.named("silent"),
					TestConnections.to(listener.getLocalPort(), null, "secret", 0, null));
			for (int i = 0; i < 2; i++) {
				assertUnreachable(Votes.ask(nodes.nodes().get(0), LockCommand.PROBE, LockRequest.NOTHING)
					.get(20, TimeUnit.SECONDS));
				acceptOne(listener);
			}
		}
	}

	private static void assertUnreachable(Vote vote) {
		assertThat(vote).isInstanceOf(Vote.Failed.class);
		assertThat(((Vote.Failed) vote).reason()).isEqualTo(FailureReason.UNREACHABLE);
	}

	private static void acceptOne(ServerSocket listener) throws IOException {
		listener.accept().close();
	}

}

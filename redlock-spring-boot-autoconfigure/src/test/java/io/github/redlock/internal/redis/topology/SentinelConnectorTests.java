/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.github.redlock.internal.redis.StubConnection;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.SpringDataServers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.data.redis.connection.RedisSentinelConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests for {@link SentinelConnector}.
 */
class SentinelConnectorTests {

	private final DriverConnection sentinel = mock();

	private final ConnectionSource settings = mock();

	private final ConnectionSource master = mock();

	private final SentinelConnector connector = new SentinelConnector(
			new NodeConnector("node", () -> this.settings, Duration.ZERO, Duration.ZERO));

	@BeforeEach
	void nameMaster() {
		given(this.sentinel.query("SENTINEL", "get-master-addr-by-name", "main")).willReturn(List.of("127.0.0.1", "2"))
			.willThrow(new IllegalStateException("reset"));
		given(this.settings.sentinels())
			.willReturn(SpringDataServers.from(new RedisSentinelConfiguration("main", Set.of("127.0.0.1:1"))));
		given(this.settings.forServer(any(), any(), any(), any())).willReturn(this.settings, this.master,
				this.settings);
		given(this.settings.open(any(), any(), any())).willReturn(this.sentinel);
	}

	@Test
	void unreachableMasterLeavesNothingOpen() {
		given(this.master.open(any(), any(), any())).willThrow(new IllegalStateException("refused"));
		assertThatThrownBy(this.connector::openForScripts).hasMessageContaining("refused");
		verify(this.sentinel).close();
		verify(this.master).release();
	}

	@Test
	void dropsFailedConnectionToSentinelButKeepsMaster() {
		DriverConnection opened = new StubConnection();
		given(this.master.open(any(), any(), any())).willReturn(opened);
		try (DriverConnection connection = this.connector.openForScripts()) {
			await().untilAsserted(() -> verify(this.sentinel, atLeastOnce()).close());
			assertThat(connection.isStale()).isFalse();
		}
	}

}

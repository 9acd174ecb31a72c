/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests for {@link ServerSession}.
 */
class ServerSessionTests {

	@Test
	void closesConnectionIfServerCheckTimesOut() {
		DriverConnection connection = mock();
		given(connection.info()).willReturn(new TimeoutException());
		ServerCheck check = new ServerCheck(TestConnections.DEFAULT_POLICY, new ServerIdentities(), false);
		ReplicaRequirement replicas = new ReplicaRequirement("node", 0, Duration.ZERO, () -> 0, () -> {
		});
		assertThatThrownBy(() -> ServerSession.open("node", () -> connection, check, Topology.DIRECT, replicas,
				new RestartPause("node", check.policy(), () -> 0, () -> {
				}), new DataMarker(null)))
			.hasRootCauseInstanceOf(TimeoutException.class);
		verify(connection).close();
	}

}

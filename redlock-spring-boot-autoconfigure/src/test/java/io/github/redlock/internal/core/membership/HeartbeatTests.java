/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.util.List;

import io.github.redlock.internal.core.membership.Heartbeat.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Heartbeat}. */
class HeartbeatTests {

	@ParameterizedTest
	@EnumSource
	void knownStateSurvivesFormatAndParse(State state) {
		Heartbeat heartbeat = new Heartbeat(state, 7, 2, List.of("a:1", "b:2"));
		assertThat(Heartbeat.parse(heartbeat.format())).isEqualTo(heartbeat);
	}

	@Test
	void stateOfLaterReleaseCountsAsRunning() {
		assertThat(Heartbeat.parse("DRAINING|7|2|a:1,b:2"))
			.isEqualTo(new Heartbeat(State.RUNNING, 7, 2, List.of("a:1", "b:2")));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.Optional;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.RedlockStatus.NodeStatus;
import org.junit.jupiter.api.Test;

import static io.github.redlock.sample.demo.NodeStatuses.down;
import static io.github.redlock.sample.demo.NodeStatuses.node;
import static io.github.redlock.sample.demo.NodeStatuses.restarted;
import static io.github.redlock.sample.demo.NodeStatuses.status;
import static io.github.redlock.sample.demo.NodeStatuses.up;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LockingPause}.
 */
class LockingPauseTests {

	@Test
	void lockingContinuesIfQuorumGrantsLocks() {
		assertThat(remaining(up(), restarted(25), up())).isEmpty();
	}

	@Test
	void pauseLastsUntilQuorumGrantsLocks() {
		assertThat(remaining(restarted(25), restarted(9), up())).contains("for another 9 s");
		assertThat(remaining(restarted(25), restarted(9), down())).contains("for another 25 s");
		assertThat(remaining(restarted(25), restarted(9), restarted(12))).contains("for another 12 s");
	}

	@Test
	void lostQuorumIsNotReportedAsPause() {
		assertThat(remaining(restarted(25), down(), down())).isEmpty();
	}

	@Test
	void reportsPauseWithoutTimeIfStatusNamesNone() {
		assertThat(remaining(node(true, FailureReason.QUARANTINED, "restarted"))).contains("temporarily");
	}

	private static Optional<String> remaining(NodeStatus... nodes) {
		return LockingPause.ofQuorum(status(nodes)).map(LockingPause::remaining);
	}

}

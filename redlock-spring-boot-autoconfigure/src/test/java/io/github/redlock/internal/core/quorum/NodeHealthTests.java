/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.event.EventDispatcher;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link NodeHealth}. */
class NodeHealthTests {

	private final VirtualTime time = new VirtualTime();

	private final List<String> probes = new ArrayList<>();

	private final NodeHealth health = new NodeHealth("n1", this.time,
			new EventDispatcher("redlock", List.of(), Runnable::run, List.of()), LockFixtures.quorum(3),
			() -> this.probes.add("probe"));

	private void fail(FailureReason reason, String message, String cause) {
		this.health.failed(
				new Vote.Failed(reason, new IllegalStateException(message, new IllegalStateException(cause))), false);
	}

	private void advance(long millis) {
		this.time.advance(Duration.ofMillis(millis));
	}

	@Test
	void logsEachFailureReasonOnceUntilNodeRespondsAgain() {
		List<String> warnings = LogCapture.during(() -> {
			fail(FailureReason.UNHEALTHY, "out of memory", "OOM");
			fail(FailureReason.UNHEALTHY, "out of memory", "OOM");
			fail(FailureReason.UNREACHABLE, "refused", "gone");
			this.health.probed(Vote.Granted.INSTANCE);
			fail(FailureReason.UNHEALTHY, "out of memory", "OOM");
			this.health.probed(Vote.Granted.INSTANCE);
			this.health.recordResponse();
			fail(FailureReason.UNHEALTHY, "out of memory", "OOM");
		});
		assertThat(warnings).containsExactly(
				"Redis node n1 is unavailable: out of memory (OOM). redlock: 2 of 3 nodes available, quorum 2.",
				"Redis node n1 is unavailable: refused. redlock: 2 of 3 nodes available, quorum 2.",
				"Redis node n1 is unavailable: out of memory (OOM). redlock: 2 of 3 nodes available, quorum 2.");
	}

	@ParameterizedTest
	@EnumSource(names = { "REJECTED", "UNREACHABLE" })
	void logsLastingFailureOncePerHour(FailureReason reason) {
		assertThat(LogCapture.during(() -> {
			for (int minute = 0; minute < 150; minute++) {
				fail(reason, "failure", "cause");
				advance(60_000);
			}
		})).hasSize(3);
	}

	@ParameterizedTest
	@CsvSource({ "59000,0", "60000,1" })
	void idleClientLogsSecondOutageUnlessNodeIsFlapping(long availableMillis, int warnings) {
		fail(FailureReason.UNREACHABLE, "refused", "gone");
		this.health.probed(Vote.Granted.INSTANCE);
		advance(availableMillis);
		assertThat(LogCapture.during(() -> fail(FailureReason.UNREACHABLE, "refused", "gone"))).hasSize(warnings);
	}

	@Test
	void limitsNumberOfLoggedFailureReasons() {
		List<String> warnings = LogCapture.during(() -> {
			for (int i = 0; i < 50; i++) {
				fail(FailureReason.UNHEALTHY, "failure " + i, "cause");
				fail(FailureReason.REJECTED, "rejection " + i, "cause");
			}
		});
		assertThat(warnings).hasSize(40);
		advance(3_600_000);
		assertThat(LogCapture.during(() -> fail(FailureReason.REJECTED, "later", "cause"))).hasSize(1);
	}

	@Test
	void responseBetweenTimeoutsKeepsNodeAvailable() {
		for (int i = 0; i < 3; i++) {
			fail(FailureReason.TIMEOUT, "slow", "slow");
			this.health.recordResponse();
			fail(FailureReason.TIMEOUT, "slow", "slow");
			this.health.probed(Vote.Granted.INSTANCE);
		}
		assertThat(this.health.isAvailable()).isTrue();
	}

	@Test
	void tracksTimeSinceLastAvailabilityChange() {
		advance(100);
		assertThat(this.health.unchangedFor()).isEqualTo(Duration.ofMillis(100));
		fail(FailureReason.UNREACHABLE, "refused", "gone");
		advance(20);
		fail(FailureReason.UNREACHABLE, "refused", "gone");
		advance(10);
		assertThat(this.health.unchangedFor()).isEqualTo(Duration.ofMillis(30));
		this.health.probed(Vote.Granted.INSTANCE);
		advance(5);
		assertThat(this.health.unchangedFor()).isEqualTo(Duration.ofMillis(5));
		fail(FailureReason.UNREACHABLE, "refused", "gone");
		assertThat(this.health.failingNanos()).as("duration of the second outage").isZero();
	}

}

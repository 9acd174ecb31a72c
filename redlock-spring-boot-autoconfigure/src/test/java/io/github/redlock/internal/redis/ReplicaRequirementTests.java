/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ReplicaRequirement}. */
class ReplicaRequirementTests {

	private long now;

	private ReplicaRequirement requirement = requirement(null);

	private ReplicaRequirement requirement(Integer configured) {
		return new ReplicaRequirement("node", configured, Duration.ofMillis(100), () -> this.now);
	}

	/** Describe a server that has one online replica for each of the given lags. */
	private static ServerInfo server(String runId, int... lags) {
		StringBuilder info = new StringBuilder("run_id:" + runId + "\nslave9:port=1,state=wait_bgsave,offset=0,lag=0");
		for (int i = 0; i < lags.length; i++) {
			info.append("\nslave" + i + ":ip=10.0.0.1,port=6379,state=online,offset=7,lag=" + lags[i]);
		}
		return ServerInfo.parse(info.toString());
	}

	private int required() {
		Wait wait = this.requirement.nextWait();
		return (wait != null) ? wait.replicas() : 0;
	}

	private Vote.Failed reply(Object reply) {
		return this.requirement.check(this.requirement.nextWait(), reply);
	}

	@Test
	void risesAsSoonAsReplicaIsOnline() {
		this.requirement.connected(server("a"));
		assertThat(required()).isZero();
		assertThat(this.requirement.claimRefresh()).isFalse();
		this.now += ReplicaRequirement.REFRESH_NANOS;
		assertThat(this.requirement.claimRefresh()).isTrue();
		assertThat(this.requirement.refresh(server("a", 0, 2, 20))).isTrue();
		assertThat(required()).isEqualTo(2);
	}

	@Test
	void countsReplicaOnlyAfterItHasAcknowledgedSomething() {
		this.requirement
			.connected(ServerInfo.parse("run_id:a\nslave0:ip=10.0.0.1,port=6379,state=online,offset=0,lag=0"));
		assertThat(required()).isZero();
		assertThat(this.requirement.nanosUntilRefresh()).isEqualTo(ReplicaRequirement.JOINING_REFRESH_NANOS);
		this.requirement.refresh(server("a", 0));
		assertThat(required()).isOne();
	}

	@Test
	void fallsOnlyOnNewConnectionAfterGracePeriod() {
		this.requirement.connected(server("a", 0));
		assertThat(reply(0L).reason()).isEqualTo(FailureReason.UNREPLICATED);
		this.requirement.connected(server("a"));
		this.now += ReplicaRequirement.GRACE_NANOS - 1;
		this.requirement.connected(server("a"));
		assertThat(reply(0L).error()).hasMessageContaining("only 0 of 1").hasMessageContaining("wait-for-replicas");
		this.now++;
		this.requirement.refresh(server("a"));
		assertThat(required()).isOne();
		this.requirement.connected(server("a"));
		assertThat(required()).isZero();
		assertThat(this.requirement.warnings()).singleElement().asString().startsWith("no replica is online");
		this.requirement.refresh(server("a", 0));
		assertThat(this.requirement.warnings()).isEmpty();
	}

	@Test
	void gracePeriodElapsesWithoutLockRequests() {
		this.requirement.connected(server("a", 0, 0));
		assertThat(this.requirement.refresh(server("a", 0))).isFalse();
		this.now += ReplicaRequirement.GRACE_NANOS;
		assertThat(this.requirement.refresh(server("a", 0))).isTrue();
		this.requirement.connected(server("a", 0));
		assertThat(required()).isOne();
	}

	/**
	 * Describe a busy server whose replicas are the given number of milliseconds behind.
	 */
	private ServerInfo busyServer(long... millisBehind) {
		long offset = 1_000_000 + this.now / 1_000_000;
		StringBuilder info = new StringBuilder("run_id:a\nmaster_repl_offset:" + offset);
		for (int i = 0; i < millisBehind.length; i++) {
			info.append("\nslave" + i + ":state=online,offset=" + (offset - millisBehind[i]) + ",lag=0");
		}
		return ServerInfo.parse(info.toString());
	}

	/** Count the replicas regularly, and reconnect when necessary. */
	private void observe(int seconds, long... millisBehind) {
		for (long end = this.now + Duration.ofSeconds(seconds).toNanos(); this.now < end;) {
			this.now += this.requirement.nanosUntilRefresh();
			if (this.requirement.refresh(busyServer(millisBehind))) {
				this.requirement.connected(busyServer(millisBehind));
			}
		}
	}

	@Test
	void countsJoiningReplicaOnlyAfterItHasCaughtUp() {
		this.requirement.connected(busyServer());
		observe(2);
		assertThat(LogCapture.during(() -> observe(30, 20_000))).filteredOn((line) -> line.contains("caught up"))
			.hasSize(1);
		assertThat(required()).isZero();
		assertThat(this.requirement.warnings()).singleElement().asString().startsWith("no replica has caught up");
		observe(1, 500);
		observe(5, 500, 20_000);
		observe(30, 500, 1500);
		assertThat(required()).isOne();
		assertThat(this.requirement.warnings()).isEmpty();
		observe(1, 500, 500);
		assertThat(required()).isEqualTo(2);
	}

	@Test
	void stopsWaitingForReplicaThatIsFarBehindUnlessItIsTheLast() {
		this.requirement.connected(busyServer(0, 20_000));
		assertThat(required()).isEqualTo(2);
		observe(9, 0, 20_000);
		assertThat(required()).isOne();
		observe(30, 20_000);
		assertThat(required()).isOne();
	}

	@Test
	void eachDepartingReplicaHasItsOwnGracePeriod() {
		this.requirement.connected(server("a", 0, 0));
		this.requirement.refresh(server("a", 0));
		this.now += ReplicaRequirement.GRACE_NANOS;
		this.requirement.connected(server("a"));
		assertThat(required()).isPositive();
	}

	@Test
	void replicaThatReturnsAndLeavesAgainHasANewGracePeriod() {
		this.requirement.connected(server("a", 0, 0));
		this.requirement.refresh(server("a"));
		this.requirement.refresh(server("a", 0));
		this.now += ReplicaRequirement.GRACE_NANOS;
		this.requirement.connected(server("a"));
		assertThat(required()).isPositive();
	}

	@ParameterizedTest
	@CsvSource({ "4, 1", "5, 0" })
	void formerMasterKeepsItsNumberIfTheAddressSoonLeadsBackToIt(long seconds, int expected) {
		this.requirement.connected(server("a", 0));
		this.requirement.connected(server("b"));
		this.now += Duration.ofSeconds(seconds).toNanos();
		this.requirement.connected(server("a"));
		assertThat(required()).isEqualTo(expected);
	}

	@Test
	void returningReplicaEndsTheGracePeriod() {
		this.requirement.connected(server("a", 0));
		this.requirement.refresh(server("a"));
		this.requirement.refresh(server("a", 0));
		this.now += ReplicaRequirement.GRACE_NANOS;
		this.requirement.connected(server("a"));
		assertThat(required()).isOne();
	}

	@Test
	void oldShortfallOfSlowReplicaDoesNotShortenTheGracePeriod() {
		this.requirement.connected(server("a", 0));
		reply(0L);
		this.requirement.connected(server("a", 0));
		this.now += 10 * ReplicaRequirement.GRACE_NANOS;
		reply(0L);
		this.requirement.connected(server("a"));
		assertThat(required()).isOne();
	}

	@Test
	void keepsWaitingForOneReplicaWhileAllOfThemAreSilent() {
		this.requirement.connected(server("a", 0, 0));
		reply(0L);
		this.requirement.connected(server("a", 3, 3));
		this.now += ReplicaRequirement.GRACE_NANOS;
		this.requirement.connected(server("a", 8, 8));
		assertThat(required()).isOne();
	}

	@Test
	void anotherServerStartsWithItsOwnCount() {
		this.requirement.connected(server("a", 0));
		reply(0L);
		this.requirement.connected(server("b"));
		assertThat(required()).isZero();
	}

	@Test
	void deniedCommandIsAWarningUnlessTheNumberIsFixed() {
		Exception denied = new IllegalStateException("NOPERM this user has no permissions to run the 'wait' command");
		this.requirement.connected(server("a", 0));
		assertThat(reply(denied)).isNull();
		assertThat(required()).isZero();
		assertThat(this.requirement.warnings()).singleElement().asString().contains("+wait");
		this.requirement = requirement(1);
		this.requirement.connected(server("a"));
		assertThat(reply(denied).reason()).isEqualTo(FailureReason.UNREPLICATED);
	}

	@Test
	void otherErrorDoesNotCountAsAcknowledgment() {
		this.requirement.connected(server("a", 0));
		assertThat(reply(new IllegalStateException("ERR WAIT cannot be used with replica instances")).error())
			.hasMessageContaining("failover")
			.hasMessageNotContaining("+wait");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.replica;

import java.time.Duration;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.ServerInfo;
import io.github.redlock.support.LogCapture;
import io.lettuce.core.RedisCommandTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.exceptions.JedisDataException;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ReplicaRequirement} and {@link CountedReplicas}. */
class ReplicaRequirementTests {

	private long now;

	private int generation;

	private ReplicaRequirement requirement = requirement(null);

	private ReplicaRequirement requirement(Integer configured) {
		return new ReplicaRequirement("node", configured, Duration.ofMillis(100), () -> this.now,
				() -> this.generation++);
	}

	/** Describe a server that has one online replica for each of the given lags. */
	private static ServerInfo server(String runId, int... lags) {
		StringBuilder info = new StringBuilder(
				"run_id:" + runId + "\nmaster_replid:" + runId + "\nconnected_slaves:" + lags.length);
		for (int i = 0; i < lags.length; i++) {
			info.append("\nslave" + i + ":ip=10.0.0." + (i + 1) + ",port=6379,state=online,offset=7,lag=" + lags[i]);
		}
		return ServerInfo.parse(info.toString());
	}

	/**
	 * Describe a replica of server "a" after its promotion, with some fields replaced.
	 */
	private static ServerInfo promoted(String... fields) {
		return ServerInfo.parse(String.join("\n", fields) + """

				run_id:b
				role:master
				uptime_in_seconds:600
				connected_slaves:0
				master_replid:b
				master_replid2:a
				second_repl_offset:8
				""");
	}

	private void connect(ServerInfo info) {
		this.requirement.connected(info, this.now);
	}

	/** Count the replicas, and return whether a new connection is needed. */
	private boolean refresh(ServerInfo info) {
		this.requirement.refresh(info, this.now);
		return this.requirement.needsNewConnection();
	}

	private void advance(long seconds) {
		this.now += Duration.ofSeconds(seconds).toNanos();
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
		connect(server("a"));
		assertThat(required()).isZero();
		assertThat(this.requirement.claimRefresh()).isFalse();
		this.now += CountedReplicas.REFRESH_NANOS;
		assertThat(this.requirement.claimRefresh()).isTrue();
		assertThat(refresh(server("a", 0, 2, 20))).as("needs a new connection").isFalse();
		assertThat(required()).isEqualTo(2);
	}

	@Test
	void countsReplicaOnlyAfterItHasAcknowledgedSomething() {
		connect(ServerInfo.parse("run_id:a\nslave0:ip=10.0.0.1,port=6379,state=online,offset=0,lag=0"));
		assertThat(required()).isZero();
		assertThat(this.requirement.nanosUntilRefresh()).isEqualTo(CountedReplicas.JOINING_REFRESH_NANOS);
		refresh(server("a", 0));
		assertThat(required()).isOne();
	}

	@Test
	void fallsOnlyOnNewConnectionAfterGracePeriod() {
		connect(server("a", 0));
		assertThat(reply(0L).reason()).isEqualTo(FailureReason.UNREPLICATED);
		connect(server("a"));
		this.now += CountedReplicas.GRACE_NANOS - 1;
		connect(server("a"));
		assertThat(reply(0L).error()).hasMessageContaining("only 0 of 1").hasMessageContaining("wait-for-replicas");
		this.now++;
		refresh(server("a"));
		assertThat(required()).isOne();
		connect(server("a"));
		assertThat(required()).isZero();
		assertThat(this.requirement.warnings()).singleElement().asString().startsWith("no replica is online");
		refresh(server("a", 0));
		assertThat(this.requirement.warnings()).isEmpty();
	}

	@Test
	void gracePeriodElapsesWithoutLockRequests() {
		connect(server("a", 0, 0));
		assertThat(refresh(server("a", 0))).isFalse();
		this.now += CountedReplicas.GRACE_NANOS;
		assertThat(refresh(server("a", 0))).isTrue();
		connect(server("a", 0));
		assertThat(required()).isOne();
	}

	/**
	 * Describe a busy server whose replicas are the given number of milliseconds behind.
	 */
	private ServerInfo busyServer(long... millisBehind) {
		long offset = 1_000_000 + this.now / 1_000_000;
		StringBuilder info = new StringBuilder("run_id:a\nconnected_slaves:0\nmaster_repl_offset:" + offset);
		for (int i = 0; i < millisBehind.length; i++) {
			info.append("\nslave" + i + ":state=online,offset=" + (offset - millisBehind[i]) + ",lag=0");
		}
		return ServerInfo.parse(info.toString());
	}

	/** Count the replicas regularly, and reconnect when necessary. */
	private void observe(int seconds, long... millisBehind) {
		for (long end = this.now + Duration.ofSeconds(seconds).toNanos(); this.now < end;) {
			this.now += this.requirement.nanosUntilRefresh();
			if (refresh(busyServer(millisBehind))) {
				connect(busyServer(millisBehind));
			}
		}
	}

	@Test
	void countsJoiningReplicaOnlyAfterItHasCaughtUp() {
		connect(busyServer());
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
		connect(busyServer(0, 20_000));
		assertThat(required()).isEqualTo(2);
		observe(9, 0, 20_000);
		assertThat(required()).isOne();
		observe(30, 20_000);
		assertThat(required()).isOne();
	}

	@Test
	void eachDepartingReplicaHasItsOwnGracePeriod() {
		connect(server("a", 0, 0));
		refresh(server("a", 0));
		this.now += CountedReplicas.GRACE_NANOS;
		connect(server("a"));
		assertThat(required()).isPositive();
	}

	@Test
	void replicaThatReturnsAndLeavesAgainHasANewGracePeriod() {
		connect(server("a", 0, 0));
		refresh(server("a"));
		refresh(server("a", 0));
		this.now += CountedReplicas.GRACE_NANOS;
		connect(server("a"));
		assertThat(required()).isPositive();
	}

	@ParameterizedTest
	@CsvSource({ "4, 1", "5, 0" })
	void formerMasterKeepsItsNumberIfTheAddressSoonLeadsBackToIt(long seconds, int expected) {
		connect(server("a", 0));
		connect(promoted());
		this.now += Duration.ofSeconds(seconds).toNanos();
		connect(server("a"));
		assertThat(required()).isEqualTo(expected);
	}

	@Test
	void returningReplicaEndsTheGracePeriod() {
		connect(server("a", 0));
		refresh(server("a"));
		refresh(server("a", 0));
		this.now += CountedReplicas.GRACE_NANOS;
		connect(server("a"));
		assertThat(required()).isOne();
	}

	@Test
	void oldShortfallOfSlowReplicaDoesNotShortenTheGracePeriod() {
		connect(server("a", 0));
		reply(0L);
		connect(server("a", 0));
		this.now += 10 * CountedReplicas.GRACE_NANOS;
		reply(0L);
		connect(server("a"));
		assertThat(required()).isOne();
	}

	@Test
	void keepsWaitingForOneReplicaWhileAllOfThemAreSilent() {
		connect(server("a", 0, 0));
		reply(0L);
		connect(server("a", 3, 3));
		this.now += CountedReplicas.GRACE_NANOS;
		connect(server("a", 8, 8));
		assertThat(required()).isOne();
	}

	@Test
	void promotedReplicaStartsWithItsOwnCountAndKeepsAcknowledgedKeys() {
		connect(server("a", 0));
		reply(1L);
		reply(0L);
		connect(promoted());
		assertThat(required()).isZero();
		assertThat(this.generation).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "uptime_in_seconds:3", "master_replid2:c", "second_repl_offset:7", "role:slave" })
	void anyOtherServerHasGracePeriodAndMayLackKeys(String difference) {
		connect(server("a", 0));
		reply(1L);
		advance(2);
		connect(promoted(difference));
		assertThat(required()).isOne();
		assertThat(this.generation).isOne();
		advance(5);
		connect(promoted(difference.replace(":3", ":8")));
		assertThat(required()).isZero();
	}

	@Test
	void promotedReplicaMayLackKeysUnlessAllReplicasHaveAcknowledgedThem() {
		this.requirement = requirement(1);
		connect(server("a", 0, 0));
		reply(1L);
		connect(promoted());
		assertThat(this.generation).isOne();
	}

	@Test
	void restartedMasterHasNoGracePeriodOnceItsReplicaIsBack() {
		connect(server("a", 0));
		connect(server("restarted", 0));
		assertThat(reply(1L)).isNull();
	}

	@Test
	void promotedReplicaIsRecognizedAfterRestartOfFormerMaster() {
		connect(server("a", 0));
		connect(server("restarted"));
		connect(promoted());
		assertThat(required()).isZero();
	}

	@Test
	void joiningReplicaDoesNotStandInForOneThatHasLeft() {
		connect(server("a", 0));
		refresh(server("a"));
		assertThat(reply(1L)).isNotNull();
		connect(ServerInfo.parse("run_id:a\nslave0:ip=10.0.0.9,port=6379,state=online,offset=7,lag=0"));
		assertThat(required()).isEqualTo(2);
	}

	@Test
	void countsReplicasThatAreListedWithTheSameAddress() {
		String replica = ":ip=10.0.0.1,port=6379,state=online,offset=7,lag=0\n";
		connect(ServerInfo.parse("run_id:a\nslave0" + replica + "slave1" + replica));
		assertThat(required()).isEqualTo(2);
	}

	@ParameterizedTest
	@CsvSource({ "0, 15", "4, 11", "12, 5" })
	void monitoredMasterContinuesAloneFifteenSecondsAfterItHeardFromReplica(int lag, int seconds) {
		connect(server("a", 0));
		this.requirement.sentinelsFound();
		refresh(server("a", lag));
		refresh(server("a"));
		advance(seconds - 1);
		connect(server("a"));
		assertThat(required()).isOne();
		advance(1);
		connect(server("a"));
		assertThat(required()).isZero();
	}

	@Test
	void monitoredMasterWithAnotherReplicaHasTheUsualGracePeriod() {
		connect(server("a", 0, 0));
		this.requirement.sentinelsFound();
		refresh(server("a", 0));
		advance(5);
		connect(server("a", 0));
		assertThat(required()).isOne();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "role:master", "connected_slaves:1", "slave0:state=online",
			"slave0:ip=0.0.0.0,port=0,state=online,offset=0,lag=0" })
	void warnsOnceIfReplicasAreHidden(String replication) {
		ServerInfo info = ServerInfo.parse("run_id:a\n" + replication);
		assertThat(LogCapture.during(() -> {
			connect(info);
			refresh(info);
			connect(info);
		})).singleElement().asString().contains("wait-for-replicas");
		assertThat(this.requirement.warnings()).hasSize(1);
		this.requirement = requirement(1);
		assertThat(LogCapture.during(() -> connect(info))).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "connected_slaves:0",
			"connected_slaves:1\nslave0:ip=10.0.0.1,port=0,state=online,offset=0,lag=0",
			"connected_slaves:1\nslave0:ip=10.0.0.1,port=6379,state=wait_bgsave,offset=0,lag=0" })
	void doesNotWarnIfReplicasAreAbsentOrStillJoining(String replication) {
		assertThat(LogCapture.during(() -> connect(ServerInfo.parse("run_id:a\n" + replication)))).isEmpty();
		assertThat(required()).isZero();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			connected_slaves:1                                                      | true
			connected_slaves:1 slave0:ip=0.0.0.0,port=0,state=online,offset=0,lag=0 | true
			connected_slaves:1 slave0:ip=10.0.0.1,state=wait_bgsave,offset=0,lag=0  | false
			connected_slaves:2 slave0:ip=10.0.0.1,state=online,offset=7,lag=0       | false
			connected_slaves:1 redis_mode:cluster                                   | false
			connected_slaves:0                                                      | false
			role:master                                                             | false
			""")
	void replicasThatAreOnlyReportedNeedConfiguredNumber(String replication, boolean unawaited) {
		ServerInfo info = ServerInfo.parse("run_id:a\n" + replication.replace(' ', '\n'));
		connect(info);
		assertThat(this.requirement.unawaited().isPresent()).isEqualTo(unawaited);
		for (int configured = 0; configured < 2; configured++) {
			this.requirement = requirement(configured);
			connect(info);
			assertThat(this.requirement.unawaited()).isEmpty();
		}
	}

	@Test
	void unknownErrorIsRejectionOnlyUntilWaitHasWorked() {
		Exception rejected = new JedisDataException("ERR command not support");
		connect(server("a", 0));
		assertThat(reply(rejected)).isNull();
		assertThat(required()).isZero();
		assertThat(this.requirement.warnings()).singleElement().asString().contains("proxy", "wait-for-replicas");
		this.now += ReplicaRequirement.REJECTION_NANOS;
		assertThat(reply(1L)).isNull();
		assertThat(this.requirement.warnings()).isEmpty();
		assertThat(reply(rejected).error()).hasMessageContaining("wait-for-replicas");
	}

	@Test
	void deniedCommandIsAWarningUnlessTheNumberIsFixed() {
		Exception denied = new IllegalStateException("NOPERM this user has no permissions to run the 'wait' command");
		connect(server("a", 0));
		assertThat(reply(denied)).isNull();
		assertThat(required()).isZero();
		assertThat(this.requirement.warnings()).singleElement().asString().contains("+wait");
		this.requirement = requirement(1);
		connect(server("a"));
		assertThat(reply(denied).reason()).isEqualTo(FailureReason.UNREPLICATED);
	}

	@Test
	void otherErrorDoesNotCountAsAcknowledgment() {
		connect(server("a", 0));
		assertThat(reply(new JedisDataException("ERR WAIT cannot be used with replica instances")).error())
			.hasMessageContaining("failover")
			.hasMessageNotContaining("+wait");
	}

	@Test
	void timeoutOfDriverDoesNotDisableWait() {
		connect(server("a", 0));
		assertThat(reply(new RedisCommandTimeoutException("Command timed out"))).isNotNull();
		assertThat(required()).isOne();
	}

	@Test
	void droppingDeadLinkOfReconnectedReplicaIsNotDeparture() {
		String replica = ":ip=10.0.0.1,port=6379,state=online,offset=7,lag=";
		connect(ServerInfo.parse("run_id:a\nslave0" + replica + "9\nslave1" + replica + "0"));
		refresh(server("a", 0));
		assertThat(reply(1L)).isNull();
	}

	@Test
	void stopsWaitingForLaggingReplicaThatSharesItsAddress() {
		for (int second = 1; second <= 30; second++) {
			// Both replicas respond, and either may have been the last to do so.
			connect(ServerInfo.parse("""
					run_id:a
					master_repl_offset:%1$d
					slave0:ip=10.0.0.1,port=6379,state=online,offset=1,lag=%2$d
					slave1:ip=10.0.0.1,port=6379,state=online,offset=%1$d,lag=%3$d
					""".formatted(second, second % 2, 1 - second % 2)));
			assertThat(required()).as("second %d", second).isEqualTo((second < 10) ? 2 : 1);
			advance(1);
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe.election;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how often a waiting candidate polls, and that neither a takeover nor a leader's
 * renewal depends on that interval. An election has a thread of its own, so these tests
 * only request a lock with its options. They run the Lua scripts in virtual time, with a
 * round trip of 2ms.
 */
@ParameterizedClass
@ValueSource(ints = { 1, 3 })
class CandidatePollingTests {

	private static final LockOptions FIVE_SECONDS = LockOptions.defaults().withTtl(Duration.ofSeconds(5));

	private static final LockOptions ELECTION = DefaultLeaderElection.lockOptions(FIVE_SECONDS, FIVE_SECONDS);

	@Parameter
	private int nodes;

	private FakeCluster cluster;

	@BeforeEach
	void createCluster() {
		this.cluster = new FakeCluster(this.nodes);
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(1)));
	}

	@Test
	void candidatePollsOnceEachSecond() {
		assertThat(countPollsInTenSeconds(ELECTION)).isBetween(9L, 11L);
	}

	@Test
	void ordinaryWaiterPollsFiveTimesEachSecond() {
		assertThat(countPollsInTenSeconds(LockOptions.builder().waitTime(Duration.ofMinutes(1)).build())).isBetween(45L,
				55L);
	}

	@ParameterizedTest
	@ValueSource(longs = { 100, 2500, 4900 })
	void firstCandidateTakesOverImmediatelyAfterLeaderStops(long millis) {
		LockHandle leader = elect();
		CompletableFuture<LockHandle> first = join(ELECTION);
		CompletableFuture<LockHandle> second = join(ELECTION);
		advance(millis);
		leader.releaseAsync();
		advance(10);
		assertThat(first).isCompleted();
		assertThat(second).isNotDone();
	}

	@ParameterizedTest
	@ValueSource(longs = { 3400, 4100, 5000 })
	void firstCandidateTakesOverImmediatelyAfterKeysOfCrashedLeaderExpire(long millis) {
		this.cluster.nodes().forEach((node) -> node.hold("job", "crashed", Duration.ofMillis(millis)));
		CompletableFuture<LockHandle> first = join(ELECTION);
		CompletableFuture<LockHandle> second = join(ELECTION);
		advance(millis - this.cluster.time().elapsed().toMillis());
		assertThat(first).isNotDone();
		advance(10);
		assertThat(first).isCompleted();
		assertThat(second).isNotDone();
	}

	@Test
	void candidateTakesOverAtNextPollIfNotificationIsLost() {
		LockHandle leader = elect();
		CompletableFuture<LockHandle> candidate = join(ELECTION);
		this.cluster.nodes().forEach(FakeLockNode::loseNotifications);
		leader.releaseAsync();
		advance(800);
		assertThat(candidate).isNotDone();
		advance(400);
		assertThat(candidate).isCompleted();
	}

	/** With this TTL, a term ends 3.3 seconds after its last confirmation. */
	@ParameterizedTest
	@ValueSource(longs = { 500, 600, 700, 800 })
	void leaderRetriesFailedRenewalOftenEnoughToSurviveShortOutage(long millis) {
		LeadershipTerm term = new LeadershipTerm(((DefaultLockHandle) elect()).state(),
				Duration.ofSeconds(5).dividedBy(3), this.cluster.time());
		term.start((end) -> {
		});
		advance(millis);
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		advance(2600);
		this.cluster.nodes().forEach((node) -> node.refuse(false));
		advance(2000);
		assertThat(term.isActive()).isTrue();
	}

	private long countPollsInTenSeconds(LockOptions options) {
		elect();
		CompletableFuture<LockHandle> waiter = join(options);
		this.cluster.clearLogs();
		advance(10_000);
		assertThat(waiter).isNotDone();
		return this.cluster.node(0).log().stream().filter((command) -> command.startsWith("acquire")).count();
	}

	private LockHandle elect() {
		CompletableFuture<LockHandle> leader = join(ELECTION);
		assertThat(leader).isCompleted();
		return leader.join();
	}

	/** Request the lock from a new instance, and let the request reach the queues. */
	private CompletableFuture<LockHandle> join(LockOptions options) {
		CompletableFuture<LockHandle> lock = this.cluster.client().acquireAsync(List.of("job"), options);
		advance(20);
		return lock;
	}

	private void advance(long millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

}

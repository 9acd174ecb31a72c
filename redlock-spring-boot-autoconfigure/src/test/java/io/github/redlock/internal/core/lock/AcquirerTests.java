/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.github.redlock.LockAttempt;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.NodeResult;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.core.waiting.Backoff;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests lock acquisition, using fake nodes and virtual time. */
class AcquirerTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final Duration HOUR = Duration.ofHours(1);

	private static final LockOptions NO_WAIT = LockOptions.builder().waitTime(Duration.ZERO).build();

	@AfterEach
	void clearInterrupt() {
		Thread.interrupted();
	}

	private static LockNotAcquiredException failure(Runnable acquisition) {
		return assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(acquisition::run).actual();
	}

	/** Return the number of acquire requests that the first node received. */
	private static long acquireRequests(FakeCluster cluster) {
		return cluster.node(0).log().stream().filter("acquire [a]"::equals).count();
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3, 4, 5 })
	void acquireSetsTheSameValueOnEveryNode(int size) {
		FakeCluster cluster = new FakeCluster(size);
		LockHandle lock = cluster.client().acquire("a", TTL);
		cluster.time().advance(Duration.ZERO);
		assertThat(cluster.holding("a", lock.value())).isEqualTo(size);
		assertThat(cluster.node(0).ttlOf("a")).isEqualTo(TTL);
		assertThat(lock.value()).matches("[0-9a-f]{32}");
		assertThat(lock.resources()).containsExactly("a");
		assertThat(lock.ttl()).isEqualTo(TTL);
		assertThat(lock.isValid()).isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "1, true", "2, false" })
	void invalidRequestFailsImmediatelyUnlessQuorumCanAcceptIt(int rejecting, boolean acquired) {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes()
			.subList(0, rejecting)
			.forEach((node) -> node.failWith(FailureReason.REJECTED,
					new Vote.InvalidRequestException("several slots", null)));
		LockOptions options = LockOptions.builder().waitTime(Duration.ofMinutes(1)).build();
		assertThat(catchThrowable(() -> redlock.acquire(List.of("a", "b"), options)) == null).isEqualTo(acquired);
		assertThat(cluster.time().elapsed()).isLessThan(Duration.ofMillis(100));
	}

	@Test
	void validityStartsWhenRequestIsSent() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.latency(ms(30), ms(40)));
		LockHandle lock = redlock.acquire("a", TTL);
		// The remaining validity is the TTL minus the clock drift allowance (1% + 2ms),
		// minus the 70ms round trip.
		assertThat(lock.remainingValidity()).isEqualTo(ms(10_000 - 100 - 2 - 70));
	}

	@Test
	void usesDriftFactorFromOptions() {
		FakeCluster cluster = new FakeCluster(3);
		LockOptions options = LockOptions.builder().driftFactor(0.1).build();
		LockHandle lock = cluster.client().acquire("a", options.withTtl(TTL));
		assertThat(lock.remainingValidity()).isEqualTo(ms(10_000 - 1_000 - 2));
	}

	private static Stream<List<Vote>> allVoteCombinations() {
		Vote held = new Vote.Held(HOUR, 0, "", "");
		Vote failed = new Vote.Failed(FailureReason.ERROR_REPLY, new IllegalStateException("WRONGTYPE"));
		Vote timedOut = new Vote.Failed(FailureReason.TIMEOUT, new IllegalStateException("silent"));
		Vote stale = new Vote.Stale(1);
		List<Vote> kinds = List.of(Vote.Granted.INSTANCE, held, failed, timedOut, stale);
		List<List<Vote>> all = new ArrayList<>();
		List<List<Vote>> longer = List.of(List.of());
		for (int n = 1; n <= 5; n++) {
			List<List<Vote>> next = new ArrayList<>();
			for (List<Vote> votes : longer) {
				for (Vote vote : kinds) {
					List<Vote> extended = new ArrayList<>(votes);
					extended.add(vote);
					next.add(extended);
				}
			}
			all.addAll(next);
			longer = next;
		}
		return all.stream();
	}

	@Test
	@Tag("long")
	void everyCombinationOfVotesProducesExpectedOutcome() {
		assertThat(allVoteCombinations()).hasSize(5 + 25 + 125 + 625 + 3125).allSatisfy(AcquirerTests::assertOutcome);
	}

	private static void assertOutcome(List<Vote> votes) {
		FakeCluster cluster = new FakeCluster(votes.size());
		Redlock redlock = cluster.client();
		for (int i = 0; i < votes.size(); i++) {
			if (votes.get(i) instanceof Vote.Held) {
				cluster.node(i).hold("a", "other-client", HOUR);
			}
			else if (votes.get(i) instanceof Vote.Stale) {
				cluster.node(i).fence("a", cluster.time().wallClockMicros() + 1_000_000);
			}
			else if (votes.get(i) instanceof Vote.Failed failed) {
				if (failed.reason() == FailureReason.TIMEOUT) {
					cluster.node(i).freeze();
				}
				else {
					cluster.node(i).failWith((RuntimeException) failed.error());
				}
			}
		}
		// If a node rejects the fencing token as stale, the client immediately retries
		// with a higher token. Such a node therefore counts as granting the lock.
		long granted = votes.stream()
			.filter((vote) -> vote instanceof Vote.Granted || vote instanceof Vote.Stale)
			.count();
		long failed = votes.stream().filter(Vote.Failed.class::isInstance).count();
		int quorum = votes.size() / 2 + 1;
		if (granted >= quorum) {
			assertThat(redlock.acquire("a", NO_WAIT.withTtl(TTL)).isValid()).isTrue();
			return;
		}
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		boolean rejected = votes.stream().anyMatch((vote) -> vote instanceof Vote.Failed failure && failure.isError());
		Reason withoutQuorum = rejected ? Reason.ERROR : Reason.NO_QUORUM;
		assertThat(error.getReason()).isEqualTo((votes.size() - failed >= quorum) ? Reason.HELD : withoutQuorum);
		cluster.nodes().forEach(FakeLockNode::thaw);
		// The retry after a split vote makes a hung node unavailable, so that node
		// receives its release after the next probe.
		cluster.time().advance(ms(200));
		for (FakeLockNode node : cluster.nodes()) {
			assertThat(node.valueOf("a")).isIn(null, "other-client");
		}
	}

	@Test
	void evenlySplitVoteFailsAfterGracePeriod() {
		FakeCluster cluster = new FakeCluster(4);
		Redlock redlock = cluster.client();
		cluster.node(2).hold("a", "other-client", HOUR);
		cluster.node(3).hold("a", "other-client", HOUR);
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(cluster.time().elapsed()).isEqualTo(ms(50));
	}

	@Test
	void hungNodeDoesNotDelayAcquisition() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.latency(ms(1), ms(1)));
		cluster.node(1).freeze();
		LockHandle lock = redlock.acquire("a", TTL);
		assertThat(cluster.time().elapsed()).isEqualTo(ms(2));
		assertThat(lock.attempts()).hasSize(1);
		assertThat(lock.attempts().get(0).isComplete()).isFalse();
		cluster.time().advance(FakeCluster.COMMAND_TIMEOUT);
		assertThat(lock.attempts().get(0).isComplete()).as("late votes complete the statistics").isTrue();
	}

	@Test
	void reportsContentionWithoutWaitingForHungNode() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).freeze();
		cluster.node(1).hold("a", "other-client", HOUR);
		cluster.node(2).hold("a", "other-client", HOUR);
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(cluster.time().elapsed()).isZero();
	}

	@Test
	void namesOwnerOfQuorumInsteadOfOwnerOfLeftoverKey() {
		FakeCluster cluster = new FakeCluster(3);
		cluster.client((builder) -> builder.owner("holder")).acquire("a", HOUR);
		cluster.node(0).hold("a", "loser:" + "0".repeat(32), HOUR);
		assertThat(failure(() -> cluster.client().acquire("a", NO_WAIT)).getOwner()).hasValue("holder");
	}

	/**
	 * One node reports that the lock is held, and a second node fails. The third node
	 * therefore decides whether the failure is reported as contention or as an outage.
	 */
	@Test
	void reportsNoQuorumWhenDecidingNodeTimesOut() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).hold("a", "other-client", HOUR);
		cluster.node(1).failWith(FailureReason.UNHEALTHY, new IllegalStateException("LOADING"));
		cluster.node(2).freeze();
		LockNotAcquiredException error = failure(() -> redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL)));
		assertThat(error.getReason()).isEqualTo(Reason.NO_QUORUM);
		assertThat(cluster.time().elapsed()).isEqualTo(FakeCluster.COMMAND_TIMEOUT);
	}

	@Test
	void requestThatExpiresDuringProcessPauseIsNotAnOutage() {
		FakeCluster cluster = new FakeCluster(1);
		Redlock redlock = cluster.client();
		cluster.node(0).failWith(Vote.Failed.EXPIRED.reason(), (RuntimeException) Vote.Failed.EXPIRED.error());
		assertThat(failure(() -> redlock.acquire("a", NO_WAIT)).getReason()).isEqualTo(Reason.EXPIRED);
	}

	@Test
	void failsAndDeletesKeysWhenQuorumIsReachedAfterValidityEnds() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client((builder) -> builder.commandTimeout(Duration.ofSeconds(5)));
		// The 988ms round trip consumes the entire validity period. That period is the
		// 1000ms TTL minus 12ms for clock drift.
		cluster.nodes().forEach((node) -> node.latency(ms(488), ms(500)));
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(ms(1000))));
		assertThat(error.getReason()).isEqualTo(Reason.EXPIRED);
		cluster.time().advance(ms(488));
		assertThat(cluster.holding("a")).isZero();
		assertThat(cluster.node(0).log()).containsExactly("probe", "acquire [a]", "release [a]");
	}

	@Test
	void succeedsWithOneNanosecondOfValidity() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client((builder) -> builder.commandTimeout(Duration.ofSeconds(5)));
		cluster.nodes().forEach((node) -> node.latency(ms(488), ms(500).minusNanos(1)));
		LockHandle lock = redlock.acquire("a", NO_WAIT.withTtl(ms(1000)));
		assertThat(lock.remainingValidity()).isEqualTo(Duration.ofNanos(1));
	}

	@Test
	void releasesPartialLockBeforeNextAttempt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(1).hold("a", "other-client", HOUR);
		cluster.node(2).hold("a", "other-client", HOUR);
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", TTL));
		cluster.time().advance(ms(1));
		assertThat(error.getAttempts()).hasSize(4);
		assertThat(cluster.node(0).log()).containsExactly("probe", "acquire [a]", "release [a]", "acquire [a]",
				"release [a]", "acquire [a]", "release [a]", "acquire [a]", "release [a]");
		assertThat(cluster.node(0).valueOf("a")).isNull();
	}

	@Test
	void keyFromFailedAttemptDoesNotBlockNextAttempt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(1).hold("a", "other-client", ms(150));
		cluster.node(2).hold("a", "other-client", ms(150));
		LockHandle lock = redlock.acquire("a", TTL);
		cluster.time().advance(ms(1));
		assertThat(cluster.holding("a", lock.value())).isEqualTo(3);
	}

	@Test
	void releasesKeyGrantedAfterAttemptFailed() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).freeze();
		cluster.node(1).hold("a", "other-client", HOUR);
		cluster.node(2).hold("a", "other-client", HOUR);
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		cluster.time().advance(ms(1));
		cluster.node(0).thaw();
		cluster.time().advance(ms(1));
		assertThat(cluster.node(0).log()).containsExactly("probe", "acquire [a]", "release [a]");
		assertThat(cluster.node(0).valueOf("a")).isNull();
	}

	@Test
	void releasesKeyWhenAcquireResponseWasLost() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).loseReplies(true);
		cluster.node(1).hold("a", "other-client", HOUR);
		cluster.node(2).hold("a", "other-client", HOUR);
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		assertThat(cluster.node(0).valueOf("a")).as("key set despite the lost response").isNotNull();
		cluster.node(0).loseReplies(false);
		cluster.time().advance(Duration.ofSeconds(1));
		assertThat(cluster.node(0).valueOf("a")).isNull();
	}

	@Test
	void validityIsMeasuredFromStartOfSuccessfulAttempt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).hold("a", "other-client", ms(250));
		cluster.node(1).hold("a", "other-client", ms(250));
		LockHandle lock = redlock.acquire("a", TTL);
		assertThat(cluster.time().elapsed()).isGreaterThanOrEqualTo(ms(250));
		assertThat(lock.remainingValidity()).isEqualTo(ms(10_000 - 100 - 2));
	}

	@Test
	void wallClockChangesDoNotAffectValidity() {
		FakeCluster cluster = new FakeCluster(3);
		LockHandle lock = cluster.client().acquire("a", TTL);
		Duration before = lock.remainingValidity();
		cluster.time().moveWallClock(HOUR);
		assertThat(lock.remainingValidity()).isEqualTo(before);
		cluster.time().moveWallClock(HOUR.multipliedBy(-2));
		assertThat(lock.remainingValidity()).isEqualTo(before);
		cluster.time().advance(before);
		assertThat(lock.isValid()).isFalse();
	}

	/**
	 * Demonstrate a documented limitation: mutual exclusion fails if the clocks on a
	 * quorum of nodes jump forward. A clock jump on a minority of the nodes is harmless.
	 */
	@Test
	void clockJumpOnQuorumAdmitsSecondHolderWithHigherToken() {
		FakeCluster cluster = new FakeCluster(3);
		LockHandle lock = cluster.client().acquire("a", TTL);
		Redlock other = cluster.client();
		cluster.node(0).setClock(HOUR);
		assertThat(failure(() -> other.acquire("a", NO_WAIT.withTtl(TTL))).getReason()).isEqualTo(Reason.HELD);
		cluster.node(1).setClock(HOUR);
		LockHandle second = other.acquire("a", NO_WAIT.withTtl(TTL));
		assertThat(lock.isValid()).isTrue();
		assertThat(second.isValid()).isTrue();
		assertThat(second.fencingToken()).isGreaterThan(lock.fencingToken());
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 3, 4, 5 })
	void exactlyOneOfTwoCompetingClientsAcquiresLockWithinBoundedTime(int size) {
		FakeCluster cluster = new FakeCluster(size);
		LockOptions waitingOptions = LockOptions.builder().waitTime(Duration.ofSeconds(30)).build();
		Redlock first = cluster.client((builder) -> builder.random(new Random(1)));
		Redlock second = cluster.client((builder) -> builder.random(new Random(2)));
		for (int i = 0; i < size; i++) {
			cluster.node(i).latency(ms(1 + i), ms(1));
		}
		CompletableFuture<LockHandle> one = first.acquireAsync(List.of("a"),
				waitingOptions.withTtl(Duration.ofMinutes(5)));
		CompletableFuture<LockHandle> two = second.acquireAsync(List.of("a"),
				waitingOptions.withTtl(Duration.ofMinutes(5)));
		cluster.time().advance(Duration.ofSeconds(3));
		assertThat(one.isDone() ^ two.isDone()).as("exactly one has won").isTrue();
		cluster.time().advance(Duration.ofSeconds(30));
		assertThat(one.isCompletedExceptionally() ^ two.isCompletedExceptionally()).isTrue();
	}

	@Test
	void quorumIsBasedOnConfiguredNodesRatherThanAvailableNodes() {
		FakeCluster cluster = new FakeCluster(5);
		for (int i = 0; i < 3; i++) {
			cluster.node(i).refuse(true);
		}
		Redlock redlock = cluster.client();
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		assertThat(error.getReason()).isEqualTo(Reason.NO_QUORUM);
		assertThat(error.getAttempts().get(0).quorum()).isEqualTo(3);
		assertThat(error.getAttempts().get(0).nodeCount()).isEqualTo(5);
	}

	@Test
	void usesNodeThatRecoversAfterBeingUnavailableAtStartup() {
		FakeCluster cluster = new FakeCluster(3);
		cluster.node(0).refuse(true);
		cluster.node(1).refuse(true);
		Redlock redlock = cluster.client();
		assertThat(failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL))).getReason()).isEqualTo(Reason.NO_QUORUM);
		cluster.node(0).refuse(false);
		cluster.time().advance(Duration.ofSeconds(3));
		assertThat(redlock.acquire("a", NO_WAIT.withTtl(TTL)).isValid()).isTrue();
	}

	@Test
	void zeroWaitTimeMakesSingleAttempt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		assertThat(error.getAttempts()).hasSize(1);
		assertThat(cluster.time().elapsed()).isZero();
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(cluster.time().elapsed()).isZero();
	}

	@Test
	void waitTimeTakesPrecedenceOverRetryCount() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(10)).retryCount(1).build();
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", options.withTtl(TTL)));
		assertThat(error.getReason()).isEqualTo(Reason.HELD);
		assertThat(acquireRequests(cluster)).isGreaterThan(30);
		assertThat(cluster.time().elapsed()).isEqualTo(Duration.ofSeconds(10));
	}

	@Test
	void maximumWaitTimeAndJitterDoNotOverflow() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofMinutes(5)));
		LockOptions options = LockOptions.builder()
			.waitTime(Duration.ofMillis(Long.MAX_VALUE))
			.retryJitter(Duration.ofMillis(Long.MAX_VALUE))
			.build();
		assertThat(redlock.acquire("a", options.withTtl(TTL)).isValid()).isTrue();
	}

	@Test
	void retryDelayIsNotShortenedWhenResourceHasNoHolder() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.fence("a", FencingTokenGenerator.MAX_TOKEN));
		failure(() -> redlock.acquire("a", TTL));
		assertThat(cluster.time().elapsed()).isGreaterThanOrEqualTo(ms(300));
	}

	@Test
	void defaultWaitTimeTakesPrecedenceOverPerCallRetryCount() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client(
				(builder) -> builder.defaultOptions(LockOptions.builder().waitTime(Duration.ofSeconds(10)).build()));
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		LockOptions options = LockOptions.builder().retryCount(2).build();
		failure(() -> redlock.acquire("a", options.withTtl(TTL)));
		assertThat(acquireRequests(cluster)).isGreaterThan(30);
		assertThat(cluster.time().elapsed()).isEqualTo(Duration.ofSeconds(10));
	}

	@Test
	void unlimitedRetriesContinueUntilResourceIsFree() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofMinutes(5)));
		LockHandle lock = redlock.acquire("a", LockOptions.builder().ttl(TTL).retryCount(-1).build());
		assertThat(cluster.time().elapsed()).isBetween(Duration.ofMinutes(5), Duration.ofMinutes(5).plusMillis(300));
		assertThat(lock.attempts()).as("bounded attempt history").hasSize(6);
	}

	@ParameterizedTest
	@ValueSource(strings = { "\ud800", "a\udc00", "\ud800x", "\ud800\ud800", "fence:{1}" })
	void rejectsResourceNamesThatCouldCollideWithOtherKeys(String name) {
		Redlock redlock = new FakeCluster(1).client();
		assertThatIllegalArgumentException().isThrownBy(() -> redlock.acquire(name, TTL))
			.withMessageContaining("resources");
		assertThat(redlock.acquire("\ud83d\udcb0" + "x", TTL).isValid()).isTrue();
	}

	@Test
	void supportsZeroRetryDelayAndJitter() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", ms(20)));
		LockOptions noDelay = LockOptions.builder()
			.retryCount(100)
			.retryDelay(Duration.ZERO)
			.retryJitter(Duration.ZERO)
			.build();
		LockHandle lock = redlock.acquire("a", noDelay.withTtl(TTL));
		assertThat(cluster.time().elapsed()).isEqualTo(ms(21));
		assertThat(acquireRequests(cluster)).isEqualTo(22);
	}

	@Test
	void retryDelaysStayWithinJitterRange() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		LockOptions options = LockOptions.builder().retryCount(200).build();
		failure(() -> redlock.acquire("a", options.withTtl(TTL)));
		assertThat(cluster.time().elapsed()).isBetween(ms(200 * 100), ms(200 * 300));
		assertThat(cluster.time().elapsed()).isNotEqualTo(ms(200 * 200));
	}

	@Test
	void retriesAsSoonAsHolderTtlExpires() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		// The lock is available once the keys on two of the three nodes expire, so the
		// long TTL on the third node is irrelevant.
		cluster.node(0).hold("a", "other-client", ms(40));
		cluster.node(1).hold("a", "other-client", ms(30));
		cluster.node(2).hold("a", "other-client", HOUR);
		redlock.acquire("a", TTL);
		assertThat(cluster.time().elapsed()).isEqualTo(ms(41));
	}

	@Test
	void rejectsInvalidTtl() {
		Redlock redlock = new FakeCluster(3).client();
		for (Duration ttl : List.of(Duration.ZERO, ms(-1), Duration.ofNanos(1), Duration.ofNanos(1_500_000), ms(2),
				Duration.ofDays(4000))) {
			assertThatIllegalArgumentException().as(MessageValues.format(ttl))
				.isThrownBy(() -> redlock.acquire("a", ttl))
				.withMessageContaining("ttl")
				.withMessageContaining(MessageValues.format(ttl));
			assertThatIllegalArgumentException().isThrownBy(() -> redlock.acquireAsync("a", ttl));
		}
	}

	@Test
	void rejectsInvalidResourcesAndNullArguments() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		List<String> withNull = new ArrayList<>();
		withNull.add(null);
		for (List<String> resources : List.of(List.<String>of(), List.of(""), List.of(" \t"), List.of("a", ""),
				withNull)) {
			assertThatIllegalArgumentException().isThrownBy(() -> redlock.acquire(resources, LockOptions.defaults()))
				.withMessageContaining("resources");
		}
		assertThatIllegalArgumentException().isThrownBy(() -> redlock.acquire((String) null))
			.withMessageContaining("one of the resources = null is null or blank");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> redlock.tryAcquireAsync((String) null, LockOptions.defaults()));
		assertThatIllegalArgumentException().isThrownBy(() -> redlock.using((String) null, TTL, (lock) -> ""));
		assertThat(catchThrowable(() -> redlock.acquire("a", (LockOptions) null))).hasMessageContaining("options");
		assertThat(catchThrowable(() -> redlock.acquire("a", (Duration) null))).hasMessageContaining("ttl");
		assertThat(cluster.node(0).log()).containsExactly("probe");
	}

	@Test
	void exceptionDistinguishesContentionFromOutageAndListsNodeResults() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).hold("a", "other-client", ms(4200));
		cluster.node(1).hold("a", "other-client", ms(4200));
		cluster.node(2)
			.failWith(FailureReason.UNHEALTHY,
					new IllegalStateException("LOADING Redis is loading the dataset in memory"));
		LockNotAcquiredException held = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		cluster.time().advance(ms(1));
		assertThat(held.getReason()).isEqualTo(Reason.HELD);
		assertThat(held).isInstanceOf(LockContentionException.class).hasMessageContaining("[a]");
		assertThat(held.getAttempts().toString()).contains("node1 HELD (4200ms left)");
		assertThat(held.getAttempts()).singleElement()
			.extracting(LockAttempt::results)
			.asInstanceOf(InstanceOfAssertFactories.list(NodeResult.class))
			.hasSizeGreaterThanOrEqualTo(2);
		cluster.node(1)
			.failWith(FailureReason.UNHEALTHY,
					new IllegalStateException("LOADING Redis is loading the dataset in memory"));
		LockNotAcquiredException outage = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		assertThat(outage.getReason()).isEqualTo(Reason.NO_QUORUM);
		assertThat(outage).isInstanceOf(NoQuorumException.class)
			.hasMessageContaining("no quorum")
			.hasRootCauseMessage("LOADING Redis is loading the dataset in memory");
	}

	@Test
	void noQuorumIsReportedWithinTheWaitTime() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).freeze();
		cluster.node(1).freeze();
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", options.withTtl(TTL)));
		assertThat(error.getReason()).isEqualTo(Reason.NO_QUORUM);
		assertThat(cluster.time().elapsed()).isBetween(Duration.ofSeconds(2), ms(2200));
	}

	@Test
	void interruptAbortsWaitAndLeavesNoKeysOrTimers() {
		FakeCluster cluster = new FakeCluster(3);
		Recorder recorder = new Recorder();
		Redlock redlock = cluster.client((builder) -> builder.listener(recorder));
		cluster.node(1).hold("a", "other-client", HOUR);
		cluster.node(2).hold("a", "other-client", HOUR);
		cluster.time().schedule(ms(500).toNanos(), () -> Thread.currentThread().interrupt());
		LockOptions options = LockOptions.builder().retryCount(-1).autoExtend(true).build();
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", options.withTtl(TTL)));
		assertThat(error.getReason()).isEqualTo(Reason.INTERRUPTED);
		assertThat(Thread.interrupted()).as("interrupt flag").isTrue();
		cluster.time().advance(ms(1));
		assertThat(cluster.node(0).valueOf("a")).isNull();
		cluster.clearLogs();
		cluster.time().advance(Duration.ofMinutes(1));
		assertThat(cluster.node(0).log()).as("requests after the interrupt").isEmpty();
		assertThat(cluster.time().scheduled()).isZero();
		assertThat(recorder.events()).containsExactly("acquireFailed [a] INTERRUPTED");
	}

	@Test
	void tryAcquireCompletesAndPreservesInterruptFlag() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.latency(ms(10), ms(10)));
		Thread.currentThread().interrupt();
		assertThat(redlock.tryAcquire("a")).isPresent();
		assertThat(Thread.interrupted()).as("interrupt flag").isTrue();
		cluster.time().schedule(ms(5).toNanos(), () -> Thread.currentThread().interrupt());
		assertThat(redlock.tryAcquire("a")).isEmpty();
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void tryAcquireWaitsOnlyWithExplicitWaitTime() {
		FakeCluster cluster = new FakeCluster(3);
		LockOptions waitingOptions = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
		Redlock redlock = cluster.client((builder) -> builder.defaultOptions(waitingOptions));
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofSeconds(3)));
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(cluster.time().elapsed()).isZero();
		assertThat(redlock.tryAcquire(List.of("a"), waitingOptions.withTtl(TTL))).isEmpty();
		assertThat(cluster.time().elapsed()).isBetween(Duration.ofSeconds(2), ms(2200));
		assertThat(redlock.tryAcquire(List.of("a"), waitingOptions.withTtl(TTL))).isPresent();
	}

	@Test
	void uninterruptibleAcquireKeepsWaitingAfterInterrupt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofSeconds(3)));
		cluster.time().schedule(ms(500).toNanos(), () -> Thread.currentThread().interrupt());
		LockOptions options = LockOptions.builder().waitTime(HOUR).interruptible(false).build();
		assertThat(redlock.acquire("a", options.withTtl(TTL)).isValid()).isTrue();
		assertThat(Thread.interrupted()).as("interrupt flag").isTrue();
	}

	@Test
	void singleAttemptWaitsBrieflyOnlyIfTheVoteIsSplit() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).hold("b", "other-client", HOUR);
		cluster.node(1).hold("b", "other-client", HOUR);
		assertThat(redlock.tryAcquire("b", LockOptions.defaults().withTtl(TTL))).as("the holder has a bare quorum")
			.isEmpty();
		assertThat(cluster.time().elapsed()).isZero();
		cluster.node(0).hold("a", "other-client", ms(5));
		cluster.node(1).hold("a", "third-client", ms(5));
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isPresent();
		assertThat(cluster.node(2).valueOf("b")).isNull();
	}

	@Test
	void interruptDuringRequestReleasesGrantedKeys() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.latency(ms(10), ms(10)));
		cluster.time().schedule(ms(5).toNanos(), () -> Thread.currentThread().interrupt());
		assertThat(failure(() -> redlock.acquire("a", TTL)).getReason()).isEqualTo(Reason.INTERRUPTED);
		Thread.interrupted();
		cluster.time().advance(ms(30));
		assertThat(cluster.node(0).log()).containsExactly("probe", "acquire [a]", "release [a]");
		assertThat(cluster.holding("a")).isZero();
	}

	@Test
	void usesFullTtlAfterManyFailedAttempts() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofSeconds(3)));
		redlock.acquire("a", LockOptions.builder().ttl(TTL).retryCount(-1).build());
		assertThat(cluster.node(0).ttlOf("a")).isEqualTo(TTL);
	}

	@Test
	void everyAttemptUsesNewLockValue() {
		FakeCluster cluster = new FakeCluster(3);
		List<String> values = new ArrayList<>();
		LockValueGenerator source = new LockValueGenerator("", cluster.time());
		Redlock redlock = cluster.client((builder) -> builder.values(() -> {
			values.add(source.get());
			return values.get(values.size() - 1);
		}));
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		failure(() -> redlock.acquire("a", TTL));
		assertThat(values).hasSize(4).doesNotHaveDuplicates();
	}

	/**
	 * Each attempt must use its own lock value. Otherwise, resending the release of the
	 * first attempt would delete the key that the second attempt set.
	 */
	@Test
	void resentReleaseDoesNotAffectLaterAttempt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).loseReplies(true);
		cluster.node(1).hold("a", "other-client", ms(150));
		cluster.node(2).hold("a", "other-client", ms(150));
		cluster.time().schedule(ms(1).toNanos(), () -> cluster.node(0).loseReplies(false));
		LockHandle lock = redlock.acquire("a", TTL);
		cluster.time().advance(Duration.ofSeconds(3));
		assertThat(cluster.holding("a", lock.value())).isEqualTo(3);
	}

	@Test
	void acquiresMultipleResourcesAtomically() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		LockHandle lock = redlock.acquire(List.of("a", "b"), LockOptions.defaults().withTtl(TTL));
		assertThat(cluster.holding("a", lock.value())).isEqualTo(3);
		assertThat(cluster.holding("b", lock.value())).isEqualTo(3);
		assertThat(redlock.tryAcquire(List.of("c", "b"), LockOptions.defaults().withTtl(TTL))).isEmpty();
		cluster.time().advance(ms(1));
		assertThat(cluster.holding("c")).isZero();
		lock.release();
		assertThat(cluster.holding("a") + cluster.holding("b")).isZero();
	}

	@Test
	void ignoresDuplicateResources() {
		FakeCluster cluster = new FakeCluster(3);
		LockHandle lock = cluster.client().acquire(List.of("a", "b", "a"), LockOptions.defaults().withTtl(TTL));
		assertThat(lock.resources()).containsExactly("a", "b");
	}

	@Test
	void cancellingFutureStopsRetriesAndLeavesNoKeys() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(1).hold("a", "other-client", HOUR);
		cluster.node(2).hold("a", "other-client", HOUR);
		CompletableFuture<LockHandle> future = redlock.acquireAsync("a", TTL);
		cluster.time().advance(ms(250));
		future.cancel(false);
		cluster.time().advance(ms(1));
		assertThat(cluster.node(0).valueOf("a")).isNull();
		cluster.clearLogs();
		cluster.time().advance(Duration.ofMinutes(1));
		assertThat(cluster.node(0).log()).isEmpty();
	}

	@Test
	void futureThatTimesOutLeavesQueue() {
		FakeCluster cluster = new FakeCluster(1);
		cluster.node(0).hold("a", "other-client", HOUR);
		CompletableFuture<LockHandle> future = cluster.client().acquireAsync("a");
		cluster.time().advance(ms(1));
		assertThat(cluster.node(0).hasQueue("a")).isTrue();
		future.completeExceptionally(new TimeoutException());
		cluster.time().advance(ms(1));
		assertThat(cluster.node(0).hasQueue("a")).isFalse();
	}

	@Test
	void releasesLockGrantedAfterCallerCompletedFuture() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		CompletableFuture<LockHandle> future = redlock.acquireAsync("a", TTL);
		cluster.time().advance(Duration.ZERO);
		CompletableFuture<LockHandle> second = redlock.acquireAsync("b", TTL);
		second.completeExceptionally(new IllegalStateException("caller timed out"));
		cluster.time().advance(ms(1));
		assertThat(future).isCompleted();
		assertThat(cluster.holding("a")).isEqualTo(3);
		assertThat(cluster.holding("b")).isZero();
	}

	@Test
	void futureCompletesWithLockOrFailure() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		CompletableFuture<LockHandle> won = redlock.acquireAsync("a", TTL);
		cluster.time().advance(ms(1));
		assertThat(won).isCompletedWithValueMatching(LockHandle::isValid);
		CompletableFuture<Optional<LockHandle>> empty = redlock.tryAcquireAsync("a",
				LockOptions.defaults().withTtl(TTL));
		CompletableFuture<LockHandle> lost = redlock.acquireAsync("a", TTL);
		cluster.time().advance(Duration.ofSeconds(2));
		assertThat(empty).isCompletedWithValue(Optional.empty());
		assertThat(lost).isCompletedExceptionally();
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(lost::get)
			.withCauseInstanceOf(LockNotAcquiredException.class);
	}

	@Test
	void exceptionStackTraceIncludesCaller() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		assertThat(failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL))).getStackTrace())
			.anyMatch((frame) -> frame.getMethodName().contains("exceptionStackTraceIncludesCaller"));
	}

	@Test
	void closeAbortsWaitersAndRejectsNewAcquisitions() {
		FakeCluster cluster = new FakeCluster(3);
		DefaultRedlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		CompletableFuture<LockHandle> waiting = redlock.acquireAsync("a", TTL);
		redlock.close();
		redlock.close();
		cluster.time().advance(ms(1));
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(waiting::get)
			.withCauseInstanceOf(LockNotAcquiredException.class)
			.satisfies((ex) -> assertThat(((LockNotAcquiredException) ex.getCause()).getReason())
				.isEqualTo(Reason.CLOSED));
		assertThatExceptionOfType(IllegalStateException.class).isThrownBy(() -> redlock.acquire("b"))
			.withMessageContaining("closed");
	}

	/**
	 * The attempt history has a size limit so that callers that wait for days do not
	 * consume more and more memory.
	 */
	@Test
	void historyRetainsFirstAndMostRecentAttempts() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", ms(10_000)));
		LockOptions options = LockOptions.builder()
			.retryCount(19)
			.retryDelay(ms(50))
			.retryJitter(Duration.ZERO)
			.build();
		LockNotAcquiredException error = failure(() -> redlock.acquire("a", options.withTtl(TTL)));
		assertThat(error).hasMessageContaining("after 950ms");
		assertThat(error.getAttempts()).extracting((attempt) -> attempt.results().get(0).detail())
			.containsExactly("10000ms left", "9250ms left", "9200ms left", "9150ms left", "9100ms left", "9050ms left");
	}

	@Test
	void rejectedRequestIsNeitherContentionNorOutage() {
		FakeCluster cluster = new FakeCluster(1);
		Redlock redlock = cluster.client();
		cluster.node(0).failWith(FailureReason.REJECTED, new IllegalStateException("WRONGTYPE"));
		assertThat(failure(() -> redlock.acquire("a"))).isExactlyInstanceOf(LockNotAcquiredException.class)
			.hasFieldOrPropertyWithValue("reason", Reason.ERROR)
			.hasMessageContaining("node0: WRONGTYPE");
	}

	@Test
	void zeroRetryCountMakesSingleAttempt() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		LockOptions options = LockOptions.builder().retryCount(0).build();
		assertThat(failure(() -> redlock.acquire("a", options.withTtl(TTL))).getAttempts()).hasSize(1);
	}

	/**
	 * If too few nodes respond to form a quorum, retrying with a higher fencing token
	 * cannot succeed.
	 */
	@Test
	void staleTokenIsNotRetriedDuringOutage() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		cluster.node(0).fence("a", Long.MAX_VALUE >> 11);
		cluster.node(1).refuse(true);
		cluster.node(2).refuse(true);
		LockNotAcquiredException failure = failure(() -> redlock.acquire("a", NO_WAIT.withTtl(TTL)));
		assertThat(failure.getReason()).isEqualTo(Reason.NO_QUORUM);
		assertThat(failure.getAttempts()).hasSize(1);
	}

	@Test
	void nodeResultReportsLatency() {
		FakeCluster cluster = new FakeCluster(3);
		cluster.node(0).latency(ms(20), ms(10));
		LockHandle lock = cluster.client().acquire("a", TTL);
		cluster.time().advance(ms(100));
		assertThat(lock.attempts().get(0).results().get(0).latency()).isEqualTo(ms(30));
	}

	@Test
	void jitterIsAddedToRetryDelay() {
		LockSettings settings = LockFixtures.settings(LockOptions.builder().retryDelay(ms(200)).retryJitter(ms(100)));
		RandomGenerator random = new RandomGenerator() {
			@Override
			public long nextLong() {
				throw new AssertionError("Unexpected request for an unbounded random number");
			}

			@Override
			public long nextLong(long origin, long bound) {
				assertThat(origin).isEqualTo(-100_000_000);
				assertThat(bound).isEqualTo(100_000_001);
				return 70_000_000;
			}
		};
		assertThat(Backoff.jitteredDelayNanos(settings, random)).isEqualTo(270_000_000);
		assertThat(Backoff.jitteredDelayNanos(
				LockFixtures.settings(LockOptions.builder().retryDelay(ms(200)).retryJitter(Duration.ZERO)), random))
			.isEqualTo(200_000_000);
	}

	@Test
	void acquisitionFailsWhenRandomGeneratorThrows() {
		FakeCluster cluster = new FakeCluster(3);
		cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
		RandomGenerator random = mock(RandomGenerator.class);
		given(random.nextLong(anyLong(), anyLong())).willThrow(new IllegalStateException("generator failed"));
		DefaultRedlock redlock = cluster.client((builder) -> builder.random(random));
		assertThat(failure(() -> redlock.acquire("a", TTL))).hasMessageContaining("generator failed");
	}

	/**
	 * An {@link Error} during an acquisition must not cause the caller or
	 * {@code whenIdle()} to wait forever.
	 */
	@Test
	void acquisitionFailsWhenValueGeneratorThrowsError() {
		FakeCluster cluster = new FakeCluster(3);
		DefaultRedlock redlock = cluster.client((builder) -> builder.values(() -> {
			throw new StackOverflowError();
		}));
		assertThat(failure(() -> redlock.acquire("a", TTL))).hasCauseInstanceOf(StackOverflowError.class);
		CompletableFuture<Void> idle = redlock.active().whenIdle().toCompletableFuture();
		cluster.time().advance(ms(1));
		assertThat(idle).isCompleted();
	}

	@Test
	void asyncAcquisitionsOfSameClientExcludeEachOther() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		LockOptions once = LockOptions.builder().retryCount(0).build();
		CompletableFuture<LockHandle> first = redlock.acquireAsync(List.of("a"), once.withTtl(TTL));
		CompletableFuture<LockHandle> second = redlock.acquireAsync(List.of("a"), once.withTtl(TTL));
		cluster.time().advance(Duration.ofSeconds(1));
		assertThat(first).isCompleted();
		assertThat(second).isCompletedExceptionally();
		assertThat(first.join().isValid()).isTrue();
		assertThat(cluster.holding("a", first.join().value())).isEqualTo(3);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void tryAcquireRetriesSplitVoteWhenOnlySlowestNodeGrantsLock(int slow) {
		FakeCluster cluster = new FakeCluster(3);
		DefaultRedlock redlock = cluster.client();
		cluster.node(slow).latency(Duration.ZERO, ms(30));
		cluster.nodes().forEach((node) -> node.hold("a", "competitor on " + node.name(), ms(20)));
		cluster.node(slow).delete("a");
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isPresent();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockOptions;
import io.github.redlock.support.FuzzInput;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that every {@link LockNode} implementation must pass. Running the same tests
 * against the simulated nodes and against real Redis servers verifies that the simulated
 * nodes behave like Redis.
 */
public abstract class LockNodeContract {

	protected static final Duration TTL = Duration.ofSeconds(60);

	private static final Duration TOLERANCE = Duration.ofSeconds(2);

	/** Return the node under test, which is initially empty. */
	protected abstract LockNode node();

	protected abstract Vote await(CompletionStage<Vote> vote);

	/** Set a lock key directly, as another client would. */
	protected abstract void hold(String resource, String value, Duration ttl);

	/** Delete a lock key directly. */
	protected abstract void delete(String resource);

	/** Return the value of a lock key, or {@code null} if it does not exist. */
	protected abstract String valueOf(String resource);

	protected abstract Duration ttlOf(String resource);

	/** Return the fencing counter of a resource, or 0 if it does not exist. */
	protected abstract long fencingCounterOf(String resource);

	protected abstract void deleteFencingCounter(String resource);

	private static LockRequest request(String value, long token, String... resources) {
		return new LockRequest(List.of(resources), value, TTL, token);
	}

	private Vote acquire(LockRequest request) {
		return await(Votes.ask(node(), LockCommand.ACQUIRE, request));
	}

	private Vote extend(LockRequest request) {
		return await(Votes.ask(node(), LockCommand.EXTEND, request));
	}

	private Vote repair(LockRequest request) {
		return await(Votes.ask(node(), LockCommand.REPAIR, request));
	}

	private Vote release(LockRequest request) {
		return await(Votes.ask(node(), LockCommand.RELEASE, request));
	}

	private static void assertHeld(Vote vote, Duration remaining) {
		assertThat(vote).isInstanceOf(Vote.Held.class);
		assertThat(((Vote.Held) vote).remaining()).isBetween(remaining.minus(TOLERANCE), remaining);
	}

	@Test
	void respondsToProbeWithGrantedVote() {
		assertThat(await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void grantsFreeResource() {
		assertThat(acquire(request("v1", 100, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isEqualTo("v1");
		assertThat(ttlOf("a")).isBetween(TTL.minus(TOLERANCE), TTL);
		assertThat(fencingCounterOf("a")).isEqualTo(100);
	}

	@Test
	void rejectsHeldResourceAndReportsRemainingTtl() {
		hold("a", "other-client", Duration.ofSeconds(30));
		assertHeld(acquire(request("v1", 100, "a")), Duration.ofSeconds(30));
		assertThat(valueOf("a")).isEqualTo("other-client");
		assertThat(fencingCounterOf("a")).isZero();
	}

	@Test
	void reportsLongestRemainingTtlOfHeldResources() {
		hold("a", "other-client", Duration.ofSeconds(10));
		hold("b", "other-client", Duration.ofSeconds(40));
		assertHeld(acquire(request("v1", 100, "a", "b", "c")), Duration.ofSeconds(40));
	}

	@Test
	void locksMultipleResourcesAtomically() {
		assertThat(acquire(request("v1", 100, "a", "b"))).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isEqualTo("v1");
		assertThat(valueOf("b")).isEqualTo("v1");
		assertThat(acquire(request("v2", 200, "c", "b"))).isInstanceOf(Vote.Held.class);
		assertThat(valueOf("c")).isNull();
		assertThat(fencingCounterOf("c")).isZero();
	}

	@Test
	void repeatedRequestIsNotBlockedByItsOwnKeys() {
		LockRequest request = request("v1", 100, "a", "b");
		assertThat(acquire(request)).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(request)).isInstanceOfAny(Vote.Granted.class, Vote.Stale.class);
		assertThat(valueOf("a")).isEqualTo("v1");
		assertThat(fencingCounterOf("a")).isEqualTo(100);
	}

	@Test
	void tokenIsStaleUnlessAboveFencingCounter() {
		acquire(request("v1", 100, "a"));
		release(request("v1", 100, "a"));
		assertThat(acquire(request("v2", 100, "a"))).isEqualTo(new Vote.Stale(100));
		assertThat(acquire(request("v2", 99, "a"))).isEqualTo(new Vote.Stale(100));
		assertThat(acquire(request("v2", 100, "a"))).as("repeated").isEqualTo(new Vote.Stale(100));
		assertThat(acquire(request("v2", 101, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(fencingCounterOf("a")).isEqualTo(101);
	}

	@Test
	void staleVoteReportsHighestFencingCounter() {
		acquire(request("v1", 100, "a"));
		release(request("v1", 100, "a"));
		acquire(request("v2", 300, "b"));
		release(request("v2", 300, "b"));
		assertThat(acquire(request("v3", 200, "a", "b", "c"))).isEqualTo(new Vote.Stale(300));
		assertThat(List.of(fencingCounterOf("a"), fencingCounterOf("b"))).containsExactly(100L, 300L);
		release(request("v3", 200, "a", "b", "c"));
		assertThat(valueOf("a")).isNull();
		assertThat(valueOf("c")).isNull();
	}

	/** Resources with the same hash tag share a fencing counter. */
	@Test
	void locksResourcesThatShareFencingCounter() {
		LockRequest both = request("v1", 100, "{x}a", "{x}b");
		assertThat(acquire(both)).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(both)).as("repeated").isInstanceOfAny(Vote.Granted.class, Vote.Stale.class);
		assertThat(fencingCounterOf("{x}a")).isEqualTo(100);
		assertThat(extend(both)).isInstanceOf(Vote.Granted.class);
		assertThat(release(both)).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(request("v3", 300, "{x}b"))).isInstanceOf(Vote.Granted.class);
		assertThat(extend(request("v3", 300, "{x}b"))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void heldVoteTakesPrecedenceOverStaleVote() {
		acquire(request("v1", 100, "a"));
		assertHeld(acquire(request("v2", 50, "a")), TTL);
	}

	@Test
	void largestTokenIsStoredExactly() {
		long token = (1L << 53) - 1;
		assertThat(acquire(request("v1", token, "a"))).isInstanceOf(Vote.Granted.class);
		release(request("v1", token, "a"));
		assertThat(acquire(request("v2", token - 1, "a"))).isEqualTo(new Vote.Stale(token));
		assertThat(fencingCounterOf("a")).isEqualTo(token);
	}

	@Test
	void requestWithoutTokenIgnoresFencingCounters() {
		acquire(request("v1", 100, "a"));
		release(request("v1", 100, "a"));
		assertThat(acquire(request("v2", LockRequest.NO_TOKEN, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(fencingCounterOf("a")).isEqualTo(100);
		assertThat(extend(request("v2", LockRequest.NO_TOKEN, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(repair(request("v2", LockRequest.NO_TOKEN, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(fencingCounterOf("a")).isEqualTo(100);
		acquire(request("v3", LockRequest.NO_TOKEN, "b"));
		assertThat(fencingCounterOf("b")).isZero();
	}

	@ParameterizedTest
	@EnumSource
	void extendsKeysHeldByCaller(RequestKind kind) {
		LockRequest request = kind.request(1, TTL);
		acquire(request.withTtl(Duration.ofSeconds(5)));
		assertThat(extend(request)).isInstanceOf(Vote.Granted.class);
		assertLockedFor(request, TTL);
	}

	private void assertLockedFor(LockRequest request, Duration remaining) {
		request.resources().forEach((resource) -> assertHeld(acquire(request("writer", 900, resource)), remaining));
	}

	@Test
	void locksArbitraryResourceNames() {
		AtomicLong tokens = new AtomicLong();
		FuzzInput.forSeeds(200, (input) -> {
			// Use a single resource, because a cluster can lock multiple resources
			// together only if they are in the same hash slot.
			LockRequest request = request("v1", tokens.addAndGet(1000), input.text() + "x");
			assertThat(acquire(request)).isInstanceOf(Vote.Granted.class);
			assertThat(acquire(new LockRequest(request.resources(), "v2", TTL, 200))).isInstanceOf(Vote.Held.class);
			assertThat(extend(request)).isInstanceOf(Vote.Granted.class);
			assertThat(release(request)).isInstanceOf(Vote.Granted.class);
			assertThat(release(request)).isInstanceOf(Vote.Missing.class);

		});
	}

	@Test
	void locksOneMegabyteResourceName() {
		LockRequest request = request("v1", 100, "x".repeat(1 << 20));
		assertThat(acquire(request)).isInstanceOf(Vote.Granted.class);
		assertThat(release(request)).isInstanceOf(Vote.Granted.class);
	}

	@ParameterizedTest
	@EnumSource
	void ttlIsNeverShortened(RequestKind kind) {
		LockRequest shorter = kind.request(1, Duration.ofSeconds(20));
		acquire(shorter.withTtl(TTL));
		assertThat(extend(shorter)).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(shorter)).isInstanceOfAny(Vote.Granted.class, Vote.Stale.class);
		assertThat(repair(shorter)).isInstanceOf(Vote.Granted.class);
		assertLockedFor(shorter, TTL);
	}

	@ParameterizedTest
	@EnumSource(names = { "READ", "PERMIT" })
	void holderDoesNotShortenLockOfAnotherHolder(RequestKind kind) {
		LockRequest other = kind.request(1, TTL);
		acquire(other);
		for (LockCommand command : List.of(LockCommand.ACQUIRE, LockCommand.EXTEND, LockCommand.REPAIR,
				LockCommand.RELEASE_LATER, LockCommand.RELEASE)) {
			assertThat(await(Votes.ask(node(), command, kind.request(2, Duration.ofSeconds(20)))))
				.isInstanceOf(Vote.Granted.class);
			assertLockedFor(other, TTL);
		}
	}

	/** Each kind of request, with each of its resources. */
	protected static Stream<Arguments> eachResource() {
		return Stream.of(RequestKind.values())
			.flatMap((
					kind) -> kind.request(1, TTL).resources().stream().map((resource) -> Arguments.of(kind, resource)));
	}

	@ParameterizedTest
	@MethodSource("eachResource")
	void extensionAndReleaseReportAnyMissingKey(RequestKind kind, String missing) {
		LockRequest request = kind.request(1, TTL);
		acquire(request.withTtl(Duration.ofSeconds(20)));
		delete(missing);
		assertThat(extend(request)).isInstanceOf(Vote.Missing.class);
		assertThat(valueOf(missing)).isNull();
		assertThat(request.resources()).allMatch((resource) -> ttlOf(resource).toSeconds() <= 20);
		assertThat(release(request)).isInstanceOf(Vote.Missing.class);
		assertThat(request.resources()).allMatch((resource) -> valueOf(resource) == null);
	}

	@ParameterizedTest
	@MethodSource("eachResource")
	void noRequestChangesKeyOfAnotherClient(RequestKind kind, String taken) {
		LockRequest request = kind.request(1, TTL);
		acquire(request.withTtl(Duration.ofSeconds(20)));
		delete(taken);
		hold(taken, "other-client", Duration.ofSeconds(30));
		List.of(extend(request), repair(request), acquire(request))
			.forEach((vote) -> assertHeld(vote, Duration.ofSeconds(30)));
		assertThat(request.resources()).allMatch((resource) -> ttlOf(resource).toSeconds() <= 30);
		for (LockCommand command : List.of(LockCommand.RELEASE_LATER, LockCommand.ROLLBACK, LockCommand.RELEASE)) {
			assertThat(await(Votes.ask(node(), command, request))).isInstanceOf(Vote.Missing.class);
		}
		assertThat(valueOf(taken)).isEqualTo("other-client");
		assertThat(ttlOf(taken)).isLessThanOrEqualTo(Duration.ofSeconds(30));
	}

	@Test
	void heldVoteTakesPrecedenceOverMissingVote() {
		hold("b", "other-client", Duration.ofSeconds(30));
		assertThat(extend(request("v1", 100, "a", "b"))).isInstanceOf(Vote.Held.class);
	}

	@Test
	void extensionRestoresDeletedFencingCounter() {
		acquire(request("v1", 100, "a"));
		deleteFencingCounter("a");
		assertThat(extend(request("v1", 100, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(fencingCounterOf("a")).isEqualTo(100);
	}

	@Test
	void extensionDoesNotLowerFencingCounter() {
		acquire(request("v1", 200, "a"));
		assertThat(extend(request("v1", 100, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(fencingCounterOf("a")).isEqualTo(200);
	}

	@Test
	void repairCreatesMissingKeys() {
		acquire(request("v1", 100, "a"));
		assertThat(repair(request("v1", 100, "a", "b"))).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isEqualTo("v1");
		assertThat(valueOf("b")).isEqualTo("v1");
		assertThat(ttlOf("b")).isBetween(TTL.minus(TOLERANCE), TTL);
		assertThat(fencingCounterOf("b")).isEqualTo(100);
	}

	/**
	 * A repair request restores a missing key. The request can carry an outdated TTL,
	 * because the lock may have been extended after the request was created.
	 */
	@Test
	void repairDoesNotShortenTtlOfExistingKey() {
		acquire(request("v1", 100, "a"));
		assertThat(repair(request("v1", 100, "a", "b").withTtl(Duration.ofSeconds(1))))
			.isInstanceOf(Vote.Granted.class);
		assertThat(ttlOf("a")).isBetween(TTL.minus(TOLERANCE), TTL);
		assertThat(ttlOf("b")).isLessThanOrEqualTo(Duration.ofSeconds(1));
	}

	@Test
	void repairDoesNotOverwriteKeyOfAnotherClient() {
		hold("b", "other-client", Duration.ofSeconds(30));
		assertThat(repair(request("v1", 100, "a", "b"))).isInstanceOf(Vote.Held.class);
		assertThat(valueOf("a")).isNull();
		assertThat(valueOf("b")).isEqualTo("other-client");
	}

	@Test
	void repairSucceedsWithoutLoweringFencingCounter() {
		acquire(request("v0", 500, "a"));
		release(request("v0", 500, "a"));
		assertThat(repair(request("v1", 100, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isEqualTo("v1");
		assertThat(fencingCounterOf("a")).isEqualTo(500);
	}

	@Test
	void repairRaisesLowerFencingCounter() {
		acquire(request("v0", 50, "a"));
		release(request("v0", 50, "a"));
		repair(request("v1", 100, "a"));
		assertThat(fencingCounterOf("a")).isEqualTo(100);
	}

	@Test
	void releaseDeletesKeysAndKeepsFencingCounter() {
		acquire(request("v1", 100, "a", "b"));
		assertThat(release(request("v1", 100, "a", "b"))).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isNull();
		assertThat(valueOf("b")).isNull();
		assertThat(fencingCounterOf("a")).isEqualTo(100);
	}

	@ParameterizedTest
	@EnumSource
	void delayedReleaseSetsRequestedTtl(RequestKind kind) {
		LockRequest request = kind.request(1, TTL);
		acquire(request);
		for (Duration delay : List.of(Duration.ofSeconds(5), Duration.ofHours(2))) {
			assertThat(await(Votes.ask(node(), LockCommand.RELEASE_LATER, request.withTtl(delay))))
				.isInstanceOf(Vote.Granted.class);
			assertLockedFor(request, delay);
		}
		assertThat(fencingCounterOf("a")).isEqualTo(request.token());
	}

	@Test
	void delayedReleaseChangesOnlyKeysHeldByCaller() {
		acquire(request("v1", 100, "a", "b"));
		delete("a");
		hold("a", "other-client", Duration.ofSeconds(30));
		assertThat(await(Votes.ask(node(), LockCommand.RELEASE_LATER,
				request("v1", 100, "a", "b").withTtl(Duration.ofSeconds(5)))))
			.isInstanceOf(Vote.Missing.class);
		assertThat(ttlOf("a")).isGreaterThan(Duration.ofSeconds(27));
		assertThat(ttlOf("b")).isLessThanOrEqualTo(Duration.ofSeconds(5));
		delete("b");
		assertThat(await(Votes.ask(node(), LockCommand.RELEASE_LATER, request("v1", 100, "b"))))
			.isInstanceOf(Vote.Missing.class);
		assertThat(valueOf("b")).isNull();
	}

	@Test
	void releaseOfFreeResourceReportsMissing() {
		assertThat(release(request("v1", 100, "a"))).isInstanceOf(Vote.Missing.class);
	}

	@Test
	void reservesTokenRangeOnlyIfItStartsAboveFencingCounter() {
		LockRequest block = request("v1", 116, "a").withTokens(116, 16);
		assertThat(block.firstToken()).isEqualTo(101);
		assertThat(acquire(block)).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(block)).as("repeated").isInstanceOfAny(Vote.Granted.class, Vote.Stale.class);
		assertThat(fencingCounterOf("a")).isEqualTo(116);
		release(block);
		assertThat(acquire(request("v2", 131, "a").withTokens(131, 16))).isEqualTo(new Vote.Stale(116));
		assertThat(acquire(request("v2", 132, "a").withTokens(132, 16))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void rollbackDeletesTheKeys() {
		acquire(request("v1", 100, "a"));
		assertThat(await(Votes.ask(node(), LockCommand.ROLLBACK, request("v1", 100, "a"))))
			.isEqualTo(Vote.Granted.INSTANCE);
		assertThat(await(Votes.ask(node(), LockCommand.ROLLBACK, request("v1", 100, "a"))))
			.isInstanceOf(Vote.Missing.class);
		assertThat(valueOf("a")).isNull();
	}

	@Test
	void keepsProcessingRequestsAfterCallbackThrows() {
		LockRequest request = request("v1", 100, "a");
		try {
			node().send(new LockMessage(LockCommand.ACQUIRE, request), (vote) -> {
				throw new IllegalStateException("simulated");
			});
		}
		catch (IllegalStateException ex) {
			// A node that runs callbacks synchronously may propagate the callback's
			// exception to the caller.
		}
		assertThat(release(request)).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void executesRequestsInOrder() {
		CompletionStage<Vote> last = null;
		for (int i = 0; i < 500; i++) {
			LockRequest request = request("v" + i, 1000 + i, "a");
			Votes.ask(node(), LockCommand.ACQUIRE, request);
			last = Votes.ask(node(), LockCommand.RELEASE, request);
		}
		assertThat(await(last)).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isNull();
		assertThat(fencingCounterOf("a")).isEqualTo(1499);
	}

	private static LockRequest permit(String value, int index, int permits) {
		return new LockRequest(List.of("a"), value, TTL, LockRequest.NO_TOKEN, 1, permits, index, null);
	}

	private static Vote taken(int... indexes) {
		return new Vote.Taken(
				IntStream.of(indexes).mapToObj(BigInteger.ONE::shiftLeft).reduce(BigInteger.ZERO, BigInteger::or), 0);
	}

	@Test
	void eachPermitHasOneHolder() {
		assertThat(acquire(permit("v1", 1, 2))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(permit("v1", 1, 2))).as("repeated").isInstanceOfAny(Vote.Granted.class, Vote.Stale.class);
		assertThat(acquire(permit("v2", 1, 2))).isEqualTo(taken(1));
		assertThat(acquire(permit("v2", 2, 2))).isInstanceOf(Vote.Granted.class);
		assertHeld(acquire(permit("v3", 1, 2)), TTL);
		assertThat(acquire(permit("v3", 1, 3))).as("caller with a higher permit limit").isEqualTo(taken(1, 2));
		assertThat(release(permit("v1", 1, 2))).isInstanceOf(Vote.Granted.class);
		assertThat(release(permit("v1", 1, 2))).isInstanceOf(Vote.Missing.class);
		assertThat(extend(permit("v1", 1, 2))).isInstanceOf(Vote.Missing.class);
		assertThat(extend(permit("v2", 2, 2))).isInstanceOf(Vote.Granted.class);
		assertThat(repair(permit("v3", 1, 2))).isInstanceOf(Vote.Granted.class);
		assertThat(repair(permit("v1", 1, 2))).isNotInstanceOf(Vote.Granted.class);
		assertThat(extend(permit("v3", 1, 2))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void readersAndWritersExcludeEachOther() {
		for (int i = 1; i <= 5; i++) {
			assertThat(acquire(permit("v" + i, 0, LockRequest.SHARED))).isInstanceOf(Vote.Granted.class);
		}
		assertHeld(acquire(request("writer", 100, "a")), TTL.plusMillis(100));
		assertThat(extend(request("writer", 100, "a"))).isInstanceOf(Vote.Held.class);
		assertThat(repair(request("writer", 100, "a"))).isInstanceOf(Vote.Held.class);
		assertThat(release(request("writer", 100, "a"))).isInstanceOf(Vote.Missing.class);
		for (int i = 1; i <= 5; i++) {
			assertThat(release(permit("v" + i, 0, LockRequest.SHARED))).isInstanceOf(Vote.Granted.class);
		}
		assertThat(acquire(request("writer", 101, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(permit("v1", 0, LockRequest.SHARED))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(permit("v1", 1, 2))).isInstanceOf(Vote.Held.class);
		assertThat(extend(permit("v1", 1, 2))).isInstanceOf(Vote.Held.class);
		assertThat(release(permit("v1", 1, 2))).isInstanceOf(Vote.Missing.class);
		assertThat(valueOf("a")).isEqualTo("writer");
	}

	@Test
	void delayedReleaseKeepsPermitTaken() {
		acquire(permit("v1", 1, 2));
		acquire(permit("v2", 2, 2));
		assertThat(
				await(Votes.ask(node(), LockCommand.RELEASE_LATER, permit("v1", 1, 2).withTtl(Duration.ofSeconds(20)))))
			.isInstanceOf(Vote.Granted.class);
		assertHeld(acquire(permit("v3", 2, 2)), Duration.ofSeconds(20));
	}

	@ParameterizedTest
	@CsvSource({ "ACQUIRE,a", "ACQUIRE,a b", "EXTEND,a", "EXTEND,a b", "REPAIR,a", "REPAIR,a b" })
	void raisesFencingCounterOfEachResourceToLastReservedToken(LockCommand command, String resources) {
		LockRequest request = request("v1", 100, resources.split(" "));
		acquire(request);
		assertThat(await(Votes.ask(node(), command, request.withTokens(200, 16)))).isInstanceOf(Vote.Granted.class);
		assertThat(request.resources()).allMatch((resource) -> fencingCounterOf(resource) == 200);
	}

	@Test
	void permitBitmapCoversAllIndexes() {
		int permits = LockOptions.MAX_PERMITS;
		int[] indexes = { 7, permits, 8, 1, 2, 3, 4, 5, 6, 4711 };
		IntStream.of(indexes).forEach((index) -> acquire(permit("v" + index, index, permits)));
		assertThat(acquire(permit("other", 8, permits))).isEqualTo(taken(indexes));
		release(permit("v" + permits, permits, permits));
		assertThat(acquire(permit("other", permits, permits))).isInstanceOf(Vote.Granted.class);
	}

	private static LockRequest waiter(long ticket, int permits, int index, String... resources) {
		return new LockRequest(List.of(resources), "w" + ticket, TTL, LockRequest.NO_TOKEN, 1, permits, index,
				new Ticket(ticket, "client", permits, TTL));
	}

	private static LockRequest writer(long ticket) {
		return waiter(ticket, 1, 0, "a");
	}

	private static LockRequest reader(long ticket) {
		return waiter(ticket, LockRequest.SHARED, 0, "a");
	}

	/**
	 * Add the waiters to the queue while another client holds the resource, and then
	 * delete that client's lock.
	 */
	private void enqueue(LockRequest... waiters) {
		hold("a", "other-client", TTL);
		for (LockRequest waiter : waiters) {
			assertThat(acquire(waiter)).isInstanceOf(Vote.Held.class);
		}
		delete("a");
	}

	@ParameterizedTest
	@CsvSource({ "32, false", "33, true" })
	void onlyLargeWaiterIsOvertakenBehindItsFirstBusyResource(int size, boolean overtaken) {
		LockRequest holder = waiter(1, 1, 0, "r1", "r2");
		acquire(holder);
		assertThat(acquire(largeWaiter(2, size))).isInstanceOf(Vote.Held.class);
		release(holder);
		assertThat(acquire(waiter(3, 1, 0, "r1"))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(waiter(4, 1, 0, "r2"))).isInstanceOf(overtaken ? Vote.Granted.class : Vote.Held.class);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void largeWaiterLeavesItsQueueIfAnEarlierResourceBecomesBusy(boolean hasOtherWaiter) {
		LockRequest holder = waiter(1, 1, 0, "r20");
		acquire(holder);
		acquire(largeWaiter(2, 33));
		acquire(waiter(3, 1, 0, "r1"));
		if (hasOtherWaiter) {
			acquire(waiter(5, 1, 0, "r1"));
		}
		release(holder);
		assertThat(acquire(largeWaiter(2, 33))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(waiter(4, 1, 0, "r20"))).isInstanceOf(Vote.Granted.class);
	}

	private static LockRequest largeWaiter(long ticket, int size) {
		return waiter(ticket, 1, 0, IntStream.range(0, size).mapToObj((i) -> "r" + i).toArray(String[]::new));
	}

	@Test
	void grantsLockToWaitersInTicketOrder() {
		enqueue(writer(100), writer(9));
		assertThat(acquire(writer(100))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(request("no ticket", 1, "a"))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(writer(9))).isEqualTo(new Vote.Granted(100));
		release(writer(9));
		assertThat(acquire(writer(100))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void readerCanOvertakeWaitingReadersButNotWaitingWriter() {
		enqueue(reader(1), reader(2), writer(3), reader(4));
		assertThat(acquire(reader(2))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(reader(4))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(reader(1))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(writer(3)).highestTicket()).isEqualTo(4);
		release(writer(3));
		assertThat(acquire(reader(4))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void permitsAreReservedForEarlierWaiters() {
		enqueue(waiter(1, 2, 1, "a"), waiter(2, 2, 2, "a"), waiter(3, 2, 1, "a"));
		assertThat(acquire(waiter(3, 2, 1, "a"))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(waiter(2, 2, 2, "a"))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(waiter(3, 2, 1, "a"))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(waiter(1, 2, 1, "a"))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void rollbackRestoresQueuePositionOfWaiter() {
		enqueue(writer(1), writer(2));
		acquire(writer(1));
		await(Votes.ask(node(), LockCommand.ROLLBACK, writer(1)));
		assertThat(acquire(writer(2))).isInstanceOf(Vote.Held.class);
		release(writer(1));
		assertThat(acquire(writer(2))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void multiResourceWaiterQueuesOnlyForUnavailableResources() {
		enqueue(waiter(1, 1, 0, "a", "b"));
		assertThat(acquire(writer(2))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(waiter(3, 1, 0, "b"))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(waiter(1, 1, 0, "a", "b"))).isInstanceOf(Vote.Held.class);
		assertThat(acquire(writer(2))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void repairIgnoresQueueOrderAndDequeuesCaller() {
		enqueue(writer(1), writer(2));
		assertThat(repair(writer(2))).isInstanceOf(Vote.Granted.class);
		release(writer(1));
		delete("a");
		assertThat(acquire(writer(3))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void extendingAsReaderDowngradesExclusiveLockWithoutShorteningTtl() {
		LockRequest writer = request("v1", 100, "a");
		acquire(writer);
		assertThat(extend(request("v2", 200, "a").downgraded())).isInstanceOf(Vote.Held.class);
		assertThat(extend(writer.downgraded().withTtl(Duration.ofMillis(1)))).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(reader(1).withTtl(Duration.ofSeconds(1)))).isInstanceOf(Vote.Granted.class);
		assertThat(release(reader(1))).isInstanceOf(Vote.Granted.class);
		assertHeld(acquire(request("v2", 200, "a")), TTL);
		assertThat(extend(writer.downgraded())).as("repeated").isInstanceOf(Vote.Granted.class);
		assertThat(release(writer.downgraded())).isInstanceOf(Vote.Granted.class);
		assertThat(acquire(request("v2", 200, "a"))).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void lateExclusiveRequestsDoNotAffectADowngradedLock() {
		LockRequest writer = request("v1", 100, "a");
		acquire(writer);
		extend(writer.downgraded());
		assertThat(List.of(acquire(writer), extend(writer), repair(writer))).hasOnlyElementsOfType(Vote.Held.class);
		assertThat(release(writer)).isInstanceOf(Vote.Missing.class);
		assertThat(acquire(reader(1))).isInstanceOf(Vote.Granted.class);
		assertThat(release(writer.downgraded())).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void readerCanReleaseLockOnNodeThatMissedTheDowngrade() {
		acquire(request("v1", 100, "a"));
		assertThat(release(request("v2", 100, "a").downgraded())).isInstanceOf(Vote.Missing.class);
		assertThat(release(request("v1", 100, "a").downgraded())).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isNull();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.Inspectable.Holder;
import io.github.redlock.internal.core.node.Inspectable.Kind;
import io.github.redlock.internal.core.node.Inspectable.State;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.core.node.RequestKind;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.github.redlock.internal.core.node.LockCommand.ACQUIRE;
import static io.github.redlock.internal.core.node.LockCommand.EXTEND;
import static io.github.redlock.internal.core.node.LockCommand.RELEASE;
import static io.github.redlock.internal.core.node.LockCommand.RELEASE_LATER;
import static io.github.redlock.internal.core.node.LockCommand.REPAIR;
import static io.github.redlock.internal.core.node.LockCommand.ROLLBACK;
import static io.github.redlock.internal.core.node.LockRequest.NO_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests the rules of the Lua scripts that need time to pass, or that concern
 * notifications. The {@code LockNodeContract} has the rules that can also run on a real
 * server.
 */
class LockScriptTests {

	private static final int LONG = 60_000;

	private static final int SHORT = 1000;

	/** The time for which a waiter keeps its turn. */
	private static final int TURN = 500;

	/** The number of expired holders or waiters that one request removes. */
	private static final int MAX_EXPIRED = 50;

	/** The number of holders that one inspection call lists. */
	private static final int PAGE_SIZE = 1000;

	private long now = 1_700_000_000_000L;

	private final ScriptedRedis server = new ScriptedRedis(() -> this.now);

	private final ImmediateLockNode node = new ImmediateLockNode("node", this.server);

	private final Inspectable inspector = new NodeInspector(this.node, null, Duration.ofMinutes(1));

	private final List<String> notifications = new ArrayList<>();

	LockScriptTests() {
		this.server.setWitness(new ScriptedRedis.Witness() {

			@Override
			public void published(String channel, String message) {
				ImmediateLockNode.notify(message, new NotificationSource.Listener() {

					@Override
					public void onNotification(long ticket, int index) {
						LockScriptTests.this.notifications.add(ticket + ((index > 0) ? ":" + index : ""));
					}

					@Override
					public void onSubscribed() {
					}

				});
			}

		});
	}

	@Nested
	class Holders {

		@ParameterizedTest
		@ValueSource(ints = { 1, MAX_EXPIRED - 1, MAX_EXPIRED, 2 * MAX_EXPIRED + 1 })
		void liveReaderOutlastsExpiredReaders(int expired) {
			grant(ACQUIRE, reader(0, SHORT + 1));
			IntStream.rangeClosed(1, expired).forEach((i) -> grant(ACQUIRE, reader(i, SHORT)));
			pass(SHORT);
			for (int i = 0; i < 3; i++) {
				assertHeld(writer(999, LONG), 1);
			}
			assertThat(send(EXTEND, reader(expired, LONG))).isInstanceOf(Vote.Missing.class);
			grant(EXTEND, reader(0, LONG));
			grant(RELEASE, reader(0, LONG));
			grant(ACQUIRE, writer(999, LONG));
		}

		@ParameterizedTest
		@ValueSource(ints = { 1, MAX_EXPIRED, 2 * MAX_EXPIRED })
		void livePermitOutlastsExpiredPermits(int expired) {
			int permits = expired + 1;
			grant(ACQUIRE, permit(permits, permits, LONG));
			IntStream.rangeClosed(1, expired).forEach((i) -> grant(ACQUIRE, permit(i, permits, SHORT)));
			pass(SHORT);
			send(ACQUIRE, rival(permit(permits, permits, LONG)));
			assertThat(send(ACQUIRE, rival(permit(permits, permits, LONG))))
				.isEqualTo(new Vote.Taken(BigInteger.ONE.shiftLeft(permits), 0));
			grant(ACQUIRE, rival(permit(expired, permits, LONG)));
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void oneRequestFreesKeyWhoseHoldersHaveAllExpired(boolean semaphore) {
			int holders = 3 * MAX_EXPIRED;
			IntFunction<LockRequest> holder = (i) -> semaphore ? permit(i, holders, SHORT) : reader(i, SHORT);
			IntStream.rangeClosed(1, holders).forEach((i) -> grant(ACQUIRE, holder.apply(i)));
			grant(EXTEND, holder.apply(1).withTtl(Duration.ofMillis(LONG)));
			grant(RELEASE, holder.apply(1));
			pass(SHORT);
			grant(ACQUIRE, semaphore ? rival(holder.apply(holders)) : writer(999, LONG));
			assertThat(holders()).hasSize(1);
			grant(RELEASE, semaphore ? rival(holder.apply(holders)) : writer(999, LONG));
			assertThat(LockScriptTests.this.server.keys()).isEmpty();
		}

		@Test
		void callerWithFewerPermitsWaitsForEarliestHolder() {
			IntStream.of(1, 2, 3).forEach((i) -> grant(ACQUIRE, permit(i, 3, i * SHORT)));
			assertHeld(rival(permit(1, 2, LONG)), SHORT);
		}

		/** A holder's own expiry matters only while another holder keeps the key. */
		@ParameterizedTest
		@CsvSource({ "READ,ACQUIRE", "READ,EXTEND", "READ,REPAIR", "PERMIT,ACQUIRE", "PERMIT,EXTEND", "PERMIT,REPAIR" })
		void requestRaisesButNeverLowersExpiryOfOnlyItsHolder(RequestKind kind, LockCommand command) {
			grant(ACQUIRE, kind.request(1, Duration.ofMillis(LONG)));
			grant(ACQUIRE, kind.request(2, Duration.ofMillis(SHORT)));
			pass(100);
			grant(command, kind.request(2, Duration.ofMillis(5000)));
			grant(command, kind.request(2, Duration.ofMillis(SHORT)));
			assertThat(holders()).extracting(Holder::ttlMillis).containsExactly(5000L, LONG - 100L);
		}

		@ParameterizedTest
		@EnumSource(names = { "READ", "PERMIT" })
		void delayedReleaseSetsExpiryOfOnlyItsHolder(RequestKind kind) {
			grant(ACQUIRE, kind.request(1, Duration.ofMillis(5000)));
			grant(ACQUIRE, kind.request(2, Duration.ofMillis(LONG)));
			grant(RELEASE_LATER, kind.request(2, Duration.ofMillis(SHORT)));
			assertThat(holders()).extracting(Holder::ttlMillis).containsExactly((long) SHORT, 5000L);
			assertHeld(writer(9, LONG), 5000);
		}

		@ParameterizedTest
		@ValueSource(ints = { SHORT, LONG })
		void downgradeKeepsLaterExpiry(int ttl) {
			grant(ACQUIRE, writer(1, 5000));
			grant(EXTEND, reader(1, ttl));
			assertThat(holders()).extracting(Holder::kind, Holder::ttlMillis)
				.containsExactly(tuple(Kind.READ, (long) Math.max(ttl, 5000)));
		}

		@Test
		void permitWithValueOfExclusiveLockDoesNotOwnIt() {
			grant(ACQUIRE, writer(1, LONG));
			assertThat(send(RELEASE, permit(1, 2, LONG))).isInstanceOf(Vote.Missing.class);
			assertHeld(permit(1, 2, LONG), LONG);
		}

		@Test
		void repairNeitherTakesPermitOfAnotherHolderNorIgnoresLongerLock() {
			grant(ACQUIRE, permit(1, 2, LONG));
			assertThat(send(REPAIR, rival(permit(1, 2, LONG)))).isInstanceOf(Vote.Taken.class);
			LockScriptTests.this.server.set("b", "other", SHORT);
			for (LockCommand command : List.of(ACQUIRE, EXTEND, REPAIR)) {
				for (List<String> resources : List.of(List.of("a", "b"), List.of("b", "a"))) {
					assertThat(send(command, new LockRequest(resources, value(9), Duration.ofMillis(SHORT), 1)))
						.extracting("remaining")
						.isEqualTo(Duration.ofMillis(LONG));
				}
			}
		}

	}

	@Nested
	class Waiters {

		@Test
		void eachReleaseNotifiesOnlyNextWaiter() {
			LockRequest holder = writer(9, LONG);
			grant(ACQUIRE, holder);
			IntStream.of(2, 3, 1).forEach((i) -> assertHeld(waiting(writer(i, LONG), i, LONG), LONG));
			grant(EXTEND, holder);
			assertThat(send(RELEASE, writer(8, LONG))).isInstanceOf(Vote.Missing.class);
			assertNotified();
			for (int i = 1; i <= 3; i++) {
				grant(RELEASE, holder);
				assertNotified("" + i);
				holder = waiting(writer(i, LONG), i, LONG);
				grant(ACQUIRE, holder);
				assertNotified();
			}
			assertThat(LockScriptTests.this.server.keys()).containsExactly("a");
		}

		@Test
		void onlyLastReaderNotifiesWriter() {
			grant(ACQUIRE, writer(9, LONG));
			List<LockRequest> readers = List.of(waiting(reader(1, LONG), 1, LONG), waiting(reader(2, LONG), 2, LONG));
			assertThat(send(ACQUIRE, readers.get(0)).highestTicket()).isOne();
			assertHeld(waiting(writer(3, LONG), 3, LONG), LONG);
			grant(RELEASE, writer(9, LONG));
			assertNotified("1");
			readers.forEach((reader) -> grant(ACQUIRE, reader));
			grant(RELEASE, readers.get(0));
			assertNotified();
			grant(RELEASE, readers.get(1));
			assertNotified("3");
		}

		@Test
		void waiterThatIsRejectedInItsTurnIsNotifiedAgain() {
			for (int i = 0; i < 2; i++) {
				grant(REPAIR, writer(9, LONG));
				assertHeld(waiting(writer(1, LONG), 1, LONG), LONG);
				grant(RELEASE, writer(9, LONG));
				assertNotified("1");
			}
		}

		@ParameterizedTest
		@EnumSource
		void delayedReleaseTellsFirstWaiterOfNewExpiry(RequestKind kind) {
			grant(ACQUIRE, kind.request(1, Duration.ofMillis(LONG)));
			IntStream.of(2, 3).forEach((i) -> assertHeld(waiting(writer(i, LONG), i, LONG), LONG));
			grant(RELEASE_LATER, kind.request(1, Duration.ofMillis(SHORT)));
			assertNotified("2");
			assertHeld(waiting(writer(2, LONG), 2, LONG), SHORT);
			assertNotified();
		}

		@Test
		void downgradeNotifiesOnlyReadersAheadOfWriter() {
			grant(ACQUIRE, writer(9, LONG));
			IntStream.of(1, 2, 4).forEach((i) -> assertHeld(waiting(reader(i, LONG), i, LONG), LONG));
			assertHeld(waiting(writer(3, LONG), 3, LONG), LONG);
			grant(EXTEND, reader(9, LONG));
			assertNotified("1", "2");
		}

		@Test
		void retryOfNotifiedReaderNotifiesRemainingReaders() {
			grant(ACQUIRE, writer(999, LONG));
			IntStream.rangeClosed(1, 101).forEach((i) -> assertHeld(waiting(reader(i, LONG), i, LONG), LONG));
			grant(RELEASE, writer(999, LONG));
			assertNotified(IntStream.rangeClosed(1, 100).mapToObj(String::valueOf).toArray(String[]::new));
			grant(ACQUIRE, waiting(reader(1, LONG), 1, LONG));
			assertNotified("101");
		}

		@Test
		void waiterBehindReservedPermitLearnsNextExpiry() {
			grant(ACQUIRE, permit(1, 2, 100));
			grant(ACQUIRE, permit(2, 2, LONG));
			assertHeld(waiting(rival(permit(1, 2, LONG)), 1, LONG), 100);
			grant(RELEASE, permit(2, 2, LONG));
			assertHeld(waiting(rival(permit(2, 2, LONG)), 2, LONG), 100);
		}

		@Test
		void freedPermitIsOfferedToOneWaiter() {
			grant(ACQUIRE, permit(1, 2, SHORT));
			grant(ACQUIRE, permit(2, 2, LONG));
			IntStream.of(1, 2).forEach((i) -> assertHeld(waiting(rival(permit(i, 2, LONG)), i, LONG), SHORT));
			pass(SHORT);
			grant(RELEASE, permit(2, 2, LONG));
			assertNotified("1:2", "2");
		}

		@ParameterizedTest
		@ValueSource(ints = { 100, LONG })
		void waiterThatHasFoundItsIndexTakenKeepsItsTurnOnlyBriefly(int lifetime) {
			grant(ACQUIRE, permit(1, 2, LONG));
			grant(ACQUIRE, permit(2, 2, SHORT));
			LockRequest waiter = waiting(rival(permit(1, 2, LONG)), 1, lifetime);
			pass(SHORT - 1);
			assertHeld(waiter, 1);
			pass(1);
			assertThat(send(ACQUIRE, waiter)).isInstanceOf(Vote.Taken.class);
			assertNotified();
			assertHeld(permit(2, 2, LONG), Math.min(lifetime, TURN));
			grant(RELEASE, permit(1, 2, LONG));
			assertNotified("1");
		}

		@Test
		void discardsQueueWithoutExpiry() {
			LockScriptTests.this.server.setWithoutExpiry(ImmediateLockNode.queueKey("a"), "leftover");
			grant(ACQUIRE, writer(1, LONG));
			assertThat(LockScriptTests.this.server.keys()).containsExactly("a");
		}

		@ParameterizedTest
		@ValueSource(ints = { 100, LONG })
		void notificationShortensButNeverLengthensDeadline(int lifetime) {
			grant(ACQUIRE, writer(9, LONG));
			assertHeld(waiting(writer(1, LONG), 1, lifetime), LONG);
			assertHeld(waiting(writer(2, LONG), 2, LONG), LONG);
			grant(RELEASE, writer(9, LONG));
			int turn = Math.min(lifetime, TURN);
			assertHeld(waiting(writer(2, LONG), 2, LONG), turn);
			pass(turn);
			assertHeld(waiting(writer(2, LONG), 2, LONG), 1);
			pass(1);
			grant(ACQUIRE, waiting(writer(2, LONG), 2, LONG));
		}

		@ParameterizedTest
		@ValueSource(ints = { 1, 2 * MAX_EXPIRED + 1 })
		void liveWaiterOutlastsWaitersWithShorterLifetime(int expired) {
			grant(ACQUIRE, writer(999, LONG));
			assertHeld(waiting(writer(500, LONG), 500, LONG), LONG);
			IntStream.rangeClosed(1, expired).forEach((i) -> assertHeld(waiting(writer(i, LONG), i, SHORT), LONG));
			pass(SHORT + 1);
			for (int i = 0; i < 3; i++) {
				assertHeld(writer(998, LONG), LONG - SHORT - 1);
			}
			assertThat(state().waiters()).isOne();
			grant(RELEASE, writer(999, LONG));
			assertNotified("500");
		}

		@Test
		void eachPollRenewsDeadlineOfOnlyItsWaiter() {
			grant(ACQUIRE, writer(9, LONG));
			assertHeld(waiting(writer(1, LONG), 1, SHORT), LONG);
			for (int i = 0; i < 3; i++) {
				send(ACQUIRE, waiting(writer(2, LONG), 2, SHORT));
				pass(SHORT - 1);
				assertThat(state().waiters()).isEqualTo((i < 2) ? 2 : 1);
			}
			pass(2);
			assertThat(LockScriptTests.this.server.keys()).containsExactly("a");
		}

		@Test
		void callerRemovesOnlyItsOwnPlace() {
			grant(ACQUIRE, writer(9, LONG));
			LockRequest first = waiting(writer(1, LONG), 1, LONG);
			LockRequest sameTicket = new LockRequest(List.of("a"), value(2), first.ttl(), NO_TOKEN, 1, 1, 0,
					new Ticket(1, "other", 1, first.ttl()));
			List.of(first, sameTicket).forEach((waiter) -> assertHeld(waiter, LONG));
			send(ROLLBACK, first);
			send(ROLLBACK, waiting(writer(3, LONG), 3, LONG));
			grant(REPAIR, writer(9, LONG));
			assertThat(state().waiters()).isEqualTo(2);
			send(RELEASE, sameTicket);
			assertThat(state().waiters()).isOne();
			grant(RELEASE, writer(9, LONG));
			grant(ACQUIRE, first);
		}

		@Test
		void waiterThatGivesUpPassesItsTurnOn() {
			grant(ACQUIRE, reader(9, LONG));
			assertHeld(waiting(writer(1, LONG), 1, LONG), LONG);
			assertHeld(waiting(reader(2, LONG), 2, LONG), LONG);
			send(RELEASE, waiting(writer(1, LONG), 1, LONG));
			assertNotified("2");
			grant(ACQUIRE, reader(3, LONG));
		}

		@Test
		void eachResourceOfRequestHasItsOwnQueue() {
			LockRequest both = new LockRequest(List.of("b", "a"), value(9), Duration.ofMillis(LONG), NO_TOKEN);
			grant(ACQUIRE, both);
			assertHeld(waiting(writer(1, LONG), 1, LONG), LONG);
			assertHeld(waiting(new LockRequest(List.of("b"), value(2), both.ttl(), NO_TOKEN), 2, LONG), LONG);
			assertThat(send(ACQUIRE, rival(both)).highestTicket()).isEqualTo(2);
			grant(RELEASE, both);
			assertNotified("2", "1");
		}

		@Test
		void requestForSeveralResourcesQueuesOnlyForThoseThatRejectIt() {
			LockRequest both = waiting(new LockRequest(List.of("b", "a"), value(1), Duration.ofMillis(LONG), NO_TOKEN),
					1, LONG);
			grant(ACQUIRE, writer(9, LONG));
			assertHeld(both, LONG);
			grant(RELEASE, writer(9, LONG));
			assertNotified("1");
			grant(ACQUIRE, both);
			grant(ROLLBACK, both);
			assertThat(LockScriptTests.this.server.keys()).isEmpty();
		}

		@Test
		void repairPassesTurnOfItsWaiterOn() {
			grant(ACQUIRE, writer(9, LONG));
			IntStream.of(1, 2).forEach((i) -> assertHeld(waiting(reader(i, LONG), i, LONG), LONG));
			LockScriptTests.this.server.delete("a");
			grant(REPAIR, waiting(reader(1, LONG), 1, LONG));
			assertNotified("2");
		}

	}

	@Nested
	class ForcedRelease {

		@ParameterizedTest
		@EnumSource
		void holderThatExtendsMeanwhileCannotRestoreItsKey(RequestKind kind) {
			LockRequest holder = kind.request(1, Duration.ofMillis(SHORT));
			grant(ACQUIRE, holder);
			List<Holder> seen = holders();
			grant(EXTEND, holder.withTtl(Duration.ofMillis(LONG)));
			revoke(seen);
			assertThat(holders()).isEmpty();
			pass(LONG - 1);
			assertThat(send(REPAIR, holder)).isInstanceOf(Vote.Held.class);
			pass(2);
			grant(REPAIR, holder);
		}

		@Test
		void secondForcedReleaseNeitherForgetsNorShortensFirst() {
			for (LockRequest holder : List.of(writer(1, LONG), writer(2, SHORT))) {
				grant(ACQUIRE, holder);
				revoke(holders());
			}
			pass(2 * LONG - 1);
			assertThat(List.of(send(REPAIR, writer(1, LONG)), send(REPAIR, writer(2, LONG))))
				.hasOnlyElementsOfType(Vote.Held.class);
			grant(REPAIR, writer(3, LONG));
		}

		@ParameterizedTest
		@EnumSource(names = { "EXCLUSIVE", "READ", "PERMIT" })
		void lateRequestRevokesItsHolderButKeepsSuccessorAndWaiters(RequestKind kind) {
			LockRequest former = kind.request(1, Duration.ofMillis(LONG));
			grant(ACQUIRE, former);
			List<Holder> seen = holders();
			grant(RELEASE, former);
			grant(REPAIR, kind.request(2, Duration.ofMillis(SHORT)));
			assertHeld(waiting(writer(3, LONG), 3, LONG), SHORT);
			State before = state();
			revoke(seen);
			assertThat(state()).isEqualTo(before);
			pass(SHORT);
			assertThat(send(REPAIR, former)).isInstanceOf(Vote.Held.class);
		}

		@Test
		void oneRemainingReaderIsEnoughAndEachReaderIsRevoked() {
			IntStream.of(1, 2).forEach((i) -> grant(ACQUIRE, reader(i, i * SHORT)));
			List<Holder> seen = holders();
			grant(ACQUIRE, reader(3, LONG));
			grant(RELEASE, reader(2, LONG));
			assertHeld(waiting(writer(4, LONG), 4, LONG), LONG);
			revoke(seen);
			assertNotified("4");
			assertThat(state()).isEqualTo(new State(List.of(), 1));
			IntStream.of(1, 2).forEach((i) -> assertThat(send(REPAIR, reader(i, LONG))).isInstanceOf(Vote.Held.class));
		}

		@ParameterizedTest
		@ValueSource(ints = { PAGE_SIZE, PAGE_SIZE + 100 })
		void allReadersAreListedInPagesAndRevoked(int readers) {
			// Readers with the same expiry time straddle the end of the first page.
			IntStream.range(0, readers).forEach((i) -> grant(ACQUIRE, reader(i, LONG + i / 7)));
			List<Holder> seen = holders();
			assertThat(seen).hasSize(readers);
			assertThat(LockScriptTests.this.server.longestReply()).isLessThanOrEqualTo(2 * (PAGE_SIZE + 7));
			revoke(seen);
			assertThat(holders()).isEmpty();
			assertThat(send(REPAIR, reader(readers - 1, LONG))).isInstanceOf(Vote.Held.class);
		}

		@Test
		void forcedReleaseFindsItsHolderBehindPageOfNewerOnes() {
			grant(ACQUIRE, reader(0, LONG));
			List<Holder> seen = holders();
			IntStream.rangeClosed(1, PAGE_SIZE).forEach((i) -> grant(ACQUIRE, reader(i, SHORT)));
			revoke(seen);
			assertThat(holders()).isEmpty();
		}

		@Test
		void holdersThatChangeBetweenPagesCountOnce() {
			int permits = PAGE_SIZE + 1;
			IntStream.rangeClosed(1, permits).forEach((i) -> grant(ACQUIRE, permit(i, permits, SHORT + i)));
			LockScriptTests.this.server.setWitness(new ScriptedRedis.Witness() {

				private boolean changed;

				@Override
				public void ran(String script, byte[][] arguments, Object result) {
					if (!this.changed) {
						this.changed = true;
						grant(EXTEND, permit(1, permits, LONG));
						grant(RELEASE, permit(2, permits, LONG));
						grant(ACQUIRE, rival(permit(2, permits, LONG)));
					}
				}

			});
			assertThat(holders()).hasSize(permits).filteredOn((holder) -> holder.ttlMillis() == LONG).hasSize(2);
		}

		@Test
		void foreignHolderIsNotRecorded() {
			LockScriptTests.this.server.set("a", "other-client", LONG);
			revoke(holders());
			assertThat(LockScriptTests.this.server.keys()).isEmpty();
		}

		@Test
		void inspectionOmitsExpiredHolderAndWritesNothing() {
			grant(ACQUIRE, reader(1, SHORT));
			grant(ACQUIRE, reader(2, SHORT + 1));
			pass(SHORT);
			assertThat(holders()).extracting(Holder::ttlMillis).containsExactly(1L);
			assertThat(LockScriptTests.this.server.keys()).containsExactly("a");
		}

	}

	@Nested
	class FencingCounters {

		@Test
		void copyRaisesButNeverLowersCounter() {
			assertThat(copy(0)).isZero();
			assertThat(LockScriptTests.this.server.keys()).isEmpty();
			assertThat(LongStream.of(200, 100, 200, 0, 201, 0).map(this::copy)).containsExactly(200L, 200L, 200L, 200L,
					201L, 201L);
			assertThat(LockScriptTests.this.server.keys()).containsExactly(new LockKeys("").fenceKey(7));
		}

		@Test
		void copyLeavesKeyOfAnotherTypeAlone() {
			String key = new LockKeys("").fenceKey(7);
			LockScriptTests.this.server.setWithoutExpiry(key, "text");
			assertThat(copy(100)).isZero();
			assertThat(LockScriptTests.this.server.get(key)).isEqualTo("text");
		}

		private long copy(long token) {
			return LockScriptTests.this.node.raiseFence(7, token).toCompletableFuture().join();
		}

	}

	@Nested
	class Heartbeats {

		@Test
		void eachRecordExpiresAtItsOwnTime() {
			beat("long", LONG);
			pass(100);
			beat("short", SHORT);
			pass(SHORT - 1);
			assertThat(beat("reader", 0)).containsExactly("", "999|short|a,b", "1099|long|a,b");
			pass(1);
			assertThat(beat("reader", 0)).containsExactly("", "1100|long|a,b");
			pass(LONG - 1099);
			assertThat(LockScriptTests.this.server.keys()).isEmpty();
		}

		@ParameterizedTest
		@ValueSource(strings = { "", "a,b" })
		void heartbeatReplacesOnlyRecordOfItsInstance(String marker) {
			LockScriptTests.this.node.exchange("set", "id10", "R|a,b", Duration.ofMillis(SHORT), marker);
			LockScriptTests.this.node.exchange("other-set", "id1", "R|c", Duration.ofMillis(LONG), "c");
			for (int lifetime : new int[] { LONG, LONG, 0 }) {
				pass(1);
				assertThat(LockScriptTests.this.node.exchange("set", "id1", "R|a,b", Duration.ofMillis(lifetime), "")
					.toCompletableFuture()
					.join()).startsWith(marker);
			}
			assertThat(LockScriptTests.this.node.exchange("set", "reader", "R|x", Duration.ZERO, "-"))
				.isCompletedWithValue(List.of("-", "3|id10|R|a,b"));
		}

		private List<String> beat(String instance, int lifetime) {
			return LockScriptTests.this.node.exchange("set", instance, "R|a,b", Duration.ofMillis(lifetime), "")
				.toCompletableFuture()
				.join()
				.stream()
				.map((record) -> record.replace("R|", ""))
				.toList();
		}

	}

	private static String value(int holder) {
		return "%032x".formatted(holder);
	}

	private static LockRequest writer(int holder, int ttl) {
		return new LockRequest(List.of("a"), value(holder), Duration.ofMillis(ttl), NO_TOKEN);
	}

	private static LockRequest reader(int holder, int ttl) {
		return writer(holder, ttl).downgraded();
	}

	private static LockRequest permit(int index, int permits, int ttl) {
		return new LockRequest(List.of("a"), value(index), Duration.ofMillis(ttl), NO_TOKEN, 1, permits, index, null);
	}

	/** Return the same request from another caller. */
	private static LockRequest rival(LockRequest request) {
		return new LockRequest(request.resources(), "f" + request.value().substring(1), request.ttl(), NO_TOKEN, 1,
				request.maxHolders(), request.index(), null);
	}

	private static LockRequest waiting(LockRequest request, long ticket, int lifetime) {
		return new LockRequest(request.resources(), request.value(), request.ttl(), NO_TOKEN, 1, request.maxHolders(),
				request.index(), new Ticket(ticket, "client", request.maxHolders(), Duration.ofMillis(lifetime)));
	}

	private void pass(int millis) {
		this.now += millis;
	}

	private Vote send(LockCommand command, LockRequest request) {
		return Votes.ask(this.node, command, request).join();
	}

	private void grant(LockCommand command, LockRequest request) {
		assertThat(send(command, request)).isInstanceOf(Vote.Granted.class);
	}

	/** Check that an acquisition is rejected, and told to retry after the given time. */
	private void assertHeld(LockRequest request, int millis) {
		assertThat(send(ACQUIRE, request)).isInstanceOfSatisfying(Vote.Held.class,
				(held) -> assertThat(held.remaining()).hasMillis(millis));
	}

	/**
	 * Check the notifications since the last call. Each consists of a ticket and, if one
	 * is offered, a permit index.
	 */
	private void assertNotified(String... expected) {
		assertThat(this.notifications).containsExactly(expected);
		this.notifications.clear();
	}

	private State state() {
		return this.inspector.inspectInOrder("a").join();
	}

	private List<Holder> holders() {
		return state().holders();
	}

	private void revoke(List<Holder> holders) {
		this.inspector.revoke("a", holders).join();
	}

}

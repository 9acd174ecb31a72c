/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how often callers poll while they wait for 1,000 resources each. */
class LargeWaiterTests {

	private static final int WAITERS = 100;

	/** The number of resources that identifies the polls of one waiter. */
	private static final int WATCHED_SIZE = 999;

	private static final LockOptions WAITING = LockOptions.builder()
		.waitTime(Duration.ofMinutes(1))
		.autoExtend(true)
		.build();

	private final VirtualTime time = new VirtualTime();

	private final Node node = new Node();

	private final DefaultRedlockBuilder clients = TestClients.builder().nodes(List.of(this.node)).time(this.time);

	private final DefaultRedlock holding = this.clients.assemble();

	private final DefaultRedlock waiting = this.clients.assemble();

	@Test
	void largeWaitersShareALowerLimitOnPolls() {
		waitOnce();
		startLargeWaiters();
		assertThat(countLargePolls()).as("of 2,500 polls").isBetween(100, 200);
	}

	@Test
	void largeWaitersPollBeforeTheirQueueEntriesExpire() {
		waitOnce();
		startLargeWaiters();
		assertThat(this.node.deadlines).hasSize(WAITERS);
		assertThat(this.node.latePolls).isZero();
	}

	@Test
	void largeWaitersKeepTheirRetryDelayWithoutNotifications() {
		this.node.loseNotifications();
		waitOnce();
		startLargeWaiters();
		assertThat(countLargePolls()).isGreaterThan(2000);
	}

	@Test
	void smallWaiterKeepsItsRetryDelayAlongsideLargeWaiters() {
		waitOnce();
		startLargeWaiters();
		this.holding.acquire("small", WAITING);
		assertThat(this.waiting.acquireAsync("small", WAITING)).isNotDone();
		this.node.log().clear();
		advance(5000);
		assertThat(this.node.log()).filteredOn("acquire [small]"::equals).hasSizeGreaterThan(16);
	}

	@ParameterizedTest(name = "alongside {0} callers with {1} resources")
	@CsvSource({ "100, 33, 15", "300, 1000, 1" })
	void largeWaiterGoesOnPollingInCrowd(int callers, int resources, int leastPolls) {
		waitOnce();
		IntStream.range(0, callers).forEach((caller) -> assertThat(acquireLarge(caller, resources)).isNotDone());
		assertThat(acquireLarge(0, WATCHED_SIZE)).isNotDone();
		this.node.watchedPolls = 0;
		advance(8000);
		assertThat(this.node.watchedPolls).isGreaterThanOrEqualTo(leastPolls);
	}

	@Test
	void formerLargeWaitersDoNotDelayPolls() {
		waitOnce();
		startLargeWaiters().forEach((waiter) -> waiter.cancel(false));
		assertThat(acquireLarge(0)).isNotDone();
		assertThat(countLargePolls()).isGreaterThan(16);
	}

	/** Let the client find out whether it receives notifications. */
	private void waitOnce() {
		LockHandle holder = this.holding.acquire("first", WAITING);
		CompletableFuture<LockHandle> waiter = this.waiting.acquireAsync("first", WAITING);
		advance(10);
		holder.release();
		advance(400);
		assertThat(waiter).isCompleted();
		waiter.join().release();
	}

	private List<CompletableFuture<LockHandle>> startLargeWaiters() {
		List<CompletableFuture<LockHandle>> waiters = IntStream.range(0, WAITERS).mapToObj(this::acquireLarge).toList();
		advance(5000);
		return waiters;
	}

	private CompletableFuture<LockHandle> acquireLarge(int caller) {
		return acquireLarge(caller, 1000);
	}

	private CompletableFuture<LockHandle> acquireLarge(int caller, int resources) {
		return this.waiting.acquireAsync(IntStream.range(caller, caller + resources).mapToObj(String::valueOf).toList(),
				WAITING);
	}

	private int countLargePolls() {
		int before = this.node.polls;
		advance(5000);
		return this.node.polls - before;
	}

	private void advance(long millis) {
		this.time.advance(Duration.ofMillis(millis));
	}

	/** Rejects large requests without the scripts, which are too slow for so many. */
	private final class Node extends FakeLockNode {

		/** The time at which each queue entry expires, by ticket number. */
		private final Map<Long, Duration> deadlines = new HashMap<>();

		private int polls;

		private int watchedPolls;

		private int latePolls;

		private Node() {
			super("busy", LargeWaiterTests.this.time);
		}

		@Override
		public void send(LockMessage message, VoteCallback callback) {
			LockRequest request = message.request();
			Ticket ticket = request.ticket();
			if (!request.isLarge() || ticket == null) {
				super.send(message, callback);
			}
			else if (message.command() == LockCommand.ACQUIRE) {
				Duration now = LargeWaiterTests.this.time.elapsed();
				Duration deadline = this.deadlines.put(ticket.number(), now.plus(ticket.lifetime()));
				this.polls++;
				this.watchedPolls += (request.resources().size() == WATCHED_SIZE) ? 1 : 0;
				this.latePolls += (deadline != null && now.compareTo(deadline) > 0) ? 1 : 0;
				// A reply takes time, so a whole burst is sent before its first pause.
				LargeWaiterTests.this.time.schedule(1000,
						() -> callback.accept(new Vote.Held(Duration.ofMinutes(1), 0, "", "")));
			}
			else {
				callback.accept(Vote.Missing.INSTANCE);
			}
		}

	}

}

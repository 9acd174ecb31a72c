/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;

import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.VotingRound.Outcome;
import io.github.redlock.internal.core.quorum.VotingRound;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Measures how often nodes reject a fencing token because several resources share one
 * fencing counter.
 */
class TokenCorrectionTests {

	private static final Logger logger = LoggerFactory.getLogger(TokenCorrectionTests.class);

	private static final int CLIENTS = 20;

	private static final int SLOTS = 16_384;

	private static final int SKEW_MICROS = 1_000_000;

	@Tag("long")
	@Test
	void fewTokensAreRejectedWhenResourcesAreSpreadAcrossSlots() {
		assertThat(rejectionRate(10_000, SLOTS, 10)).isLessThan(0.001);
		assertThat(rejectionRate(100_000, SLOTS, 4)).isLessThan(0.005);
	}

	/**
	 * If all resources have the same hash tag, they share a single fencing counter, and
	 * clients take longer to adapt to clock skew.
	 */
	@Test
	void rejectionRateStaysBoundedWhenResourcesShareOneSlot() {
		assertThat(rejectionRate(100, 1, 200)).isLessThan(0.15);
	}

	private static double rejectionRate(int perSecond, int slots, int seconds) {
		Random random = new Random(1);
		long[] clock = { 1_700_000_000_000_000L };
		List<FencingTokenGenerator> clients = new ArrayList<>();
		for (int i = 0; i < CLIENTS; i++) {
			long skew = random.nextInt(SKEW_MICROS);
			clients.add(new FencingTokenGenerator(() -> clock[0] + skew));
		}
		long[] counters = new long[slots];
		Queue<Request> inFlight = new PriorityQueue<>(Comparator.comparingLong(Request::arrival));
		int rejected = 0;
		int total = seconds * perSecond;
		for (int i = 0; i < total; i++) {
			long now = i * 1_000_000L / perSecond;
			clock[0] = 1_700_000_000_000_000L + now;
			while (!inFlight.isEmpty() && inFlight.element().arrival <= now) {
				Request request = inFlight.remove();
				if (counters[request.slot] >= request.token) {
					request.client.learn(counters[request.slot]);
					// Ignore rejections in the first half of the run, while the clients
					// are still adapting to the clock skew.
					rejected += (i > total / 2) ? 1 : 0;
				}
				else {
					counters[request.slot] = request.token;
				}
			}
			FencingTokenGenerator client = clients.get(random.nextInt(CLIENTS));
			inFlight.add(new Request(client, client.next(1), random.nextInt(slots), now + 100 + random.nextInt(900)));
		}
		double rate = 2.0 * rejected / total;
		logger.warn("{} locks/s on {} slots: {}% of tokens rejected", perSecond, slots, 100 * rate);
		return rate;
	}

	private record Request(FencingTokenGenerator client, long token, int slot, long arrival) {
	}

	@Test
	void secondRoundCountsOnlyNodesWhoseCounterIsBelowTheNewToken() {
		FakeCluster fakes = new FakeCluster(5);
		LockContext context = LockFixtures.context(fakes.nodes(), fakes.time());
		VotingRound first = LockFixtures.voted(5, 1, Vote.Granted.INSTANCE, new Vote.Stale(500));
		TokenCorrection correction = new TokenCorrection(context.nodes(), new FencingTokenGenerator(() -> 100), first);
		assertThat(first.outcome()).isEqualTo(Outcome.PENDING);
		first.vote(2, new Vote.Stale(700), 0);
		assertThat(first.outcome()).isEqualTo(Outcome.STALE_TOKEN);
		VotingRound second = correction.openSecondRound((round, node, vote) -> {
		});
		first.vote(3, new Vote.Stale(900), 0);
		correction.continueSecondRound(second);
		assertThat(second.request.token()).isEqualTo(701);
		assertThat(second.start).isEqualTo(first.start);
		assertThat(second.voteOf(3)).isEqualTo(Vote.Missing.INSTANCE);
	}

}

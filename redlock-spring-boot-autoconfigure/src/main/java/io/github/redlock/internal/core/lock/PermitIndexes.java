/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.math.BigInteger;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.VotingRound;

/**
 * Chooses which permit of a semaphore to request. Permits are numbered from 1, and a
 * quorum must grant the same index. A node on which the requested index is in use votes
 * {@link Vote.Taken} and reports all indexes in use. Choices are random, so that
 * simultaneous callers rarely request the same index.
 * <p>
 * Only counting the holders on each node would be unsafe. With two permits and three
 * nodes, client A could obtain a permit from nodes 1 and 2, and client B from nodes 2 and
 * 3. Nodes 1 and 3 would then each count only one holder, so they would admit client C as
 * a third.
 */
final class PermitIndexes {

	private PermitIndexes() {
	}

	/**
	 * Return the index for a first attempt.
	 * @param freed an index that this process has just released, or 0
	 */
	static int first(int permits, int freed, RandomGenerator random) {
		return (freed > 0 && freed <= permits) ? freed : 1 + random.nextInt(permits);
	}

	/**
	 * Return the index for the attempt after the given one. If no index is free on all
	 * nodes that voted {@code Taken}, return one that is free on one of them.
	 * @param suggested an index that a node has announced as free, or 0
	 */
	static int next(VotingRound rejected, int suggested, RandomGenerator random) {
		int permits = rejected.request.maxHolders();
		if (suggested > 0 && suggested != rejected.request.index()) {
			return suggested;
		}
		List<Vote.Taken> votes = rejected.votesOf(Vote.Taken.class);
		int free = pickFree(votes, permits, random);
		if (free == 0 && !votes.isEmpty()) {
			free = pickFree(List.of(votes.get(random.nextInt(votes.size()))), permits, random);
		}
		return (free > 0) ? free : rejected.request.index();
	}

	/** Return whether another index is free on all nodes that voted {@code Taken}. */
	static boolean hasAlternative(VotingRound rejected) {
		return free(rejected.votesOf(Vote.Taken.class), rejected.request.maxHolders()).findAny().isPresent();
	}

	/** Return how many indexes are in use on any node that voted {@code Taken}. */
	static int countInUse(VotingRound rejected) {
		return taken(rejected.votesOf(Vote.Taken.class)).bitCount();
	}

	private static BigInteger taken(List<Vote.Taken> votes) {
		return votes.stream().map(Vote.Taken::bitmap).reduce(BigInteger.ZERO, BigInteger::or);
	}

	private static int pickFree(List<Vote.Taken> votes, int permits, RandomGenerator random) {
		int[] free = free(votes, permits).toArray();
		return (free.length > 0) ? free[random.nextInt(free.length)] : 0;
	}

	private static IntStream free(List<Vote.Taken> votes, int permits) {
		BigInteger taken = taken(votes);
		return IntStream.rangeClosed(1, votes.isEmpty() ? 0 : permits).filter((index) -> !taken.testBit(index));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.math.BigInteger;
import java.util.Random;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.VotingRound;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link PermitIndexes}. */
class PermitIndexesTests {

	private final Random random = new Random(1);

	/**
	 * Create the votes on permit 1 of 3. Each bitmap has bit n set if permit n is in use.
	 */
	private static VotingRound rejected(int... bitmaps) {
		return LockFixtures.voted(3, 3,
				IntStream.of(bitmaps)
					.mapToObj((bits) -> new Vote.Taken(BigInteger.valueOf(bits), 0))
					.toArray(Vote[]::new));
	}

	@Test
	void firstAttemptPrefersAFreedIndexThatExists() {
		assertThat(PermitIndexes.first(3, 2, this.random)).isEqualTo(2);
		assertThat(IntStream.range(0, 50).map((i) -> PermitIndexes.first(3, 4, this.random))).containsOnly(1, 2, 3);
	}

	@Test
	void nextAttemptUsesAnIndexThatIsFreeOnAllNodes() {
		assertThat(PermitIndexes.hasAlternative(rejected(0b0010, 0b0110))).isTrue();
		assertThat(PermitIndexes.next(rejected(0b0010, 0b0110), 0, this.random)).isEqualTo(3);
		assertThat(PermitIndexes.next(rejected(0b0010, 0b0110), 2, this.random)).as("suggested by a node").isEqualTo(2);
	}

	@Test
	void nextAttemptFollowsOneNodeIfTheNodesDisagree() {
		VotingRound disagreeing = rejected(0b1010, 0b0110);
		assertThat(PermitIndexes.hasAlternative(disagreeing)).isFalse();
		assertThat(IntStream.range(0, 50).map((i) -> PermitIndexes.next(disagreeing, 0, this.random))).containsOnly(2,
				3);
		assertThat(PermitIndexes.next(rejected(), 0, this.random)).as("without information").isOne();
	}

}

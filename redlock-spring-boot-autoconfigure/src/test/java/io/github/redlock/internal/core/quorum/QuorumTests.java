/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.Vote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests for {@link Quorum}. */
class QuorumTests {

	@ParameterizedTest
	@CsvSource({ "1, 1", "2, 2", "3, 2", "4, 3", "5, 3", "6, 4", "7, 4" })
	void quorumIsStrictMajority(int nodeCount, int size) {
		assertThat(LockFixtures.quorum(nodeCount).size).isEqualTo(size);
		VotingRound granted = LockFixtures.round(nodeCount, null);
		VotingRound denied = LockFixtures.round(nodeCount, null);
		for (int votes = 1; votes <= nodeCount; votes++) {
			granted.vote(votes - 1, Vote.Granted.INSTANCE, 0);
			denied.vote(votes - 1, Vote.Missing.INSTANCE, 0);
			assertThat(granted.isWon()).isEqualTo(votes >= size);
			assertThat(denied.isDecided()).isEqualTo(votes > nodeCount - size);
		}
		assertThat(2 * size).as("any two quorums share a node").isGreaterThan(nodeCount);
	}

	@Test
	void rejectsEmptyNodeList() {
		assertThatIllegalArgumentException().isThrownBy(() -> LockFixtures.quorum(0)).withMessageContaining("nodes");
	}

}

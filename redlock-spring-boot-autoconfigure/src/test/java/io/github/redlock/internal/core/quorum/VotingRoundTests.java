/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.VotingRound.ReleaseOutcome;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link VotingRound}. */
class VotingRoundTests {

	private static final Vote HELD = new Vote.Held(Duration.ofSeconds(1), 0, "", "");

	private final List<Integer> notifiedVotes = new ArrayList<>();

	private final VotingRound round = LockFixtures.round(3, (round, index, vote) -> this.notifiedVotes.add(index));

	@Test
	void notifiesOwnerAfterRecordingVote() {
		VotingRound round = LockFixtures.round(3,
				(current, index, vote) -> assertThat(current.voteOf(index)).isSameAs(vote));
		round.vote(2, Vote.Granted.INSTANCE, 1);
		assertThat(round.isDecided()).isFalse();
		round.vote(0, Vote.Granted.INSTANCE, 2);
		assertThat(round.isDecided()).isTrue();
		assertThat(round.isWon()).isTrue();
	}

	@Test
	void ignoresRepeatedVotesFromSameNode() {
		this.round.vote(0, Vote.Granted.INSTANCE, 1);
		this.round.vote(0, Vote.Granted.INSTANCE, 2);
		this.round.vote(0, HELD, 3);
		assertThat(this.round.isDecided()).isFalse();
		assertThat(this.round.snapshot().results()).hasSize(1);
	}

	@Test
	void repeatedReleaseDoesNotSettleRoundThatCanStillProveLoss() {

		this.round.markRepeated(0);
		this.round.vote(0, Vote.Missing.INSTANCE, 0);
		this.round.vote(1, Vote.Missing.INSTANCE, 0);
		assertThat(this.round.releaseOutcome()).isEqualTo(ReleaseOutcome.PENDING);
		this.round.vote(2, Vote.Missing.INSTANCE, 0);
		assertThat(this.round.releaseOutcome()).isEqualTo(ReleaseOutcome.KEYS_MISSING);
	}

	/**
	 * A held lock keeps a reference to its voting round. The round in turn references the
	 * acquisition that started it. The round must drop that reference so that the
	 * finished acquisition can be garbage collected.
	 */
	@Test
	void recordsVotesWithoutNotifyingOwnerAfterDetach() {
		this.round.vote(0, Vote.Granted.INSTANCE, 1);
		this.round.vote(1, Vote.Granted.INSTANCE, 2);
		this.round.ignoreVotes();
		this.round.vote(2, HELD, 3);
		assertThat(this.notifiedVotes).containsExactly(0, 1);
		assertThat(this.round.isComplete()).isTrue();
	}

	@Test
	void confirmedReleaseIsNotListedAsGranted() {
		VotingRound release = new VotingRound(LockFixtures.quorum(1), LockCommand.RELEASE, LockRequest.NOTHING,
				new LockValue(LockRequest.NOTHING, 0, 1), 0, null);
		release.vote(0, Vote.Granted.INSTANCE, 0);
		assertThat(release.toString()).contains("n0 RELEASED");
	}

}

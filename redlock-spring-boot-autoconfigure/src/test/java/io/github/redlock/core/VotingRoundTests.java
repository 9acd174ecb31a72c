package io.github.redlock.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;
import io.github.redlock.testing.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class VotingRoundTests {

	private static final Vote HELD = new Vote.Held(Duration.ofSeconds(1));

	private final List<Integer> heard = new ArrayList<>();

	private final VotingRound round = Parts.round(3, (round, index, vote) -> this.heard.add(index));

	@Test
	void ownerHearsOfEachVoteAfterItWasWrittenDown() {
		VotingRound round = Parts.round(3, (told, index, vote) -> assertThat(told.voteOf(index)).isSameAs(vote));
		round.vote(2, Vote.Granted.INSTANCE, 1);
		assertThat(round.isDecided()).isFalse();
		round.vote(0, Vote.Granted.INSTANCE, 2);
		assertThat(round.isDecided()).isTrue();
		assertThat(round.isWon()).isTrue();
	}

	@Test
	void nodeHasOneVote() {
		this.round.vote(0, Vote.Granted.INSTANCE, 1);
		this.round.vote(0, Vote.Granted.INSTANCE, 2);
		this.round.vote(0, HELD, 3);
		assertThat(this.round.isDecided()).isFalse();
		assertThat(this.round.votes()).hasSize(1);
	}

	/** A lock keeps the votes on it, but not the acquisition that has won it. */
	@Test
	void votesComeInAfterTheOwnerWasDetached() {
		this.round.vote(0, Vote.Granted.INSTANCE, 1);
		this.round.vote(1, Vote.Granted.INSTANCE, 2);
		this.round.detach();
		this.round.vote(2, HELD, 3);
		assertThat(this.heard).containsExactly(0, 1);
		assertThat(this.round.isComplete()).isTrue();
	}

	@Test
	void refusalOfTheOnlyNodeThatWasAskedDecides() {
		FakeCluster cluster = new FakeCluster(3);
		NodeGroup nodes = Parts.client(cluster.nodes(), cluster.time()).nodes();
		Attempt attempt = new Attempt(nodes, LockRequest.NOTHING, true, (round, node, vote) -> {
		});
		assertThat(attempt.isDeniedInHeadStart()).isFalse();
		attempt.round.vote(nodes.decidingNode(), new Vote.Held(Duration.ofSeconds(2)), 1);
		attempt.endHeadStartIfDue();
		assertThat(attempt.isDeniedInHeadStart()).isTrue();
		assertThat(attempt.round.isWon()).isFalse();
		assertThat(attempt.nanosUntilFree()).isEqualTo(2_000_000_000L);
	}

}

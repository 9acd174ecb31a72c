package io.github.redlock.internal.redis.script;

import io.github.redlock.internal.node.Vote;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.data.redis.RedisSystemException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What the errors of servers and drivers mean.
 */
class NodeErrorsTests {

	/** As the server, Lettuce and Jedis say it. */
	@ParameterizedTest
	@ValueSource(strings = { "CROSSSLOT Keys in request don't hash to the same slot",
			"Keys must all map to the same slot", "Keys must belong to same hashslot.",
			"Cannot get connection for command with multiple hash slots" })
	void keysInSeveralSlotsAreToldToUseAHashTag(String message) {
		Vote.Failed vote = NodeErrors
			.toVote(new InvalidDataAccessApiUsageException("driver", new IllegalStateException(message)));
		assertThat(vote.reason()).isEqualTo(Vote.Failed.Reason.REJECTED);
		assertThat(vote.error()).hasMessageContaining("common hash tag");
	}

	/** Lettuce says so of a connection that will not come back. */
	@ParameterizedTest
	@ValueSource(strings = { "Currently not connected. Commands are rejected.", "Connection is closed",
			"Connection disconnected" })
	void connectionThatIsGoneIsNoErrorReply(String message) {
		Vote.Failed vote = NodeErrors.toVote(new RedisSystemException("driver", new IllegalStateException(message)));
		assertThat(vote.reason()).isEqualTo(Vote.Failed.Reason.UNREACHABLE);
	}

}

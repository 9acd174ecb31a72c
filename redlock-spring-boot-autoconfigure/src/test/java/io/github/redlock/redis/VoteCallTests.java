package io.github.redlock.redis;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.exceptions.JedisDataException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An acquisition without its script: what is sent, and what two answers mean.
 */
class VoteCallTests {

	private static final LockRequest REQUEST = new LockRequest(List.of("a"), "v1", Duration.ofSeconds(10), 100);

	private static final LockRequest WITHOUT_TOKEN = new LockRequest(List.of("a"), "v1", Duration.ofSeconds(10),
			LockRequest.NO_TOKEN);

	private final LockKeys keys = new LockKeys("p:");

	private final CompletableFuture<Vote> vote = new CompletableFuture<>();

	private VoteCall free(LockRequest request) {
		return new VoteCall(this.keys, LockCommand.ACQUIRE_FREE, request, this.vote::complete);
	}

	private String written(LockRequest request, boolean scriptsOnly) throws IOException {
		VoteCall call = free(request);
		if (!scriptsOnly) {
			call.allowPlainCommands();
		}
		OutgoingBytes out = new OutgoingBytes();
		new CallEncoder().write(call, out);
		ByteArrayOutputStream written = new ByteArrayOutputStream();
		out.writeTo(Channels.newChannel(written));
		return written.toString(StandardCharsets.UTF_8);
	}

	private Vote vote(LockRequest request, Object... answers) {
		CompletableFuture<Vote> vote = new CompletableFuture<>();
		VoteCall call = new VoteCall(this.keys, LockCommand.ACQUIRE_FREE, request, vote::complete);
		call.allowPlainCommands();
		ScriptPipeline pipeline = new ScriptPipeline();
		pipeline.sent(call);
		for (Object answer : answers) {
			assertThat(vote).as("before the last answer").isNotDone();
			assertThat(pipeline.answered(answer)).isNull();
		}
		assertThat(pipeline.size()).isZero();
		return vote.join();
	}

	@Test
	void keyIsTakenBeforeTheFenceIsRaised() throws IOException {
		assertThat(written(REQUEST, false).split("\r\n")).containsExactly("*6", "$3", "SET", "$3", "p:a", "$2", "v1",
				"$2", "PX", "$5", "10000", "$2", "NX", "*6", "$4", "ZADD",
				"$" + new LockKeys("p:").fenceKey("a").length(), new LockKeys("p:").fenceKey("a"), "$2", "GT", "$2",
				"CH", "$3", "100", "$1", "t");
		assertThat(written(WITHOUT_TOKEN, false)).startsWith("*6\r\n$3\r\nSET").doesNotContain("ZADD");
	}

	/** Old servers, and those that do not tell their version. */
	@Test
	void scriptIsSentWhereItMustNotBeLeftOut() throws IOException {
		assertThat(written(REQUEST, true)).contains("EVALSHA").doesNotContain("ZADD");
	}

	@Test
	void nodeVotesForTheLockOnlyIfBothCommandsDo() {
		assertThat(vote(REQUEST, "OK", 1L)).isInstanceOf(Vote.Granted.class);
		assertThat(vote(REQUEST, "OK", 0L)).isEqualTo(new Vote.Stale(100));
		assertThat(vote(REQUEST, ReplyReader.NULL, 1L)).isEqualTo(Vote.Held.FOR_UNKNOWN_TIME);
		assertThat(vote(REQUEST, ReplyReader.NULL, 0L)).isEqualTo(Vote.Held.FOR_UNKNOWN_TIME);
		assertThat(vote(WITHOUT_TOKEN, "OK")).isInstanceOf(Vote.Granted.class);
		assertThat(vote(WITHOUT_TOKEN, ReplyReader.NULL)).isEqualTo(Vote.Held.FOR_UNKNOWN_TIME);
	}

	@Test
	void errorOfEitherCommandIsAFailure() {
		JedisDataException error = new JedisDataException("OOM command not allowed when used memory > 'maxmemory'.");
		assertThat(vote(REQUEST, error, 1L)).isInstanceOf(Vote.Failed.class);
		assertThat(vote(REQUEST, "OK", error)).isInstanceOf(Vote.Failed.class);
		assertThat(vote(REQUEST, error, error)).isInstanceOf(Vote.Failed.class);
		assertThat(vote(WITHOUT_TOKEN, error)).isInstanceOf(Vote.Failed.class);
		assertThat(vote(REQUEST, "OK", "QUEUED")).as("no answer to ZADD").isInstanceOf(Vote.Failed.class);
		assertThat(vote(REQUEST, 1L, 1L)).as("no answer to SET").isInstanceOf(Vote.Failed.class);
	}

	/** What is left behind is for the release to clear. */
	@Test
	void connectionThatBreaksBetweenTheAnswersLeavesNoVote() {
		VoteCall call = free(REQUEST);
		call.allowPlainCommands();
		ScriptPipeline pipeline = new ScriptPipeline();
		pipeline.sent(call);
		pipeline.answered("OK");
		pipeline.lost(NodeErrors.unreachable(new IllegalStateException("gone")));
		assertThat(((Vote.Failed) this.vote.join()).reason()).isEqualTo(Vote.Failed.Reason.UNREACHABLE);
	}

}

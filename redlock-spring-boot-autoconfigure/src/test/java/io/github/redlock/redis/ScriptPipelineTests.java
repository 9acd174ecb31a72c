package io.github.redlock.redis;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.exceptions.JedisDataException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class ScriptPipelineTests {

	private static final JedisDataException UNKNOWN = new JedisDataException("NOSCRIPT No matching script.");

	private final ScriptPipeline pipeline = new ScriptPipeline();

	private final LockKeys keys = new LockKeys("");

	private final Map<ScriptCall, Vote> votes = new HashMap<>();

	private ScriptCall sent(LockCommand script) {
		AtomicReference<ScriptCall> self = new AtomicReference<>();
		VoteCall call = new VoteCall(this.keys, script, new LockRequest(List.of("a"), "v", Duration.ofSeconds(1), 1),
				(vote) -> this.votes.put(self.get(), vote));
		self.set(call);
		this.pipeline.sent(call);
		return call;
	}

	private ScriptCall answer(Object answer) {
		ScriptCall again = this.pipeline.answered(answer);
		if (again != null) {
			this.pipeline.sent(again);
		}
		return again;
	}

	private Vote voteOf(ScriptCall call) {
		return this.votes.get(call);
	}

	@Test
	void answersBelongToCommandsInTheirOrder() {
		ScriptCall first = sent(LockCommand.ACQUIRE);
		ScriptCall second = sent(LockCommand.RELEASE);
		answer(0L);
		assertThat(voteOf(first)).isInstanceOf(Vote.Granted.class);
		assertThat(voteOf(second)).isNull();
		answer(1L);
		assertThat(voteOf(second)).isInstanceOf(Vote.Missing.class);
	}

	@Test
	void errorInTheMiddleConcernsItsCommandOnly() {
		ScriptCall first = sent(LockCommand.ACQUIRE);
		ScriptCall second = sent(LockCommand.ACQUIRE);
		ScriptCall third = sent(LockCommand.ACQUIRE);
		answer(0L);
		answer(new JedisDataException("OOM command not allowed"));
		answer(0L);
		assertThat(voteOf(first)).isInstanceOf(Vote.Granted.class);
		assertThat(((Vote.Failed) voteOf(second)).reason()).isEqualTo(Vote.Failed.Reason.UNABLE);
		assertThat(voteOf(third)).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void unknownScriptIsSentAgainWithItsReleaseBehindIt() {
		ScriptCall acquisition = sent(LockCommand.ACQUIRE);
		ScriptCall other = sent(LockCommand.EXTEND);
		ScriptCall release = sent(LockCommand.RELEASE);
		assertThat(answer(UNKNOWN)).isSameAs(acquisition);
		assertThat(answer(1L)).isNull();
		assertThat(voteOf(other)).isInstanceOf(Vote.Missing.class);
		assertThat(answer(1L)).as("gone, because it came first").isSameAs(release);
		assertThat(voteOf(release)).isNull();
		assertThat(answer(0L)).isNull();
		assertThat(voteOf(acquisition)).isInstanceOf(Vote.Granted.class);
		assertThat(answer(0L)).isNull();
		assertThat(voteOf(release)).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void releaseThatWasDoneTheFirstTimeIsDone() {
		sent(LockCommand.EXTEND);
		ScriptCall release = sent(LockCommand.RELEASE);
		answer(UNKNOWN);
		answer(0L);
		answer(1L);
		answer(1L);
		assertThat(voteOf(release)).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void everyScriptIsUnknown() {
		ScriptCall acquisition = sent(LockCommand.ACQUIRE);
		ScriptCall release = sent(LockCommand.RELEASE);
		answer(UNKNOWN);
		answer(UNKNOWN);
		answer(0L);
		answer(0L);
		assertThat(voteOf(acquisition)).isInstanceOf(Vote.Granted.class);
		assertThat(voteOf(release)).isInstanceOf(Vote.Granted.class);
		assertThat(this.pipeline.size()).isZero();
	}

	@Test
	void scriptThatIsUnknownEvenWithItsTextIsAnError() {
		ScriptCall acquisition = sent(LockCommand.ACQUIRE);
		answer(UNKNOWN);
		assertThat(answer(UNKNOWN)).isNull();
		assertThat(((Vote.Failed) voteOf(acquisition)).reason()).isEqualTo(Vote.Failed.Reason.ERROR_REPLY);
	}

	@Test
	void lostConnectionFailsWhatIsUnanswered() {
		ScriptCall first = sent(LockCommand.ACQUIRE);
		ScriptCall second = sent(LockCommand.RELEASE);
		answer(0L);
		this.pipeline.lost(NodeErrors.unreachable(new IllegalStateException("cut")));
		assertThat(voteOf(first)).isInstanceOf(Vote.Granted.class);
		assertThat(((Vote.Failed) voteOf(second)).reason()).isEqualTo(Vote.Failed.Reason.UNREACHABLE);
		assertThat(this.pipeline.size()).isZero();
	}

	@Test
	void answerWithoutAQuestionIsAnError() {
		assertThatIllegalStateException().isThrownBy(() -> answer(0L))
			.withMessageContaining("without having been asked");
	}

}

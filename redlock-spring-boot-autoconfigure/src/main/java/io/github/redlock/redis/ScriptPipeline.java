package io.github.redlock.redis;

import java.util.ArrayDeque;
import java.util.Deque;

import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

/**
 * The commands on their way over one connection, which answers them in their order, and
 * what the answers mean. Not thread-safe.
 */
final class ScriptPipeline {

	private final Deque<ScriptCall> unanswered = new ArrayDeque<>();

	/**
	 * A command was written to the connection.
	 */
	void sent(ScriptCall call) {
		this.unanswered.add(call);
	}

	int size() {
		return this.unanswered.size();
	}

	/**
	 * Whether a command that was written before that time is not answered.
	 */
	boolean isWaitingSince(long time) {
		ScriptCall oldest = this.unanswered.peek();
		return oldest != null && oldest.writtenAt - time < 0;
	}

	void correctWriteTime(long assumed, long actual) {
		for (ScriptCall call : this.unanswered) {
			if (call.writtenAt == assumed) {
				call.writtenAt = actual;
			}
		}
	}

	/**
	 * The next answer has arrived.
	 * <p>
	 * A command whose script the node does not know is sent again by its text. Releases
	 * that were written since are sent again behind it, even if they were carried out:
	 * the acquisition they belong to may be the command that is repeated, and must not
	 * come after its release.
	 * @param answer what the node said
	 * @return the command to send again now, by text; {@code null} if there is none, or
	 * another answer belongs to this one
	 * @throws IllegalStateException if nothing was asked
	 */
	@Nullable ScriptCall answered(Object answer) {
		ScriptCall call = this.unanswered.peek();
		if (call == null) {
			throw new IllegalStateException("the node answers without having been asked: " + answer);
		}
		VoteCall voting = (call instanceof VoteCall each) ? each : null;
		if (voting != null && voting.keepsFirstOfTwo(answer)) {
			return null;
		}
		this.unanswered.remove();
		if (NodeErrors.isNoScript(answer) && !call.withText && (voting == null || !voting.isPlain())) {
			this.unanswered.forEach((later) -> later.repeat = later.script().isRelease());
		}
		else if (voting != null && call.repeat) {
			voting.keepIfReleased(answer);
		}
		else {
			call.complete(answer);
			return null;
		}
		call.repeat = false;
		call.withText = true;
		return call;
	}

	/**
	 * The connection is gone, and with it what was not answered.
	 */
	void lost(Vote.Failed failed) {
		for (ScriptCall call = this.unanswered.poll(); call != null; call = this.unanswered.poll()) {
			call.fail(failed);
		}
	}

}

package io.github.redlock.redis;

import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

/**
 * One call of a script on one node, as a transport sees it: something to encode, and to
 * complete with the answer. Once it is handed over, only the thread that does the input
 * and output touches it.
 */
abstract class ScriptCall {

	/** Which of the channels of an I/O loop it goes to. */
	int channel;

	/** The background thread must read the answer, because no caller will. */
	boolean needsReader;

	/** When it was first written, by the monotonic clock. */
	long writtenAt;

	/** The node did not know the script, and gets its text. */
	boolean withText;

	/** Of a release: it is sent once more, behind a command that is sent again. */
	boolean repeat;

	abstract LockScript script();

	abstract void encode(CommandBuffer out);

	/**
	 * The node has answered.
	 * @param answer a value, or an exception for an error reply
	 */
	abstract void complete(@Nullable Object answer);

	/**
	 * There will be no answer. Does nothing if there has been one.
	 */
	abstract void fail(Vote.Failed failure);

	/**
	 * Whether a server that must not vote is kept from being asked this.
	 */
	boolean isVote() {
		return !script().isRelease() && script() != LockScript.PING && script() != LockScript.INSPECT;
	}

}

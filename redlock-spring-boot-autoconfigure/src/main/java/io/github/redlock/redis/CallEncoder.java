package io.github.redlock.redis;

import org.jspecify.annotations.Nullable;

/**
 * Encodes the calls of one I/O loop. A request goes to all nodes in a row, and is encoded
 * only for the first of them. Used by the thread that leads.
 */
final class CallEncoder {

	private final CommandBuffer buffer = new CommandBuffer();

	/** The call that is in the buffer. */
	private @Nullable VoteCall encoded;

	void write(ScriptCall call, OutgoingBytes out) {
		VoteCall reusable = (call instanceof VoteCall voting && !call.withText) ? voting : null;
		if (reusable == null || this.encoded == null || !reusable.encodesLike(this.encoded)) {
			// First: an error may leave half a command in the buffer.
			this.encoded = null;
			this.buffer.size = 0;
			call.encode(this.buffer);
			this.encoded = reusable;
		}
		out.add(this.buffer.bytes, this.buffer.size);
	}

}

package io.github.redlock.redis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * Bytes on their way into a socket. The buffer grows as needed, until the connection
 * ends. Not thread-safe.
 */
final class OutgoingBytes {

	private final ByteBuffer initial = ByteBuffer.allocateDirect(32 * 1024);

	private ByteBuffer buffer = this.initial;

	void add(byte[] bytes, int length) {
		if (length > this.buffer.remaining()) {
			this.buffer = ByteBuffer.allocateDirect(2 * this.buffer.position() + length).put(this.buffer.flip());
		}
		this.buffer.put(bytes, 0, length);
	}

	boolean isEmpty() {
		return this.buffer.position() == 0;
	}

	/**
	 * Write as much as the channel accepts without blocking.
	 * @return whether that was everything
	 */
	boolean writeTo(WritableByteChannel channel) throws IOException {
		channel.write(this.buffer.flip());
		return this.buffer.compact().position() == 0;
	}

	void clear() {
		this.buffer = this.initial.clear();
	}

}

package io.github.redlock.redis;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes commands as they travel: how many arguments, and of each its length and its
 * bytes in UTF-8. Not thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">Redis
 * serialization protocol specification</a>
 */
final class CommandBuffer {

	private static final int MAX_ASCII = 127;

	/** Room for the lines around an argument, and for a number. */
	private static final int FRAME = 48;

	byte[] bytes = new byte[256];

	int size;

	/**
	 * Begin a command.
	 * @param arguments how many follow its name
	 */
	CommandBuffer begin(String name, int arguments) {
		header('*', arguments + 1);
		return add("", name);
	}

	/**
	 * Begin the call of a script.
	 * @param withText whether to send the script instead of its digest
	 */
	CommandBuffer begin(LockScript script, boolean withText, int keys, int arguments) {
		return begin(withText ? "EVAL" : "EVALSHA", 2 + keys + arguments).add(withText ? script.text() : script.sha())
			.add(keys);
	}

	CommandBuffer add(String text) {
		return add("", text);
	}

	/**
	 * Add one argument that consists of two parts.
	 */
	CommandBuffer add(String prefix, String text) {
		int start = this.size;
		int length = prefix.length() + text.length();
		header('$', length);
		int bits = 0;
		for (int i = 0; i < length; i++) {
			char next = (i < prefix.length()) ? prefix.charAt(i) : text.charAt(i - prefix.length());
			this.bytes[this.size + i] = (byte) next;
			bits |= next;
		}
		if (bits > MAX_ASCII) {
			// Characters are not bytes here: write the argument again.
			byte[] encoded = prefix.concat(text).getBytes(StandardCharsets.UTF_8);
			length = encoded.length;
			this.size = start;
			header('$', length);
			System.arraycopy(encoded, 0, this.bytes, this.size, length);
		}
		this.size += length;
		this.bytes[this.size++] = '\r';
		this.bytes[this.size++] = '\n';
		return this;
	}

	/**
	 * Add a number that is not negative.
	 */
	CommandBuffer add(long number) {
		header('$', digits(number));
		line(number);
		return this;
	}

	/**
	 * Write a type and a length, and make room for that many bytes.
	 */
	private void header(char type, int length) {
		if (this.size + length + FRAME > this.bytes.length) {
			this.bytes = Arrays.copyOf(this.bytes, 2 * (this.size + length + FRAME));
		}
		this.bytes[this.size++] = (byte) type;
		line(length);
	}

	private void line(long number) {
		int end = this.size + ((number < 10) ? 1 : digits(number));
		long rest = number;
		for (int i = end - 1; i >= this.size; i--) {
			this.bytes[i] = (byte) ('0' + rest % 10);
			rest /= 10;
		}
		this.bytes[end] = '\r';
		this.bytes[end + 1] = '\n';
		this.size = end + 2;
	}

	private static int digits(long number) {
		int digits = 1;
		for (long power = 1; power <= number / 10; power *= 10) {
			digits++;
		}
		return digits;
	}

	/**
	 * The name and the arguments of the one command in here, for a driver.
	 */
	List<byte[]> split() {
		List<byte[]> parts = new ArrayList<>();
		int at = 0;
		while (at < this.size) {
			boolean argument = this.bytes[at++] == '$';
			int length = 0;
			while (this.bytes[at] != '\r') {
				length = 10 * length + this.bytes[at++] - '0';
			}
			at += 2;
			if (argument) {
				parts.add(Arrays.copyOfRange(this.bytes, at, at + length));
				at += length + 2;
			}
		}
		return parts;
	}

}

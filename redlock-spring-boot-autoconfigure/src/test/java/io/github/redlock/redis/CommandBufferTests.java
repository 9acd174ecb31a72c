package io.github.redlock.redis;

import java.nio.charset.StandardCharsets;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CommandBufferTests {

	private static String text(CommandBuffer buffer) {
		return new String(buffer.bytes, 0, buffer.size, StandardCharsets.UTF_8);
	}

	@Test
	void argumentHasItsLengthInFrontOfIt() {
		assertThat(text(new CommandBuffer().begin("PING", 1).add("").begin("GET", 1).add("a")))
			.isEqualTo("*2\r\n$4\r\nPING\r\n$0\r\n\r\n*2\r\n$3\r\nGET\r\n$1\r\na\r\n");
	}

	/**
	 * The length counts bytes.
	 */
	@Test
	void namesMayHaveAnyCharacters() {
		for (String name : List.of("caf\u00e9", "\u20ac".repeat(500), "\ud83d\udd12", "a\r\nb", "\u007f\u0080",
				"\u0100")) {
			byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
			assertThat(text(new CommandBuffer().add(name))).isEqualTo("$" + bytes.length + "\r\n" + name + "\r\n");
			assertThat(new CommandBuffer().begin(name, 1).add(name, "").split()).containsExactly(bytes, bytes);
		}
	}

	@Test
	void numbersMayHaveSeveralDigits() {
		for (int number : new int[] { 9, 10, 99, 100, 12345 }) {
			assertThat(text(new CommandBuffer().begin("x".repeat(number), number - 1)))
				.isEqualTo("*" + number + "\r\n$" + number + "\r\n" + "x".repeat(number) + "\r\n");
		}
		assertThat(text(new CommandBuffer().add(0).add(Long.MAX_VALUE)))
			.isEqualTo("$1\r\n0\r\n$19\r\n9223372036854775807\r\n");
	}

}

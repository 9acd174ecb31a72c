/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.internal.boot.properties.CurrentProperties;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests node addresses as people type them. No address is contacted. */
class AddressMistakeTests {

	private static List<Node> nodes(String property, String value, String... more) {
		Map<String, Object> settings = new HashMap<>(Map.of(property, value.replace("<LF>", "\n")));
		for (int i = 0; i < more.length; i += 2) {
			settings.put(more[i], more[i + 1]);
		}
		try (GenericApplicationContext context = new GenericApplicationContext()) {
			context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));
			context.refresh();
			boolean named = property.startsWith("redlock.sets");
			return new PropertiesRedlockConnectionDetails(named ? "redlock.sets.other.nodes" : "redlock.nodes", context,
					(binder) -> named ? CurrentProperties.sets(binder).get("other").nodes()
							: CurrentProperties.nodes(binder))
				.getNodes();
		}
	}

	private static void assertRejected(ThrowingCallable call, String... texts) {
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(call)
			.withMessageContainingAll(texts)
			.satisfies((ex) -> assertThat(Throwables.getStackTrace(ex) + ex.getAction()).doesNotContain("s3", "cr3t"));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			a:6380,6381            | [1] is only a number
			6380                   | [0] is only a number
			10.0.0.1.6380          | [0] has a dot before its port
			::1:6380               | [0] is an IPv6 address without brackets
			0:0:0:0:0:0:0:1:21601  | [0] is an IPv6 address without brackets
			fe80::1%eth0:6380      | [0] is an IPv6 address without brackets
			10.0.0.1:6380:6381     | [0] has several colons
			a:1,b:2,               | [2] has an empty address
			a:1,,b:2               | [1] has an empty address
			a:1;b:2                | [0] contains a semicolon
			a:1<LF>b:2             | [0] contains a line break
			a:1 b:2                | [0] contains a space
			a:1,b:2 # production   | [1] includes a comment
			"a:1,b:2"              | [0] includes quotes
			app:s3;cr3t@a:1        | [0] is not a valid host, because it contains credentials
			""")
	void namesMistakeInEachKindOfList(String value, String problem) {
		for (String property : List.of("redlock.nodes", "redlock.sets.other.nodes", "redlock.nodes[0].cluster.nodes")) {
			assertRejected(() -> nodes(property, value), property, problem);
		}
		assertRejected(() -> nodes("redlock.nodes[0].sentinel.nodes", value, "redlock.nodes[0].sentinel.master", "m"),
				"sentinel.nodes", problem);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			redis://:s3@cr3t@a:1                  | special character
			redis://:s3#cr3t@a:1                  | special character
			redis://user:s3/cr3t@a:1              | special character
			redis://:s3%cr3t@a:1                  | special character
			redis://:s3@a:1;redis://:cr3t@b:2     | semicolon
			redis://:s3@a:1<LF>redis://:cr3t@b:2  | line break
			redis://a:1 redis://b:2               | space
			redis://a, redis://b                  | more than one URL
			redis://:s3cr3t@a:1,                  | ends with a comma
			redis://:s3cr3t@a:1 # production      | comment
			"redis://:s3cr3t@a:1"                 | quotes
			redis://:s3cr3t@::1:6380              | without brackets
			redis://6380                          | only a number
			""")
	void namesMistakeInUrlWithoutPassword(String url, String problem) {
		assertRejected(() -> nodes("redlock.nodes[0].url", url), "redlock.nodes[0].url", problem);
		assertRejected(() -> Redlock.builder().node(url.replace("<LF>", "\n")), "nodes[0].url", problem);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			redlock.nodes          | redis://:s3,cr3t@a:1 | a comma in its password
			redlock.nodes[0]       | a:1,                 | ends with a comma
			redlock.nodes[0]       | a:1,b:2              | more than one address
			redlock.nodes[0].host  | ::1:6380             | without brackets
			redlock.nodes[0].host  | 6380                 | only a number
			""")
	void namesMistakeInEntry(String property, String value, String problem) {
		assertRejected(() -> nodes(property, value), "redlock.nodes[0]", problem);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			redis.1                        | redis.1                 | 6379 |
			1redis_a:7                     | 1redis_a                | 7    |
			10.0.0.1                       | 10.0.0.1                | 6379 |
			::1                            | ::1                     | 6379 |
			fd00::10:1                     | fd00::10:1              | 6379 |
			fd00::6380                     | fd00::6380              | 6379 |
			fd00:0:0:0:0:0:1:6380          | fd00:0:0:0:0:0:1:6380   | 6379 |
			fe80::1%br-0                   | fe80::1%br-0            | 6379 |
			::ffff:10.0.0.1                | ::ffff:10.0.0.1         | 6379 |
			[::1:6380]                     | [::1:6380]              | 6379 |
			[::1:6380]:7                   | ::1:6380                | 7    |
			a:7<LF>                        | a                       | 7    |
			redis://:s3%40%23%2Ccr3t@a:7   | a                       | 7    | s3@#,cr3t
			redis://:s3;'!cr3t@[::1]:7     | ::1                     | 7    | s3;'!cr3t
			""", quoteCharacter = '`')
	void acceptsCorrectAddress(String value, String host, int port, String password) {
		assertThat(nodes("redlock.nodes", value)).singleElement()
			.extracting(Node::host, Node::port, Node::password)
			.containsExactly(host, port, password);
	}

	@ParameterizedTest
	@CsvSource({ "::1:6380", "fd00::1:1234" })
	void separatePortResolvesAmbiguousIpv6Address(String host) {
		assertThat(nodes("redlock.nodes[0].host", host, "redlock.nodes[0].port", "7")).singleElement()
			.extracting(Node::host, Node::port)
			.containsExactly(host, 7);
	}

}

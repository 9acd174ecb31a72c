/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link DnsCacheBypass}. */
class DnsCacheBypassTests {

	private static final String HOST = "redis-0.redis";

	private static List<InetAddress> at(int last) throws IOException {
		return List.of(InetAddress.getByAddress(new byte[] { 10, 0, 0, (byte) last }));
	}

	private static String spelling(List<InetAddress> cached, List<InetAddress> current) {
		return DnsCacheBypass.currentSpelling(HOST, (name) -> name.equals(HOST) ? cached : current);
	}

	@Test
	void keepsTheNameWhileItsCacheEntryIsCurrentOrTheLookupFails() throws IOException {
		assertThat(spelling(at(1), at(1))).isEqualTo(HOST);
		assertThat(spelling(at(1), List.of())).isEqualTo(HOST);
	}

	@Test
	void usesNewSpellingIfTheCacheEntryIsOutdatedOrNegative() throws IOException {
		// Every 1024th spelling of this name is the name itself.
		assertThat(Stream.of(spelling(at(1), at(2)), spelling(at(1), at(2)), spelling(List.of(), at(2)),
				spelling(List.of(), at(2))))
			.doesNotHaveDuplicates()
			.allMatch(HOST::equalsIgnoreCase);
	}

	@Test
	void doesNotResolveAddresses() {
		for (String address : List.of("10.0.0.1", "fe80::1")) {
			assertThat(DnsCacheBypass.currentSpelling(address, null)).isEqualTo(address);
		}
	}

}

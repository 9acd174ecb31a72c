/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.Servers;

/**
 * Bypasses an outdated entry in the JVM's DNS cache. The JVM keeps an address for 30
 * seconds and a failed lookup for 10 seconds, so a server that returns at a new address
 * would stay unreachable. The cache has no API, but it stores each spelling of a name
 * separately, whereas DNS and TLS ignore case (RFC 4343).
 */
public final class DnsCacheBypass {

	private static final AtomicLong lookups = new AtomicLong();

	private DnsCacheBypass() {
	}

	/** Return the settings with which a standalone server is reached now. May block. */
	public static NodeConnection withCurrentAddress(NodeConnection node) {
		if (!(node.servers() instanceof Servers.Standalone configured)) {
			return node;
		}
		Servers server = new Servers.Standalone(
				new Address(currentSpelling(node.host(), DnsCacheBypass::resolve), node.port()), configured.database(),
				configured.credentials());
		return new NodeConnection(node.name(), node.host(), node.port(), server, node.sslBundle(),
				node.waitForReplicas());
	}

	/**
	 * Return the host name itself, unless another spelling shows that all of its cached
	 * addresses are outdated.
	 */
	static String currentSpelling(String host, Function<String, List<InetAddress>> resolver) {
		String variant = withCase(host, lookups.incrementAndGet());
		if (variant.equals(host) || host.contains(":")) {
			return host;
		}
		List<InetAddress> current = resolver.apply(variant);
		return (current.isEmpty() || !Collections.disjoint(current, resolver.apply(host))) ? host : variant;
	}

	/** Capitalize each letter whose position is a set bit of the pattern. */
	private static String withCase(String host, long pattern) {
		char[] characters = host.toLowerCase(Locale.ROOT).toCharArray();
		long bits = pattern;
		for (int i = 0; i < characters.length; i++) {
			if (characters[i] >= 'a' && characters[i] <= 'z') {
				characters[i] = ((bits & 1) != 0) ? Character.toUpperCase(characters[i]) : characters[i];
				bits >>>= 1;
			}
		}
		return new String(characters);
	}

	private static List<InetAddress> resolve(String host) {
		try {
			return List.of(InetAddress.getAllByName(host));
		}
		catch (UnknownHostException _) {
			return List.of();
		}
	}

}

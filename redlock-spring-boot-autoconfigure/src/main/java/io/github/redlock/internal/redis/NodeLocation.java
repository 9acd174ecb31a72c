/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.List;
import java.util.stream.Collectors;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.Servers;

/**
 * Describes where a node stores its locks, so that an operator can compare two instances.
 * A description comes from the settings alone, and contains no credentials. It never uses
 * the {@code toString()} of a foreign object, which can contain or even fetch them.
 */
final class NodeLocation {

	private NodeLocation() {
	}

	static String of(Servers servers) {
		if (servers instanceof Servers.Cluster cluster) {
			return "cluster " + addresses(cluster.seeds());
		}
		return of((servers instanceof Servers.Sentinel sentinel)
				? "master '" + sentinel.master() + "' of the Sentinels " + addresses(sentinel.sentinels())
				: ((Servers.Standalone) servers).address().toString(), servers.database());
	}

	static String of(String server, int database) {
		return server + " (database " + database + ")";
	}

	private static String addresses(List<Address> nodes) {
		return nodes.stream().map(Address::toString).distinct().sorted().collect(Collectors.joining(", ", "[", "]"));
	}

}

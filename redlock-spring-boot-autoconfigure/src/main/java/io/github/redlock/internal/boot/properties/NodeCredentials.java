/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.autoconfigure.RedlockProperties.Credentials;
import io.github.redlock.internal.core.options.LockOverrides;

/**
 * Matches the entries of {@code redlock.credentials} to nodes by name. If no entry
 * matches exactly, names are compared without regard to case, dashes and underscores,
 * because environment variable names cannot preserve these differences.
 */
public final class NodeCredentials {

	private static final Credentials NONE = new Credentials(null, null);

	private NodeCredentials() {
	}

	/**
	 * Check that each entry of {@code redlock.credentials} matches the name of exactly
	 * one configured node. Entries in {@code host:port} form are not checked.
	 * @throws RedlockConfigurationException if an entry matches no node or several nodes
	 */
	static void check(RedlockProperties properties) {
		List<RedlockProperties.Node> nodes = new ArrayList<>(properties.nodes());
		properties.sets().values().forEach((set) -> nodes.addAll(set.nodes()));
		List<String> names = nodes.stream()
			.map(RedlockProperties.Node::name)
			.filter(Objects::nonNull)
			.distinct()
			.toList();
		properties.credentials().keySet().forEach((name) -> check(name, names));
	}

	private static void check(String name, List<String> nodes) {
		if (name.contains(":") || nodes.contains(name)) {
			return;
		}
		List<String> candidates = nodes.stream().filter((node) -> matches(name, node)).toList();
		if (candidates.size() != 1) {
			throw new RedlockConfigurationException(
					"redlock.credentials." + name + " must match exactly one of the named nodes " + nodes
							+ ", but it matches " + (candidates.isEmpty() ? "none" : candidates) + ".",
					"Use the exact name of a node. To name a node, give it its own entry, with properties such as"
							+ " redlock.nodes[0].host and redlock.nodes[0].name=" + name + ".");
		}
	}

	/**
	 * Return the credentials for a node, or empty credentials if no entry matches. An
	 * exact match takes precedence.
	 */
	public static Credentials find(Map<String, Credentials> credentials, String node) {
		String name = credentials.containsKey(node) ? node
				: credentials.keySet().stream().filter((each) -> matches(each, node)).findFirst().orElse(node);
		return credentials.getOrDefault(name, NONE);
	}

	/**
	 * Determine whether the name of a credentials entry matches the name of a node. An
	 * entry name that contains a colon is an address, so its dashes and underscores must
	 * match exactly.
	 */
	private static boolean matches(String name, String node) {
		return name.contains(":") ? name.equalsIgnoreCase(node)
				: LockOverrides.normalize(name).equals(LockOverrides.normalize(node));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.List;
import java.util.Map;

import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.autoconfigure.RedlockProperties.Credentials;
import io.github.redlock.autoconfigure.RedlockProperties.Node;
import io.github.redlock.autoconfigure.RedlockProperties.NodeSet;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Reads single properties from the environment. Conditions and registrars need them
 * before the {@link RedlockProperties} bean exists, and a new connection needs their
 * latest values.
 */
public final class CurrentProperties {

	public static final String DETECT_STALE_READS = "redlock.transactions.detect-stale-reads";

	public static final String ENDPOINT_ACCESS = "management.endpoint.redlock.access";

	private CurrentProperties() {
	}

	/**
	 * Bind the current value of {@code redlock.nodes}. This method runs for each new
	 * connection, so it avoids the cost of binding the other properties.
	 */
	public static List<Node> nodes(Binder binder) {
		return binder.bind("redlock.nodes", Bindable.listOf(Node.class)).orElseGet(List::of);
	}

	public static Map<String, NodeSet> sets(Binder binder) {
		return binder.bind("redlock.sets", Bindable.mapOf(String.class, NodeSet.class)).orElseGet(Map::of);
	}

	public static Map<String, Credentials> credentials(Binder binder) {
		return binder.bind("redlock.credentials", Bindable.mapOf(String.class, Credentials.class)).orElseGet(Map::of);
	}

	public static boolean detectsStaleReads(Environment environment) {
		return Binder.get(environment).bind(DETECT_STALE_READS, Boolean.class).orElseGet(() -> true);
	}

	/**
	 * Return whether the access to the endpoint is unrestricted. As in Spring Boot's
	 * conversion of an enum, only letters and digits count. The enum itself is absent
	 * without Actuator.
	 */
	public static boolean isEndpointUnrestricted(Environment environment) {
		return environment.getProperty(ENDPOINT_ACCESS, "")
			.replaceAll("[^\\p{L}\\d]", "")
			.equalsIgnoreCase("unrestricted");
	}

}

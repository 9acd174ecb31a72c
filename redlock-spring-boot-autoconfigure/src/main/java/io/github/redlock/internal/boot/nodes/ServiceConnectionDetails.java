/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.Comparator;
import java.util.List;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;

import org.springframework.beans.factory.ObjectProvider;

/**
 * Connection details provided by a Testcontainers or Docker Compose service connection.
 * Unlike other {@link RedlockConnectionDetails}, all beans of this type are combined into
 * one node list.
 */
public interface ServiceConnectionDetails extends RedlockConnectionDetails {

	/**
	 * The service connection name that marks a service as a Redlock node.
	 */
	String CONNECTION_NAME = "redlock";

	/**
	 * The Redis port inside the container.
	 */
	int PORT = 6379;

	/**
	 * Return the unique or primary connection details bean. If there is no such bean,
	 * return details that combine the nodes of all service connections, sorted by name.
	 * @throws RedlockConfigurationException if there are several beans and some of them
	 * are not service connections
	 */
	static RedlockConnectionDetails join(ObjectProvider<RedlockConnectionDetails> beans) {
		RedlockConnectionDetails unique = beans.getIfUnique();
		if (unique != null) {
			return unique;
		}
		List<RedlockConnectionDetails> all = beans.orderedStream().toList();
		if (!all.stream().allMatch(ServiceConnectionDetails.class::isInstance)) {
			throw new RedlockConfigurationException(
					"There are " + all.size() + " beans of type RedlockConnectionDetails, and not all of them are"
							+ " Testcontainers or Docker Compose service connections.",
					"Define only one such bean, or mark one as @Primary.");
		}
		return () -> all.stream()
			.flatMap((details) -> details.getNodes().stream())
			.sorted(Comparator.comparing(Node::name))
			.toList();
	}

}

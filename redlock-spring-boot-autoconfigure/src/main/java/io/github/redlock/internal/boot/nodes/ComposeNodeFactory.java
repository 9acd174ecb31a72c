/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.List;

import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;

/**
 * Creates a node for each Docker Compose service that has the label
 * {@code org.springframework.boot.service-connection: redlock}.
 */
final class ComposeNodeFactory extends DockerComposeConnectionDetailsFactory<ServiceConnectionDetails> {

	ComposeNodeFactory() {
		super(ServiceConnectionDetails.CONNECTION_NAME);
	}

	@Override
	protected ServiceConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
		return new ComposeNode(source.getRunningService());
	}

	/**
	 * A node that is named after its container. Unlike the service name, the container
	 * name is unique even if the service has several replicas.
	 */
	private static final class ComposeNode extends DockerComposeConnectionDetails implements ServiceConnectionDetails {

		private final List<Node> nodes;

		private ComposeNode(RunningService service) {
			super(service);
			this.nodes = List.of(new Node(service.name(), service.host(), service.ports().getTcp(PORT), null, null, 0,
					getSslBundle(service)));
		}

		@Override
		public List<Node> getNodes() {
			return this.nodes;
		}

	}

}

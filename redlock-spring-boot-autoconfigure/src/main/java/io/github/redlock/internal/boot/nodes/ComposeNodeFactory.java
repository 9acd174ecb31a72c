/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;

import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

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
	 * Look the method up by name, because Spring Boot 4.2.1 has marked {@code get} for
	 * removal, and 3.5 and 4.2.0 lack its replacement.
	 */
	private static int hostPort(RunningService service) {
		String name = ClassUtils.hasMethod(ConnectionPorts.class, "getTcp", int.class) ? "getTcp" : "get";
		Method method = ClassUtils.getMethod(ConnectionPorts.class, name, int.class);
		return (int) Objects
			.requireNonNull(ReflectionUtils.invokeMethod(method, service.ports(), ServiceConnectionDetails.PORT));
	}

	/**
	 * A node that is named after its container. Unlike the service name, the container
	 * name is unique even if the service has several replicas.
	 */
	private static final class ComposeNode extends DockerComposeConnectionDetails implements ServiceConnectionDetails {

		private final List<Node> nodes;

		private ComposeNode(RunningService service) {
			super(service);
			this.nodes = List
				.of(new Node(service.name(), service.host(), hostPort(service), null, null, 0, getSslBundle(service)));
		}

		@Override
		public List<Node> getNodes() {
			return this.nodes;
		}

	}

}

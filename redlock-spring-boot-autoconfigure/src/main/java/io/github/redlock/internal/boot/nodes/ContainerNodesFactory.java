/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.Container;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/**
 * Creates a node for each {@code @ServiceConnection} container that is named
 * {@code redlock} or is restricted to the type {@link RedlockConnectionDetails}.
 * <p>
 * Spring Boot requests the connection details of each container in turn, but registers
 * only the first result of each type. This factory therefore always returns the same
 * connection details object and adds each container to it. All containers have been added
 * by the time the object is used. Each context or test class has its own factory.
 */
final class ContainerNodesFactory extends ContainerConnectionDetailsFactory<Container<?>, ServiceConnectionDetails> {

	private final ContainerNodes nodes = new ContainerNodes();

	ContainerNodesFactory() {
		super(ServiceConnectionDetails.CONNECTION_NAME);
	}

	/**
	 * Accept a container that is not named {@code redlock} only if its
	 * {@code @ServiceConnection} is explicitly restricted to
	 * {@link RedlockConnectionDetails}.
	 */
	@Override
	protected boolean sourceAccepts(ContainerConnectionSource<Container<?>> source, Class<?> requiredContainerType,
			Class<?> requiredConnectionDetailsType) {
		return super.sourceAccepts(source, requiredContainerType, requiredConnectionDetailsType)
				|| (source.accepts(ANY_CONNECTION_NAME, requiredContainerType, requiredConnectionDetailsType)
						&& !source.accepts(ANY_CONNECTION_NAME, requiredContainerType, ConnectionDetails.class));
	}

	@Override
	protected ServiceConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
		this.nodes.add(source);
		return this.nodes;
	}

	/**
	 * The nodes of all containers, in declaration order.
	 */
	private static final class ContainerNodes implements ServiceConnectionDetails, InitializingBean {

		private final Map<ContainerConnectionSource<Container<?>>, ContainerNode> containers = new LinkedHashMap<>();

		/**
		 * Add a container unless it has already been added. Spring Boot passes the same
		 * containers again when a context is recreated.
		 */
		private synchronized void add(ContainerConnectionSource<Container<?>> source) {
			String name = CONNECTION_NAME + "-" + (this.containers.size() + 1);
			this.containers.computeIfAbsent(source, (key) -> new ContainerNode(name, key));
		}

		@Override
		public synchronized void afterPropertiesSet() throws Exception {
			for (ContainerNode container : this.containers.values()) {
				container.afterPropertiesSet();
			}
		}

		@Override
		public synchronized List<Node> getNodes() {
			return this.containers.values().stream().map(ContainerNode::node).toList();
		}

	}

	/**
	 * The node of one container. Access is guarded by the {@link ContainerNodes} monitor.
	 */
	private static final class ContainerNode extends ContainerConnectionDetails<Container<?>> {

		private final String name;

		private @Nullable Container<?> started;

		private @Nullable Node last;

		private ContainerNode(String name, ContainerConnectionSource<Container<?>> source) {
			super(source);
			this.name = name;
		}

		@Override
		public void afterPropertiesSet() throws Exception {
			super.afterPropertiesSet();
			this.started = null;
			this.last = null;
		}

		/**
		 * Return the node, starting the container on the first call. A container that a
		 * test stops is not restarted, so that tests can simulate a node failure. The
		 * address is read on each call, because the mapped port changes if the test
		 * restarts the container.
		 */
		private Node node() {
			if (this.started == null) {
				this.started = getContainer();
			}
			if (this.last == null || this.started.getContainerId() != null) {
				this.last = new Node(this.name, this.started.getHost(),
						this.started.getMappedPort(ServiceConnectionDetails.PORT), null, null, 0, getSslBundle());
			}
			return this.last;
		}

	}

}

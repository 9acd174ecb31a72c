/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.Objects;

import org.springframework.data.redis.connection.RedisNode;

/** The address of a Sentinel, of its master, or of a server in a Redis Cluster. */
public record Address(String host, int port) {

	static Address of(RedisNode configured) {
		return new Address(Objects.requireNonNull(configured.getHost()), Objects.requireNonNull(configured.getPort()));
	}

	@Override
	public String toString() {
		return this.host + ":" + this.port;
	}

}

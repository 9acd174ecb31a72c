/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** The address of a Sentinel, of its master, or of a server in a Redis Cluster. */
public record Address(String host, int port) {

	/**
	 * Return whether another address leads to the same server. One Sentinel can know a
	 * server by its host name, and another one by its IP address. This method may block.
	 */
	public boolean isSameServer(Address other) {
		try {
			return equals(other) || (this.port == other.port
					&& InetAddress.getByName(this.host).equals(InetAddress.getByName(other.host)));
		}
		catch (UnknownHostException _) {
			return false;
		}
	}

	/**
	 * Hide a malformed host, which can be a URL with a password in the wrong property.
	 */
	@Override
	public String toString() {
		return (RedisUrl.isHost(this.host) ? this.host : "<invalid host>") + ":" + this.port;
	}

}

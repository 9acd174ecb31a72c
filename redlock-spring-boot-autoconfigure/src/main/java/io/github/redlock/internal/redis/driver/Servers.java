/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/** The topology, the credentials and the database of a node. */
public sealed interface Servers {

	Credentials credentials();

	int database();

	/** One server. */
	record Standalone(Address address, int database, Credentials credentials) implements Servers {

	}

	/** The master that some Sentinels name. */
	record Sentinel(String master, List<Address> sentinels, Credentials sentinelCredentials, int database,
			Credentials credentials) implements Servers {

	}

	/** A Redis Cluster. */
	record Cluster(List<Address> seeds, Credentials credentials) implements Servers {

		@Override
		public int database() {
			return 0;
		}

	}

	/**
	 * A user and a password. A blank password counts as none, as in Spring Data Redis.
	 */
	record Credentials(@Nullable String username, @Nullable String password) {

		public static Credentials of(@Nullable String username, @Nullable String password) {
			return new Credentials(username, StringUtils.hasText(password) ? password : null);
		}

		@Override
		public String toString() {
			return "Credentials[username=" + this.username + "]";
		}

	}

}

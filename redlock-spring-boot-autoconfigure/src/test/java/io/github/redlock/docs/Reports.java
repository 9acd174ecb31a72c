/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.concurrent.CompletableFuture;

import static org.assertj.core.api.Assertions.assertThat;

/** A stub of the report service that the examples in the programmatic API guide call. */
class Reports {

	private int rebuilds;

	void rebuild() {
		this.rebuilds++;
	}

	void rebuild(long fencingToken) {
		assertThat(fencingToken).isPositive();
		rebuild();
	}

	void publish() {
		assertThat(this.rebuilds).isPositive();
	}

	int count() {
		return this.rebuilds;
	}

	CompletableFuture<Integer> countAsync() {
		return CompletableFuture.supplyAsync(this::count);
	}

}

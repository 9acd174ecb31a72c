/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

/** A workload that consists of a number of threads. */
record Threads(int count) {

	@Override
	public String toString() {
		return this.count + ((this.count == 1) ? " thread" : " threads");
	}

}

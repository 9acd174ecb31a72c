/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.sample.demo.DemoRepository.Allocation;

/**
 * Thread-safe counters for the unsuccessful purchases on this instance.
 */
final class BuyerCounters {

	private final AtomicInteger soldOut = new AtomicInteger();

	private final AtomicInteger rejected = new AtomicInteger();

	private final AtomicInteger failed = new AtomicInteger();

	private final AtomicInteger noQuorum = new AtomicInteger();

	void recordSoldOut() {
		this.soldOut.incrementAndGet();
	}

	void recordRejected() {
		this.rejected.incrementAndGet();
	}

	void recordFailed() {
		this.failed.incrementAndGet();
	}

	void recordNoQuorum() {
		recordFailed();
		this.noQuorum.incrementAndGet();
	}

	Allocation toAllocation(String instance, int buyers, boolean finished) {
		return new Allocation(instance, buyers, this.soldOut.get(), this.rejected.get(), this.failed.get(),
				this.noQuorum.get(), finished);
	}

}

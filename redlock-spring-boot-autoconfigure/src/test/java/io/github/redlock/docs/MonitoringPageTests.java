/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.List;
import java.util.Optional;

import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.Redlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the example of the monitoring page. */
class MonitoringPageTests {

	@Test
	void findsHeldLock() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			Redlock redlock = locks.getRedlock();
			LockHandle lock = redlock.acquire("order:42");
			Optional<LockInfo> order = redlock.inspect("order:42");
			List<LockInfo> orders = redlock.findLocks("order:", 100);
			boolean mayBeTruncated = orders.size() == 100;
			lock.close();
			assertThat(order).isPresent();
			assertThat(orders).hasSize(1);
			assertThat(mayBeTruncated).isFalse();
		}
	}

}

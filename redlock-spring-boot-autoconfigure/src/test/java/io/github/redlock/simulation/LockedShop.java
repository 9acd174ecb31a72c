/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import io.github.redlock.annotation.DistributedLock;

/** A service with an annotated method. */
interface LockedShop {

	void sell(String item, Work work) throws InterruptedException;

	/** The body of the locked method. */
	interface Work {

		void run() throws InterruptedException;

	}

	class Implementation implements LockedShop {

		@Override
		@DistributedLock(key = "#item", waitTimeString = "900ms")
		public void sell(String item, Work work) throws InterruptedException {
			work.run();
		}

	}

}

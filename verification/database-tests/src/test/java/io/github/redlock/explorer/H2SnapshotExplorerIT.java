/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

/**
 * Runs the explorer on H2 with snapshots. As a separate class, it can use the second test
 * JVM.
 */
class H2SnapshotExplorerIT extends AbstractExplorerContract {

	H2SnapshotExplorerIT() {
		super(Budget.of("h2+snapshot", Family.SMALLEST, Family.TWO_RELATED_STEPS));
	}

}

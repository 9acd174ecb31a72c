/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

/** Runs the explorer on H2 at {@code READ COMMITTED}. */
class H2ExplorerIT extends AbstractExplorerContract {

	H2ExplorerIT() {
		super(Budget.of("h2", Family.SMALLEST, Family.ONE_MORE_STEP));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import org.junit.jupiter.api.Tag;

/** Runs the explorer on MySQL. */
@Tag("long")
class MySqlExplorerIT extends AbstractExplorerContract {

	MySqlExplorerIT() {
		super(Budget.regular("mysql"), Budget.full("mysql+snapshot"), Budget.regular("mysql+snapshot+jpa"),
				Budget.regular("mysql+snapshot+no-auto-commit"));
	}

}

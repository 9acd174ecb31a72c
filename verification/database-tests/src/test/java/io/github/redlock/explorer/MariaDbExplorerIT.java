/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import org.junit.jupiter.api.Tag;

/** Runs the explorer on MariaDB. */
@Tag("long")
class MariaDbExplorerIT extends AbstractExplorerContract {

	MariaDbExplorerIT() {
		super(Budget.regular("mariadb"), Budget.regular("mariadb+snapshot"));
	}

}

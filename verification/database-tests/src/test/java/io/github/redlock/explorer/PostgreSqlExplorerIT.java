/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import org.junit.jupiter.api.Tag;

/** Runs the explorer on PostgreSQL. */
@Tag("long")
class PostgreSqlExplorerIT extends AbstractExplorerContract {

	PostgreSqlExplorerIT() {
		super(Budget.regular("postgresql"), Budget.full("postgresql+snapshot"),
				Budget.regular("postgresql+jpa+no-auto-commit"));
	}

}

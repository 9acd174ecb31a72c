/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.protection;

/** The ways to access the database, with their column in the table of the guide. */
enum Store {

	JDBC(1), JPA(1), R2DBC(2);

	final int column;

	Store(int column) {
		this.column = column;
	}

}

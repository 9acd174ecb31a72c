/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.requests;

import io.github.redlock.support.DatabaseServer;

/** Runs the generated requests on PostgreSQL. */
class PostgreSqlRequestsIT extends AbstractServerContract {

	PostgreSqlRequestsIT() {
		super(PostgreSqlRequestsIT.class);
	}

	@Override
	protected DatabaseServer startDatabase() {
		return DatabaseServer.postgresql();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.requests;

import io.github.redlock.support.DatabaseServer;

/** Runs the generated requests on MySQL. */
class MySqlRequestsIT extends AbstractServerContract {

	MySqlRequestsIT() {
		super(MySqlRequestsIT.class);
	}

	@Override
	protected DatabaseServer startDatabase() {
		return DatabaseServer.mysql();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import io.github.redlock.support.DatabaseServer;

/** Selects the database on which a contract runs. */
interface OnDatabase {

	DatabaseServer startDatabase();

	interface H2 extends OnDatabase {

		@Override
		default DatabaseServer startDatabase() {
			return DatabaseServer.h2();
		}

	}

	interface PostgreSql extends OnDatabase {

		@Override
		default DatabaseServer startDatabase() {
			return DatabaseServer.postgresql();
		}

	}

	interface MySql extends OnDatabase {

		@Override
		default DatabaseServer startDatabase() {
			return DatabaseServer.mysql();
		}

	}

	interface MariaDb extends OnDatabase {

		@Override
		default DatabaseServer startDatabase() {
			return DatabaseServer.mariadb();
		}

	}

}

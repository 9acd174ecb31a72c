/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import io.github.redlock.adapter.RedlockLockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs ShedLock's provider contract tests against {@link RedlockLockProvider}. */
@Tag("long")
class ShedLockContractIT extends AbstractExtensibleLockProviderIntegrationTest {

	private static ExtensibleLockProvider provider;

	@BeforeAll
	static void start() {
		AbstractMigrationIT.startServers();
		provider = new RedlockLockProvider(AbstractMigrationIT.instance());
	}

	@AfterAll
	static void stop() throws Exception {
		AbstractMigrationIT.stopServers();
	}

	@Override
	protected ExtensibleLockProvider getLockProvider() {
		return provider;
	}

	@Override
	protected void assertUnlocked(String lockName) {
		assertThat(AbstractMigrationIT.servers.holding("redlock:" + lockName)).isLessThan(2);
	}

	@Override
	protected void assertLocked(String lockName) {
		assertThat(AbstractMigrationIT.servers.holding("redlock:" + lockName)).isGreaterThanOrEqualTo(2);
	}

}

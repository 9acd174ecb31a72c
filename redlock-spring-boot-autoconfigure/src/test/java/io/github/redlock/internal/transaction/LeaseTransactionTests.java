/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockLostException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.scope.ThreadScopes;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for the lease of a {@code Lock} that is used in or around a transaction. */
class LeaseTransactionTests {

	private static final Duration LEASE = Duration.ofSeconds(1);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final FakeCluster cluster = new FakeCluster(1);

	private final DefaultRedlock redlock = this.cluster.client();

	private final DistributedReentrantLock lock = this.redlock.getLock("a");

	private final DataSource dataSource = this.opened.add(DatabaseServer.h2()).jdbc().getDataSource();

	private DataSourceTransactionManager manager;

	@AfterEach
	void noHoldRemains() {
		assertThat(ThreadScopes.get().all()).isEmpty();
		assertThat(this.redlock.status().held()).isEmpty();
	}

	private void start(boolean fencingTable) {
		FencingTable table = FencingTable.open(this.dataSource, (embedded) -> true);
		this.manager = new DataSourceTransactionManager(this.dataSource);
		new TransactionGuard(new Warnings(false), fencingTable ? () -> table : null)
			.postProcessAfterInitialization(this.manager, "manager");
		if (fencingTable) {
			this.redlock.scopeContext().enableFencingTable();
		}
	}

	private void lease() {
		this.lock.lock(LEASE.toMillis(), TimeUnit.MILLISECONDS);
	}

	private void elapse(double leases) {
		this.cluster.time().advance(Duration.ofMillis((long) (LEASE.toMillis() * leases)));
	}

	private void transaction(Runnable work) {
		new TransactionTemplate(this.manager).executeWithoutResult((status) -> work.run());
	}

	private void commit() {
		transaction(() -> elapse(0));
	}

	private static LockLostException lossOf(Runnable action) {
		return assertThatExceptionOfType(LockLostException.class).isThrownBy(action::run).actual();
	}

	@Test
	void outerHoldStaysFencedAfterNestedHoldHasSkippedItsUnlock() {
		start(true);
		lease();
		lease();
		elapse(2);
		assertThat(this.lock.isHeldByCurrentThread()).isFalse();
		lossOf(this::commit);
		assertThat(this.lock.isHeldByCurrentThread()).isFalse();
		commit();
	}

}

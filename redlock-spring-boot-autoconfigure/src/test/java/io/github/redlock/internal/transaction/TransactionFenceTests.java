/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.spy;

/**
 * Tests for the checks of {@link TransactionFence} that only MySQL needs. H2 stands in
 * for it, so that the default build covers them. {@code FencingTableIT} uses real
 * servers.
 */
class TransactionFenceTests {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final JdbcTemplate jdbc = this.opened.add(DatabaseServer.h2()).jdbc();

	private final DataSource dataSource = this.jdbc.getDataSource();

	private final FencingTable table = spy(FencingTable.open(this.dataSource, (embedded) -> true));

	private final LockHandle lock = this.opened.add(InMemoryLocks.create()).getRedlock().acquire("a");

	@Test
	void rejectsSnapshotThatLacksTheLastCommit() {
		commitTwiceAndHaveSnapshotAt(1);
		assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(this::commit)
			.withMessageContaining("snapshot");
	}

	@Test
	void acceptsSnapshotThatIncludesTheLastCommit() {
		commitTwiceAndHaveSnapshotAt(2);
		assertThatNoException().isThrownBy(this::commit);
	}

	private void commitTwiceAndHaveSnapshotAt(long version) {
		commit();
		commit();
		willReturn(true).given(this.table).hidesStaleSnapshots();
		willReturn(version).given(this.table).versionInSnapshot(any(), any());
	}

	@Test
	void rejectsCommitOnlyIfRowHasChangedAfterImplicitCommit() {
		willReturn(true).given(this.table).endsTransactionsImplicitly();
		transaction((fence) -> {
			this.jdbc.execute("COMMIT");
			fence.verifyRows();
			this.jdbc.update("UPDATE redlock_fence SET version = version + 1");
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(fence::verifyRows);
		});
	}

	private void commit() {
		transaction(TransactionFence::verifyRows);
	}

	private void transaction(Consumer<TransactionFence> work) {
		TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(this.dataSource));
		template.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
		template.executeWithoutResult((status) -> {
			TransactionFence fence = new TransactionFence(new ManagedDatabase(this.dataSource, () -> this.table), null);
			try {
				fence.store((DefaultLockHandle) this.lock);
				work.accept(fence);
			}
			finally {
				fence.completed();
			}
		});
	}

}

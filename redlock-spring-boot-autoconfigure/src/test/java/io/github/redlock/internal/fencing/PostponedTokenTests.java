/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.FakeCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Answers;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.times;

/**
 * Tests how a transaction on MySQL or MariaDB is fenced when it resumes under a helper's
 * lock. The statements run on H2, so that the default build covers them.
 * {@code FencingTableIT} uses real servers.
 */
class PostponedTokenTests {

	private static final long FORMER_TOKEN = 1;

	private static final int BATCH_SIZE = 1000;

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final FakeCluster cluster = new FakeCluster(1);

	private final DefaultLockHandle lock = acquire(List.of("item"));

	private final String key = FencingTable.key(this.lock.context().namespace(), "item");

	private JdbcTemplate jdbc;

	private DataSource dataSource;

	private FencingTable table;

	@BeforeEach
	void createTable() {
		this.jdbc = this.opened.add(DatabaseServer.h2()).jdbc();
		this.jdbc.execute("SET MODE MySQL");
		this.dataSource = this.jdbc.getDataSource();
		FencingTable.open(this.dataSource, (embedded) -> true);
		this.jdbc.update("INSERT INTO redlock_fence VALUES (?, ?, 1)", this.key, FORMER_TOKEN);
		useSnapshotIsolation(false);
	}

	@Test
	void locksRowOnResumptionAndStoresTokenAtCommit() {
		transaction(null, (fence) -> {
			resumeAfterInnerCommit(fence, FORMER_TOKEN);
			assertThat(fence.hasLockedRows(this.lock)).isTrue();
			assertThat(storedToken()).isEqualTo(FORMER_TOKEN);
		});
		assertThat(storedToken()).isEqualTo(this.lock.token());
	}

	@Test
	void storesTokenOfLockThatWasReleasedThroughItsHandle() {
		this.table = spy(this.table);
		transaction(null, (fence) -> {
			resumeAfterInnerCommit(fence, FORMER_TOKEN);
			this.lock.release();
		});
		assertThat(storedToken()).isEqualTo(this.lock.token());
		// A successor may have the row, so the commit does not wait for it indefinitely.
		then(this.table).should().versionInSnapshot(this.key, Duration.ZERO, true);
	}

	@Test
	void unchangedRowRevealsLaterHolder() {
		transaction(null, (fence) -> {
			resumeAfterInnerCommit(fence, this.lock.token() + 1);
			assertThat(this.lock.detectLoss()).hasMessageContaining("higher token");
		});
	}

	@Test
	void rejectsCommitAfterDatabaseHasRolledBackTransaction() {
		assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> transaction(null, (fence) -> {
				resumeAfterInnerCommit(fence, FORMER_TOKEN);
				this.jdbc.execute("ROLLBACK");
			}))
			.withMessageContaining("ended too early");
	}

	@Test
	void rejectsCommitIfImplicitCommitHasLetAnotherHolderChangeRow() {
		assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> transaction(null, (fence) -> {
				resumeAfterInnerCommit(fence, FORMER_TOKEN);
				this.jdbc.execute("COMMIT");
				this.jdbc.update("UPDATE redlock_fence SET version = version + 1 WHERE resource_key = ?", this.key);
			}))
			.withMessageContaining("ended too early");
	}

	@Test
	void storesTokenForInnerCommitIfResumedTransactionIsRolledBack() {
		// H2 does not have the variables with which MySQL identifies its server.
		this.table = spy(this.table);
		willReturn("server").given(this.table).location(any());
		TransactionFence outer = template().execute((status) -> {
			TransactionFence fence = newFence(null);
			resumeAfterInnerCommit(fence, FORMER_TOKEN);
			transaction(fence, (inner) -> inner.fenceScopes(scopes(this.lock), false));
			status.setRollbackOnly();
			return fence;
		});
		outer.completed();
		assertThat(storedToken()).isEqualTo(this.lock.token());
	}

	@Test
	void storesTokenOnResumptionIfNoInnerTransactionHasCommittedRow() {
		this.table = spy(this.table);
		transaction(null, (fence) -> {
			resume(fence);
			assertThat(storedToken()).isEqualTo(this.lock.token());
		});
		then(this.table).should().versionInSnapshot(this.key, null, true);
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# discard, row is new, rollbacks to a savepoint
			true,  false, 1
			true,  true,  0
			false, false, 0
			""")
	void discardsSnapshotOnRequestUnlessRowIsNew(boolean discard, boolean isNew, int rollbacks) throws SQLException {
		try (Connection connection = mock(Connection.class, delegatesTo(this.dataSource.getConnection()))) {
			this.dataSource = new SingleConnectionDataSource(connection, true);
			useSnapshotIsolation(false);
			Long version = template()
				.execute((status) -> this.table.versionInSnapshot(isNew ? "new" : this.key, null, discard));
			assertThat(version).isEqualTo(isNew ? 0 : 1);
			then(connection).should(times(rollbacks)).rollback(any());
		}
	}

	@Test
	void queriesVersionAgainIfRollbackHasLetAnotherTransactionCommit() {
		this.table = spy(this.table);
		willAnswer((call) -> {
			this.jdbc.update("UPDATE redlock_fence SET version = 2");
			return call.callRealMethod();
		}).given(this.table).lockWithoutChange(any(), any());
		template().executeWithoutResult(
				(status) -> assertThat(this.table.versionInSnapshot(this.key, null, true)).isEqualTo(2));
	}

	@Test
	void trustsSnapshotAndNotLockedRowIfTheirVersionsDiffer() {
		this.table = spy(this.table);
		willReturn(new FencingTable.Row(FORMER_TOKEN, 2)).given(this.table).lockWithoutChange(any(), any());
		template()
			.executeWithoutResult((status) -> assertThat(this.table.versionInSnapshot(this.key, null, true)).isOne());
	}

	@ParameterizedTest
	@CsvSource({ "false, 2", "true, 1" })
	void writesNoMarkerRowAfterSavepoint(boolean savepoint, int rows) {
		transaction(null, (fence) -> {
			if (savepoint) {
				fence.savepoint(new Object());
			}
			resumeAfterInnerCommit(fence, FORMER_TOKEN);
		});
		assertThat(this.jdbc.queryForList("SELECT * FROM redlock_fence")).hasSize(rows);
	}

	@Test
	void storesTokenInLockedRowEvenIfLockIsLost() {
		transaction(null, (fence) -> {
			resumeAfterInnerCommit(fence, FORMER_TOKEN);
			this.lock.lose("the test has ended it", null);
		});
		assertThat(storedToken()).isEqualTo(this.lock.token());
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# innodb_snapshot_isolation, rows committed after the helper's, row is locked
			false, 0,     true
			true,  0,     false
			true,  9999,  false
			true,  10000, true
			""")
	void leavesRowOfHelperAloneOnlyIfDatabaseRejectsChangedRows(boolean snapshotIsolation, int laterRows,
			boolean locked) {
		useSnapshotIsolation(snapshotIsolation);
		transaction(null, (fence) -> {
			transaction(fence, (helper) -> helper.fenceHandle(this.lock));
			transaction(fence, (inner) -> {
				for (int from = 0; from < laterRows; from += BATCH_SIZE) {
					inner.fenceHandle(acquire(IntStream.range(from, Math.min(from + BATCH_SIZE, laterRows))
						.mapToObj(String::valueOf)
						.toList()));
				}
			});
			resume(fence);
			assertThat(fence.hasLockedRows(this.lock)).isEqualTo(locked);
			assertThat(fence.hasUnlockedRow(scopes(this.lock).get(0))).isEqualTo(!locked);
		});
	}

	private void useSnapshotIsolation(boolean enabled) {
		this.table = new FencingTable(this.dataSource,
				new FencingTableInitializer.Traits(FencingDialect.MYSQL, true, false, enabled));
	}

	private DefaultLockHandle acquire(List<String> resources) {
		return (DefaultLockHandle) this.cluster.client()
			.acquire(resources, LockOptions.builder().autoExtend(true).build());
	}

	/**
	 * Resume after an inner transaction has committed the row. It has done so with the
	 * given token, as if under another lock on the same resource.
	 */
	private void resumeAfterInnerCommit(TransactionFence fence, long token) {
		transaction(fence, (helper) -> helper.fenceHandle(this.lock));
		template().executeWithoutResult((status) -> this.jdbc.update("UPDATE redlock_fence SET token = ?", token));
		resume(fence);
	}

	private void resume(TransactionFence fence) {
		List<LockScope> scopes = scopes(this.lock);
		fence.addLocksFromSuspension(scopes);
		fence.fenceScopes(scopes, true);
	}

	private static List<LockScope> scopes(DefaultLockHandle lock) {
		LockScope scope = mock(Answers.RETURNS_DEEP_STUBS);
		given(scope.claim().isFenced()).willReturn(true);
		given(scope.locks()).willReturn(List.of(lock));
		return List.of(scope);
	}

	/** Run work in a new transaction, and call its fence as Spring's commit does. */
	private void transaction(@Nullable TransactionFence outer, Consumer<TransactionFence> work) {
		template().executeWithoutResult((status) -> {
			TransactionFence fence = newFence(outer);
			work.accept(fence);
			fence.fenceAtCommit();
			assertThat(fence.failure()).isNull();
			fence.verifyRows();
			fence.committed();
		});
	}

	private TransactionFence newFence(@Nullable TransactionFence outer) {
		return new TransactionFence(new ManagedDatabase(this.dataSource, () -> this.table), outer);
	}

	private TransactionTemplate template() {
		TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(this.dataSource));
		template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		template.setIsolationLevel(Connection.TRANSACTION_REPEATABLE_READ);
		return template;
	}

	private long storedToken() {
		return this.jdbc.queryForObject("SELECT token FROM redlock_fence WHERE resource_key = ?", Long.class, this.key);
	}

}

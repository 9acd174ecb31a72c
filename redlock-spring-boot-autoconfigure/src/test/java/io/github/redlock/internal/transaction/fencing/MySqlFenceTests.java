/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.transaction.TransactionGuard;
import io.github.redlock.internal.transaction.common.Warnings;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;

/**
 * Tests when a late lock on MySQL queries its row, with MySQL's statements on H2.
 * {@code SnapshotIT} and {@code DeferredCheckIT} use real servers.
 */
class MySqlFenceTests {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final JdbcTemplate admin = this.opened.add(DatabaseServer.h2()).jdbc();

	private final Redlock redlock = this.opened.add(InMemoryLocks.create()).getRedlock();

	private final List<String> trace = new ArrayList<>();

	private final DataSource dataSource = new DelegatingDataSource(this.admin.getDataSource()) {

		@Override
		public Connection getConnection() throws SQLException {
			Connection target = super.getConnection();
			Connection connection = mock(Connection.class, AdditionalAnswers.delegatesTo(target));
			imitateSavepoints(connection, target);
			return connection;
		}

	};

	private final DataSourceTransactionManager manager = new DataSourceTransactionManager(this.dataSource);

	private final FencingTable table = spy(new FencingTable(this.dataSource, new FencingTableInitializer.Traits(
			new FencingStatements(FencingDialect.MYSQL, FencingTableName.DEFAULT), true, null, null)));

	/** Whether the snapshot lacks the rows. */
	private boolean outdated;

	/** The names of the savepoints, which MySQL removes with the transaction. */
	private final List<String> savepoints = new ArrayList<>();

	/** Unlike H2, MySQL releases a savepoint together with all later ones. */
	private void imitateSavepoints(Connection connection, Connection target) throws SQLException {
		willAnswer((call) -> {
			this.savepoints.add(call.getArgument(0));
			return target.setSavepoint(call.getArgument(0));
		}).given(connection).setSavepoint(any());
		willAnswer((call) -> {
			int position = this.savepoints.indexOf(call.<Savepoint>getArgument(0).getSavepointName());
			if (position < 0) {
				throw new SQLException("SAVEPOINT does not exist", "42000", 1305);
			}
			this.savepoints.subList(position, this.savepoints.size()).clear();
			return null;
		}).given(connection).releaseSavepoint(any());
	}

	@BeforeEach
	void storeFirstToken() {
		this.admin.execute("SET MODE MySQL");
		FencingTable.open(this.admin.getDataSource(), FencingTableName.DEFAULT, (_) -> true);
		willReturn("here").given(this.table).location(any());
		willAnswer((call) -> {
			this.trace.add("query");
			return this.outdated ? Map.of() : call.callRealMethod();
		}).given(this.table).readInSnapshot(any());
		new TransactionGuard(new Warnings(), true, (_) -> this.table).postProcessAfterInitialization(this.manager,
				"manager");
		this.redlock.run("a", (_) -> transaction(this::work));
		this.trace.clear();
	}

	private void work() {
		this.trace.add("work");
	}

	private void locked(Runnable work) {
		this.redlock.run("a", (_) -> work.run());
	}

	private void transaction(Runnable work) {
		transaction(TransactionDefinition.PROPAGATION_REQUIRED, work);
	}

	private void transaction(int propagation, Runnable work) {
		TransactionTemplate template = new TransactionTemplate(this.manager);
		template.setPropagationBehavior(propagation);
		template.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
		template.executeWithoutResult((_) -> work.run());
	}

	private void inner(Runnable work) {
		transaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW, work);
	}

	private void nested(Runnable work) {
		transaction(TransactionDefinition.PROPAGATION_NESTED, work);
	}

	private static void fail() {
		throw new ArithmeticException();
	}

	private long token() {
		return this.admin.queryForObject("SELECT token FROM redlock_fence", Long.class);
	}

	private static void assertRejected(String cause, Runnable call) {
		assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(call::run)
			.withMessageContaining(cause);
	}

	private static void assertEndedBeforeCheck(Runnable call) {
		assertThatIllegalStateException().isThrownBy(call::run).withMessageContaining("do not retry");
	}

	@Test
	void queriesRowOnlyAtCommitAndThenStoresToken() {
		long former = token();
		transaction(() -> {
			locked(this::work);
			work();
		});
		assertThat(this.trace).containsExactly("work", "work", "query");
		assertThat(token()).isGreaterThan(former);
	}

	@Test
	void commitsAfterTimeoutOfTransactionAsWithoutLock() {
		long former = token();
		transaction(() -> {
			nested(() -> locked(this::work));
			((ConnectionHolder) TransactionSynchronizationManager.getResource(this.dataSource)).setTimeoutInMillis(-1);
		});
		assertThat(token()).isGreaterThan(former);
	}

	@Test
	void storesTokenWithoutQueryIfTransactionHasNotBegun() {
		willReturn(Optional.of(false)).given(this.table).hasBegun();
		transaction(() -> locked(this::work));
		assertThat(this.trace).containsExactly("work");
	}

	@Test
	void rejectsOutdatedSnapshotAtCommit() {
		long former = token();
		this.outdated = true;
		assertRejected("predates", () -> transaction(() -> locked(this::work)));
		assertThat(token()).isEqualTo(former);
	}

	@Test
	void rejectsOutdatedSnapshotBeforeEachInnerTransactionOfLockedWork() {
		this.outdated = true;
		assertRejected("predates", () -> transaction(() -> {
			locked(() -> {
				assertRejected("predates", () -> inner(this::work));
				assertRejected("predates", () -> inner(this::work));
			});
			inner(() -> this.trace.add("failure recorded"));
		}));
		assertThat(this.trace).containsExactly("query", "failure recorded");
	}

	@Test
	void rejectsInnerTransactionAfterRollbackToSavepointHasFoundOutdatedSnapshot() {
		this.outdated = true;
		assertRejected("predates", () -> transaction(() -> {
			assertThatExceptionOfType(ArithmeticException.class)
				.isThrownBy(() -> nested(() -> locked(MySqlFenceTests::fail)));
			inner(this::work);
		}));
		assertThat(this.trace).containsExactly("query");
	}

	@Test
	void innerTransactionReliesOnRowThatHasNoTokenYet() {
		long former = token();
		assertThatExceptionOfType(ArithmeticException.class).isThrownBy(() -> transaction(() -> locked(() -> {
			inner(this::work);
			fail();
		})));
		assertThat(this.trace).containsExactly("query", "work");
		assertThat(token()).isGreaterThan(former);
	}

	/** After another token, the rollback cannot discard the snapshot. */
	@ParameterizedTest
	@CsvSource({ "false, query work", "true, work query" })
	void checksRowThatRollbackToSavepointUndoes(boolean afterToken, String order) {
		Runnable call = () -> transaction(() -> {
			if (afterToken) {
				this.redlock.run(UUID.randomUUID().toString(), LockHandle::ensureValid);
			}
			assertThatExceptionOfType(ArithmeticException.class)
				.isThrownBy(() -> nested(() -> locked(MySqlFenceTests::fail)));
			work();
		});
		call.run();
		assertThat(this.trace).containsExactly(order.split(" "));
		this.outdated = true;
		assertRejected("predates", call);
	}

	@Test
	void rejectsOutdatedSnapshotBeforeWorkOfTransactionOnAnotherDatabase() {
		DataSourceTransactionManager other = new DataSourceTransactionManager(
				this.opened.add(DatabaseServer.h2()).jdbc().getDataSource());
		this.outdated = true;
		assertRejected("predates", () -> transaction(
				() -> new TransactionTemplate(other).executeWithoutResult((_) -> locked(this::work))));
		assertThat(this.trace).containsExactly("query");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void storesTokenBeforeAnotherManagerCommitsSameConnection(boolean lockedInside) {
		// Like a JDBC manager inside a JPA transaction, it begins on the bound
		// connection.
		DataSourceTransactionManager other = new DataSourceTransactionManager(this.dataSource) {

			@Override
			protected boolean isExistingTransaction(Object transaction) {
				return false;
			}

			@Override
			protected void doBegin(Object transaction, TransactionDefinition definition) {
			}

			@Override
			protected void doCleanupAfterCompletion(Object transaction) {
				MySqlFenceTests.this.savepoints.clear();
			}

		};
		new TransactionGuard(new Warnings(), true, (_) -> this.table).postProcessAfterInitialization(other, "other");
		Consumer<Runnable> inner = (work) -> new TransactionTemplate(other).executeWithoutResult((_) -> work.run());
		transaction(lockedInside ? () -> inner.accept(() -> locked(this::work))
				: () -> locked(() -> inner.accept(this::work)));
		assertThat(this.trace).containsExactly("query", "work");
	}

	@Test
	void rejectsCommitAndStoresTokenIfTransactionHasEndedBeforeCheck() {
		long former = token();
		assertEndedBeforeCheck(() -> transaction(() -> locked(this.savepoints::clear)));
		assertThat(token()).isGreaterThan(former);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void rollbackStoresTokenOnlyIfTransactionHasEndedBefore(boolean ended) {
		long former = token();
		assertThatExceptionOfType(ArithmeticException.class).isThrownBy(() -> transaction(() -> locked(() -> {
			this.savepoints.removeIf((_) -> ended);
			fail();
		})));
		assertThat(token() > former).isEqualTo(ended);
	}

	@Test
	void releaseOfEarlierSavepointIsNotTakenForEndOfTransaction() {
		transaction(() -> nested(() -> nested(() -> locked(this::work))));
		transaction(() -> new TransactionTemplate(this.manager).executeWithoutResult((status) -> {
			Object savepoint = status.createSavepoint();
			locked(this::work);
			status.releaseSavepoint(savepoint);
		}));
		assertThat(this.trace).containsExactly("work", "query", "work", "query");
	}

	@Test
	void rejectsCommitIfTransactionHasEndedBetweenNestedBlocks() {
		assertEndedBeforeCheck(() -> transaction(() -> {
			nested(() -> locked(this::work));
			this.savepoints.clear();
			nested(this::work);
		}));
	}

	@Test
	void rejectsCommitIfRowHasChangedAfterUnnoticedCommit() {
		assertRejected("ended too early", () -> transaction(() -> locked(() -> {
			inner(this::work);
			new JdbcTemplate(this.dataSource).execute("COMMIT");
			this.admin.update("UPDATE redlock_fence SET version = version + 1");
		})));
	}

	/** At {@code SERIALIZABLE}, a query before the row is locked would lock its gap. */
	@ParameterizedTest
	@CsvSource({ "REPEATABLE_READ, true", "DEFAULT, true", "SERIALIZABLE, false" })
	void rejectsKnownSnapshotImmediatelyAtRepeatableRead(Isolation isolation, boolean immediately) {
		this.outdated = true;
		willReturn(true).given(this.table).inheritsSnapshots();
		// The server contradicts the default level that the driver has reported.
		willReturn(isolation == Isolation.DEFAULT).given(this.table).isRepeatableRead();
		TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(this.dataSource));
		template.setIsolationLevel(isolation.value());
		try (LockHandle lock = this.redlock.acquire("a")) {
			template.executeWithoutResult((status) -> {
				TransactionFence fence = new TransactionFence(
						new ManagedDatabase(this.dataSource, true, () -> this.table, () -> null), null, (_) -> true);
				Throwable failure = catchThrowable(() -> fence.fenceHandle((DefaultLockHandle) lock));
				fence.completed();
				status.setRollbackOnly();
				assertThat(failure instanceof OptimisticLockingFailureException).isEqualTo(immediately);
			});
		}
	}

}

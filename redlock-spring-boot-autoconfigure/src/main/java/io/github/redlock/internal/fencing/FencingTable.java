/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.fencing;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import javax.sql.DataSource;

import io.github.redlock.RedlockConfigurationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.jdbc.datasource.init.ScriptUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * The table {@code redlock_fence}, which stores the highest fencing token of each
 * resource. A fenced transaction updates its row before it reads, and the row stays
 * locked until the transaction ends. A former holder therefore either commits before its
 * successor reads, or finds a higher token and is rolled back.
 * <p>
 * Each row also has a version, which every fenced transaction changes. The token alone
 * cannot reveal a stale snapshot, because one holder can commit several transactions.
 * This class is thread-safe.
 *
 * @see <a href=
 * "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html"> How to do
 * distributed locking</a>
 */
public final class FencingTable {

	private static final Logger logger = LoggerFactory.getLogger(FencingTable.class);

	/** The number of rows that one transaction of the cleanup locks. */
	private static final int CLEANUP_BATCH_SIZE = 100;

	/** The error ER_CHECKREAD, which MariaDB reports with innodb_snapshot_isolation. */
	private static final int MARIADB_RECORD_CHANGED = 1020;

	/** The errors ER_LOCK_WAIT_TIMEOUT and ER_LOCK_DEADLOCK of MySQL and MariaDB. */
	private static final Set<Integer> MYSQL_BLOCKED = Set.of(1205, 1213);

	private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

	private static final String SELECT = "SELECT token, version FROM redlock_fence WHERE resource_key = ?";

	private static final String LOCK = "INSERT INTO redlock_fence (resource_key, token, version) VALUES (?, 0, 0)"
			+ " ON DUPLICATE KEY UPDATE version = version";

	/** Changes no column for a stale token, and always changes the version otherwise. */
	private static final String STORE_UNLESS_STALE = "INSERT INTO redlock_fence (resource_key, token, version) VALUES (?, ?, ?)"
			+ " ON DUPLICATE KEY UPDATE version = CASE WHEN token > ? THEN version ELSE ? END, token = GREATEST(token, ?)";

	/**
	 * The update count of an upsert that has changed an existing row. By default, the
	 * drivers report the same count for a new row as for an unchanged one.
	 * @see <a href="https://dev.mysql.com/doc/refman/8.4/en/insert-on-duplicate.html">The
	 * MySQL reference</a>
	 */
	private static final int ROW_CHANGED = 2;

	/** Leaves room for the increments of later transactions. */
	private static final long MAX_RANDOM_VERSION = Long.MAX_VALUE / 2;

	private static final String SHARDING_CONNECTION = "org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection";

	private static final String MYSQL_CONNECTION = "com.mysql.cj.MysqlConnection";

	private static final RowMapper<Row> ROW = (row, number) -> new Row(row.getLong(1), row.getLong(2));

	private final DataSource dataSource;

	private final JdbcTemplate jdbc;

	private final TimedStatements statements;

	private final FencingDialect dialect;

	private final boolean autoCommit;

	private final boolean timeoutClosesConnection;

	private final SecureRandom random = new SecureRandom();

	FencingTable(DataSource dataSource, FencingDialect dialect, boolean autoCommit, boolean timeoutClosesConnection) {
		this.timeoutClosesConnection = timeoutClosesConnection;
		this.autoCommit = autoCommit;
		this.dataSource = dataSource;
		this.jdbc = new JdbcTemplate(dataSource);
		this.statements = new TimedStatements(dataSource);
		this.dialect = dialect;
	}

	/**
	 * Open the table in the given database.
	 * @param initialize decides whether to create a missing table. Its argument tells
	 * whether the database is embedded
	 * @throws RedlockConfigurationException if the database is not supported or the table
	 * is not usable
	 */
	public static FencingTable open(DataSource dataSource, Predicate<Boolean> initialize) {
		try (Connection connection = dataSource.getConnection()) {
			rejectShardingSphere(connection);
			DatabaseMetaData metadata = connection.getMetaData();
			String product = metadata.getDatabaseProductName();
			FencingDialect dialect = FencingDialect.of(product)
				.orElseThrow(() -> new RedlockConfigurationException(
						"The fencing table does not support the database " + product + ".",
						"Use PostgreSQL, MySQL, MariaDB or H2, or set redlock.fencing.jdbc.enabled=false and check"
								+ " fencing tokens in your own statements."));
			boolean autoCommit = connection.getAutoCommit();
			connection.setAutoCommit(true);
			boolean embedded = dialect == FencingDialect.H2 && metadata.getURL().contains(":mem:");
			check(connection, dialect, initialize.test(embedded) ? create(connection, dialect) : null);
			logger.info("Spring-managed transactions under exclusive locks are fenced in the table redlock_fence ({})",
					product);
			connection.setAutoCommit(autoCommit);
			boolean closes = timeoutClosesConnection(connection);
			if (closes) {
				logger
					.warn("The wait for a row of the fencing table does not end with its lock, because queryTimeoutKillsConnection is enabled."
							+ " Disable that option or lower innodb_lock_wait_timeout, or one hung transaction can exhaust the connection pool");
			}
			return new FencingTable(dataSource, dialect, autoCommit, closes);
		}
		catch (SQLException ex) {
			throw new RedlockConfigurationException("Cannot connect to the database of the fencing table.",
					"Check the data source, or set redlock.fencing.jdbc.enabled=false.", ex);
		}
	}

	/**
	 * Return whether Connector/J closes a connection after a query timeout. HikariCP does
	 * not notice that, and goes on providing the connection to other callers.
	 */
	private static boolean timeoutClosesConnection(Connection connection) {
		try {
			Class<?> type = ClassUtils.forName(MYSQL_CONNECTION, null);
			return connection.isWrapperFor(type)
					&& type.getMethod("getProperties").invoke(connection.unwrap(type)) instanceof Properties settings
					&& settings.getProperty("queryTimeoutKillsConnection", "").matches("(?i)true|yes");
		}
		catch (ReflectiveOperationException | SQLException | RuntimeException ex) {
			// The driver is not Connector/J, or a wrapper hides it.
			return false;
		}
	}

	private static void rejectShardingSphere(Connection connection) throws SQLException {
		if (ClassUtils.isPresent(SHARDING_CONNECTION, null)
				&& connection.isWrapperFor(ClassUtils.resolveClassName(SHARDING_CONNECTION, null))) {
			throw new RedlockConfigurationException(
					"The fencing table does not support ShardingSphere, which can commit the token and the data in"
							+ " different databases and thus lose updates.",
					"Set redlock.fencing.jdbc.enabled=false. Locks work without the table. To stop a paused holder, store the"
							+ " fencing token in the protected row.");
		}
	}

	/**
	 * Create the table. A failure is only returned, because another instance may be
	 * creating the table concurrently.
	 */
	private static @Nullable ScriptException create(Connection connection, FencingDialect dialect) {
		try {
			ScriptUtils.executeSqlScript(connection,
					new ClassPathResource(dialect.schema(), FencingTable.class.getClassLoader()));
			return null;
		}
		catch (ScriptException ex) {
			return ex;
		}
	}

	private static void check(Connection connection, FencingDialect dialect, @Nullable ScriptException creation) {
		try (Statement statement = connection.createStatement()) {
			statement
				.executeUpdate("UPDATE redlock_fence SET token = token, version = version WHERE resource_key = ''");
			if (dialect == FencingDialect.MYSQL) {
				rejectTableThatChangesRows(connection);
			}
		}
		catch (SQLException | DataAccessException ex) {
			throw new RedlockConfigurationException(
					"The fencing table redlock_fence is missing or not writable: "
							+ String.valueOf(NestedExceptionUtils.getMostSpecificCause(ex).getMessage())
								.lines()
								.findFirst()
								.orElse(""),
					"Create the table with the script classpath:" + dialect.schema()
							+ ((creation == null) ? ", or set redlock.fencing.jdbc.initialize-schema=always" : "")
							+ ". The application needs SELECT, INSERT, UPDATE and DELETE privileges on the table.",
					(creation != null) ? creation : ex);
		}
	}

	/**
	 * Store a stale token in a row that is rolled back. Both the update count and the
	 * snapshot check rely on an update that changes nothing.
	 */
	private static void rejectTableThatChangesRows(Connection connection) throws SQLException {
		String key = UUID.randomUUID().toString();
		TimedStatements statements = new TimedStatements(new SingleConnectionDataSource(connection, true));
		Duration timeout = timeoutClosesConnection(connection) ? null : CHECK_TIMEOUT;
		connection.setAutoCommit(false);
		try {
			statements.execute(timeout, PreparedStatement::executeUpdate, STORE_UNLESS_STALE, key, 2, 1, 2, 1, 2);
			// With system versioning, the count includes a row of the history.
			if (statements.execute(timeout, PreparedStatement::executeUpdate, STORE_UNLESS_STALE, key, 1, 1, 1, 1,
					1) >= ROW_CHANGED) {
				throw new RedlockConfigurationException(
						"The fencing table redlock_fence changes rows by itself, which can hide a stale token or snapshot.",
						"Remove its BEFORE UPDATE triggers and its system versioning.");
			}
		}
		catch (DataAccessException ex) {
			boolean blocked = isTimeout(ex)
					|| (ex.getCause() instanceof SQLException cause && MYSQL_BLOCKED.contains(cause.getErrorCode()));
			if (!blocked) {
				throw ex;
			}
			logger.warn("The fencing table was not checked for triggers, because another transaction blocks new rows."
					+ " Verify that resource_key is its primary key, and that it has no BEFORE UPDATE trigger or system versioning");
		}
		finally {
			connection.rollback();
		}
	}

	/**
	 * Return the key of a resource's row. The key is a digest, because resource names can
	 * be long and collations can treat different names as equal.
	 */
	static String key(String namespace, String resource) {
		try {
			return HexFormat.of()
				.formatHex(MessageDigest.getInstance("SHA-256")
					.digest((namespace + resource).getBytes(StandardCharsets.UTF_8)));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Return whether a query timeout leaves the connection usable. */
	boolean toleratesTimeouts() {
		return !this.timeoutClosesConnection;
	}

	boolean isIn(DataSource dataSource) {
		return this.dataSource.equals(dataSource);
	}

	/**
	 * Return whether the database lets a repeatable-read transaction update a row that
	 * has changed since its snapshot.
	 */
	boolean hidesStaleSnapshots() {
		return this.dialect == FencingDialect.MYSQL;
	}

	/**
	 * Return whether the database fails the current transaction if it updates a row that
	 * has changed since its snapshot. MariaDB does so with
	 * {@code innodb_snapshot_isolation}.
	 */
	boolean rejectsChangedRows(int isolation) {
		return isolation >= Connection.TRANSACTION_REPEATABLE_READ && (!hidesStaleSnapshots()
				|| this.jdbc.query("SHOW VARIABLES LIKE 'innodb_snapshot_isolation'", (row, number) -> row.getString(2))
					.contains("ON"));
	}

	/**
	 * Lock a row of MySQL or MariaDB, and return its version in the transaction's
	 * snapshot. An update that changes nothing stays invisible to that snapshot. The row
	 * is locked first because the query may create the snapshot, which must not predate
	 * the wait.
	 */
	long versionInSnapshot(String key, @Nullable Duration timeout) {
		lockRow(timeout, PreparedStatement::executeUpdate, LOCK, key);
		List<Row> rows = this.jdbc.query(SELECT, ROW, key);
		return rows.isEmpty() ? 0 : rows.get(0).version();
	}

	/**
	 * Return whether a transaction can begin with the snapshot of an earlier query.
	 * Without auto-commit, a query outside a transaction starts one that nothing ends.
	 */
	boolean inheritsSnapshots() {
		return !this.autoCommit && hidesStaleSnapshots();
	}

	/**
	 * Return whether the database can end a transaction and then accept further
	 * statements, as MySQL does after a deadlock or a {@code TRUNCATE} statement.
	 */
	boolean endsTransactionsImplicitly() {
		return this.dialect == FencingDialect.MYSQL;
	}

	/** End the snapshot of a transaction that has just begun. */
	void endSnapshot() {
		this.jdbc.execute("COMMIT");
	}

	/** Return the connection of the current transaction. */
	Connection currentConnection() {
		return ((ConnectionHolder) Objects
			.requireNonNull(TransactionSynchronizationManager.getResource(this.dataSource))).getConnection();
	}

	/**
	 * Return a test for whether a wrapper has reconnected since this call, which has
	 * ended the transaction of the given connection. The test needs no query.
	 */
	BooleanSupplier detectReconnection(Connection connection) {
		Object original = this.dialect.session(connection);
		return () -> original != null
				&& Objects.requireNonNullElse(this.dialect.session(connection), original) != original;
	}

	/** Return a text that is equal for two connections if they use the same table. */
	String location(Connection connection) {
		return String.valueOf(on(connection).queryForObject(this.dialect.location, String.class));
	}

	/** Read a row in the transaction of the given connection. */
	static @Nullable Row read(Connection connection, String key) {
		return read(on(connection), key);
	}

	private static JdbcTemplate on(Connection connection) {
		return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
	}

	/** A locking read does not create a snapshot, which would hide later commits. */
	private static @Nullable Row read(JdbcTemplate jdbc, String key) {
		return DataAccessUtils.singleResult(jdbc.query(SELECT + " FOR UPDATE", ROW, key));
	}

	/**
	 * Return whether the database itself has rejected an update from a stale snapshot.
	 */
	boolean isSerializationFailure(DataAccessException error) {
		return error.getCause() instanceof SQLException cause && ((this.dialect == FencingDialect.MYSQL)
				? cause.getErrorCode() == MARIADB_RECORD_CHANGED : "40001".equals(cause.getSQLState()));
	}

	/**
	 * Return whether a query has timed out. PostgreSQL reports that as a cancellation,
	 * and so does Connector/J for a server-side prepared statement.
	 */
	static boolean isTimeout(DataAccessException error) {
		return error.getCause() instanceof SQLException cause && (cause instanceof SQLTimeoutException
				|| "57014".equals(cause.getSQLState()) || "70100".equals(cause.getSQLState()));
	}

	/** Return whether PostgreSQL has refused a statement because of an earlier error. */
	static boolean isAborted(DataAccessException error) {
		return error.getCause() instanceof SQLException cause && "25P02".equals(cause.getSQLState());
	}

	/**
	 * Lock a row, raise its token to the given one, and return its current state. The
	 * version changes unless the token is stale.
	 * @param timeout how long to wait for the row, unless the transaction has a shorter
	 * timeout
	 */
	Row store(String key, long token, @Nullable Duration timeout) {
		if (this.dialect != FencingDialect.MYSQL) {
			return storeAndIncrement(key, token, timeout);
		}
		// The upsert cannot return the row, so choose its version instead of reading it.
		long version = this.random.nextLong(1, MAX_RANDOM_VERSION);
		int count = lockRow(timeout, PreparedStatement::executeUpdate, STORE_UNLESS_STALE, key, token, version, token,
				version, token);
		return (count == ROW_CHANGED) ? new Row(token, version) : Objects.requireNonNull(read(this.jdbc, key));
	}

	/**
	 * Like {@link #store}, but raise the version by one, which reveals the former one.
	 */
	Row storeAndIncrement(String key, long token, @Nullable Duration timeout) {
		if (this.dialect == FencingDialect.POSTGRESQL) {
			return lockRow(timeout, FencingTable::queryRow, this.dialect.upsert, key, token, token);
		}
		try {
			lockRow(timeout, PreparedStatement::executeUpdate, this.dialect.upsert, key, token, token);
		}
		catch (DuplicateKeyException ex) {
			// The MERGE statement of H2 fails if another transaction inserts the row.
			lockRow(timeout, PreparedStatement::executeUpdate, this.dialect.upsert, key, token, token);
		}
		return Objects.requireNonNull(read(this.jdbc, key));
	}

	private static Row queryRow(PreparedStatement statement) throws SQLException {
		try (ResultSet rows = statement.executeQuery()) {
			return new RowMapperResultSetExtractor<>(ROW).extractData(rows).get(0);
		}
	}

	/** Run a statement that can wait for a row in the current transaction. */
	private <T> T lockRow(@Nullable Duration timeout, PreparedStatementCallback<T> execution, String sql,
			Object... arguments) {
		Assert.state(TransactionSynchronizationManager.hasResource(this.dataSource),
				"The transaction manager does not expose its JDBC connection. Configure a JpaDialect that supports it");
		return this.statements.execute(timeout, execution, sql, arguments);
	}

	/**
	 * Store a token in a separate transaction.
	 * @param connection the connection of the transaction that has ended
	 * @param location the {@link #location} of that connection
	 */
	void storeAfterRollback(Connection connection, String location, String key, long token) throws SQLException {
		if (!connection.isClosed()) {
			storeAndCommit(connection, key, token);
			return;
		}
		// Hibernate can be configured to release the connection immediately.
		try (Connection other = this.dataSource.getConnection()) {
			if (!location.equals(location(other))) {
				throw new SQLException("The data source no longer leads to the same table");
			}
			storeAndCommit(other, key, token);
		}
	}

	private void storeAndCommit(Connection connection, String key, long token) throws SQLException {
		boolean manual = !connection.getAutoCommit();
		if (manual) {
			// Never commit the work of a transaction whose rollback has failed.
			connection.rollback();
		}
		on(connection).execute(this.dialect.upsert, (PreparedStatement upsert) -> {
			new ArgumentPreparedStatementSetter(new Object[] { key, token, token }).setValues(upsert);
			return upsert.execute();
		});
		if (manual) {
			connection.commit();
		}
	}

	/**
	 * Delete the rows whose token is lower than the given one, in small transactions.
	 * @return the number of deleted rows
	 */
	int deleteBelow(long token) {
		TransactionTemplate transaction = this.dialect.readCommitted(this.dataSource);
		int deleted = 0;
		String after = "";
		while (true) {
			List<String> keys = this.jdbc.query(
					"SELECT resource_key FROM redlock_fence WHERE resource_key > ? AND token < ? ORDER BY resource_key LIMIT "
							+ CLEANUP_BATCH_SIZE,
					(row, number) -> row.getString(1), after, token);
			if (keys.isEmpty()) {
				return deleted;
			}
			deleted += Objects.requireNonNull(transaction.execute((status) -> deleteUnlocked(keys, token)));
			after = keys.get(keys.size() - 1);
		}
	}

	/** Skip locked rows, so that the cleanup never waits while it blocks other rows. */
	private int deleteUnlocked(List<String> keys, long token) {
		List<String> locked = lockUnlocked(keys, token);
		this.jdbc.batchUpdate("DELETE FROM redlock_fence WHERE resource_key = ?",
				locked.stream().map((key) -> new Object[] { key }).toList());
		return locked.size();
	}

	private List<String> lockUnlocked(List<String> keys, long token) {
		return this.jdbc.query(
				"SELECT resource_key FROM redlock_fence WHERE token < " + token + " AND resource_key IN ("
						+ String.join(", ", Collections.nCopies(keys.size(), "?")) + ") FOR UPDATE SKIP LOCKED",
				(row, number) -> row.getString(1), keys.toArray());
	}

	/** Run the locking query of the cleanup for a row that does not exist. */
	void tryCleanup() {
		this.dialect.readCommitted(this.dataSource).execute((status) -> lockUnlocked(List.of(""), 0));
	}

	/**
	 * The state of a row.
	 *
	 * @param token the highest token that has been stored
	 * @param version a number that each fenced transaction changes
	 */
	record Row(long token, long version) {
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import ch.qos.logback.classic.Level;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.transaction.fencing.FencingTableCleanup;
import io.github.redlock.support.LogCapture;
import org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockConstruction;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

/** Tests the settings of the fencing table, and the startup if it is required. */
class FencingTableStartupIT {

	private final ApplicationContextRunner withoutDatabase = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory", "redlock.fencing.jdbc.enabled=true");

	private final ApplicationContextRunner runner = this.withoutDatabase
		.withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class,
				DataSourceInitializationAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class));

	private static void assertFails(ApplicationContextRunner runner, String... parts) {
		runner.run((context) -> {
			Throwable failure = context.getStartupFailure();
			while (failure != null && !(failure instanceof RedlockConfigurationException)) {
				failure = failure.getCause();
			}
			assertThat(failure).extracting(Throwable::getLocalizedMessage).asString().contains(parts);
		});
	}

	private static void assertOpen(ApplicationContext context) {
		assertThat(new JdbcTemplate(context.getBean(DataSourceTransactionManager.class).getDataSource())
			.queryForList("SELECT * FROM redlock_fence")).isEmpty();
	}

	@Test
	void createsTableInEmbeddedDatabaseByDefault() {
		this.runner.run(FencingTableStartupIT::assertOpen);
	}

	@ParameterizedTest
	@ValueSource(strings = { "Tokens", "_tokens_2", "PUBLIC.redlock_fence" })
	void createsChecksAndReportsTableWithConfiguredName(String name) {
		ApplicationContextRunner named = this.runner.withPropertyValues("redlock.fencing.jdbc.table-name=" + name);
		assertFails(named.withPropertyValues("redlock.fencing.jdbc.initialize-schema=never"), name + " is missing");
		assertThat(LogCapture.during(Level.INFO, () -> named.run((context) -> {
			context.getBean(Redlock.class)
				.run("a", (lock) -> runTwoTransactions(context.getBean(PlatformTransactionManager.class)));
			assertThat(new JdbcTemplate(context.getBean(DataSource.class)).queryForList("SELECT * FROM " + name))
				.hasSize(1);
		}))).anyMatch((line) -> line.matches(".*are fenced in the table (PUBLIC\\.)?" + name
				+ "\\. Statements outside a transaction are not fenced"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "a.b.c", ".a", "a.", "1a", "a.1b", "my-table", "my table", "\"a\"", "`a`", "a'", "ä" })
	void rejectsTableNameThatIsNotPlainIdentifier(String name) {
		DataSource unused = mock();
		assertFails(
				this.withoutDatabase.withBean(DataSourceTransactionManager.class, unused)
					.withPropertyValues("redlock.fencing.jdbc.table-name=" + name),
				"redlock.fencing.jdbc.table-name = '" + name + "'", "'schema.name'");
		verifyNoInteractions(unused);
	}

	@Test
	void checksTableAfterMigrationsOfApplication() {
		ApplicationContextRunner never = this.runner.withPropertyValues("redlock.fencing.jdbc.initialize-schema=never");
		assertFails(never, "redlock_fence is missing");
		never.withPropertyValues("spring.sql.init.schema-locations=classpath:io/github/redlock/jdbc/schema-h2.sql")
			.run(FencingTableStartupIT::assertOpen);
	}

	@Test
	void rejectsUnsupportedDatabase() throws SQLException {
		DataSource oracle = mock(DataSource.class, RETURNS_DEEP_STUBS);
		given(oracle.getConnection().getMetaData().getDatabaseProductName()).willReturn("Oracle");
		assertFails(this.withoutDatabase.withBean(DataSourceTransactionManager.class, oracle),
				"does not support the database Oracle");
	}

	@ParameterizedTest
	@CsvSource({ "8.0.11-TiDB-v8.5.6, TiDB", "9.6.0-ShardingSphere-Proxy 5.1.0, ShardingSphere-Proxy",
			"8.0.40-Vitess, Vitess" })
	void rejectsUnsafeServerAlthoughDriverReportsMySql(String version, String name) throws SQLException {
		DataSource server = mock(DataSource.class, RETURNS_DEEP_STUBS);
		given(server.getConnection().getMetaData().getDatabaseProductName()).willReturn("MySQL");
		given(server.getConnection().getMetaData().getDatabaseProductVersion()).willReturn(version);
		assertFails(this.withoutDatabase.withBean(DataSourceTransactionManager.class, server), "the database " + name);
	}

	/**
	 * Galera, Group Replication and MyRocks report the version of their MySQL or MariaDB.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "9.6.0", "8.0.33-25", "10.11.14-MariaDB-0+deb12u2-log" })
	void acceptsOtherVersionTexts(String version) {
		DataSource server = new DelegatingDataSource(database()) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection real = super.getConnection();
				DatabaseMetaData metadata = mock(DatabaseMetaData.class, delegatesTo(real.getMetaData()));
				willReturn(version).given(metadata).getDatabaseProductVersion();
				Connection connection = mock(Connection.class, delegatesTo(real));
				willReturn(metadata).given(connection).getMetaData();
				return connection;
			}

		};
		this.withoutDatabase.withBean(DataSourceTransactionManager.class, server)
			.run(FencingTableStartupIT::assertOpen);
	}

	@Test
	void rejectsApplicationWithoutTransactionManager() {
		assertFails(this.withoutDatabase.withPropertyValues("redlock.mode=redis", "redlock.nodes=127.0.0.1:1"),
				"no JDBC or JPA transaction manager", "R2DBC");
	}

	@Test
	void testSliceNeedsNoTransactionManager() {
		this.withoutDatabase.run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void ignoresTransactionManagerWithoutDataSource(boolean primary) {
		this.withoutDatabase.withBean(DataSourceTransactionManager.class, database())
			.withBean("messaging", PlatformTransactionManager.class, () -> mock(PlatformTransactionManager.class),
					(definition) -> definition.setPrimary(primary))
			.run(FencingTableStartupIT::assertOpen);
	}

	@Test
	void findsLazyManagerThatIsNotTheDefault() {
		DataSource database = database();
		this.withoutDatabase
			.withBean("jdbc", DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(database),
					(definition) -> definition.setLazyInit(true))
			.withBean("messaging", PlatformTransactionManager.class, () -> mock(PlatformTransactionManager.class),
					(definition) -> definition.setPrimary(true))
			.run(FencingTableStartupIT::assertOpen);
	}

	@Test
	void rejectsManagerOfParentOnlyIfThatHasDisabledFencing() {
		ApplicationContextRunner parents = DefaultApplications.withoutLocks(database());
		parents.withPropertyValues("redlock.fencing.jdbc.enabled=false")
			.run((parent) -> assertFails(this.withoutDatabase.withParent(parent), "set the property in all of them"));
		parents.run((parent) -> this.withoutDatabase.withParent(parent).run(FencingTableStartupIT::assertOpen));
	}

	@Test
	void passesRetentionToCleanup() {
		List<Object> arguments = new ArrayList<>();
		try (var cleanups = mockConstruction(FencingTableCleanup.class,
				(cleanup, call) -> arguments.addAll(call.arguments()))) {
			this.runner.withPropertyValues("redlock.fencing.jdbc.retention=3d")
				.run((context) -> verify(cleanups.constructed().get(0)).start());
		}
		assertThat(arguments).contains(Duration.ofDays(3));
	}

	@Test
	void fencesThroughProxiesThatAreNotEqualToThemselves() {
		DataSource monitored = forwarding(DataSource.class, database());
		this.withoutDatabase.withBean("first", DataSourceTransactionManager.class, monitored)
			.withBean("second", PlatformTransactionManager.class,
					() -> forwarding(PlatformTransactionManager.class, new DataSourceTransactionManager(monitored)))
			.run((context) -> {
				context.getBeansOfType(PlatformTransactionManager.class)
					.forEach((name, manager) -> context.getBean(Redlock.class)
						.run(name, (lock) -> runTwoTransactions(manager)));
				assertThat(new JdbcTemplate(monitored).queryForList("SELECT * FROM redlock_fence")).hasSize(2);
			});
	}

	/** The inner transaction must recognize the row that the outer one has locked. */
	private static void runTwoTransactions(PlatformTransactionManager manager) {
		TransactionTemplate template = new TransactionTemplate(manager);
		template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		template.executeWithoutResult((outer) -> template.executeWithoutResult(TransactionStatus::flush));
	}

	@Test
	void detectsLazyRoutingBehindProxyThatIsNotEqualToItself() {
		DataSource unknown = new DelegatingDataSource(database());
		DataSource monitored = forwarding(DataSource.class, new LazyConnectionDataSourceProxy(unknown));
		assertFails(this.withoutDatabase.withBean(DataSourceTransactionManager.class, monitored),
				"routed-before-transaction=true");
	}

	/**
	 * Create a proxy that forwards every method, including {@code equals}, and that wraps
	 * connections in the same way.
	 */
	private static <T> T forwarding(Class<T> type, T target) {
		return type.cast(Proxy.newProxyInstance(FencingTableStartupIT.class.getClassLoader(),
				ClassUtils.getAllInterfaces(target), (proxy, method, arguments) -> {
					Object result = AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
					return (result instanceof Connection connection) ? forwarding(Connection.class, connection)
							: result;
				}));
	}

	private static DataSource database() {
		return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
	}

	@Test
	void rejectsInvalidSettings() {
		assertFails(this.runner.withPropertyValues("redlock.fencing.jdbc.retention=59s"),
				"redlock.fencing.jdbc.retention", "shorter than one minute");
	}

	/** One day in seconds would otherwise keep the rows for only 86 seconds. */
	@Test
	void rejectsRetentionWithoutUnit() {
		assertFails(this.runner.withPropertyValues("redlock.fencing.jdbc.retention=86400"),
				"redlock.fencing.jdbc.retention = 86400 has no unit");
	}

	/** The usual advice for a missing unit, 7s or 7ms, would be rejected as well. */
	@Test
	void reportsMinimumForSmallRetentionWithoutUnit() {
		assertFails(this.runner.withPropertyValues("redlock.fencing.jdbc.retention=7"),
				"redlock.fencing.jdbc.retention = 7ms is shorter than one minute");
	}

	@Test
	void rejectsShardingSphereOnlyIfTableIsEnabled() throws SQLException {
		DataSource sharded = mock(RETURNS_DEEP_STUBS);
		given(sharded.getConnection().isWrapperFor(ShardingSphereConnection.class)).willReturn(true);
		ApplicationContextRunner runner = this.runner.withBean(DataSource.class, () -> sharded);
		assertFails(runner, "does not support the database ShardingSphere");
		runner.withPropertyValues("redlock.fencing.jdbc.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed());
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.Redlock;
import io.github.redlock.support.DatabaseServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static io.github.redlock.database.DefaultApplications.OPT_OUT;
import static io.github.redlock.database.DefaultApplications.assertBookingFails;
import static io.github.redlock.database.DefaultApplications.assertFenced;
import static io.github.redlock.database.DefaultApplications.awaitDown;
import static io.github.redlock.database.DefaultApplications.awaitUp;
import static io.github.redlock.database.DefaultApplications.book;
import static io.github.redlock.database.DefaultApplications.library;
import static io.github.redlock.database.DefaultApplications.log;
import static io.github.redlock.database.DefaultApplications.shop;
import static io.github.redlock.database.DefaultApplications.startupFailure;
import static io.github.redlock.database.DefaultApplications.tokens;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

/** Tests finding, creating and checking the fencing table on real servers. */
@Tag("long")
class FencingTableCreationIT {

	private static final String TABLE = "redlock_fence";

	private static final String COLUMNS = " (resource_key VARCHAR(64) PRIMARY KEY, token BIGINT, version BIGINT)";

	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	abstract static class Contract implements OnDatabase {

		private final AtomicInteger names = new AtomicInteger();

		DatabaseServer server;

		/** The name of the test's own database, which is empty at first. */
		String name;

		DataSource database;

		JdbcTemplate admin;

		@BeforeAll
		void start() {
			this.server = startDatabase();
		}

		@AfterAll
		void stop() {
			if (this.server != null) {
				this.server.close();
			}
		}

		@BeforeEach
		void createDatabase() {
			this.name = "shop" + this.names.incrementAndGet();
			this.server.jdbc().execute("CREATE DATABASE " + this.name);
			this.database = connect(this.name, DatabaseServer.USER);
			this.admin = new JdbcTemplate(this.database);
		}

		DataSource connect(String database, String user) {
			return new DriverManagerDataSource(this.server.url().replaceFirst("(:\\d+/)\\w*", "$1" + database), user,
					"");
		}

		void migrate() {
			this.admin.execute("CREATE TABLE seat (id INT)");
		}

		static ApplicationContextRunner withJpa(DataSource database, String property, String value) {
			return library().withBean(WiringIT.Shop.class)
				.withBean(LocalContainerEntityManagerFactoryBean.class, () -> {
					LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
					factory.setDataSource(database);
					factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
					factory.setManagedTypes(PersistenceManagedTypes.of());
					factory.setJpaPropertyMap(Map.of(property, value));
					return factory;
				})
				.withBean(JpaTransactionManager.class, () -> new JpaTransactionManager());
		}

		@Test
		void createsMissingTableOnce() {
			migrate();
			assertThat(log(shop(this.database), DefaultApplications::book))
				.containsPattern("Created the fencing table (public|" + this.name + ").redlock_fence");
			assertThat(log(shop(this.database), (context) -> assertThat(context).hasNotFailed())).contains("are fenced")
				.doesNotContain("Created");
		}

		@Test
		void lockedTransactionsFailUntilMigrationsHaveRun() {
			shop(this.database).run((context) -> {
				assertBookingFails(context, "first table of its schema");
				migrate();
				book(context);
			});
			assertThat(tokens(this.database, TABLE)).isOne();
		}

		@Test
		void opensTableInBackgroundOnceMigrationsHaveRun() {
			shop(this.database).run((context) -> {
				awaitDown(context, "first table of its schema");
				migrate();
				awaitUp(context);
				assertThat(tokens(this.database, TABLE)).isZero();
			});
		}

		@Test
		void createsLostTableAgainWhichRejectsEachEarlierHolder() {
			migrate();
			shop(this.database).run((unaware) -> shop(this.database).run((context) -> {
				Runnable work = mock();
				assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> unaware.getBean(Redlock.class).run("report", (lock) -> {
						this.admin.execute("DROP TABLE " + TABLE);
						CompletableFuture.runAsync(() -> assertBookingFails(context, "is missing")).join();
						awaitDown(context, "is missing");
						awaitUp(context);
						Wirings.inTransaction(unaware.getBean(JdbcTransactionManager.class), work);
					}))
					.withMessageContaining("before the lost fencing table was created again");
				verifyNoInteractions(work);
				book(context);
				Wirings.inTransaction(unaware.getBean(JdbcTransactionManager.class), () -> book(unaware));
			}));
			assertFenced(shop(this.database), this.database, TABLE);
		}

		@Test
		void retrySucceedsIfInstanceWithFastClockHasCreatedLostTable() {
			long bound = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(1, ChronoUnit.HOURS));
			this.admin.execute("CREATE TABLE " + TABLE + COLUMNS.replaceFirst("\\)$",
					", CONSTRAINT redlock_lowest_token_" + bound + " CHECK (token <= 2 OR token >= " + bound + "))"));
			shop(this.database).run((context) -> {
				assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> book(context));
				book(context);
			});
		}

		@Test
		void lateLocksSucceedAfterOutageAlthoughTheyHoldAllConnections() {
			migrate();
			AtomicBoolean down = new AtomicBoolean(true);
			DataSource late = new DelegatingDataSource(this.database) {

				@Override
				public Connection getConnection() throws SQLException {
					if (down.get()) {
						throw new SQLException("Connection refused");
					}
					return super.getConnection();
				}

			};
			try (HikariDataSource pool = new HikariDataSource()) {
				pool.setDataSource(late);
				pool.setMaximumPoolSize(2);
				shop(pool).run((context) -> {
					awaitDown(context, "Cannot connect");
					down.set(false);
					awaitUp(context);
					JdbcTransactionManager manager = context.getBean(JdbcTransactionManager.class);
					try (Connection last = pool.getConnection()) {
						Wirings.inTransaction(manager, () -> book(context));
						assertThat(last.isClosed()).isFalse();
					}
				});
			}
			assertThat(tokens(this.database, TABLE)).isOne();
		}

		@Test
		void opensTableOnPrimaryIfOnlyReadWriteTransactionsGoThere() {
			migrate();
			this.server.jdbc().execute("CREATE DATABASE " + this.name + "_replica");
			AbstractRoutingDataSource router = new AbstractRoutingDataSource() {

				@Override
				protected Object determineCurrentLookupKey() {
					return TransactionSynchronizationManager.isActualTransactionActive()
							&& !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
				}

			};
			router.setTargetDataSources(
					Map.of(true, this.database, false, connect(this.name + "_replica", DatabaseServer.USER)));
			router.afterPropertiesSet();
			assertFenced(shop(new LazyConnectionDataSourceProxy(router))
				.withPropertyValues("redlock.fencing.jdbc.routed-before-transaction=true"), this.database, TABLE);
		}

		@Test
		void failsToStartWithoutPrimaryKey() {
			this.admin.execute("CREATE TABLE " + TABLE + COLUMNS.replace(" PRIMARY KEY", ""));
			assertThat(startupFailure(shop(this.database))).contains("PRIMARY KEY");
		}

	}

	/** The MariaDB server of the tests has no users. */
	abstract static class ContractWithUsers extends Contract {

		abstract void setReadOnly(boolean readOnly);

		/** Connect as a new user, which may not create tables. */
		abstract DataSource userOfEmptyDatabase();

		/** Connect as a new user, which has the given privileges on one table. */
		DataSource userWith(String privileges, String table) {
			this.admin.batchUpdate("CREATE USER " + this.name,
					"GRANT " + privileges + " ON " + table + " TO " + this.name);
			return connect(this.name, this.name);
		}

		@Test
		void lockedTransactionsFailUntilDatabaseIsWritable() {
			migrate();
			DataSource user = userWith("ALL", "seat");
			this.admin.batchUpdate("CREATE TABLE " + TABLE + COLUMNS, "GRANT ALL ON " + TABLE + " TO " + this.name);
			setReadOnly(true);
			shop(user).run((context) -> {
				try {
					assertBookingFails(context, "read-only");
				}
				finally {
					setReadOnly(false);
				}
				book(context);
			});
			assertThat(tokens(this.database, TABLE)).isOne();
		}

		@Test
		void failureGivesStatementAndPrivilegesThatSuffice() {
			migrate();
			DataSource user = userWith("ALL", "seat");
			String message = startupFailure(shop(user));
			assertThat(message).endsWith(OPT_OUT);
			this.admin.execute(message.replaceAll(".*(CREATE TABLE IF NOT EXISTS [^;]*);.*", "$1"));
			String privileges = message.replaceAll(".*needs the (.*) and (\\w+) privileges.*", "$1, $2");
			this.admin.execute("GRANT " + privileges + " ON " + TABLE + " TO " + this.name);
			assertFenced(shop(user), this.database, TABLE);
		}

		@Test
		void isDownWhileUserMayNotCreateTableAfterLateMigration() {
			DataSource user = userOfEmptyDatabase();
			shop(user).run((context) -> {
				migrate();
				assertBookingFails(context, "Add this table to your migrations");
				awaitDown(context, "Add this table to your migrations");
				this.admin.batchUpdate("CREATE TABLE " + TABLE + COLUMNS, "GRANT ALL ON " + TABLE + " TO " + this.name);
				awaitUp(context);
				book(context);
			});
		}

		@Test
		void failsToStartWithoutPrivilegeToInsert() {
			this.admin.execute("CREATE TABLE " + TABLE + COLUMNS);
			DataSource user = userWith("SELECT, UPDATE, DELETE", TABLE);
			String message = startupFailure(shop(user));
			assertThat(message)
				.containsPattern("exists, but is not writable.* As (its owner, sa|an administrator), run")
				.doesNotContain("CREATE TABLE");
			this.admin.execute(message.replaceAll(".*(GRANT [^;]*);.*", "$1"));
			assertFenced(shop(user), this.database, TABLE);
		}

	}

	@Nested
	class PostgreSql extends ContractWithUsers implements OnDatabase.PostgreSql {

		@Override
		void setReadOnly(boolean readOnly) {
			this.server.jdbc()
				.execute("ALTER DATABASE " + this.name + " SET default_transaction_read_only = " + readOnly);
		}

		@ParameterizedTest
		@ValueSource(strings = { "", "always" })
		void usesTableThatIsLaterOnSearchPath(String initializeSchema) {
			migrate();
			this.admin.batchUpdate("CREATE SCHEMA shared", "CREATE TABLE shared." + TABLE + COLUMNS,
					"ALTER DATABASE " + this.name + " SET search_path = public, shared");
			assertFenced(
					shop(this.database)
						.withPropertyValues("redlock.fencing.jdbc.initialize-schema=" + initializeSchema),
					this.database, "shared." + TABLE);
		}

		@ParameterizedTest
		@ValueSource(strings = { "ALL TABLES", "TABLES IN SCHEMA public" })
		void doesNotCreateTableThatWouldBePublished(String tables) {
			migrate();
			this.admin.execute("CREATE PUBLICATION changes FOR " + tables);
			assertThat(startupFailure(shop(this.database))).contains("a publication would include it");
			this.admin.execute("CREATE TABLE " + TABLE + COLUMNS);
			assertFenced(shop(this.database), this.database, TABLE);
		}

		@Test
		void startsWhileAnotherSessionHasLockedTable() throws SQLException {
			this.admin.execute("CREATE TABLE " + TABLE + COLUMNS);
			try (Connection backup = this.database.getConnection(); Statement statement = backup.createStatement()) {
				backup.setAutoCommit(false);
				statement.execute("LOCK TABLE " + TABLE + " IN SHARE MODE");
				assertThat(
						log(shop(this.database).withPropertyValues("redlock.fencing.jdbc.enabled=true"), (context) -> {
							backup.rollback();
							book(context);
						}))
					.contains("has locked the table");
			}
		}

		@Test
		void createsTableBesidePublicationOfOtherTables() {
			migrate();
			this.admin.execute("CREATE PUBLICATION changes FOR TABLE seat");
			assertFenced(shop(this.database), this.database, TABLE);
		}

		@Override
		DataSource userOfEmptyDatabase() {
			return userWith("USAGE", "SCHEMA public");
		}

		@Test
		void startsWithEmptySchemaBesideTablesOfAnotherService() {
			this.admin.batchUpdate("CREATE SCHEMA identity", "CREATE TABLE identity.realm (id INT)");
			shop(this.database).run((context) -> {
				assertBookingFails(context, "first table", "redlock.fencing.jdbc.table-name");
				migrate();
				book(context);
			});
			assertThat(tokens(this.database, "public." + TABLE)).isOne();
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void doesNotCreateTableBesideThoseOfAnotherOwner(boolean ownsOne) {
			String owner = this.name + "_owner";
			DataSource user = userWith("ALL", "SCHEMA public");
			this.admin.batchUpdate("CREATE USER " + owner, "GRANT ALL ON SCHEMA public TO " + owner);
			JdbcTemplate migrations = new JdbcTemplate(connect(this.name, owner));
			migrations.execute("CREATE TABLE seat (id INT)");
			if (ownsOne) {
				new JdbcTemplate(user).batchUpdate("CREATE TABLE session (id INT)", "GRANT ALL ON session TO " + owner);
			}
			String message = startupFailure(shop(user));
			assertThat(message).contains("belong to [" + owner + "]");
			migrations.execute(message.replaceAll(".*(CREATE TABLE IF NOT EXISTS [^;]*);.*", "$1"));
			migrations.execute("GRANT ALL ON ALL TABLES IN SCHEMA public TO " + this.name);
			assertFenced(shop(user), this.database, TABLE);
		}

		/**
		 * Connect as the owner of a table, after running statements in which
		 * {@code $user} is that owner, {@code $role} is a role whose name needs quotes,
		 * and {@code $other} is another role.
		 */
		private DataSource ownerAfter(String statements) {
			DataSource user = userWith("ALL", "SCHEMA public");
			new JdbcTemplate(user).execute("CREATE TABLE seat (id INT)");
			this.admin.execute(withNames("CREATE ROLE $role; CREATE ROLE $other; " + statements));
			return user;
		}

		private String withNames(String sql) {
			return sql.replace("$user", this.name)
				.replace("$role", "\"" + this.name + "-tenant\"")
				.replace("$other", this.name + "_other");
		}

		/** Return an application that assumes a role when each transaction begins. */
		private ApplicationContextRunner shopAssumingRole(DataSource dataSource) {
			JdbcTransactionManager manager = new JdbcTransactionManager(dataSource);
			manager.addListener(new TransactionExecutionListener() {

				@Override
				public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
					new JdbcTemplate(dataSource).execute(withNames("SET LOCAL ROLE $role"));
				}

			});
			return library().withBean(JdbcTransactionManager.class, () -> manager).withBean(WiringIT.Shop.class);
		}

		@ParameterizedTest
		@ValueSource(strings = { "GRANT ALL ON seat TO $role; GRANT $role TO $user",
				"GRANT UPDATE ON seat TO $other; GRANT $other TO $role; GRANT $role TO $user",
				"GRANT ALL ON seat TO $role; GRANT $role TO $user;"
						+ " ALTER DEFAULT PRIVILEGES FOR ROLE $user GRANT SELECT, INSERT ON TABLES TO $role",
				"GRANT ALL ON seat TO $role; GRANT $role TO $user;"
						+ " ALTER DEFAULT PRIVILEGES FOR ROLE $other GRANT ALL ON TABLES TO $role",
				"GRANT ALL ON seat TO $role; GRANT $role TO $user; CREATE SCHEMA archive;"
						+ " ALTER DEFAULT PRIVILEGES FOR ROLE $user IN SCHEMA archive GRANT ALL ON TABLES TO $role",
				"GRANT ALL ON seat TO $role; ALTER ROLE $user SUPERUSER",
				"GRANT ALL ON seat TO $role; GRANT $role TO $user, $other; ALTER ROLE $user SUPERUSER" })
		void doesNotCreateTableThatAssumedRoleCouldNotWrite(String grants) {
			DataSource user = ownerAfter(grants);
			String message = startupFailure(shopAssumingRole(user));
			assertThat(message).contains("SET ROLE", "Add this table to your migrations");
			assertThat(this.admin.queryForObject("SELECT to_regclass(?)", String.class, TABLE)).isNull();
			new JdbcTemplate(user).batchUpdate(message.replaceAll(".*(CREATE TABLE IF NOT EXISTS [^;]*);.*", "$1"),
					message.replaceAll(".*(GRANT [^;]*);.*", "$1"));
			assertFenced(shopAssumingRole(user), this.database, TABLE);
		}

		@ParameterizedTest
		@ValueSource(strings = { "GRANT ALL ON TABLES TO $role",
				"IN SCHEMA public GRANT SELECT, INSERT, UPDATE ON TABLES TO $role", "GRANT ALL ON TABLES TO PUBLIC",
				"GRANT ALL ON TABLES TO $other; GRANT $other TO $role" })
		void createsTableThatAssumedRoleCanWriteByDefault(String privileges) {
			DataSource user = ownerAfter("GRANT ALL ON seat TO $role; GRANT $role TO $user;"
					+ " ALTER DEFAULT PRIVILEGES FOR ROLE $user " + privileges);
			assertFenced(shopAssumingRole(user), this.database, TABLE);
		}

		@ParameterizedTest
		@ValueSource(strings = { "GRANT SELECT ON seat TO $role; GRANT $role TO $user", "GRANT ALL ON seat TO $role",
				"GRANT ALL ON seat TO PUBLIC; GRANT $role TO $user",
				"CREATE SCHEMA archive CREATE TABLE seat (id INT); GRANT ALL ON archive.seat TO $role; GRANT $role TO $user",
				"GRANT SELECT ON seat TO $role; ALTER ROLE $user SUPERUSER",
				"GRANT ALL ON seat TO $role; ALTER ROLE $role LOGIN; ALTER ROLE $user SUPERUSER",
				"GRANT ALL ON seat TO $role; GRANT $role TO $other; ALTER ROLE $user SUPERUSER" })
		void createsTableBesideThoseOfReadersAndOtherClients(String grants) {
			assertFenced(shop(ownerAfter(grants)), this.database, TABLE);
		}

		/**
		 * Since PostgreSQL 16, the creator of a role is a member who cannot assume it.
		 */
		@Test
		void createsTableBesideThoseOfRoleThatUserHasOnlyCreated() {
			DataSource user = ownerAfter("ALTER ROLE $user CREATEROLE");
			new JdbcTemplate(user).execute(withNames("CREATE USER $user_import; GRANT ALL ON seat TO $user_import"));
			assertFenced(shop(user), this.database, TABLE);
		}

		@Test
		void createsTableOnRequestIfUserNeverAssumesItsRole() {
			assertFenced(shop(ownerAfter("GRANT ALL ON seat TO $role; GRANT $role TO $user"))
				.withPropertyValues("redlock.fencing.jdbc.initialize-schema=always"), this.database, TABLE);
		}

		@Test
		void namesOtherPrivilegesThatTableNeeds() {
			this.admin.batchUpdate("CREATE SCHEMA shop", "CREATE TABLE shop." + TABLE + COLUMNS,
					"ALTER TABLE shop." + TABLE + " ENABLE ROW LEVEL SECURITY");
			ApplicationContextRunner runner = shop(userWith("ALL", "shop." + TABLE))
				.withPropertyValues("redlock.fencing.jdbc.table-name=shop." + TABLE);
			assertThat(startupFailure(runner)).contains("USAGE on the schema");
			this.admin.execute("GRANT USAGE ON SCHEMA shop TO " + this.name);
			assertThat(startupFailure(runner)).contains("disable its row-level security");
			this.admin.execute("ALTER TABLE shop." + TABLE + " DISABLE ROW LEVEL SECURITY");
			assertFenced(runner, this.database, "shop." + TABLE);
		}

		@Test
		void ownerGetsTableBesideCopyOfSuperuser() {
			DataSource user = userWith("ALL", "SCHEMA public");
			new JdbcTemplate(user).execute("CREATE TABLE seat (id INT)");
			this.admin.execute("CREATE TABLE backup AS SELECT * FROM seat");
			assertFenced(shop(user), this.database, TABLE);
		}

		@Test
		void createsNoTableOutsideSchemaOfEntities() {
			this.admin.batchUpdate("CREATE SCHEMA shop", "CREATE TABLE shop.seat (id INT)",
					"CREATE TABLE invoice (id INT)");
			ApplicationContextRunner runner = withJpa(this.database, "hibernate.default_schema", "shop");
			String name = "redlock.fencing.jdbc.table-name=shop." + TABLE;
			assertThat(startupFailure(runner)).contains("hibernate.default_schema", name);
			assertThat(startupFailure(runner.withBean("batch", JdbcTransactionManager.class,
					() -> new JdbcTransactionManager(this.database),
					(definition) -> definition.setAutowireCandidate(false))))
				.contains(name);
			assertFenced(runner.withPropertyValues(name), this.database, "shop." + TABLE);
			assertFenced(withJpa(this.database, "hibernate.default_schema", "PUBLIC"), this.database, TABLE);
			// An existing table stays in use.
			runner.run(DefaultApplications::book);
			assertThat(this.admin.queryForObject("SELECT version FROM " + TABLE, Long.class)).isEqualTo(2);
		}

		@Test
		void createsLostTableAgainInItsFormerSchema() {
			migrate();
			this.admin.batchUpdate("CREATE SCHEMA shared", "CREATE TABLE shared.realm (id INT)",
					"CREATE TABLE shared." + TABLE + COLUMNS,
					"ALTER DATABASE " + this.name + " SET search_path = public, shared");
			shop(this.database).run((context) -> {
				this.admin.execute("DROP TABLE " + TABLE);
				assertBookingFails(context, "is missing");
				awaitDown(context, "is missing");
				awaitUp(context);
			});
			assertThat(tokens(this.database, "shared." + TABLE)).isZero();
		}

	}

	@Nested
	class MySql extends ContractWithUsers implements OnDatabase.MySql {

		@Override
		void setReadOnly(boolean readOnly) {
			this.admin.execute("SET GLOBAL read_only = " + readOnly);
		}

		@Override
		DataSource userOfEmptyDatabase() {
			return userWith("SELECT, INSERT, UPDATE, DELETE", this.name + ".*");
		}

		@Test
		void asksForQualifiedNameIfUrlHasNoDatabase() {
			migrate();
			DataSource none = connect("", DatabaseServer.USER);
			String name = "redlock.fencing.jdbc.table-name=" + this.name + "." + TABLE;
			assertThat(startupFailure(shop(none))).contains("the JDBC URL names none", "table-name=");
			assertThat(startupFailure(withJpa(none, "hibernate.default_catalog", this.name))).contains(name);
			assertFenced(shop(none).withPropertyValues(name), this.database, TABLE);
		}

		@Test
		void failsToStartWithTableThatCannotRollBack() {
			this.admin.execute("CREATE TABLE " + TABLE + COLUMNS + " ENGINE=MyISAM");
			assertThat(startupFailure(shop(this.database))).contains("must use InnoDB");
		}

		@Test
		void findsTableAfterMethodHasSelectedAnotherDatabase() {
			String other = this.name + "-eu";
			this.admin.batchUpdate("CREATE DATABASE `" + other + "`", "CREATE TABLE `" + other + "`.seat (id INT)");
			DataSource own = connect(other, DatabaseServer.USER);
			shop(own).run((context) -> context.getBean(WiringIT.Shop.class)
				.book(() -> new JdbcTemplate(own).execute("USE " + this.name)));
			assertThat(tokens(own, TABLE)).isOne();
		}

		@Test
		void fencesInnerTransactionInTableOfItsOwnDatabaseOnSameServer() {
			migrate();
			String other = this.name + "_archive";
			this.admin.batchUpdate("CREATE DATABASE " + other, "CREATE TABLE " + other + ".seat (id INT)");
			JdbcTransactionManager archive = new JdbcTransactionManager(connect(other, DatabaseServer.USER));
			shop(this.database)
				.withBean("archive", JdbcTransactionManager.class, () -> archive,
						(definition) -> definition.setAutowireCandidate(false))
				.run((context) -> context.getBean(WiringIT.Shop.class)
					.book(() -> Wirings.inTransaction(archive, mock(Runnable.class))));
			assertThat(tokens(this.database, TABLE)).isOne();
			assertThat(tokens(this.database, other + "." + TABLE)).isOne();
		}

	}

	@Nested
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.SynchronousQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import net.bytebuddy.ByteBuddy;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.hibernate.engine.jdbc.connections.spi.MultiTenantConnectionProvider;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static io.github.redlock.database.DefaultApplications.OPT_OUT;
import static io.github.redlock.database.DefaultApplications.assertBookingFails;
import static io.github.redlock.database.DefaultApplications.assertFenced;
import static io.github.redlock.database.DefaultApplications.awaitDown;
import static io.github.redlock.database.DefaultApplications.book;
import static io.github.redlock.database.DefaultApplications.embeddedDatabase;
import static io.github.redlock.database.DefaultApplications.health;
import static io.github.redlock.database.DefaultApplications.library;
import static io.github.redlock.database.DefaultApplications.log;
import static io.github.redlock.database.DefaultApplications.shop;
import static io.github.redlock.database.DefaultApplications.startupFailure;
import static io.github.redlock.database.DefaultApplications.tokens;
import static io.github.redlock.database.DefaultApplications.withoutLocks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

/** Tests which data sources are fenced by default, and when their tables are opened. */
class FencingStartupIT {

	private static final String TABLE = "redlock_fence";

	private final DataSource database = embeddedDatabase();

	@ParameterizedTest
	@ValueSource(classes = { WiringIT.Shop.class, Job.class, Client.class })
	void opensTableAtStartupIfApplicationLocks(Class<?> bean) {
		withoutLocks(this.database).withBean(bean).run((context) -> assertThat(tokens(this.database, TABLE)).isZero());
	}

	@ParameterizedTest
	@ValueSource(classes = { Object.class, Unfenced.class, SimpleAsyncTaskExecutor.class })
	void doesNotConnectWithoutFencedLock(Class<?> bean) {
		DataSource unused = mock();
		withoutLocks(unused).withBean(bean).run((context) -> assertThat(context).hasNotFailed());
		verifyNoInteractions(unused);
	}

	@Test
	void opensTableOfLazyDefaultManagerIfThatCanBeCreated() {
		ApplicationContextRunner runner = library().withBean(WiringIT.Shop.class)
			.withBean(TransactionOperations.class, TransactionOperations::withoutTransaction);
		runner
			.withBean("manager", JdbcTransactionManager.class, () -> new JdbcTransactionManager(this.database),
					(definition) -> definition.setLazyInit(true))
			.run((context) -> assertThat(tokens(this.database, TABLE)).isZero());
		runner.withBean("manager", JdbcTransactionManager.class, () -> {
			throw new IllegalStateException("The database is down");
		}, (definition) -> definition.setLazyInit(true)).run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void migrationCanUseLockedTransaction() {
		shop(this.database).withUserConfiguration(Seeding.class).run((context) -> assertThat(context).hasNotFailed());
		assertThat(tokens(this.database, TABLE)).isOne();
	}

	@Test
	void startsUnfencedWithMockOfDatabase() throws SQLException {
		DataSource dataSource = mock();
		given(dataSource.getConnection()).willReturn(mock(Connection.class));
		assertThat(log(shop(dataSource), DefaultApplications::book)).contains("are not fenced", "as a mock does");
	}

	@Test
	void refusesScopedDataSource() {
		assertThat(startupFailure(library().withBean(WiringIT.Shop.class).withUserConfiguration(ScopedPool.class)))
			.contains("routed-before-transaction");
	}

	@Test
	void warnsAboutLateLockWithoutDetectionOfStaleReads() {
		assertThat(log(shop(this.database).withPropertyValues("redlock.transactions.detect-stale-reads=false"),
				(context) -> Wirings.inTransaction(context.getBean(JdbcTransactionManager.class), () -> book(context))))
			.contains("inside a running transaction");
	}

	@Test
	void createsNoTableIfFencingIsDisabled() {
		shop(this.database).withPropertyValues("redlock.fencing.jdbc.enabled=false").run(DefaultApplications::book);
		assertThatExceptionOfType(BadSqlGrammarException.class).isThrownBy(() -> tokens(this.database, TABLE));
	}

	@Test
	void opensTableOfSecondDataSourceAtItsFirstLockedTransaction() {
		DataSource second = embeddedDatabase();
		JdbcTransactionManager manager = new JdbcTransactionManager(second);
		withoutLocks(this.database).withBean(Client.class)
			.withBean("second", JdbcTransactionManager.class, () -> manager)
			.run((context) -> {
				Runnable transaction = () -> Wirings.inTransaction(manager, mock(Runnable.class));
				transaction.run();
				assertThatExceptionOfType(BadSqlGrammarException.class).isThrownBy(() -> tokens(second, TABLE));
				context.getBean(Redlock.class).run("seat", (lock) -> transaction.run());
				assertThat(tokens(second, TABLE)).isOne();
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "true" })
	void unsupportedDatabaseThatIsFoundAfterStartupRunsUnfenced(String enabled) throws SQLException {
		DataSource oracle = mock(RETURNS_DEEP_STUBS);
		given(oracle.getConnection().getMetaData().getDatabaseProductName()).willReturn("Oracle");
		JdbcTransactionManager manager = new JdbcTransactionManager(oracle);
		ApplicationContextRunner runner = withoutLocks(this.database).withBean(Client.class)
			.withBean("second", JdbcTransactionManager.class, () -> manager)
			.withPropertyValues("redlock.fencing.jdbc.enabled=" + enabled);
		Runnable work = mock();
		assertThat(log(runner,
				(context) -> context.getBean(Redlock.class)
					.run("seat", (lock) -> Wirings.inTransaction(manager, work))))
			.contains("A locked transaction is not fenced. The fencing table does not support the database Oracle");
		verify(work).run();
	}

	@Test
	void lockedTransactionsFailUntilDatabaseIsReachable() {
		DriverManagerDataSource late = new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE", "sa", "");
		assertThat(log(shop(late), (context) -> {
			assertBookingFails(context, "Cannot connect");
			late.setUrl(new JdbcTemplate(this.database)
				.execute((Connection connection) -> connection.getMetaData().getURL()));
			book(context);
		})).contains("fail until the fencing table can be opened");
		assertThat(tokens(this.database, TABLE)).isOne();
	}

	@ParameterizedTest
	@ValueSource(classes = { Job.class, Client.class, Facade.class })
	void staysUpUntilLockedTransactionNeedsTable(Class<?> bean) {
		DataSource absent = new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE");
		withoutLocks(absent).withBean(bean).run((context) -> {
			assertThat(health(context).up()).isTrue();
			assertThatExceptionOfType(DataAccessResourceFailureException.class)
				.isThrownBy(() -> context.getBean(Redlock.class)
					.run("seat", (lock) -> Wirings.inTransaction(context.getBean(JdbcTransactionManager.class),
							mock(Runnable.class))));
			awaitDown(context, "Cannot connect");
		});
	}

	@Test
	void staysUpIfLockedMethodUsesManagerWithoutDatabase() {
		shop(new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE"))
			.withBean("messaging", PlatformTransactionManager.class, () -> mock(PlatformTransactionManager.class),
					(definition) -> definition.setPrimary(true))
			.run((context) -> assertThat(health(context).up()).isTrue());
	}

	@Test
	void opensTableBehindRouterThatInspectsEachTransaction() {
		DataSource inspecting = new DelegatingDataSource(this.database) {

			@Override
			public Connection getConnection() throws SQLException {
				if (TransactionSynchronizationManager.isActualTransactionActive()) {
					TransactionSynchronizationManager.registerSynchronization(mock());
				}
				return super.getConnection();
			}

		};
		assertFenced(shop(new LazyConnectionDataSourceProxy(inspecting))
			.withPropertyValues("redlock.fencing.jdbc.routed-before-transaction=true"), this.database, TABLE);
	}

	@Test
	void staysUpIfOnlyDefaultRouteIsUnusable() {
		shop(router(new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE")))
			.withPropertyValues("redlock.fencing.jdbc.routed-before-transaction=true")
			.run((context) -> assertThat(health(context).up()).isTrue());
	}

	@Test
	void dataSourceWithoutLockIsNeitherTriedNorReported() {
		DataSource reports = mock();
		shop(this.database)
			.withBean("reports", JdbcTransactionManager.class, () -> new JdbcTransactionManager(reports),
					(definition) -> definition.setAutowireCandidate(false))
			.run((context) -> {
				book(context);
				assertThat(health(context).up()).isTrue();
			});
		verifyNoInteractions(reports);
	}

	@Test
	@Tag("long")
	void startsIfPoolWaitsForDatabaseWithoutLimit() {
		DataSource waiting = new DelegatingDataSource(this.database) {

			@Override
			public Connection getConnection() throws SQLException {
				try {
					return new SynchronousQueue<Connection>().take();
				}
				catch (InterruptedException ex) {
					throw new SQLException(ex);
				}
			}

		};
		assertThat(log(shop(waiting), (context) -> assertThat(context).hasNotFailed())).contains("in time");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "true" })
	void tenantsShareTableOfDefaultSchema(String enabled) {
		ThreadLocal<String> tenant = ThreadLocal.withInitial(() -> "PUBLIC");
		DataSource selecting = new DelegatingDataSource(this.database) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				connection.setSchema(tenant.get());
				return connection;
			}

		};
		new JdbcTemplate(this.database).execute("CREATE SCHEMA first");
		withoutLocks(selecting).withPropertyValues("redlock.fencing.jdbc.enabled=" + enabled).run((context) -> {
			tenant.set("FIRST");
			context.getBean(Redlock.class)
				.run("seat", (lock) -> Wirings.inTransaction(context.getBean(JdbcTransactionManager.class),
						mock(Runnable.class)));
		});
		assertThat(tokens(this.database, "public." + TABLE)).isOne();
	}

	@Test
	void neverCreatesFirstTableOfSchemaUnlessToldTo(@TempDir Path directory) {
		DataSource empty = new DriverManagerDataSource(
				"jdbc:h2:" + directory.resolve("first") + ";DATABASE_TO_UPPER=FALSE");
		shop(empty).run((context) -> {
			assertBookingFails(context, "first table of its schema");
			new JdbcTemplate(empty).execute("CREATE TABLE seat (id INT)");
			book(context);
		});
		assertThat(tokens(empty, TABLE)).isOne();
		DataSource other = new DriverManagerDataSource("jdbc:h2:" + directory.resolve("second"));
		assertFenced(shop(other).withPropertyValues("redlock.fencing.jdbc.initialize-schema=always"), other, TABLE);
	}

	@ParameterizedTest
	@ValueSource(strings = { "never", "embedded" })
	void explicitSettingKeepsTableFromBeingCreated(String setting, @TempDir Path directory) {
		DataSource file = new DriverManagerDataSource("jdbc:h2:" + directory.resolve("shop"));
		new JdbcTemplate(file).execute("CREATE TABLE seat (id INT)");
		assertThat(startupFailure(shop(file).withPropertyValues("redlock.fencing.jdbc.initialize-schema=" + setting)))
			.containsSubsequence("CREATE TABLE IF NOT EXISTS redlock_fence", "SELECT, INSERT, UPDATE and DELETE")
			.endsWith(OPT_OUT);
	}

	@ParameterizedTest
	@CsvSource({ "Oracle, 23, Oracle", "MySQL, 8.0.40-Vitess, Vitess", "MySQL, 8.0.11-TiDB-v8.5.6, TiDB" })
	void startsUnfencedOnUnsupportedDatabase(String product, String version, String name) throws SQLException {
		DataSource unsupported = mock(RETURNS_DEEP_STUBS);
		Connection connection = unsupported.getConnection();
		given(connection.getMetaData().getDatabaseProductName()).willReturn(product);
		given(connection.getMetaData().getDatabaseProductVersion()).willReturn(version);
		assertThat(log(shop(unsupported), DefaultApplications::book))
			.contains("are not fenced. The fencing table does not support the database " + name);
		verify(connection, never()).createStatement();
	}

	@Test
	void startsUnfencedBesideSeataUnlessFencingIsRequired() {
		ClassLoader seata = new ByteBuddy().subclass(Object.class)
			.name("org.apache.seata.rm.datasource.DataSourceProxy")
			.make()
			.load(getClass().getClassLoader())
			.getLoaded()
			.getClassLoader();
		ApplicationContextRunner runner = shop(this.database).withClassLoader(seata);
		assertThat(log(runner, DefaultApplications::book)).contains("are not fenced. Seata");
		assertFenced(runner.withPropertyValues("redlock.fencing.jdbc.enabled=true"), this.database, TABLE);
	}

	@ParameterizedTest
	@MethodSource
	void refusesDataSourceThatMayRouteUntilItIsConfirmed(UnaryOperator<DataSource> wrap) {
		ApplicationContextRunner runner = shop(wrap.apply(this.database));
		String confirmation = "redlock.fencing.jdbc.routed-before-transaction=true";
		assertThat(startupFailure(runner)).contains(confirmation).endsWith(OPT_OUT);
		assertFenced(runner.withPropertyValues(confirmation), this.database, TABLE);
	}

	static Stream<Named<UnaryOperator<DataSource>>> refusesDataSourceThatMayRouteUntilItIsConfirmed() {
		return Stream.of(Named.of("router", FencingStartupIT::router), Named.of("opaque", FencingStartupIT::opaque),
				Named.of("dynamic-datasource", FencingStartupIT::dynamic),
				Named.of("wrapped router", (pool) -> new DelegatingDataSource(router(pool))),
				Named.of("lazy unknown wrapper",
						(pool) -> new LazyConnectionDataSourceProxy(new DelegatingDataSource(pool))));
	}

	@ParameterizedTest
	@MethodSource
	void fencesWrapperThatUnwrapsToKnownPool(UnaryOperator<DataSource> wrap) {
		try (HikariDataSource pool = new HikariDataSource()) {
			pool.setDataSource(this.database);
			assertFenced(shop(wrap.apply(pool)), this.database, TABLE);
		}
	}

	static Stream<Named<UnaryOperator<DataSource>>> fencesWrapperThatUnwrapsToKnownPool() {
		return Stream.of(Named.of("delegating", DelegatingDataSource::new),
				Named.of("lazy", LazyConnectionDataSourceProxy::new),
				Named.of("proxy", (pool) -> (DataSource) new ProxyFactory(pool).getProxy()));
	}

	@Test
	void refusesTenantsOfHibernateUntilTheyAreConfirmed() {
		ApplicationContextRunner runner = library().withBean(WiringIT.Shop.class)
			.withBean(LocalContainerEntityManagerFactoryBean.class, this::factoryWithTenants)
			.withBean(JpaTransactionManager.class, () -> new JpaTransactionManager());
		String confirmation = "redlock.fencing.jdbc.routed-before-transaction=true";
		assertThat(startupFailure(runner)).contains(confirmation);
		assertFenced(runner.withPropertyValues(confirmation), this.database, TABLE);
	}

	private LocalContainerEntityManagerFactoryBean factoryWithTenants() {
		MultiTenantConnectionProvider<String> connections = new AbstractDataSourceBasedMultiTenantConnectionProviderImpl<>() {

			@Override
			protected DataSource selectAnyDataSource() {
				return FencingStartupIT.this.database;
			}

			@Override
			protected DataSource selectDataSource(String tenant) {
				return selectAnyDataSource();
			}

		};
		CurrentTenantIdentifierResolver<String> tenants = mock();
		given(tenants.resolveCurrentTenantIdentifier()).willReturn("first");
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(this.database);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setManagedTypes(PersistenceManagedTypes.of());
		factory.setJpaPropertyMap(Map.of("hibernate.multi_tenant_connection_provider", connections,
				"hibernate.tenant_identifier_resolver", tenants));
		return factory;
	}

	private static DataSource router(DataSource pool) {
		AbstractRoutingDataSource router = new IsolationLevelDataSourceRouter();
		router.setTargetDataSources(Map.of());
		router.setDefaultTargetDataSource(pool);
		router.afterPropertiesSet();
		return router;
	}

	private static DataSource dynamic(DataSource pool) {
		return mock(DynamicRoutingDataSource.class, delegatesTo(pool));
	}

	private static DataSource opaque(DataSource pool) {
		return new AbstractDataSource() {

			@Override
			public Connection getConnection() throws SQLException {
				return pool.getConnection();
			}

			@Override
			public Connection getConnection(String user, String password) throws SQLException {
				return pool.getConnection(user, password);
			}

		};
	}

	@Import(DatabaseInitializationDependencyConfigurer.class)
	static class Seeding {

		@Bean
		DataSourceScriptDatabaseInitializer seed(JdbcTransactionManager manager, BeanFactory beans) {
			return new DataSourceScriptDatabaseInitializer(manager.getDataSource(),
					new DatabaseInitializationSettings()) {

				@Override
				public void afterPropertiesSet() {
					book(beans);
				}

			};
		}

	}

	@Import({ Wirings.Scopes.class, Wirings.Plain.class })
	static class ScopedPool {

		@Bean
		@Scope(value = "thread", proxyMode = ScopedProxyMode.TARGET_CLASS)
		DriverManagerDataSource dataSource() {
			return new DriverManagerDataSource("jdbc:h2:mem:");
		}

	}

	static class Job {

		@ScheduledLock(name = "report", holdAtLeast = "0s")
		public void run() {
		}

	}

	static class Facade {

		@DistributedLock(name = "report")
		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		public void run() {
		}

	}

	record Client(Redlock redlock) {

	}

	static class Unfenced {

		@DistributedLock(name = "report", fenced = false)
		@Transactional
		public void exempt() {
		}

		@DistributedLock(name = "report")
		@Transactional(readOnly = true)
		public void read() {
		}

	}

}

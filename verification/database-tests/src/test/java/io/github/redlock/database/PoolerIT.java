/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.github.redlock.internal.transaction.fencing.FencingTable;
import io.github.redlock.internal.transaction.fencing.FencingTableCleanup;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests the fencing table on PostgreSQL behind poolers and a wrapper of the driver. */
@Tag("long")
@Timeout(120)
class PoolerIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final DatabaseServer database = this.opened.add(DatabaseServer.postgresql());

	private final JdbcTemplate admin = this.database.jdbc();

	@BeforeEach
	void createTables() {
		this.admin.batchUpdate("CREATE TABLE item (id BIGINT PRIMARY KEY, sold BIGINT NOT NULL)",
				"CREATE TABLE audit (message VARCHAR(50))", "INSERT INTO item VALUES (1, 0)");
	}

	private ConfigurableApplicationContext start(String url, String... properties) {
		return this.opened.add(new SpringApplicationBuilder(AbstractFencingContract.Application.class)
			.web(WebApplicationType.NONE)
			.properties(AbstractDatabaseContract.WITHOUT_JPA, "spring.main.banner-mode=off", "logging.level.root=warn",
					"redlock.mode=in-memory", "redlock.ttl=5s", "spring.datasource.url=" + url,
					"spring.datasource.username=" + DatabaseServer.USER, "spring.datasource.hikari.maximum-pool-size=2")
			.properties(properties)
			.run());
	}

	private long sold() {
		return this.admin.queryForObject("SELECT sold FROM item", Long.class);
	}

	@Test
	void innerTransactionReliesOnRowOfItsCallerBehindPgpool() {
		DatabaseServer standby = this.opened.add(this.database.standby());
		Stock stock = start(this.opened.add(this.database.pgpool(standby)).url()).getBean(Stock.class);
		stock.locked(() -> stock.newTransaction(stock::sell));
		assertThat(sold()).isOne();
	}

	@Test
	void createsTableBehindPgpoolWhileStandbyLags() {
		DatabaseServer standby = this.opened.add(this.database.standby());
		standby.jdbc().execute("SELECT pg_wal_replay_pause()");
		Stock stock = start(this.opened.add(this.database.pgpool(standby)).url()).getBean(Stock.class);
		stock.locked(stock::sell);
		assertThat(sold()).isOne();
		assertThat(this.admin.queryForList("SELECT * FROM redlock_fence")).hasSize(1);
	}

	@Test
	void cleanupLeavesIsolationOfOtherClientsAloneBehindPgBouncer() throws SQLException {
		this.admin.execute("ALTER DATABASE postgres SET default_transaction_isolation = 'serializable'");
		DatabaseServer pooler = this.opened.add(this.database.pgbouncer());
		assertThat(levelsOfServerConnections(pooler)).containsOnly("serializable");
		FencingTable table = AbstractDatabaseContract.fencingTable(start(pooler.url()));
		assertThat(levelsOfServerConnections(pooler)).containsOnly("serializable");
		this.admin.update("INSERT INTO redlock_fence VALUES ('old', 1, 1)");
		VirtualTime time = new VirtualTime();
		new FencingTableCleanup(table, Duration.ofDays(1), time).schedule();
		time.advance(Duration.ofHours(1));
		assertThat(this.admin.queryForList("SELECT * FROM redlock_fence")).isEmpty();
		assertThat(levelsOfServerConnections(pooler)).containsOnly("serializable");
	}

	private static List<String> levelsOfServerConnections(DatabaseServer pooler) throws SQLException {
		DataSource dataSource = pooler.jdbc().getDataSource();
		try (Connection first = dataSource.getConnection();
				Connection second = dataSource.getConnection();
				Connection third = dataSource.getConnection()) {
			List<String> levels = new ArrayList<>();
			for (Connection connection : List.of(first, second, third)) {
				connection.setAutoCommit(false);
				levels.add(new JdbcTemplate(new SingleConnectionDataSource(connection, true))
					.queryForObject("SHOW transaction_isolation", String.class));
			}
			for (Connection connection : List.of(first, second, third)) {
				connection.rollback();
			}
			return levels;
		}
	}

	@Test
	void rejectsCommitOnlyIfAwsWrapperHasReconnected() {
		ConfigurableApplicationContext context = start(this.database.url().replace("jdbc:", "jdbc:aws-wrapper:"),
				"spring.datasource.driver-class-name=software.amazon.jdbc.Driver",
				"spring.datasource.hikari.exception-override-class-name=software.amazon.jdbc.util.HikariCPSQLException");
		Stock stock = context.getBean(Stock.class);
		JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
		stock.locked(() -> stock.newTransaction(stock::sell));
		assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> stock.locked(() -> {
			int session = jdbc.queryForObject("SELECT pg_backend_pid()", Integer.class);
			this.admin.execute("SELECT pg_terminate_backend(" + session + ", 30000)");
			assertThatExceptionOfType(DataAccessException.class).isThrownBy(() -> stock.audit("sold"));
			stock.write(100);
		})).withMessageContaining("ended too early");
		stock.locked(stock::sell);
		assertThat(sold()).isEqualTo(2);
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.transaction.fencing.FencingTable;
import io.github.redlock.internal.transaction.fencing.FencingTables;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Runs an application with one Redis server and a database. The database has a table with
 * one item, whose sales the tests count.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
abstract class AbstractDatabaseContract implements OnDatabase {

	static final Duration TIMEOUT = Duration.ofSeconds(30);

	static final LockOptions WAIT = LockOptions.builder().waitTime(TIMEOUT).build();

	/** An R2DBC connection factory would disable the data source. */
	static final String WITHOUT_R2DBC = "spring.autoconfigure.exclude="
			+ "org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration";

	static final String WITHOUT_JPA = WITHOUT_R2DBC
			+ ",org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
			+ ",org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration";

	final ExecutorService threads = Executors.newCachedThreadPool();

	DatabaseServer database;

	/** Accesses the database outside the application's transactions. */
	JdbcTemplate admin;

	RedisServers redis;

	ConfigurableApplicationContext context;

	Redlock redlock;

	abstract SpringApplicationBuilder application();

	@BeforeAll
	void start() {
		this.database = startDatabase();
		this.admin = this.database.jdbc();
		this.admin.execute("CREATE TABLE item (id BIGINT PRIMARY KEY, sold BIGINT NOT NULL)");
		this.admin.execute("CREATE TABLE audit (message VARCHAR(50))");
		this.redis = new RedisServers(1);
		this.context = run(application());
		this.redlock = this.context.getBean(Redlock.class);
	}

	ConfigurableApplicationContext run(SpringApplicationBuilder application) {
		return application.properties(this.database.properties())
			.properties(this.redis.properties())
			// The tests keep a lock until they have seen its rival wait.
			.properties("spring.main.banner-mode=off", "redlock.wait-time=30s", "logging.level.root=warn")
			.run();
	}

	@AfterAll
	void stop() {
		this.threads.shutdownNow();
		if (this.context != null) {
			this.context.close();
		}
		if (this.redis != null) {
			this.redis.close();
			this.database.close();
		}
	}

	@BeforeEach
	void resetTables() {
		this.admin.batchUpdate("DELETE FROM audit", "DELETE FROM item", "INSERT INTO item VALUES (1, 0)");
	}

	@AfterEach
	void noLockRemains() {
		await().untilAsserted(() -> assertThat(this.redlock.status().held()).isEmpty());
	}

	/** Return the table of an application's default transaction manager. */
	static FencingTable fencingTable(ConfigurableApplicationContext context) {
		return context.getBean(FencingTables.class).open(context.getBean(PlatformTransactionManager.class));
	}

	/** Create a second client, as another instance of the application has. */
	Redlock newRival() {
		return Redlock.builder().node("redis://127.0.0.1:" + this.redis.server(0).port()).defaultOptions(WAIT).build();
	}

	long sold() {
		return this.admin.queryForObject("SELECT sold FROM item WHERE id = 1", Long.class);
	}

	List<String> audit() {
		return this.admin.queryForList("SELECT message FROM audit", String.class);
	}

	/** Delete the keys of a lock, and let its holder detect the loss. */
	void lose(LockHandle lock) {
		this.redis.flushAll();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
	}

	CompletableFuture<Void> inBackground(Runnable task) {
		return CompletableFuture.runAsync(task, this.threads);
	}

	/**
	 * Make 60 calls on four threads.
	 * @return the number of calls that did not throw the tolerated exception
	 */
	int callConcurrently(Runnable call, Class<? extends RuntimeException> tolerated) {
		AtomicInteger successes = new AtomicInteger();
		IntStream.range(0, 4).mapToObj((thread) -> inBackground(() -> {
			for (int i = 0; i < 15; i++) {
				try {
					call.run();
					successes.incrementAndGet();
				}
				catch (RuntimeException ex) {
					assertThat(ex).isInstanceOf(tolerated);
				}
			}
		})).toList().forEach(CompletableFuture::join);
		return successes.get();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import javax.sql.DataSource;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.lock.ActiveLocks;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.RedisServers;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;

import static org.awaitility.Awaitility.await;

/** One instance of the application: a Spring context with its own client and pool. */
final class Instance implements AutoCloseable {

	final Redlock redlock;

	final AnnotatedMethods methods;

	final PlatformTransactionManager manager;

	/** Serves all runs, as a pooled thread serves one request after another. */
	final ExecutorService requestThread = Executors.newSingleThreadExecutor();

	private final ConfigurableApplicationContext context;

	private final ObservedPool pool;

	private final JdbcTemplate jdbc;

	/** The entity manager, or {@code null} if the application uses only JDBC. */
	private final EntityManager entities;

	Instance(Setup setup, DatabaseServer database, RedisServers redis) {
		boolean jpa = setup.has(Setup.Option.JPA);
		this.pool = new ObservedPool(setup, database);
		// The TTL and the timeout are so long that no timer fires during a run.
		this.context = new SpringApplicationBuilder(Application.class, jpa ? WithJpa.class : WithJdbc.class)
			.web(WebApplicationType.NONE)
			.initializers(
					(context) -> ((GenericApplicationContext) context).registerBean(DataSource.class, () -> this.pool))
			.properties(redis.properties())
			// Only the scenario may decide when a call waits, or when a lock is renewed.
			.properties("spring.main.banner-mode=off", "logging.level.root=off", "spring.jpa.hibernate.ddl-auto=none",
					"redlock.wait-time=0", "redlock.ttl=10m")
			.properties(setup.has(Setup.Option.NO_TABLE) ? Map.of("redlock.fencing.jdbc.enabled", false) : Map.of())
			.run();
		this.redlock = this.context.getBean(Redlock.class);
		this.methods = this.context.getBean(AnnotatedMethods.class);
		this.manager = this.context.getBean(PlatformTransactionManager.class);
		this.jdbc = new JdbcTemplate(this.pool);
		this.entities = jpa
				? SharedEntityManagerCreator.createSharedEntityManager(this.context.getBean(EntityManagerFactory.class))
				: null;
	}

	List<String> readBookings(int run, String resource) {
		if (this.entities == null) {
			return this.jdbc.queryForList("SELECT name FROM booking WHERE run = ? AND resource = ? ORDER BY name",
					String.class, run, resource);
		}
		return this.entities
			.createQuery("SELECT name FROM booking WHERE run = ?1 AND resource = ?2 ORDER BY name", String.class)
			.setParameter(1, run)
			.setParameter(2, resource)
			.getResultList();
	}

	void write(Booking booking) {
		if (this.entities == null) {
			this.jdbc.update("UPDATE booking SET run = ?, resource = ?, seen = ? WHERE name = ?", booking.run,
					booking.resource, booking.seen, booking.name);
			return;
		}
		Booking entity = this.entities.find(Booking.class, booking.name);
		entity.run = booking.run;
		entity.resource = booking.resource;
		entity.seen = booking.seen;
	}

	/** Run SQL as a prepared statement, so that it counts as a move. */
	void execute(String sql) {
		this.jdbc.execute(sql, (PreparedStatement statement) -> statement.execute());
	}

	/** Return whether this instance believes that it holds the lock. */
	boolean holds(String resource) {
		return locks().stream().anyMatch((lock) -> lock.resources().contains(resource) && !isBeingReleased(lock));
	}

	/** Wait until Redis has confirmed each asynchronous release. */
	void awaitReleases() {
		if (locks().stream().anyMatch(Instance::isBeingReleased)) {
			await().atMost(Scheduler.RUN_TIMEOUT)
				.pollInSameThread()
				.pollInterval(Duration.ofMillis(1))
				.until(() -> locks().stream().noneMatch(Instance::isBeingReleased));
		}
	}

	List<LockStatus> locks() {
		return active().held().stream().map(ActiveLocks.Holder::status).toList();
	}

	/** Unlike the status, this ignores the fencing rows. */
	private ActiveLocks active() {
		return Proxies.getClient(this.redlock).active();
	}

	private static boolean isBeingReleased(LockStatus lock) {
		return lock.remainingValidity().isZero();
	}

	boolean waitsForLockOf(Instance holder) {
		return active().waiting()
			.stream()
			.map(ActiveLocks.Waiter::status)
			.flatMap((waiter) -> waiter.resources().stream())
			.anyMatch(holder::holds);
	}

	int connectionsInUse() {
		return this.pool.isRunning() ? this.pool.getHikariPoolMXBean().getActiveConnections() : 0;
	}

	@Override
	public void close() {
		this.requestThread.shutdown();
		this.context.close();
	}

	@ImportAutoConfiguration({ RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
			TransactionAutoConfiguration.class })
	@Import(AnnotatedMethods.class)
	static class Application {

	}

	@ImportAutoConfiguration(DataSourceTransactionManagerAutoConfiguration.class)
	static class WithJdbc {

	}

	@AutoConfigurationPackage
	@ImportAutoConfiguration(HibernateJpaAutoConfiguration.class)
	static class WithJpa {

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.RedisServers;
import redis.clients.jedis.Jedis;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Everything that the runs of one {@link Setup} share: two instances of the application,
 * their Redis server, and the explorer's own connections to Redis and to the database.
 */
final class World implements AutoCloseable {

	/** The number of bookings and other writes that an actor can make in a run. */
	static final int ROWS_PER_ACTOR = 12;

	/** The resources that have a fencing row when a run begins. Any other one is new. */
	private static final List<String> KNOWN_RESOURCES = List.of("a", "b");

	final Setup setup;

	final Instance first;

	final Instance second;

	private final RedisServers servers = new RedisServers(1);

	private final Jedis redis = this.servers.server(0).connect();

	private final SingleConnectionDataSource connection;

	private final JdbcTemplate admin;

	private int runs;

	World(Setup setup, DatabaseServer database) {
		this.setup = setup;
		this.connection = new SingleConnectionDataSource(database.url(), DatabaseServer.USER, "", true);
		this.admin = new JdbcTemplate(this.connection);
		createBookings();
		this.first = new Instance(setup, database, this.servers);
		this.second = new Instance(setup, database, this.servers);
		resetFencingRows();
	}

	private void createBookings() {
		this.admin.execute("DROP TABLE IF EXISTS booking");
		this.admin.execute(
				"CREATE TABLE booking (name VARCHAR(3) PRIMARY KEY, run INT, resource VARCHAR(1), seen VARCHAR(100))");
		for (int i = 1; i <= ROWS_PER_ACTOR; i++) {
			this.admin.update("INSERT INTO booking (name, run) VALUES (?, 0), (?, 0)", "A" + i, "B" + i);
		}
	}

	private void resetFencingRows() {
		if (!this.setup.has(Setup.Option.NO_TABLE)) {
			this.admin.execute("TRUNCATE TABLE redlock_fence");
		}
		for (String resource : KNOWN_RESOURCES) {
			this.first.methods.lockedTx(resource, CurrentLock::assertLocked);
			this.second.methods.lockedTx(resource, CurrentLock::assertLocked);
		}
	}

	static boolean usesNewResource(Program program) {
		return program.allSteps().anyMatch((step) -> !KNOWN_RESOURCES.contains(step.resource()));
	}

	/** Prepare for a run, and return the number with which it marks its bookings. */
	int prepare(Scenario scenario) {
		if (scenario.programs().anyMatch(World::usesNewResource)) {
			resetFencingRows();
		}
		return ++this.runs;
	}

	List<Booking> stored(int run) {
		return this.admin.query("SELECT name, resource, seen FROM booking WHERE run = ? ORDER BY name",
				(row, index) -> new Booking(row.getString(1), run, row.getString(2), row.getString(3)), run);
	}

	long countRowWaits(List<Thread> threads) {
		return this.setup.database().countRowWaits(this.admin, threads);
	}

	void deleteKey(String resource) {
		this.redis.del("redlock:" + resource);
	}

	/** Return whether a lock remains in Redis or in a client after all releases. */
	boolean hasLock() {
		this.first.awaitReleases();
		this.second.awaitReleases();
		if (hasKey()) {
			// A lost lock deletes its other keys in the background. A later request on
			// the same connection ends after that deletion.
			this.first.redlock.acquire("barrier").close();
			this.second.redlock.acquire("barrier").close();
		}
		return hasKey() || !this.first.locks().isEmpty() || !this.second.locks().isEmpty();
	}

	private boolean hasKey() {
		return !this.redis.keys("redlock:?").isEmpty();
	}

	boolean usesConnection() {
		return this.first.connectionsInUse() + this.second.connectionsInUse() > 0;
	}

	@Override
	public void close() {
		this.first.close();
		this.second.close();
		this.connection.destroy();
		this.redis.close();
		this.servers.close();
	}

}

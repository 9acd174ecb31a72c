/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.github.redlock.sample.demo.EventLog.Event;
import io.github.redlock.sample.demo.EventLog.Level;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;

/**
 * Stores the instances, the event log and the progress of the fencing scenario, which all
 * instances share through the database.
 */
@Repository
@ConditionalOnDemo
class DemoRepository {

	private static final int RETAINED_EVENTS = 60;

	private static final int MAX_TEXT_LENGTH = 500;

	private final JdbcClient jdbc;

	private final JsonMapper json = JsonMapper.shared();

	DemoRepository(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	void saveInstance(InstanceView instance) {
		this.jdbc.sql("MERGE INTO demo_instance (id, last_seen, state) KEY (id) VALUES (?, CURRENT_TIMESTAMP, ?)")
			.params(instance.id(), this.json.writeValueAsString(instance))
			.update();
	}

	void deleteInstance(String instance) {
		this.jdbc.sql("DELETE FROM demo_instance WHERE id = ?").param(instance).update();
	}

	/**
	 * Return the active instances, ordered by ID. Once the calling instance has
	 * registered, it counts as active even if its last heartbeat is overdue.
	 */
	List<InstanceView> findInstances(String localInstance) {
		return this.jdbc.sql(
				"SELECT state FROM demo_instance WHERE id = ? OR id IN (SELECT id FROM demo_active_instance) ORDER BY id")
			.param(localInstance)
			.query((row, rowNumber) -> this.json.readValue(row.getString("state"), InstanceView.class))
			.list();
	}

	void addEvent(long at, String instance, Level level, String text) {
		this.jdbc.sql("INSERT INTO demo_event (at, instance, level, text) VALUES (?, ?, ?, ?)")
			.params(at, instance, level.name(),
					(text.length() > MAX_TEXT_LENGTH) ? text.substring(0, MAX_TEXT_LENGTH - 1) + "…" : text)
			.update();
		this.jdbc.sql("DELETE FROM demo_event WHERE id <= (SELECT MAX(id) FROM demo_event) - ?")
			.param(RETAINED_EVENTS)
			.update();
	}

	/**
	 * Return the most recent events, newest first.
	 */
	List<Event> findEvents() {
		return this.jdbc.sql("SELECT id, at, instance, level, text FROM demo_event ORDER BY at DESC, id DESC")
			.query((row, rowNumber) -> new Event(row.getLong("id"), row.getLong("at"), row.getString("instance"),
					Level.valueOf(row.getString("level")), row.getString("text")))
			.list();
	}

	/**
	 * Replace the stored run of the fencing scenario.
	 * @return the ID of the new run
	 */
	UUID saveFencingProgress(String instance, ScenarioProgress progress) {
		UUID run = UUID.randomUUID();
		this.jdbc.sql("MERGE INTO demo_fencing KEY (id) VALUES (1, ?, ?, ?)")
			.params(run, instance, this.json.writeValueAsString(progress))
			.update();
		return run;
	}

	/**
	 * Store further progress of a run.
	 * @return {@code false} if a later run has replaced that run
	 */
	boolean updateFencingProgress(UUID run, ScenarioProgress progress) {
		return this.jdbc.sql("UPDATE demo_fencing SET progress = ? WHERE run = ?")
			.params(this.json.writeValueAsString(progress), run)
			.update() > 0;
	}

	/**
	 * Return the progress of the latest fencing scenario. A scenario has failed if its
	 * instance stopped before the end, which is never true of the calling instance.
	 */
	Optional<ScenarioProgress> findFencingProgress(String localInstance) {
		return this.jdbc
			.sql("SELECT progress, instance = ? OR instance IN (SELECT id FROM demo_active_instance) AS active"
					+ " FROM demo_fencing")
			.param(localInstance)
			.query((row, rowNumber) -> {
				ScenarioProgress progress = this.json.readValue(row.getString("progress"), ScenarioProgress.class);
				return (progress.running() && !row.getBoolean("active"))
						? progress.fail("The instance that ran the scenario has stopped.") : progress;
			})
			.optional();
	}

	/**
	 * Delete all tickets for the show and make all of its seats available.
	 */
	@Transactional
	public void reset(String show) {
		this.jdbc.sql("DELETE FROM ticket WHERE show_name = ?").param(show).update();
		this.jdbc.sql("UPDATE show SET available = capacity WHERE name = ?").param(show).update();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Transactional;

/**
 * Repository for the demo state that instances share through the database.
 */
@Repository
@ConditionalOnDemo
class DemoRepository {

	private static final int RETAINED_EVENTS = 500;

	private static final int MAX_TEXT_LENGTH = 500;

	/**
	 * An instance is considered stopped if it has not stored its state for three seconds.
	 */
	private static final String IS_ACTIVE = "last_seen > DATEADD(SECOND, -3, CURRENT_TIMESTAMP)";

	private final JdbcClient jdbc;

	DemoRepository(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	void saveInstanceState(String instance, String state) {
		this.jdbc.sql(
				"MERGE INTO demo_instance (id, last_seen, state) KEY (id) VALUES (:instance, CURRENT_TIMESTAMP, :state)")
			.param("instance", instance)
			.param("state", state)
			.update();
	}

	void deleteInstance(String instance) {
		this.jdbc.sql("DELETE FROM demo_instance WHERE id = :instance").param("instance", instance).update();
	}

	/**
	 * Return the JSON state of each active instance, ordered by instance ID.
	 */
	List<String> findInstanceStates() {
		return this.jdbc.sql("SELECT state FROM demo_instance WHERE " + IS_ACTIVE + " ORDER BY id")
			.query((row, rowNumber) -> row.getString("state"))
			.list();
	}

	List<String> findInstanceIds() {
		return this.jdbc.sql("SELECT id FROM demo_instance WHERE " + IS_ACTIVE + " ORDER BY id")
			.query((row, rowNumber) -> row.getString("id"))
			.list();
	}

	void addEvent(String instance, String level, String text) {
		this.jdbc.sql("INSERT INTO demo_event (instance, level, text) VALUES (:instance, :level, :text)")
			.param("instance", instance)
			.param("level", level)
			.param("text", (text.length() > MAX_TEXT_LENGTH) ? text.substring(0, MAX_TEXT_LENGTH - 1) + "…" : text)
			.update();
	}

	void deleteOldEvents() {
		this.jdbc.sql("DELETE FROM demo_event WHERE id <= (SELECT MAX(id) FROM demo_event) - :retained")
			.param("retained", RETAINED_EVENTS)
			.update();
	}

	/**
	 * Return the most recent events, newest first.
	 */
	List<Event> findRecentEvents(int count) {
		return this.jdbc.sql("SELECT id, at, instance, level, text FROM demo_event ORDER BY id DESC LIMIT :count")
			.param("count", count)
			.query((row, rowNumber) -> new Event(row.getLong("id"),
					row.getObject("at", OffsetDateTime.class).toInstant().toEpochMilli(), row.getString("instance"),
					row.getString("level"), row.getString("text")))
			.list();
	}

	long findLastEventId() {
		return this.jdbc.sql("SELECT COALESCE(MAX(id), 0) FROM demo_event").query(Long.class).single();
	}

	/**
	 * Insert a sale together with its buyer allocations.
	 * @return the ID of the sale
	 */
	@Transactional
	public long addSale(boolean locked, List<Allocation> allocations) {
		long id = this.jdbc.sql("SELECT COALESCE(MAX(id), 0) + 1 FROM demo_sale").query(Long.class).single();
		this.jdbc.sql("INSERT INTO demo_sale (id, locked) VALUES (:id, :locked)")
			.param("id", id)
			.param("locked", locked)
			.update();
		for (Allocation allocation : allocations) {
			this.jdbc.sql("INSERT INTO demo_allocation (sale, instance, buyers) VALUES (:sale, :instance, :buyers)")
				.param("sale", id)
				.param("instance", allocation.instance())
				.param("buyers", allocation.buyers())
				.update();
		}
		return id;
	}

	Optional<Sale> findLastSale() {
		return this.jdbc.sql("SELECT id, locked FROM demo_sale ORDER BY id DESC LIMIT 1")
			.query(DataClassRowMapper.newInstance(Sale.class))
			.optional();
	}

	List<Allocation> findAllocations(long sale) {
		return this.jdbc.sql(
				"SELECT instance, buyers, sold_out, rejected, failed, no_quorum, finished FROM demo_allocation WHERE sale = :sale"
						+ " ORDER BY instance")
			.param("sale", sale)
			.query(DataClassRowMapper.newInstance(Allocation.class))
			.list();
	}

	void updateAllocation(long sale, Allocation allocation) {
		this.jdbc.sql("""
				UPDATE demo_allocation SET sold_out = :soldOut, rejected = :rejected, failed = :failed,
				no_quorum = :noQuorum, finished = :finished
				WHERE sale = :sale AND instance = :instance""")
			.param("soldOut", allocation.soldOut())
			.param("rejected", allocation.rejected())
			.param("failed", allocation.failed())
			.param("noQuorum", allocation.noQuorum())
			.param("finished", allocation.finished())
			.param("sale", sale)
			.param("instance", allocation.instance())
			.update();
	}

	/**
	 * Delete all tickets for the show and make all of its seats available.
	 */
	@Transactional
	public void reset(String show) {
		this.jdbc.sql("DELETE FROM ticket WHERE show_name = :show").param("show", show).update();
		this.jdbc.sql("UPDATE show SET available = capacity WHERE name = :show").param("show", show).update();
	}

	/**
	 * An entry in the event log.
	 *
	 * @param id the ID, which increases with each entry
	 * @param at the timestamp in milliseconds since the epoch
	 * @param instance the name of the instance that logged the event
	 * @param level the name of the {@link EventLog.Level}
	 * @param text the message
	 */
	record Event(long id, long at, String instance, String level, String text) {
	}

	/**
	 * A simulated ticket sale.
	 *
	 * @param id the ID, which increases with each sale
	 * @param locked whether buyers use the lock
	 */
	record Sale(long id, boolean locked) {
	}

	/**
	 * The buyers assigned to one instance and their results.
	 *
	 * @param instance the instance ID
	 * @param buyers the number of buyers
	 * @param soldOut the number of buyers that found the show sold out
	 * @param rejected the number of writes rejected because the lock was lost
	 * @param failed the number of purchases that failed with a lock or database error
	 * @param noQuorum how many of those failed for lack of a quorum
	 * @param finished whether all buyers have finished
	 */
	record Allocation(String instance, int buyers, int soldOut, int rejected, int failed, int noQuorum,
			boolean finished) {
	}

}

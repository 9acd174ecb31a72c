/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.Sale.Buyer;
import io.github.redlock.sample.demo.Sale.Outcome;
import io.github.redlock.sample.demo.Sale.Ticket;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

/**
 * Stores the latest sale with the lock and the latest sale without it. No instance keeps
 * the state of a sale in memory, so all pages agree, whenever their instances started.
 */
@Repository
@ConditionalOnDemo
class SaleRepository {

	private static final int SEATS = 100;

	private static final Duration MAX_DURATION = Duration.ofMinutes(2);

	private static final RowMapper<Sale> SALE = DataClassRowMapper.newInstance(Sale.class);

	private static final RowMapper<Buyer> BUYER = DataClassRowMapper.newInstance(Buyer.class);

	private static final RowMapper<Ticket> TICKET = DataClassRowMapper.newInstance(Ticket.class);

	private static final String SELECT_SALES = "SELECT show_name, locked, opens_at, refusal, running IS TRUE AS running"
			+ " FROM demo_sale";

	private final JdbcClient jdbc;

	private final ShowRepository shows;

	SaleRepository(JdbcClient jdbc, ShowRepository shows) {
		this.jdbc = jdbc;
		this.shows = shows;
	}

	/**
	 * Replace the previous sale of the same type, and assign the buyers to the given
	 * instances in turn.
	 * @throws DuplicateKeyException if a sale is running
	 */
	@Transactional
	public void add(Sale sale, int buyers, List<InstanceView> instances) {
		String previous = "(SELECT show_name FROM demo_sale WHERE locked = ? AND running IS NULL)";
		update("DELETE FROM ticket WHERE show_name IN " + previous, sale.locked());
		update("DELETE FROM show WHERE name IN " + previous, sale.locked());
		update("INSERT INTO show (name, capacity, available) VALUES (?, ?, ?)", sale.showName(), SEATS, SEATS);
		this.jdbc.sql("INSERT INTO demo_sale VALUES (:showName, :locked, :opensAt, :refusal, TRUE)")
			.paramSource(sale)
			.update();
		for (int i = 0; i < instances.size(); i++) {
			update("INSERT INTO demo_buyer (show_name, number, instance, instance_name)"
					+ " SELECT ?, X, ?, ? FROM SYSTEM_RANGE(?, ?, ?)", sale.showName(), instances.get(i).id(),
					instances.get(i).name(), i + 1, buyers, instances.size());
		}
	}

	/**
	 * Return the running sale, if there is one.
	 */
	Optional<Sale> findRunning() {
		return this.jdbc.sql(SELECT_SALES + " WHERE running").query(SALE).optional();
	}

	/**
	 * Return the numbers of the buyers that an instance has yet to start. Each buyer is
	 * returned only once.
	 */
	List<Integer> claimBuyers(Sale sale, String instance) {
		return this.jdbc.sql("""
				SELECT number FROM FINAL TABLE (UPDATE demo_buyer SET claimed = TRUE
				WHERE show_name = ? AND instance = ? AND NOT claimed AND outcome IS NULL) ORDER BY number""")
			.params(sale.showName(), instance)
			.query((row, rowNumber) -> row.getInt("number"))
			.list();
	}

	void setOutcome(Sale sale, int buyer, Outcome outcome) {
		update("UPDATE demo_buyer SET outcome = ?, finished_at = CURRENT_TIMESTAMP WHERE show_name = ? AND number = ?",
				outcome.name(), sale.showName(), buyer);
	}

	/**
	 * End the sale if none of its buyers can still finish. The time limit covers buyers
	 * that failed to store their outcome.
	 * @return whether this call has ended the sale, which is true on only one instance
	 */
	boolean finishIfComplete(Sale sale) {
		String pending = " WHERE show_name = ? AND outcome IS NULL";
		update("UPDATE demo_buyer SET outcome = 'ABANDONED'" + pending
				+ " AND instance NOT IN (SELECT id FROM demo_active_instance)", sale.showName());
		if (Instant.now().isAfter(sale.opensAt().plus(MAX_DURATION))) {
			update("UPDATE demo_buyer SET outcome = 'FAILED'" + pending, sale.showName());
		}
		return update(
				"UPDATE demo_sale SET running = NULL WHERE show_name = ? AND running"
						+ " AND NOT EXISTS (SELECT 1 FROM demo_buyer" + pending + ")",
				sale.showName(), sale.showName()) > 0;
	}

	/**
	 * Return the stored sales, newest first, from one snapshot of the database.
	 */
	@Transactional(readOnly = true, isolation = Isolation.SERIALIZABLE)
	public List<SaleView> findViews() {
		return this.jdbc.sql(SELECT_SALES + " ORDER BY opens_at DESC")
			.query(SALE)
			.list()
			.stream()
			.map(this::view)
			.toList();
	}

	private SaleView view(Sale sale) {
		List<Buyer> buyers = this.jdbc
			.sql("SELECT number, instance_name, outcome, finished_at FROM demo_buyer WHERE show_name = ?")
			.param(sale.showName())
			.query(BUYER)
			.list();
		List<Ticket> tickets = this.jdbc.sql("SELECT seat, sold_at FROM ticket WHERE show_name = ? ORDER BY sold_at")
			.param(sale.showName())
			.query(TICKET)
			.list();
		return SaleView.of(sale, this.shows.find(sale.showName()), buyers, tickets);
	}

	private int update(String sql, Object... parameters) {
		return this.jdbc.sql(sql).params(parameters).update();
	}

}

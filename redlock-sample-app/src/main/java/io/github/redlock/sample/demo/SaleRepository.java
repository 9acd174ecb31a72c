/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Optional;

import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.Sale.Buyer;
import io.github.redlock.sample.demo.Sale.Outcome;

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
 * <p>
 * The first outcome of a buyer is final, and a sale ends when each buyer has an outcome.
 * Suppose that instance B is suspended, and instance A ends the sale by marking B's
 * buyers as abandoned. When B resumes, those buyers continue, but their writes have no
 * effect.
 */
@Repository
@ConditionalOnDemo
class SaleRepository {

	private static final int SEATS = 100;

	private static final RowMapper<Sale> SALE = DataClassRowMapper.newInstance(Sale.class);

	private static final RowMapper<Buyer> BUYER = DataClassRowMapper.newInstance(Buyer.class);

	private static final String SELECT_SALES = "SELECT show_name, locked, opens_at, refusal, running IS TRUE AS running"
			+ " FROM demo_sale";

	private static final String SELECT_PENDING_BUYERS = "SELECT number FROM demo_buyer"
			+ " WHERE show_name = ? AND outcome IS NULL";

	private final JdbcClient jdbc;

	private final ShowRepository shows;

	SaleRepository(JdbcClient jdbc, ShowRepository shows) {
		this.jdbc = jdbc;
		this.shows = shows;
	}

	/**
	 * Replace the previous sale of the same type, and assign the buyers to the given
	 * instances in turn. A sale that did not start has no figures, so it replaces only an
	 * earlier sale that did not start.
	 * @throws DuplicateKeyException if a sale is running
	 */
	@Transactional
	public void add(Sale sale, int buyers, List<InstanceView> instances) {
		String previous = "(SELECT show_name FROM demo_sale"
				+ " WHERE running IS NULL AND (refusal IS NOT NULL OR (? AND locked = ?)))";
		boolean starts = sale.refusal() == null;
		update("DELETE FROM ticket WHERE show_name IN " + previous, starts, sale.locked());
		update("DELETE FROM show WHERE name IN " + previous, starts, sale.locked());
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

	/**
	 * Store the outcome, the ticket and the new inventory of a purchase. A single
	 * statement does all three, so that a buyer without a transaction cannot be suspended
	 * between them. The statement does not check the inventory.
	 * @return {@code false} if nothing was stored because the buyer already has an
	 * outcome
	 */
	boolean addPurchase(String show, int buyer, int available) {
		return update("""
				MERGE INTO show USING (SELECT show_name FROM FINAL TABLE (
					INSERT INTO ticket (show_name, seat, buyer)
					SELECT show_name, number, 'buyer ' || number FROM FINAL TABLE (
						UPDATE demo_buyer SET outcome = 'SOLD', finished_at = CURRENT_TIMESTAMP
						WHERE show_name = ? AND number = ? AND outcome IS NULL))) AS purchase
				ON show.name = purchase.show_name
				WHEN MATCHED THEN UPDATE SET available = ?""", show, buyer, available) > 0;
	}

	/**
	 * Store the outcome of a buyer, unless the buyer already has one.
	 */
	void setOutcome(Sale sale, int buyer, Outcome outcome) {
		update("UPDATE demo_buyer SET outcome = ?, finished_at = CURRENT_TIMESTAMP"
				+ " WHERE show_name = ? AND number = ? AND outcome IS NULL", outcome.name(), sale.showName(), buyer);
	}

	/**
	 * Give up on the pending buyers of other instances that have stopped. The calling
	 * instance is evidently running, even if its last heartbeat is overdue.
	 */
	void abandonBuyersOfStoppedInstances(Sale sale, String localInstance) {
		endPendingBuyers(sale, Outcome.ABANDONED,
				"instance <> ? AND instance NOT IN (SELECT id FROM demo_active_instance)", localInstance);
	}

	/**
	 * Give up on the buyers that other instances have not even started.
	 */
	void abandonUnclaimedBuyers(Sale sale, String localInstance) {
		endPendingBuyers(sale, Outcome.ABANDONED, "instance <> ? AND NOT claimed", localInstance);
	}

	/**
	 * Count the buyers of an instance as failed if they have not stored an outcome.
	 */
	void failPendingBuyers(Sale sale, String instance) {
		endPendingBuyers(sale, Outcome.FAILED, "instance = ?", instance);
	}

	/**
	 * Set the outcome of the pending buyers that meet a condition. A locked row belongs
	 * to a purchase that can still commit, so that buyer remains pending. H2 runs the
	 * source of a {@code MERGE} once, but would repeat the subquery of an {@code UPDATE}
	 * for each buyer.
	 */
	private void endPendingBuyers(Sale sale, Outcome outcome, String condition, String instance) {
		update("MERGE INTO demo_buyer USING (" + SELECT_PENDING_BUYERS + " AND " + condition
				+ " FOR UPDATE SKIP LOCKED) AS pending ON show_name = ? AND demo_buyer.number = pending.number"
				+ " WHEN MATCHED THEN UPDATE SET outcome = ?", sale.showName(), instance, sale.showName(),
				outcome.name());
	}

	/**
	 * End the sale if each of its buyers has an outcome.
	 * @return whether this call has ended the sale, which is true on only one instance
	 */
	boolean finishIfComplete(Sale sale) {
		return update("UPDATE demo_sale SET running = NULL WHERE show_name = ? AND running AND NOT EXISTS ("
				+ SELECT_PENDING_BUYERS + ")", sale.showName(), sale.showName()) > 0;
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
			.sql("SELECT instance_name, outcome, finished_at FROM demo_buyer WHERE show_name = ?")
			.param(sale.showName())
			.query(BUYER)
			.list();
		return SaleView.of(sale, this.shows.find(sale.showName()), buyers);
	}

	private int update(String sql, Object... parameters) {
		return this.jdbc.sql(sql).params(parameters).update();
	}

}

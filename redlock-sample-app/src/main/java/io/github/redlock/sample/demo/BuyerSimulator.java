/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockLostException;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.sample.demo.EventLog.Level;
import io.github.redlock.sample.demo.Sale.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.stereotype.Component;

/**
 * Simulates the buyers of a sale. Two of the buyers pause between reading and updating
 * the inventory.
 * <p>
 * The buyers arrive one after another, on a schedule that all instances share. The lock
 * serves callers in order of arrival, so if each instance started all its buyers at once,
 * the instance that found the sale first would sell almost every ticket.
 */
@Component
@ConditionalOnDemo
class BuyerSimulator {

	private static final Duration ARRIVAL_INTERVAL = Duration.ofMillis(5);

	private static final Set<Integer> PAUSED_BUYERS = Set.of(3, 14);

	private static final Logger logger = LoggerFactory.getLogger(BuyerSimulator.class);

	/**
	 * The number of running buyers, keyed by show name. No value is zero.
	 */
	private final Map<String, Integer> running = new ConcurrentHashMap<>();

	private final Redlock redlock;

	private final DemoTicketService tickets;

	private final SaleRepository sales;

	private final DemoExecutor executor;

	private final EventLog log;

	BuyerSimulator(Redlock redlock, DemoTicketService tickets, SaleRepository sales, DemoExecutor executor,
			EventLog log) {
		this.redlock = redlock;
		this.tickets = tickets;
		this.sales = sales;
		this.executor = executor;
		this.log = log;
	}

	/**
	 * Start a thread that waits for the buyer's arrival time, attempts the purchase, and
	 * stores the outcome. If this instance stops first, the thread stores nothing, and
	 * another instance reports the buyer as not served.
	 */
	void start(Sale sale, int buyer) {
		Instant arrival = sale.opensAt().plus(ARRIVAL_INTERVAL.multipliedBy(buyer - 1));
		this.running.merge(sale.showName(), 1, Integer::sum);
		this.executor.run("buyer-" + buyer, () -> {
			try {
				Thread.sleep(Math.max(0, Duration.between(Instant.now(), arrival).toMillis()));
				Outcome outcome = buy(sale, buyer);
				if (!this.executor.isStopped()) {
					this.sales.setOutcome(sale, buyer, outcome);
				}
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
			finally {
				this.running.computeIfPresent(sale.showName(), (_, count) -> (count > 1) ? count - 1 : null);
			}
		});
	}

	/**
	 * Return whether all started buyers of a sale have finished, even if they failed to
	 * store their outcome. Buyers that a shutdown has interrupted have not finished.
	 */
	boolean haveFinished(Sale sale) {
		return !this.running.containsKey(sale.showName()) && !this.executor.isStopped();
	}

	private Outcome buy(Sale sale, int buyer) throws InterruptedException {
		boolean paused = PAUSED_BUYERS.contains(buyer);
		try {
			return sell(sale, paused, buyer) ? Outcome.SOLD : Outcome.SOLD_OUT;
		}
		catch (LockLostException ex) {
			logger.info("Buyer {} lost the lock: {}", buyer, ex.getMessage());
			this.log.add(paused ? Level.INFO : Level.WARNING,
					"Buyer " + buyer + (paused ? " paused on purpose until its lock had expired" : " lost the lock")
							+ (ex.isRolledBack() ? "; its write was rejected" : ""));
			return ex.isRolledBack() ? Outcome.REJECTED : Outcome.FAILED;
		}
		catch (LockContentionException ex) {
			return Outcome.WAIT_TIMED_OUT;
		}
		catch (NoQuorumException ex) {
			return LockingPause.ofQuorum(this.redlock.status()).isPresent() ? Outcome.LOCKING_PAUSED
					: Outcome.NO_QUORUM;
		}
		catch (RuntimeException ex) {
			logger.info("Purchase by buyer {} failed: {}", buyer, ex.getMessage());
			return Outcome.FAILED;
		}
	}

	private boolean sell(Sale sale, boolean paused, int buyer) throws InterruptedException {
		String show = sale.showName();
		if (sale.locked()) {
			return paused ? this.tickets.sellWithPause(show, buyer) : this.tickets.sell(show, buyer);
		}
		return paused ? this.tickets.sellWithPauseWithoutLock(show, buyer) : this.tickets.sellWithoutLock(show, buyer);
	}

}

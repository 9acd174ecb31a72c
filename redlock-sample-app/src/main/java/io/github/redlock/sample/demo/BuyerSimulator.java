/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.concurrent.CountDownLatch;

import io.github.redlock.LockLostException;
import io.github.redlock.NoQuorumException;
import io.github.redlock.RedlockException;
import io.github.redlock.sample.demo.DemoRepository.Allocation;
import io.github.redlock.sample.demo.DemoRepository.Sale;
import io.github.redlock.sample.demo.EventLog.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Simulates the concurrent buyers assigned to this instance. Two of the buyers pause
 * between reading and updating the inventory.
 */
@Component
@ConditionalOnDemo
class BuyerSimulator {

	private static final int FIRST_PAUSED_BUYER = 2;

	private static final int SECOND_PAUSED_BUYER = 12;

	private static final Logger logger = LoggerFactory.getLogger(BuyerSimulator.class);

	private final DemoTicketService tickets;

	private final DemoExecutor executor;

	private final EventLog log;

	BuyerSimulator(DemoTicketService tickets, DemoExecutor executor, EventLog log) {
		this.tickets = tickets;
		this.executor = executor;
		this.log = log;
	}

	/**
	 * Start one thread for each buyer that is assigned to this instance.
	 * @param firstNumber the number of the first buyer, chosen so that buyer numbers are
	 * unique across instances
	 * @param onCompletion the callback to invoke when all buyers have finished
	 * @return counters that are updated as the buyers finish
	 */
	BuyerCounters start(Sale sale, Allocation allocation, int firstNumber, Runnable onCompletion) {
		BuyerCounters counters = new BuyerCounters();
		CountDownLatch remaining = new CountDownLatch(allocation.buyers());
		for (int i = 0; i < allocation.buyers(); i++) {
			int buyer = firstNumber + i;
			boolean paused = i == FIRST_PAUSED_BUYER || i == SECOND_PAUSED_BUYER;
			this.executor.run("buyer-" + buyer, () -> {
				try {
					buy(sale.locked(), paused, buyer, counters);
				}
				finally {
					remaining.countDown();
				}
			});
		}
		this.executor.run("sale-completion", () -> {
			try {
				remaining.await();
				onCompletion.run();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		});
		return counters;
	}

	private void buy(boolean locked, boolean paused, int buyer, BuyerCounters counters) {
		try {
			if (!sell(locked, paused, buyer)) {
				counters.recordSoldOut();
			}
		}
		catch (LockLostException ex) {
			logger.info("Buyer {} lost the lock: {}", buyer, ex.getMessage());
			this.log.add(paused ? Level.INFO : Level.WARNING,
					"Buyer " + buyer + (paused ? " paused on purpose until its lock had expired" : " lost the lock")
							+ (ex.isRolledBack() ? "; its write was rejected" : ""));
			if (ex.isRolledBack()) {
				counters.recordRejected();
			}
			else {
				counters.recordFailed();
			}
		}
		catch (NoQuorumException ex) {
			counters.recordNoQuorum();
		}
		catch (RedlockException | DataAccessException | TransactionException ex) {
			logger.info("Purchase by buyer {} failed: {}", buyer, ex.getMessage());
			counters.recordFailed();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			counters.recordFailed();
		}
	}

	private boolean sell(boolean locked, boolean paused, int buyer) throws InterruptedException {
		if (locked) {
			return paused ? this.tickets.sellWithPause(SaleScenario.SHOW, buyer)
					: this.tickets.sell(SaleScenario.SHOW, buyer);
		}
		return paused ? this.tickets.sellWithPauseWithoutLock(SaleScenario.SHOW, buyer)
				: this.tickets.sellWithoutLock(SaleScenario.SHOW, buyer);
	}

}

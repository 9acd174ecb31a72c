/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;

import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Sells tickets with and without a lock, optionally pausing between the read and the
 * write. The buyer number is used as the seat number. If the seat number were derived
 * from the inventory, the unique constraint on seats would reject the duplicate tickets
 * and hide the overselling.
 * <p>
 * A buyer gets no ticket if the show is sold out, or if the sale has already counted the
 * buyer as not served or as failed.
 */
@Service
@ConditionalOnDemo
class DemoTicketService {

	private static final Duration PAYMENT_TIME = Duration.ofMillis(40);

	private static final Duration SHORT_TTL = Duration.ofMillis(700);

	private static final int POLL_MILLIS = 20;

	private static final LockOptions NO_RENEWAL = LockOptions.builder()
		.label("show")
		.ttl(SHORT_TTL)
		.waitTime(Duration.ofSeconds(60))
		.autoExtend(false)
		.build();

	private final Redlock redlock;

	private final ShowRepository shows;

	private final SaleRepository sales;

	private final TransactionTemplate transaction;

	DemoTicketService(Redlock redlock, ShowRepository shows, SaleRepository sales, TransactionTemplate transaction) {
		this.redlock = redlock;
		this.shows = shows;
		this.sales = sales;
		this.transaction = transaction;
	}

	/**
	 * Sell a ticket while holding the lock for the show.
	 * @return whether a ticket was sold
	 */
	@DistributedLock(name = "show", key = "#show", ttl = 10_000, waitTime = 60_000)
	@Transactional
	public boolean sell(String show, int buyer) throws InterruptedException {
		Show current = this.shows.find(show);
		if (current.available() <= 0) {
			return false;
		}
		Thread.sleep(PAYMENT_TIME.toMillis());
		return this.sales.addPurchase(show, buyer, current.available() - 1);
	}

	/**
	 * Sell a ticket without a lock or fencing token. Concurrent calls oversell the show.
	 * @return whether a ticket was sold
	 */
	public boolean sellWithoutLock(String show, int buyer) throws InterruptedException {
		Show current = this.shows.find(show);
		if (current.available() <= 0) {
			return false;
		}
		Thread.sleep(PAYMENT_TIME.toMillis());
		return this.sales.addPurchase(show, buyer, current.available() - 1);
	}

	/**
	 * Sell a ticket, but pause before the write until the lock has expired. The read runs
	 * outside the transaction, because the other buyers would otherwise wait for that
	 * transaction.
	 * @return {@code false} if the show is sold out
	 * @throws LockLostException if the show is not sold out
	 */
	public boolean sellWithPause(String show, int buyer) throws InterruptedException {
		return this.redlock.usingChecked("show:" + show, NO_RENEWAL, (lock) -> {
			Show current = this.shows.find(show);
			if (current.available() <= 0) {
				return false;
			}
			while (lock.isValid()) {
				Thread.sleep(POLL_MILLIS);
			}
			return Boolean.TRUE.equals(
					this.transaction.execute((status) -> this.sales.addPurchase(show, buyer, current.available() - 1)));
		});
	}

	/**
	 * Sell a ticket without a lock, pausing before the write. The stale write succeeds
	 * because no fencing token is checked.
	 * @return whether a ticket was sold
	 */
	public boolean sellWithPauseWithoutLock(String show, int buyer) throws InterruptedException {
		Show current = this.shows.find(show);
		if (current.available() <= 0) {
			return false;
		}
		Thread.sleep(SHORT_TTL.toMillis() + PAYMENT_TIME.toMillis());
		return this.sales.addPurchase(show, buyer, current.available() - 1);
	}

}

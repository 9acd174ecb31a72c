/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/**
 * Sells tickets using a read-modify-write sequence. The lock serializes purchases for
 * each show across all instances. The fencing table rejects the transaction of a former
 * holder. The transaction commits before the lock is released.
 */
@Service
class TicketService {

	private final ShowRepository shows;

	TicketService(ShowRepository shows) {
		this.shows = shows;
	}

	/**
	 * Buy one ticket for the given show.
	 * @return the seat number
	 * @throws SoldOutException if no seats are available
	 */
	@DistributedLock(name = "show", key = "#show", ttl = 10_000, waitTimeString = "${shop.lock-wait-time:30s}")
	@Transactional
	public int buy(String show, String buyer) {
		Show current = this.shows.find(show);
		if (current.available() == 0) {
			throw new SoldOutException(show);
		}
		int seat = current.sold() + 1;
		this.shows.setAvailable(show, current.available() - 1);
		this.shows.addTicket(show, seat, buyer);
		return seat;
	}

	/**
	 * Thrown when a show has no available seats.
	 */
	static final class SoldOutException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		SoldOutException(String show) {
			super("Show '" + show + "' is sold out");
		}

	}

}

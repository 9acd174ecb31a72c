/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.github.redlock.RedlockException;

import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST API of the ticket shop.
 */
@RestController
class ShopController {

	private static final int RUSH_THREADS = 16;

	private static final int MAX_BUYERS = 1000;

	private static final int MAX_NAME_LENGTH = 100;

	private final TicketService tickets;

	private final SeatTransferService transfers;

	private final ShowRepository shows;

	ShopController(TicketService tickets, SeatTransferService transfers, ShowRepository shows) {
		this.tickets = tickets;
		this.transfers = transfers;
		this.shows = shows;
	}

	@GetMapping("/shows")
	List<Show> shows() {
		return this.shows.findAll();
	}

	@GetMapping("/shows/{show}")
	Show show(@PathVariable String show) {
		return this.shows.find(show);
	}

	@PostMapping("/shows/{show}/tickets")
	Map<String, Object> buy(@PathVariable String show, @RequestParam(defaultValue = "walk-in") String buyer) {
		if (buyer.length() > MAX_NAME_LENGTH) {
			throw new IllegalArgumentException(
					"'buyer' must have at most " + MAX_NAME_LENGTH + " characters, but has " + buyer.length() + ".");
		}
		return Map.of("show", show, "buyer", buyer, "seat", this.tickets.buy(show, buyer));
	}

	/**
	 * Simulate concurrent buyers and return the number of purchases for each outcome.
	 */
	@PostMapping("/shows/{show}/rush")
	Map<String, Long> rush(@PathVariable String show, @RequestParam(defaultValue = "300") int buyers)
			throws InterruptedException, ExecutionException {
		if (buyers < 1 || buyers > MAX_BUYERS) {
			throw new IllegalArgumentException(
					"'buyers' must be between 1 and " + MAX_BUYERS + ", but was '" + buyers + "'.");
		}
		ExecutorService executor = Executors.newFixedThreadPool(RUSH_THREADS);
		try {
			List<Callable<String>> purchases = IntStream.range(0, buyers)
				.mapToObj((i) -> (Callable<String>) () -> sell(show, "buyer " + i))
				.toList();
			Map<String, Long> results = new TreeMap<>(Map.of("sold", 0L));
			for (Future<String> sale : executor.invokeAll(purchases)) {
				results.merge(sale.get(), 1L, Long::sum);
			}
			return results;
		}
		finally {
			executor.shutdown();
		}
	}

	private String sell(String show, String buyer) {
		try {
			this.tickets.buy(show, buyer);
			return "sold";
		}
		catch (TicketService.SoldOutException ex) {
			return "soldOut";
		}
		catch (RedlockException | DuplicateKeyException | ConcurrencyFailureException ex) {
			return "failed";
		}
	}

	@PostMapping("/shows/{from}/seats")
	Map<String, Object> transfer(@PathVariable String from, @RequestParam String to, @RequestParam int count) {
		return Map.of("from", from, "to", to, "transferred", this.transfers.transfer(from, to, count));
	}

}

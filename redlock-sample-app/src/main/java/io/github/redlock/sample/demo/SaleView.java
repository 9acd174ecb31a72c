/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.demo.EventLog.Level;
import io.github.redlock.sample.demo.Sale.Buyer;
import io.github.redlock.sample.demo.Sale.Outcome;

/**
 * The figures and the result of a sale, which are derived from its stored rows.
 *
 * @param sale the sale
 * @param show the inventory and the number of tickets issued
 * @param buyers the number of buyers
 * @param outcomes the number of buyers with each outcome
 * @param soldByInstance the number of tickets, keyed by instance name
 * @param ticketMillis the time of each purchase, measured from the opening of the sale
 * @param elapsedMillis the duration of the sale so far
 */
record SaleView(Sale sale, Show show, int buyers, Map<Outcome, Integer> outcomes, Map<String, Integer> soldByInstance,
		List<Long> ticketMillis, long elapsedMillis) {

	static SaleView of(Sale sale, Show show, List<Buyer> buyers) {
		Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
		Map<String, Integer> soldByInstance = new TreeMap<>();
		for (Buyer buyer : buyers) {
			Outcome outcome = buyer.outcome();
			if (outcome != null) {
				outcomes.merge(outcome, 1, Integer::sum);
			}
			soldByInstance.merge(buyer.instanceName(), (outcome == Outcome.SOLD) ? 1 : 0, Integer::sum);
		}
		List<Long> ticketMillis = finishMillis(sale, buyers.stream().filter((buyer) -> buyer.outcome() == Outcome.SOLD))
			.sorted()
			.toList();
		long elapsedMillis = sale.running() ? millis(sale, Instant.now())
				: finishMillis(sale, buyers.stream()).max(Comparator.naturalOrder()).orElse(0L);
		return new SaleView(sale, show, buyers.size(), outcomes, soldByInstance, ticketMillis, elapsedMillis);
	}

	private static Stream<Long> finishMillis(Sale sale, Stream<Buyer> buyers) {
		return buyers.map(Buyer::finishedAt).filter(Objects::nonNull).map((time) -> millis(sale, time));
	}

	private static long millis(Sale sale, Instant time) {
		return Math.max(0, Duration.between(sale.opensAt(), time).toMillis());
	}

	@JsonProperty
	int oversold() {
		return Math.max(0, this.show.sold() - this.show.capacity());
	}

	/**
	 * Return the result for the page and the event log. A sale is a success only if its
	 * inventory is consistent and every buyer received an answer.
	 */
	@JsonProperty
	Result result() {
		String type = this.sale.locked() ? "with the lock" : "without the lock";
		if (this.sale.refusal() != null) {
			return new Result(Level.ERROR, "The sale " + type + " did not start: " + this.sale.refusal());
		}
		if (this.sale.running()) {
			return new Result(Level.INFO, "Selling " + type + " to " + this.buyers + " buyers…");
		}
		List<String> problems = new ArrayList<>();
		addProblem(problems, Outcome.ABANDONED, "Buyers not served because their instance stopped or timed out");
		addProblem(problems, Outcome.WAIT_TIMED_OUT, "Purchases that timed out while waiting for the lock");
		addProblem(problems, Outcome.NO_QUORUM, "Purchases that failed for lack of a quorum");
		addProblem(problems, Outcome.LOCKING_PAUSED,
				"Purchases that failed because locking was paused after a restart");
		addProblem(problems, Outcome.FAILED, "Purchases that failed with an error");
		Level level = !this.show.isConsistent() ? Level.ERROR : problems.isEmpty() ? Level.SUCCESS : Level.WARNING;
		return new Result(level, "Sale " + type + ": " + describeInventory() + String.join("", problems));
	}

	private String describeInventory() {
		if (oversold() > 0) {
			return this.show.sold() + " tickets sold for " + this.show.capacity() + " seats, " + oversold()
					+ " oversold.";
		}
		return this.show.sold() + " of " + this.show.capacity() + " seats sold" + (this.show.isConsistent()
				? " with no overselling." : ", but " + this.show.available() + " are still recorded as available.");
	}

	private void addProblem(List<String> problems, Outcome outcome, String text) {
		if (this.outcomes.containsKey(outcome)) {
			problems.add(" " + text + ": " + this.outcomes.get(outcome) + ".");
		}
	}

	/**
	 * The result of a sale.
	 *
	 * @param level the severity, which determines the color
	 * @param text the description
	 */
	record Result(Level level, String text) {
	}

}

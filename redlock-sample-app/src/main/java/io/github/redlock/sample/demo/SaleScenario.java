/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import io.github.redlock.sample.demo.EventLog.Level;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.stereotype.Component;

/**
 * Starts and ends simulated ticket sales. The instance that receives the request only
 * stores the sale. Each instance then finds the sale in the database and starts its share
 * of the buyers, and any instance can end the sale.
 */
@Component
@ConditionalOnDemo
class SaleScenario {

	/**
	 * The time that each instance has to find the sale before the first buyer arrives.
	 */
	private static final Duration OPENING_DELAY = Duration.ofMillis(600);

	/**
	 * The time after which an instance is not expected to start its buyers anymore,
	 * although it still sends heartbeats.
	 */
	private static final Duration START_LIMIT = Duration.ofMinutes(2);

	private final Redlock redlock;

	private final SaleRepository sales;

	private final DemoRepository repository;

	private final BuyerSimulator buyers;

	private final LocalInstance instance;

	private final EventLog log;

	SaleScenario(Redlock redlock, SaleRepository sales, DemoRepository repository, BuyerSimulator buyers,
			LocalInstance instance, EventLog log) {
		this.redlock = redlock;
		this.sales = sales;
		this.repository = repository;
		this.buyers = buyers;
		this.instance = instance;
		this.log = log;
	}

	/**
	 * Start a sale. A sale that cannot start is stored too, so that all pages show its
	 * reason above the previous result.
	 * @throws DemoConflictException if the sale did not start
	 */
	void start(boolean locked, int buyers) {
		List<InstanceView> instances = this.repository.findInstances(this.instance.id());
		Refusal refusal = findRefusal(locked, instances);
		Sale sale = new Sale(Sale.SHOW_PREFIX + UUID.randomUUID().toString().substring(0, 8), locked,
				Instant.now().plus(OPENING_DELAY), (refusal != null) ? refusal.reason() : null, true);
		try {
			this.sales.add(sale, buyers, (refusal != null) ? List.of() : instances);
		}
		catch (DuplicateKeyException | ConcurrencyFailureException ex) {
			throw new DemoConflictException("A sale is already running. Wait for it to finish.");
		}
		if (refusal != null) {
			throw new DemoConflictException("The sale did not start: " + refusal.withAdvice());
		}
		this.log.add(Level.INFO,
				"Started a sale " + (locked ? "with" : "without") + " the lock for " + buyers + " buyers");
	}

	private @Nullable Refusal findRefusal(boolean locked, List<InstanceView> instances) {
		RedlockStatus status = this.redlock.status();
		if (locked && (status.availableNodes() < status.quorum() || LockingPause.ofQuorum(status).isPresent())) {
			return Refusal.noQuorum(status);
		}
		return instances.isEmpty() ? new Refusal("the application was still starting.", "Try again in a moment.")
				: null;
	}

	/**
	 * Start this instance's buyers for the running sale, and end a complete sale. Each
	 * instance calls this method periodically, from one thread.
	 * <p>
	 * A sale has no time limit. An instance waits for its own buyers until their threads
	 * have ended, and for those of another instance until that instance has stopped,
	 * unless it has not started them in time.
	 */
	void advance() {
		String instance = this.instance.id();
		this.sales.findRunning().ifPresent((sale) -> {
			this.sales.claimBuyers(sale, instance).forEach((buyer) -> this.buyers.start(sale, buyer));
			if (this.buyers.haveFinished(sale)) {
				this.sales.failPendingBuyers(sale, instance);
			}
			this.sales.abandonBuyersOfStoppedInstances(sale, instance);
			if (Instant.now().isAfter(sale.opensAt().plus(START_LIMIT))) {
				this.sales.abandonUnclaimedBuyers(sale, instance);
			}
			if (this.sales.finishIfComplete(sale)) {
				this.sales.findViews()
					.stream()
					.filter((view) -> view.sale().showName().equals(sale.showName()))
					.map(SaleView::result)
					.forEach((result) -> this.log.add(result.level(), result.text()));
			}
		});
	}

}

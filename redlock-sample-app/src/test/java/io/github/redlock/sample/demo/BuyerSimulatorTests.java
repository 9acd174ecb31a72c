/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.INSTANT;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests the schedule of the buyers, without which one instance sells almost every ticket.
 */
class BuyerSimulatorTests {

	private final DemoExecutor executor = new DemoExecutor();

	@AfterEach
	void stop() {
		this.executor.stop();
	}

	@Test
	void buyerWaitsForItsArrivalTime() throws InterruptedException {
		CompletableFuture<Instant> purchase = new CompletableFuture<>();
		DemoTicketService tickets = mock();
		given(tickets.sell("gala-1", 100)).willAnswer((call) -> purchase.complete(Instant.now()));
		BuyerSimulator buyers = new BuyerSimulator(tickets, mock(), this.executor, new EventLog());
		Sale sale = new Sale("gala-1", true, Instant.now(), null, true);
		buyers.start(sale, 100);
		// The 99 earlier buyers arrive 5 ms apart.
		assertThat(purchase).succeedsWithin(Duration.ofSeconds(30), INSTANT).isAfter(sale.opensAt().plusMillis(490));
	}

}

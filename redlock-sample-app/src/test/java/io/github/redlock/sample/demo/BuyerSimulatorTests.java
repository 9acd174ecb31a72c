/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockContentionException;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.sample.demo.Sale.Outcome;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.dao.QueryTimeoutException;

import static io.github.redlock.sample.demo.NodeStatuses.restarted;
import static io.github.redlock.sample.demo.NodeStatuses.status;
import static io.github.redlock.sample.demo.NodeStatuses.up;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.INSTANT;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;

/**
 * Tests for {@link BuyerSimulator}.
 */
class BuyerSimulatorTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final DemoExecutor executor = new DemoExecutor();

	private final Redlock redlock = mock();

	private final DemoTicketService tickets = mock();

	private final SaleRepository sales = mock();

	private final BuyerSimulator buyers = new BuyerSimulator(this.redlock, this.tickets, this.sales, this.executor,
			new EventLog());

	private final Sale sale = new Sale("gala-1", true, Instant.now(), null, true);

	@AfterEach
	void stop() {
		this.executor.stop();
	}

	/** Without the schedule, one instance sells almost every ticket. */
	@Test
	void buyerWaitsForItsArrivalTime() throws InterruptedException {
		CompletableFuture<Instant> purchase = new CompletableFuture<>();
		given(this.tickets.sell("gala-1", 100)).willAnswer((_) -> purchase.complete(Instant.now()));
		this.buyers.start(this.sale, 100);
		// The 99 earlier buyers arrive 5 ms apart.
		assertThat(purchase).succeedsWithin(TIMEOUT, INSTANT).isAfter(this.sale.opensAt().plusMillis(490));
	}

	@Test
	void buyersHaveFinishedWhenLastThreadEndsEvenIfItStoresNoOutcome() throws InterruptedException {
		CompletableFuture<Boolean> purchase = new CompletableFuture<>();
		given(this.tickets.sell("gala-1", 1)).willAnswer((_) -> purchase.get());
		willThrow(new QueryTimeoutException("Timeout")).given(this.sales).setOutcome(this.sale, 1, Outcome.SOLD_OUT);
		this.buyers.start(this.sale, 1);
		this.buyers.start(this.sale, 2);
		then(this.sales).should(timeout(TIMEOUT.toMillis())).setOutcome(this.sale, 2, Outcome.SOLD_OUT);
		assertThat(this.buyers.haveFinished(this.sale)).isFalse();
		purchase.complete(false);
		await().atMost(TIMEOUT).until(() -> this.buyers.haveFinished(this.sale));
	}

	@Test
	void reportsElapsedWaitTimeAsTimeout() throws InterruptedException {
		given(this.tickets.sell("gala-1", 1)).willThrow(LockContentionException.forResource("show:gala-1"));
		this.buyers.start(this.sale, 1);
		then(this.sales).should(timeout(TIMEOUT.toMillis())).setOutcome(this.sale, 1, Outcome.WAIT_TIMED_OUT);
	}

	@Test
	void reportsPauseThatBeginsDuringSale() throws InterruptedException {
		given(this.redlock.status()).willReturn(status(restarted(25), restarted(27), up()));
		given(this.tickets.sell("gala-1", 1)).willThrow(NoQuorumException.forResource("show:gala-1"));
		this.buyers.start(this.sale, 1);
		then(this.sales).should(timeout(TIMEOUT.toMillis())).setOutcome(this.sale, 1, Outcome.LOCKING_PAUSED);
	}

	@Test
	void buyersDoNotCountAsFinishedDuringShutdown() {
		this.executor.stop();
		assertThat(this.buyers.haveFinished(this.sale)).isFalse();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

import io.github.redlock.Redlock;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.EventLog.Event;
import io.github.redlock.sample.demo.EventLog.Level;
import io.github.redlock.sample.demo.Sale.Outcome;
import io.github.redlock.sample.demo.SaleView.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.github.redlock.sample.demo.NodeStatuses.down;
import static io.github.redlock.sample.demo.NodeStatuses.restarted;
import static io.github.redlock.sample.demo.NodeStatuses.status;
import static io.github.redlock.sample.demo.NodeStatuses.up;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests the stored state of a sale with two instances. The tests run as instance A, and
 * act as the buyers.
 */
class SaleScenarioTests {

	private final AnnotationConfigApplicationContext context = DemoDatabase.start();

	private final Redlock redlock = mock();

	private final BuyerSimulator buyers = mock();

	private final LocalInstance instance = mock();

	private final EventLog log = new EventLog();

	private SaleRepository sales;

	private DemoRepository repository;

	private SaleScenario scenario;

	@BeforeEach
	void start() {
		this.sales = this.context.getBean(SaleRepository.class);
		this.repository = this.context.getBean(DemoRepository.class);
		given(this.redlock.status()).willReturn(status(up(), up(), down()));
		given(this.instance.id()).willReturn("a");
		this.scenario = new SaleScenario(this.redlock, this.sales, this.repository, this.buyers, this.instance,
				this.log);
		for (String id : List.of("a", "b")) {
			this.repository.saveInstance(new InstanceView(id, id, 0, false, false, 2, List.of(), Map.of()));
			// No heartbeat must expire while a test runs on a busy machine.
			setLastSeen(id, -600);
		}
	}

	@AfterEach
	void stop() {
		this.context.close();
	}

	private SaleView current() {
		return this.sales.findViews().get(0);
	}

	private Sale start(boolean locked, int buyers) {
		this.scenario.start(locked, buyers);
		return current().sale();
	}

	private void addTicket(Sale sale, int buyer, int available) {
		assertThat(this.sales.addPurchase(sale.showName(), buyer, available)).isTrue();
	}

	/** Run a sale in which each buyer gets a ticket, and return its result. */
	private Result sell(boolean locked, int buyers, int available) {
		Sale sale = start(locked, buyers);
		for (int buyer = 1; buyer <= buyers; buyer++) {
			addTicket(sale, buyer, available);
		}
		this.scenario.advance();
		return current().result();
	}

	@Test
	void assignsBuyersInTurnAndOnlyOnce() {
		Sale sale = start(true, 5);
		assertThat(this.sales.claimBuyers(sale, "a")).containsExactly(1, 3, 5);
		assertThat(this.sales.claimBuyers(sale, "b")).containsExactly(2, 4);
		assertThat(this.sales.claimBuyers(sale, "a")).isEmpty();
	}

	@Test
	void saleIsSuccessOnlyIfInventoryIsConsistent() {
		assertThat(sell(true, 2, 98))
			.isEqualTo(new Result(Level.SUCCESS, "Sale with the lock: 2 of 100 seats sold with no overselling."));
		assertThat(sell(false, 2, 99)).isEqualTo(new Result(Level.ERROR,
				"Sale without the lock: 2 of 100 seats sold, but 99 are still recorded as available."));
		assertThat(sell(false, 101, 0))
			.isEqualTo(new Result(Level.ERROR, "Sale without the lock: 101 tickets sold for 100 seats, 1 oversold."));
		assertThat(this.sales.findViews()).extracting((view) -> view.show().sold()).containsExactly(101, 2);
	}

	@Test
	void finishedSaleKeepsItsFiguresAndIsLoggedOnce() {
		Result result = sell(true, 2, 98);
		SaleView before = current();
		assertThat(this.sales.finishIfComplete(before.sale())).isFalse();
		given(this.instance.id()).willReturn("b");
		this.scenario.advance();
		assertThat(current()).isEqualTo(before);
		assertThat(before.soldByInstance()).isEqualTo(Map.of("a", 1, "b", 1));
		this.log.flush(this.repository, "a");
		assertThat(this.repository.findEvents()).extracting(Event::text).containsOnlyOnce(result.text());
	}

	@Test
	void reportsBuyersWithoutTicketAsNotServedIfTheirInstanceStops() {
		Sale sale = start(true, 4);
		this.sales.setOutcome(sale, 1, Outcome.REJECTED);
		this.sales.setOutcome(sale, 3, Outcome.NO_QUORUM);
		addTicket(sale, 2, 99);
		this.scenario.advance();
		assertThat(current().sale().running()).isTrue();
		this.repository.deleteInstance("b");
		this.scenario.advance();
		assertThat(current().result().level()).isEqualTo(Level.WARNING);
		assertThat(current().result().text()).contains("their instance stopped or timed out: 1.",
				"lack of a quorum: 1.");
	}

	@ParameterizedTest
	@CsvSource({ "WAIT_TIMED_OUT, timed out while waiting for the lock", "LOCKING_PAUSED, paused after a restart" })
	void resultNamesCauseOfFailedPurchase(Outcome outcome, String cause) {
		this.sales.setOutcome(start(true, 1), 1, outcome);
		this.scenario.advance();
		assertThat(current().result().text()).endsWith(cause + ": 1.");
	}

	@Test
	void buyersOfResumedInstanceCannotChangeFinishedSale() throws InterruptedException {
		Sale sale = start(false, 6);
		List.of(1, 3, 5).forEach((buyer) -> addTicket(sale, buyer, 99 - buyer / 2));
		setLastSeen("b", 6);
		this.scenario.advance();
		SaleView finished = current();
		assertThat(finished.outcomes()).isEqualTo(Map.of(Outcome.SOLD, 3, Outcome.ABANDONED, 3));
		setLastSeen("b", 0);
		ShowRepository shows = this.context.getBean(ShowRepository.class);
		DemoTicketService tickets = new DemoTicketService(mock(), shows, this.sales, mock());
		assertThat(tickets.sellWithoutLock(sale.showName(), 2)).isFalse();
		assertThat(tickets.sell(sale.showName(), 4)).isFalse();
		this.sales.setOutcome(sale, 6, Outcome.REJECTED);
		assertThat(current()).isEqualTo(finished);
		assertThat(shows.find(sale.showName())).isEqualTo(new Show(sale.showName(), 100, 97, 3));
	}

	@ParameterizedTest
	@CsvSource({ "true, SOLD, 1", "false, ABANDONED, 0" })
	void saleWaitsForUncommittedPurchaseOfSuspendedInstance(boolean commits, Outcome outcome, int sold) {
		Sale sale = start(true, 2);
		this.sales.setOutcome(sale, 1, Outcome.REJECTED);
		setLastSeen("b", 6);
		new TransactionTemplate(this.context.getBean(JdbcTransactionManager.class)).executeWithoutResult((status) -> {
			addTicket(sale, 2, 99);
			// Another thread uses another connection, as instance A would.
			CompletableFuture.runAsync(this.scenario::advance).join();
			assertThat(current().sale().running()).isTrue();
			if (!commits) {
				status.setRollbackOnly();
			}
		});
		this.scenario.advance();
		assertThat(current().sale().running()).isFalse();
		assertThat(current().outcomes()).isEqualTo(Map.of(Outcome.REJECTED, 1, outcome, 1));
		assertThat(current().show()).isEqualTo(new Show(sale.showName(), 100, 100 - sold, sold));
	}

	@Test
	void purchaseIsStoredCompletelyAfterWaitingForAnotherPurchase() {
		Sale sale = start(false, 2);
		JdbcClient jdbc = this.context.getBean(JdbcClient.class);
		// On a busy machine, the test can need more than H2's two seconds to commit.
		jdbc.sql("SET DEFAULT_LOCK_TIMEOUT 30000").update();
		FutureTask<Boolean> second = new FutureTask<>(() -> this.sales.addPurchase(sale.showName(), 2, 98));
		new TransactionTemplate(this.context.getBean(JdbcTransactionManager.class)).executeWithoutResult((status) -> {
			addTicket(sale, 1, 99);
			new Thread(second).start();
			await().until(() -> jdbc.sql("SELECT 1 FROM INFORMATION_SCHEMA.SESSIONS WHERE BLOCKER_ID IS NOT NULL")
				.query(Integer.class)
				.optional()
				.isPresent());
		});
		assertThat(second).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
		assertThat(current().outcomes()).isEqualTo(Map.of(Outcome.SOLD, 2));
		assertThat(current().show()).isEqualTo(new Show(sale.showName(), 100, 98, 2));
	}

	@Test
	void instanceCountsAsStoppedAfterFiveSecondsOfSilence() {
		Sale sale = start(true, 2);
		this.sales.setOutcome(sale, 1, Outcome.SOLD_OUT);
		// H2 keeps the current time constant within a transaction.
		new TransactionTemplate(this.context.getBean(JdbcTransactionManager.class)).executeWithoutResult((status) -> {
			setLastSeen("b", 4);
			this.scenario.advance();
			assertThat(current().sale().running()).isTrue();
			setLastSeen("b", 6);
			this.scenario.advance();
			assertThat(current().result().text()).endsWith("their instance stopped or timed out: 1.");
			assertThat(this.repository.findInstances("a")).extracting(InstanceView::id).doesNotContain("b");
		});
	}

	private void setLastSeen(String instance, int secondsAgo) {
		DemoDatabase.setLastSeen(this.context, instance, secondsAgo);
	}

	@Test
	void lateInstanceAbandonsOnlyBuyersOfOtherInstances() {
		Sale sale = new Sale("gala-1", true, Instant.now().minusSeconds(600), null, true);
		this.sales.add(sale, 2, this.repository.findInstances("a"));
		setLastSeen("a", 600);
		setLastSeen("b", 600);
		this.scenario.advance();
		assertThat(current().outcomes()).isEqualTo(Map.of(Outcome.ABANDONED, 1));
		addTicket(sale, 1, 99);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void waitsLongForRunningInstanceOnlyIfItHasStartedItsBuyers(boolean started) {
		Sale sale = new Sale("gala-1", true, Instant.now().minusSeconds(600), null, true);
		this.sales.add(sale, 2, this.repository.findInstances("a"));
		addTicket(sale, 1, 99);
		if (started) {
			this.sales.claimBuyers(sale, "b");
		}
		this.scenario.advance();
		assertThat(current().sale().running()).isEqualTo(started);
	}

	@Test
	void instanceWithOverdueHeartbeatStartsSale() {
		this.repository.deleteInstance("b");
		setLastSeen("a", 600);
		assertThat(this.sales.claimBuyers(start(true, 2), "a")).containsExactly(1, 2);
	}

	@ParameterizedTest
	@ValueSource(strings = { "TRUE", "FALSE" })
	void checksInstanceOfEachBuyerAtMostOnce(String active) {
		start(true, 200);
		JdbcClient jdbc = this.context.getBean(JdbcClient.class);
		jdbc.sql("CREATE SEQUENCE checks").update();
		jdbc.sql("CREATE OR REPLACE VIEW demo_active_instance AS SELECT * FROM demo_instance"
				+ " WHERE id = 'b' AND (NEXTVAL('checks') > 0) = " + active)
			.update();
		this.scenario.advance();
		assertThat(jdbc.sql("SELECT NEXTVAL('checks') - 1").query(Long.class).single()).isBetween(1L, 200L);
	}

	@Test
	void failsOnlyOwnBuyersThatFinishedWithoutStoringTheirOutcome() {
		Sale sale = start(true, 2);
		given(this.buyers.haveFinished(sale)).willReturn(true);
		this.scenario.advance();
		addTicket(sale, 2, 99);
		this.scenario.advance();
		assertThat(current().result().text()).endsWith("failed with an error: 1.");
	}

	@Test
	void onlySaleWithoutLockStartsWithoutQuorum() {
		sell(true, 1, 99);
		given(this.redlock.status()).willReturn(status(up(), down(), down()));
		assertThatExceptionOfType(DemoConflictException.class).isThrownBy(() -> start(true, 1));
		assertThat(current().result().level()).isEqualTo(Level.ERROR);
		assertThat(current().result().text()).contains("did not start", "quorum");
		this.scenario.advance();
		assertThat(start(false, 1).refusal()).isNull();
	}

	@Test
	void refusalKeepsPreviousSaleAndEndsWithNextSale() {
		sell(true, 1, 99);
		SaleView previous = current();
		given(this.redlock.status()).willReturn(status(up(), down(), down()));
		for (int i = 0; i < 2; i++) {
			assertThatExceptionOfType(DemoConflictException.class).isThrownBy(() -> start(true, 1));
			this.scenario.advance();
		}
		assertThat(this.sales.findViews()).hasSize(2).endsWith(previous);
		start(false, 1);
		assertThat(this.sales.findViews()).hasSize(2).endsWith(previous);
	}

	@Test
	void storedRefusalStaysTrueAfterNodesAreBack() {
		given(this.redlock.status()).willReturn(status(up(), down(), down()));
		assertThatExceptionOfType(DemoConflictException.class).isThrownBy(() -> start(true, 1))
			.withMessageEndingWith("Start or resume a node.");
		given(this.redlock.status()).willReturn(status(up(), up(), up()));
		this.scenario.advance();
		assertThat(current().result().text())
			.isEqualTo("The sale with the lock did not start: too few nodes were available for a quorum.");
	}

	@Test
	void onlySaleWithoutLockStartsWhileLockingIsPaused() {
		given(this.redlock.status()).willReturn(status(restarted(25), restarted(27), up()));
		assertThatExceptionOfType(DemoConflictException.class).isThrownBy(() -> start(true, 1))
			.withMessage("The sale did not start: locking was paused for another 25 s, because a restart may have"
					+ " lost locks. Try again after the pause.");
		this.scenario.advance();
		assertThat(start(false, 1).refusal()).isNull();
	}

	@Test
	void storedRefusalStaysTrueAfterStartup() {
		List.of("a", "b").forEach(this.repository::deleteInstance);
		assertThatExceptionOfType(DemoConflictException.class).isThrownBy(() -> start(false, 1))
			.withMessageEndingWith("Try again in a moment.");
		assertThat(current().result().text())
			.isEqualTo("The sale without the lock did not start: the application was still starting.");
	}

	@Test
	void rejectedSecondSaleLeavesStoredSalesAlone() {
		sell(false, 1, 99);
		start(true, 1);
		assertThatExceptionOfType(DemoConflictException.class).isThrownBy(() -> start(false, 1))
			.withMessageContaining("already running");
		assertThat(this.sales.findViews()).extracting((view) -> view.show().sold()).containsExactly(0, 1);
	}

}

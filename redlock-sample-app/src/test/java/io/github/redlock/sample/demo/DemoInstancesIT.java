/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import org.junit.jupiter.api.Test;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Browser tests in which an instance joins, stops or restarts.
 */
class DemoInstancesIT extends AbstractBrowserIT {

	private static final String FIGURES = "[document.querySelector('#result').outerHTML,"
			+ " document.querySelector('#statistics').textContent,"
			+ " ...[...document.querySelectorAll('#chart polyline')].map((line) => line.outerHTML)].join()";

	@Test
	void joiningInstanceShowsFiguresOfEarlierSales() {
		shops.second().close();
		waitForInstances(this.page, 1);
		runSaleWithLock();
		runSaleWithoutLock();
		shops.startMissingInstances();
		assertSameFigures(open(ShopInstances.address(shops.second())));
	}

	@Test
	void joiningInstanceReportsNothingThatItHasNotRead() {
		ConfigurableApplicationContext joined = shops.startJoiningInstance((instance) -> {
			this.page = open(ShopInstances.address(instance));
			assertThat(this.page.evaluate("document.body.innerText").asString())
				.doesNotContain("is unavailable", "No locks are held", "until a quorum", "No sale has", "No events")
				.contains("Waiting for the database", "Waiting for the list of locks");
		});
		try (joined; Browser.Page opened = this.page) {
			waitFor(opened, "document.querySelector('#notice').hidden && " + containsText("#locks", "leader"));
			assertThat(opened.text("main")).doesNotContain("The state of the sale is unknown");
			assertThat(opened.errors()).isEmpty();
			this.pages.remove(opened);
		}
	}

	@Test
	void instancesShareSale() {
		runSaleWithLock();
		// The split depends on when each instance finds the sale. Neither can sell every
		// seat, because one of its 100 buyers pauses and gets no ticket.
		int first = count("Sold by port " + ShopInstances.port(shops.first()));
		assertThat(first).isBetween(1, 99);
		assertThat(count("Sold by port " + ShopInstances.port(shops.second()))).isEqualTo(100 - first);
	}

	@Test
	void bothPagesShowCurrentSaleAfterFirstInstanceRestarts() {
		Browser.Page other = open(ShopInstances.address(shops.second()));
		runSaleWithLock();
		restartFirstInstance(other);
		runSaleWithLock();
		assertSameFigures(other);
		assertThat(other.text("#result.good")).contains("100 of 100");
		restartFirstInstance(other);
		runSaleWithoutLock();
		assertSameFigures(other);
		assertThat(other.text("#result.bad")).endsWith(" oversold.");
	}

	@Test
	void nextSaleIsCompleteAfterFirstInstanceRestartsDuringSale() {
		Browser.Page other = open(ShopInstances.address(shops.second()));
		startGatedSale();
		restartFirstInstance(other);
		// Buyers of the old sale can still be running, and would use up the gate.
		click(this.page, "#sale-locked");
		waitFor(this.page, containsText("#result", "100 of 100 seats sold with no overselling."));
		assertSameFigures(other);
		// A buyer that would pause finds the show sold out if its instance is late.
		assertThat(count("Sold-out responses") + count("Stale writes rejected")).isEqualTo(100);
	}

	@Test
	void reportsBuyersOfStoppedInstanceAsNotServed() {
		startGatedSale();
		shops.second().close();
		gate.open();
		waitFor(this.page, containsText("#result", "not served because their instance stopped"));
		// Up to 20 buyers passed the gate, and one more may have paused.
		assertThat(count("Buyers not served")).isBetween(79, 100);
		assertThat(this.page.text("#result.warning")).endsWith(statistic("Buyers not served", 1) + ".");
	}

	@Test
	void saleAndFencingScenarioEndIfInstanceThatStartedThemStops() {
		this.expectedErrors.add("/demo/state");
		Browser.Page other = open(ShopInstances.address(shops.second()));
		gate.closeAfter(0, "");
		click(other, "#sale-locked");
		click(other, "#fencing-start");
		waitFor(this.page, containsText("#result", "Selling") + " && document.querySelector('#steps li.running')");
		shops.second().close();
		gate.open();
		waitFor(this.page, containsText("#result", "not served") + " && " + isEnabled("#sale-locked"));
		waitFor(this.page, containsText("#steps", "The instance that ran the scenario has stopped."));
	}

	private int count(String name) {
		return Integer.parseInt(statistic(name, 1));
	}

	private void restartFirstInstance(Browser.Page other) {
		this.expectedErrors.add("/demo/state");
		shops.stopFirst();
		gate.open();
		waitFor(this.page, containsText("#quorum", "Disconnected"));
		assertThat(this.page.isTrue("document.querySelector('.good')")).as("green on a disconnected page").isFalse();
		waitFor(other, containsText("#notice", "is unavailable") + " && " + containsText("#result", "unknown"));
		shops.startMissingInstances();
		waitForInstances(this.page, 2);
		waitFor(other, containsText("#result", "No sale has been run yet.")
				+ " && document.querySelectorAll('.badge.good').length === 3");
		waitFor(this.page, "document.querySelector('#quorum.good')");
	}

	private void assertSameFigures(Browser.Page other) {
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(other.evaluate(FIGURES)).isEqualTo(this.page.evaluate(FIGURES)));
	}

}

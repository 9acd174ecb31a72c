/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.github.redlock.sample.embedded.RedisProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Base class for browser tests. Each test begins with two running instances, three
 * running nodes, and the page of the first instance.
 */
@Tag("long")
abstract class AbstractBrowserIT {

	static final int DESKTOP = 1280;

	static final int HEIGHT = 900;

	static final Duration TIMEOUT = Duration.ofSeconds(60);

	static ShopInstances shops;

	static TransactionGate gate;

	private static Browser browser;

	final List<Browser.Page> pages = new ArrayList<>();

	/** The browser logs each failed request as a console error. */
	final List<String> expectedErrors = new ArrayList<>();

	Browser.Page page;

	@BeforeAll
	static void start() throws IOException, InterruptedException {
		Optional<Path> executable = Chromium.executable();
		if (executable.isEmpty()) {
			String text = "The browser tests need a browser. Install Chromium or Chrome, or set -Dbrowser=/path/to/browser";
			assertThat(System.getenv("REQUIRE_TEST_PROGRAMS")).as(text).isNull();
			System.err.println(text);
			Assumptions.abort(text);
		}
		shops = new ShopInstances();
		gate = shops.gate();
		browser = new Browser(executable.get());
	}

	@AfterAll
	static void stop() {
		if (browser != null) {
			browser.close();
		}
		if (shops != null) {
			shops.close();
		}
	}

	@BeforeEach
	void openPage() {
		shops.startMissingInstances();
		shops.restoreServers();
		this.page = open(ShopInstances.address(shops.first()));
		waitFor(this.page, "document.querySelectorAll('.badge.good').length === 3");
		waitForInstances(this.page, 2);
		waitFor(this.page, isEnabled("#sale-locked") + " && " + isEnabled("#fencing-start"));
	}

	Browser.Page open(String address) {
		Browser.Page opened = browser.open(address);
		this.pages.add(opened);
		opened.setViewport(DESKTOP, HEIGHT, false);
		waitFor(opened, "document.readyState === 'complete' && document.body.classList.contains('live')");
		return opened;
	}

	@AfterEach
	void openGate() {
		gate.open();
	}

	@AfterEach
	void assertNoErrorsOrExternalRequests() {
		for (Browser.Page opened : this.pages) {
			assertThat(opened.errors()).allMatch((error) -> this.expectedErrors.stream().anyMatch(error::contains));
			assertThat(opened.requests()).allMatch((url) -> url.startsWith("http://localhost:")
					|| url.startsWith("data:") || url.equals("about:blank"));
			opened.close();
		}
	}

	static void waitFor(Browser.Page page, String expression) {
		await(expression).atMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).until(() -> page.isTrue(expression));
	}

	static void waitForInstances(Browser.Page page, int count) {
		waitFor(page, "document.querySelectorAll('#instances li').length === " + count);
	}

	static void click(Browser.Page page, String selector) {
		waitFor(page, isEnabled(selector));
		page.click(selector);
	}

	/**
	 * Start a sale with the lock, which stalls after a few tickets until the gate opens.
	 */
	void startGatedSale() {
		gate.closeAfter(20, "gala");
		click(this.page, "#sale-locked");
		waitFor(this.page, containsText("#result", "Selling with the lock"));
		waitFor(this.page,
				"parseInt(document.querySelector(\"#statistics tr[data-key='Tickets sold'] td\").textContent) > 5");
	}

	void runSaleWithLock() {
		startGatedSale();
		gate.open();
		waitFor(this.page, containsText("#result", "100 of 100 seats sold with no overselling."));
	}

	/**
	 * Run a sale without the lock. The page must not show the result of such a sale yet.
	 */
	void runSaleWithoutLock() {
		click(this.page, "#sale-unlocked");
		waitFor(this.page, containsText("#result", " oversold.") + " && document.querySelector('#result.bad')");
	}

	static String isEnabled(String selector) {
		return "document.querySelector(\"" + selector + "\").getAttribute('aria-disabled') !== 'true'";
	}

	static String containsText(String selector, String text) {
		return "document.querySelector(\"" + selector + "\")?.textContent.includes(\"" + text + "\")";
	}

	static RedisProcess server(int index) {
		return shops.servers().get(index);
	}

	static String node(int index) {
		return "#nodes > li[data-key='" + server(index).name() + "']";
	}

	static String button(int index, String action) {
		return node(index) + " button[data-action='" + action + "']";
	}

	String statistic(String name, int column) {
		return this.page.text("#statistics tr[data-key='" + name + "'] td:nth-of-type(" + column + ")");
	}

}

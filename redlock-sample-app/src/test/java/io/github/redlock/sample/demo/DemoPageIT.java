/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.embedded.RedisProcess;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;
import tools.jackson.databind.JsonNode;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

/**
 * Browser tests for the demo page with two running instances. Run with
 * {@code -Dscreenshots=true} to update the screenshots in the documentation.
 */
@TestMethodOrder(OrderAnnotation.class)
class DemoPageIT extends AbstractBrowserIT {

	private static final int SMALL_PHONE = 320;

	private static final int PHONE = 390;

	private static final int TABLET = 820;

	private static final LockOptions HOLD = LockOptions.builder().ttl(TIMEOUT).waitTime(TIMEOUT).build();

	@Test
	void explainsInMemoryLocksOnlyIfInstanceUsesThem() {
		assertThat(this.page.isTrue("document.querySelector('#in-memory').hidden")).isTrue();
		try (ConfigurableApplicationContext instance = shops.startInstance("join", "redlock.mode=in-memory")) {
			Browser.Page other = open(ShopInstances.address(instance));
			waitFor(other, "!document.querySelector('#in-memory').hidden");
			waitFor(other, containsText("#nodes-hint", "simulated in memory"));
			this.pages.remove(other);
			other.close();
		}
	}

	@Test
	void saleWithLockDoesNotOversellWhenNodeFails() {
		startGatedSale();
		this.page.click(button(1, "kill"));
		waitFor(this.page, "document.querySelector(\"" + node(1) + "\").classList.contains('bad')");
		assertThat(this.page.text(node(1) + " .badge")).contains("Down");
		assertThat(this.page.text("#result")).as("sale status after the node failure").contains("Selling");
		gate.open();
		waitFor(this.page, containsText("#result", "100 of 100 seats sold with no overselling."));
		assertThat(statistic("Oversold", 1)).isEqualTo("0");
		assertThat(statistic("Recorded available seats", 1)).isEqualTo("0");
		assertThat(statistic("Failed purchases", 1)).isEqualTo("0");
		assertThat(Integer.parseInt(statistic("Stale writes rejected", 1))).isPositive();
		assertThat(Double.parseDouble(statistic("Tickets per second", 1))).isPositive();
		waitFor(this.page, containsText("#log", "paused on purpose until its lock had expired"));
		assertThat(this.page.text("#log")).doesNotContain("Lost show:gala");
		assertThat(this.page.text("#result.good")).isNotEmpty();
		assertThat(this.page.evaluate("document.getElementById('chart').getAttribute('aria-label')").asString())
			.contains("With the lock: 100 tickets for 100 seats");
	}

	@Test
	void logShowsKillsLostQuorumAndResultOfSale() {
		startGatedSale();
		this.page.click(button(0, "kill"));
		this.page.click(button(1, "kill"));
		waitFor(this.page, containsText("#quorum", "quorum lost"));
		gate.open();
		// The buyers' own wait time would end the sale after a minute.
		await().atMost(TIMEOUT.dividedBy(2))
			.until(() -> this.page.isTrue(containsText("#result", "for lack of a quorum")));
		assertThat(this.page.text("#result.warning")).contains("no overselling");
		waitFor(this.page, containsText("#log", "for lack of a quorum"));
		List<String> rows = this.page
			.evaluate("[...document.querySelectorAll('#log .text')].map((each) => each.textContent)")
			.valueStream()
			.map(JsonNode::asString)
			.takeWhile((row) -> !row.startsWith("Started a sale"))
			.toList();
		assertThat(rows).hasSizeLessThan(30)
			.contains("Killed node " + server(0).name(), "Killed node " + server(1).name(), this.page.text("#result"))
			.anyMatch((row) -> row.startsWith("Quorum lost"));
	}

	@Test
	void logIgnoresReportJob() {
		Redlock redlock = shops.first().getBean(Redlock.class);
		redlock.acquire("sales-report", HOLD).release();
		// Events arrive in order, so this loss is logged after any event of the job.
		LockHandle marker = redlock.acquire("marker", HOLD);
		redlock.forceRelease("marker");
		marker.release();
		waitFor(this.page, containsText("#log", "Lost marker"));
		assertThat(this.page.text("#log")).doesNotContain("sales-report");
	}

	@Test
	void onlySaleWithoutLockStartsWithoutQuorum() {
		this.expectedErrors.add("status of 409");
		runSaleWithLock();
		server(0).kill();
		server(1).kill();
		waitFor(this.page, containsText("#quorum", "quorum lost"));
		click(this.page, "#sale-locked");
		waitFor(this.page, containsText("#sale-refusal", "did not start"));
		assertThat(this.page.text("#sale-refusal")).contains("quorum");
		assertThat(this.page.text("#result.good")).contains("100 of 100 seats sold");
		assertThat(statistic("Tickets sold", 1)).isEqualTo("100");
		runSaleWithoutLock();
		assertThat(this.page.text("#sale-refusal")).isEmpty();
		assertThat(Integer.parseInt(statistic("Oversold", 2))).isPositive();
		assertThat(this.page.isTrue("document.querySelector('.line.unlocked')")).isTrue();
	}

	@Test
	void clickWorksWithSixOpenTabs() {
		// A browser opens at most six HTTP/1.1 connections to a host, for all of its
		// tabs.
		Browser.Page last = this.page;
		while (this.pages.size() < 6) {
			last = open(ShopInstances.address(shops.first()));
		}
		last.evaluate("document.getElementById('hold-resource').value = 'order:6';"
				+ " document.getElementById('hold-seconds').value = '1'");
		last.click("#hold-start");
		waitFor(last, containsText("#toast", "Requested a lock on order:6"));
		waitFor(this.page, containsText("#log", "Released order:6"));
	}

	@Test
	void reportsRequestsThatReceiveNoResponse() {
		// Shorten the timeouts of the page, so that the test need not wait for them.
		this.page.evaluate("""
				window.timeout = AbortSignal.timeout;
				AbortSignal.timeout = () => window.timeout.call(AbortSignal, 100)""");
		this.page.holdRequests("*/demo/*");
		// The notice moves the button, so a click on its position could miss.
		this.page.evaluate("document.getElementById('hold-start').click()");
		waitFor(this.page, containsText("#toast", "did not respond") + " && document.querySelector('#toast.bad')");
		waitFor(this.page, containsText("#notice", "is not responding"));
	}

	@Test
	void doubleClickSendsOneRequest() {
		this.page.evaluate("for (const i of [1, 2]) { document.getElementById('sale-unlocked').click(); }");
		waitFor(this.page, containsText("#toast", "Started a sale"));
		waitFor(this.page, containsText("#result", " oversold.") + " && " + isEnabled("#sale-unlocked"));
		assertThat(this.page.requests()).filteredOn((url) -> url.endsWith("/demo/sales")).hasSize(1);
	}

	@Test
	void secondClickIsIgnoredEvenIfResponseHasArrived() {
		String flush = button(2, "flush");
		// Hold back the timer that ends the double click.
		this.page.evaluate("""
				window.held = [];
				const schedule = window.setTimeout;
				window.setTimeout = (task, millis) => millis >= 500 && millis < 1000
					? void window.held.push(task) : schedule(task, millis)""");
		this.page.click(flush);
		waitFor(this.page, containsText("#toast", "Flush requested"));
		// Each update of the page restores the class and enables the buttons.
		this.page.evaluate("document.body.classList.remove('live')");
		waitFor(this.page, "document.body.classList.contains('live')");
		assertThat(this.page.isTrue(isEnabled(flush))).as("enabled during a double click").isFalse();
		this.page.click(flush);
		this.page.evaluate("window.held.forEach((task) => task())");
		waitFor(this.page, isEnabled(flush));
		assertThat(this.page.requests()).filteredOn((url) -> url.endsWith("/flush")).hasSize(1);
	}

	@Test
	void saysThatListOfLocksIsIncompleteAndShowsNamesAsText() {
		assertThat(this.page.text("#locks-more")).isEmpty();
		Redlock redlock = shops.first().getBean(Redlock.class);
		List<LockHandle> locks = IntStream.range(0, 13).mapToObj((i) -> redlock.acquire("<b>" + i, HOLD)).toList();
		try {
			waitFor(this.page, containsText("#locks-more", "Only the first 12 locks"));
			assertThat(this.page.text("#locks h3")).isEqualTo("<b>0");
		}
		finally {
			locks.forEach(LockHandle::release);
		}
		waitFor(this.page, "document.querySelector('#locks-more').textContent === ''");
	}

	@Test
	void fencingScenarioWaitsForHeldLock() {
		try (LockHandle lock = shops.second().getBean(Redlock.class).acquire("show:premiere", HOLD)) {
			this.page.click("#fencing-start");
			waitFor(this.page, containsText("#steps li:first-child",
					lock.resources().get(0) + " is held by " + ShopInstances.SECOND_NAME));
		}
		waitFor(this.page, "document.querySelector('#steps li:last-child').className === 'rejected'");
	}

	@Test
	void fencingScenarioRejectsStaleWrite() {
		gate.closeAfter(0, FencingScenario.SHOW);
		this.page.click("#fencing-start");
		waitFor(this.page, "document.querySelector('#steps li[aria-current]')");
		gate.open();
		waitFor(this.page, "document.querySelector('#steps li:last-child').className === 'rejected'");
		assertThat(this.page.text("#steps li:nth-child(5)")).contains("sets the available seats to 40");
		assertThat(this.page.text("#steps li:nth-child(6)")).contains("the available seats to 49", "on sale again");
		assertThat(this.page.text("#steps li:last-child"))
			.contains("contains a higher token", "10 sold, 40 available", "11 sold, 49 available",
					"60 tickets for 50 seats")
			.doesNotContain("key-prefix");
		assertThat(this.page.evaluate("document.querySelectorAll('#steps li.done').length").asInt()).isEqualTo(6);
		waitFor(this.page, containsText("#log", "Rejected stale write"));
		assertThat(shops.first().getBean(ShowRepository.class).find(FencingScenario.SHOW).isConsistent()).isTrue();
	}

	@Test
	void showsPausedNodeAsDownUntilResumed() {
		this.page.click(button(0, "pause"));
		waitFor(this.page, containsText(node(0) + " .badge", "Down") + " && " + containsText(node(0), "paused"));
		waitFor(this.page,
				containsText("#quorum", "2 of 3 nodes available") + " && document.querySelector('#quorum.warning')");
		waitFor(this.page, containsText("#log", "is unavailable"));
		assertThat(this.page.evaluate("getComputedStyle(document.querySelector(\"" + node(0) + " .badge\")).color"))
			.as("badge color")
			.isEqualTo(
					this.page.evaluate("getComputedStyle(document.querySelector(\"" + node(0) + " .error\")).color"));
		click(this.page, button(0, "resume"));
		waitFor(this.page, containsText(node(0) + " .badge", "Up"));
		waitFor(this.page, containsText("#log", "is available again"));
	}

	@Test
	void nodeKeepsKeysAfterRestartAndLosesThemAfterFlush() {
		this.page.click(button(2, "kill"));
		waitFor(this.page,
				containsText(node(2) + " .badge", "Down") + " && " + containsText(button(2, "restart"), "Start"));
		assertThat(this.page.isTrue(isEnabled(button(2, "pause")))).isFalse();
		assertThat(this.page.isTrue(isEnabled(button(2, "flush")))).isFalse();
		this.page.click(button(2, "restart"));
		waitFor(this.page, containsText(node(2) + " .badge", "Up"));
		try (Jedis jedis = new Jedis("127.0.0.1", server(2).port())) {
			jedis.set("key", "value");
			click(this.page, button(2, "restart"));
			waitFor(this.page,
					"[...document.querySelectorAll('#log li')].filter((line) => line.textContent.includes('Restarted node "
							+ server(2).name() + "')).length >= 2");
		}
		waitFor(this.page, isEnabled(button(2, "flush")) + " && " + containsText(node(2) + " .badge", "Up"));
		try (Jedis jedis = new Jedis("127.0.0.1", server(2).port())) {
			assertThat(jedis.get("key")).isEqualTo("value");
			this.page.click(button(2, "flush"));
			waitFor(this.page, containsText("#log", "Flushed node " + server(2).name()));
			assertThat(jedis.exists("key")).isFalse();
		}
	}

	@Test
	void showsQuorumLossWhenTwoNodesAreKilled() {
		this.page.click(button(0, "kill"));
		waitFor(this.page, containsText(node(0) + " .badge", "Down"));
		this.page.click(button(1, "kill"));
		waitFor(this.page, containsText("#quorum", "quorum lost"));
		// Callers from an earlier test can still be waiting for the default resource.
		this.page.evaluate("document.getElementById('hold-resource').value = 'order:2'");
		this.page.click("#hold-start");
		waitFor(this.page, "!document.getElementById('locks-error').hidden && "
				+ containsText("#locks", "1 waiting on this instance"));
		this.page.click("#fencing-start");
		this.expectedErrors.add("status of 409");
		waitFor(this.page, containsText("#fencing-refusal", "did not start"));
		this.page.click(button(0, "restart"));
		this.page.click(button(1, "restart"));
		waitFor(this.page, containsText("#quorum", "3 of 3 nodes available"));
	}

	/** Runs last, because the next test would wait 30 seconds for the pause to end. */
	@Test
	@Order(Integer.MAX_VALUE)
	void explainsPauseAfterTwoNodesRestartWithoutData() {
		this.expectedErrors.add("status of 409");
		restartWithoutData(server(0));
		restartWithoutData(server(1));
		waitFor(this.page, containsText("#quorum.bad", "Locking is paused"));
		assertThat(this.page.text("#quorum")).matches("Locking is paused for another \\d+ s");
		waitFor(this.page, containsText(node(0) + " .error", "no new lock"));
		assertThat(this.page.text(node(0) + " .error")).containsPattern("no new lock for another \\d+ s")
			.doesNotContain("appendonly");
		String refusal = "did not start: locking was paused for another \\d+ s";
		click(this.page, "#sale-locked");
		waitFor(this.page, containsText("#toast", "The sale did not start"));
		assertThat(this.page.text("#toast")).containsPattern(refusal).doesNotContain("resume a node");
		click(this.page, "#fencing-start");
		waitFor(this.page, containsText("#toast", "The scenario did not start"));
		assertThat(this.page.text("#toast")).containsPattern(refusal).doesNotContain("resume a node");
	}

	private static void restartWithoutData(RedisProcess server) {
		try (Jedis jedis = new Jedis("127.0.0.1", server.port())) {
			// Block further writes, or an instance could store a new marker before the
			// restart, and then consider the data complete.
			jedis.sendCommand(Command.MULTI);
			jedis.sendCommand(Command.FLUSHALL);
			jedis.sendCommand(Command.CLIENT, "PAUSE", String.valueOf(TIMEOUT.toMillis()), "WRITE");
			jedis.sendCommand(Command.EXEC);
		}
		server.restart();
	}

	@Test
	void showsRenewalAndWaitersOfHeldLock() {
		String lock = "#locks > li[data-key='order:1']";
		this.page.evaluate("document.getElementById('hold-resource').value = 'order:1';"
				+ " document.getElementById('hold-seconds').value = '60'");
		this.page.click("#hold-start");
		waitFor(this.page, "document.querySelector(\"" + lock + "\")");
		this.page.click("#hold-start");
		waitFor(this.page, containsText(lock + " .waiting", "1 waiting on this instance"));
		waitFor(this.page, containsText(lock + " .holder", "Held by ticket-shop"));
		// Sample the remaining TTL. It decreases over time and is reset when the lock is
		// renewed.
		this.page.evaluate("""
				window.samples = [];
				window.sampler = setInterval(() => {
					const bar = document.querySelector("#locks > li[data-key='order:1'] .bar");
					if (bar) { window.samples.push(Number(bar.getAttribute("aria-valuenow"))); }
				}, 50)""");
		waitFor(this.page, "window.samples.some((now, index) => index > 0 && now < window.samples[index - 1])");
		waitFor(this.page, "window.samples.some((now, index) => index > 0 && now > window.samples[index - 1] + 300)");
		// End the holds of both workers.
		await().atMost(TIMEOUT).until(() -> {
			shops.first().getBean(Redlock.class).forceRelease("order:1");
			return this.page.isTrue("!document.querySelector(\"" + lock + "\")");
		});
	}

	@Test
	void showsLockOnPagesOfBothInstances() {
		Browser.Page other = open(ShopInstances.address(shops.second()));
		waitFor(other, "document.querySelectorAll('#instances li').length === 2");
		waitFor(other, "document.querySelectorAll('#instances .leader:not([hidden])').length === 1");
		assertThat(other.evaluate("[...document.querySelectorAll('.node .buttons')].every((each) => each.hidden)")
			.asBoolean()).as("node actions are hidden on the second instance").isTrue();
		other.evaluate("document.getElementById('hold-resource').value = 'order:7';"
				+ " document.getElementById('hold-seconds').value = '60'");
		other.click("#hold-start");
		for (Browser.Page each : List.of(this.page, other)) {
			waitFor(each, "document.querySelector(\"#locks > li[data-key='order:7']\")");
			waitFor(each, containsText("#locks > li[data-key='order:7'] .holder", ShopInstances.SECOND_NAME));
			waitFor(each, containsText("#log", "Acquired order:7"));
		}
		assertThat(this.page.evaluate("document.querySelector('#instances a').href").asString())
			.isEqualTo(ShopInstances.address(shops.second()));
		shops.second().getBean(Redlock.class).forceRelease("order:7");
	}

	@Test
	void supportsKeyboardNavigation() {
		gate.closeAfter(0, FencingScenario.SHOW);
		List<String> order = new ArrayList<>();
		for (int i = 0; i < 40 && !order.contains("log"); i++) {
			this.page.tab();
			order.add(
					this.page
						.evaluate("document.activeElement.id || document.activeElement.className"
								+ " || document.activeElement.dataset.action || ''")
						.asString());
			assertThat(this.page.evaluate("getComputedStyle(document.activeElement).outlineStyle").asString())
				.as("focus outline of " + order.get(i))
				.isNotEqualTo("none");
			if (order.get(i).equals("fencing-start")) {
				this.page.enter();
			}
		}
		assertThat(order.get(0)).isEqualTo("skip");
		assertThat(order).containsSubsequence("pause", "kill", "restart", "flush", "sale-locked", "sale-unlocked",
				"hold-resource", "hold-seconds", "hold-start", "fencing-start", "log");
		waitFor(this.page, "document.querySelector('#steps li[aria-current]')");
	}

	@Test
	void reloadKeepsScrollPositionOnSmallPhone() {
		this.page.setViewport(SMALL_PHONE, 640, false);
		for (String id : List.of("sale-locked", "log-title")) {
			int position = this.page
				.evaluate("document.getElementById('" + id + "').scrollIntoView({ block: 'center' }); scrollY")
				.asInt();
			this.page.awaitFrames();
			this.page.reload();
			waitFor(this.page, "document.readyState === 'complete' && document.body.classList.contains('live')");
			this.page.awaitFrames();
			// In the meantime, a lock can expire or a node can show an error.
			assertThat(this.page.evaluate("scrollY").asInt()).as(id).isCloseTo(position, within(400));
		}
	}

	@Test
	void showsErrorMessageForInvalidInput() {
		this.page.evaluate("document.getElementById('hold').noValidate = true;"
				+ " document.getElementById('hold-resource').value = 'a b'");
		this.page.click("#hold-start");
		waitFor(this.page, containsText("#toast", "but was 'a b'"));
		this.expectedErrors.add("status of 400");
	}

	@Test
	void contentIsLegibleInAllViewportsAndColorSchemes() {
		populatePage();
		for (int width : new int[] { SMALL_PHONE, PHONE, TABLET, DESKTOP }) {
			for (boolean dark : new boolean[] { false, true }) {
				assertContentIsLegible(width, dark);
			}
		}
	}

	private void assertContentIsLegible(int width, boolean dark) {
		String view = width + (dark ? "-dark" : "-light");
		this.page.setViewport(width, HEIGHT, dark);
		waitFor(this.page, "document.querySelector('#chart svg').getAttribute('width') <= " + width);
		this.page.screenshot(Path.of("target/screenshots", view + ".png"), width);
		assertThat(this.page.evaluate("document.documentElement.scrollWidth").asInt()).as(view)
			.isLessThanOrEqualTo(width);
		JsonNode clipped = this.page.evaluate(
				"""
						[...document.querySelectorAll("h1, h2, h3, p, dt, dd, th, td, button, label, li, .badge")]
							.filter((each) => each.offsetParent && !each.classList.contains("hidden") && !each.closest(".hidden, .toast"))
							.filter((each) => each.scrollWidth > each.clientWidth + 1 && getComputedStyle(each).display !== "inline"
								|| each.getBoundingClientRect().right > innerWidth)
							.map((each) => each.tagName + " " + each.textContent.trim().slice(0, 60))""");
		assertThat(clipped).as("clipped text in %s", view).isEmpty();
		JsonNode protruding = this.page.evaluate("""
				[...document.querySelectorAll(".card > *")]
					.filter((each) => each.offsetWidth > each.parentElement.querySelector(".head").offsetWidth)
					.map((each) => each.tagName + " " + each.className)""");
		assertThat(protruding).as("content that is wider than its card in %s", view).isEmpty();
		JsonNode lowContrast = this.page.evaluate(LOW_CONTRAST_SCRIPT);
		assertThat(lowContrast).as("low-contrast text in %s", view).isEmpty();
		if (width <= PHONE) {
			assertThat(this.page
				.evaluate("[...document.querySelectorAll('button')].filter((each) => each.offsetParent)"
						+ ".every((each) => each.offsetHeight >= 44)")
				.asBoolean()).as("buttons meet the minimum touch target size").isTrue();
		}
	}

	/**
	 * Script that returns all text with a contrast ratio below the WCAG AA minimum.
	 */
	private static final String LOW_CONTRAST_SCRIPT = """
			(() => {
				const rgb = (text) => (text.match(/[\\d.]+/g) || [0, 0, 0, 0]).map(Number);
				const luminance = ([r, g, b]) => [r, g, b].map((each) => each / 255)
					.map((each) => each <= 0.04045 ? each / 12.92 : ((each + 0.055) / 1.055) ** 2.4)
					.reduce((sum, each, index) => sum + each * [0.2126, 0.7152, 0.0722][index], 0);
				const background = (element) => {
					for (let each = element; each; each = each.parentElement) {
						const color = rgb(getComputedStyle(each).backgroundColor);
						if (color.length < 4 || color[3] === 1) {
							return color;
						}
					}
					return [255, 255, 255];
				};
				return [...document.querySelectorAll("body *")]
					.filter((each) => each.offsetParent && !each.closest(".hidden, .toast, svg"))
					.filter((each) => [...each.childNodes].some((node) => node.nodeType === 3 && node.textContent.trim()))
					.map((each) => {
						const [a, b] = [luminance(rgb(getComputedStyle(each).color)), luminance(background(each))];
						return { ratio: (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05), text: each.textContent.trim().slice(0, 40) };
					})
					.filter((each) => each.ratio < 4.5);
			})()""";

	@Test
	@EnabledIfSystemProperty(named = "screenshots", matches = "true")
	void updateDocumentationScreenshots() {
		// Warm up the JVM, so that class loading does not distort the figures.
		runSaleWithoutLock();
		runSaleWithLock();
		runSaleWithoutLock();
		populatePage();
		for (boolean dark : new boolean[] { false, true }) {
			this.page.setViewport(DESKTOP, HEIGHT, dark);
			waitFor(this.page, "document.querySelector('#chart svg').getAttribute('width') <= " + DESKTOP);
			Path file = Path.of("../docs/images", dark ? "sample-dark.png" : "sample-light.png");
			this.page.screenshot(file, DESKTOP);
			PngOptimizer.optimize(file);
		}
	}

	/**
	 * Fill every panel of the demo page with data. This method runs a sale with the lock
	 * and a sale without it, runs the fencing scenario, kills a node, and holds locks on
	 * both instances.
	 */
	private void populatePage() {
		if (!this.page.isTrue("document.querySelector('.line.unlocked')")) {
			runSaleWithoutLock();
		}
		if (!this.page.isTrue("document.querySelector('.line.locked') && document.querySelector('#result.good')")) {
			runSaleWithLock();
		}
		if (!this.page.isTrue("document.querySelector('#steps li.rejected')")) {
			this.page.click("#fencing-start");
			waitFor(this.page, "document.querySelector('#steps li.rejected')");
		}
		this.page.click(button(2, "kill"));
		waitFor(this.page, containsText(node(2) + " .badge", "Down"));
		shops.second().getBean(LockHoldScenario.class).start("invoice:7", 60);
		for (int i = 0; i < 3 && !this.page.isTrue("document.querySelector('.lock .waiting:not(:empty)')"); i++) {
			this.page.click("#hold-start");
		}
		waitFor(this.page, "document.querySelector('.lock .waiting:not(:empty)')"
				+ " && getComputedStyle(document.querySelector('.toast')).opacity === '0'");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.regex.Pattern;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Provides the demo state and handles the actions that users trigger on the demo page.
 * Actions run asynchronously and report their progress through the state.
 * <p>
 * The page polls the state. A browser opens at most six HTTP/1.1 connections to a host,
 * so if each tab kept an event stream open, six tabs would block all further requests.
 */
@RestController
@RequestMapping("/demo")
@ConditionalOnDemo
class DemoController {

	private static final int MAX_BUYERS = 400;

	private static final int MAX_SECONDS = 60;

	private static final Pattern RESOURCE_PATTERN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9:._-]{0,39}");

	private final DemoState state;

	private final SaleScenario sales;

	private final FencingScenario fencing;

	private final LockHoldScenario holds;

	DemoController(DemoState state, SaleScenario sales, FencingScenario fencing, LockHoldScenario holds) {
		this.state = state;
		this.sales = sales;
		this.fencing = fencing;
		this.holds = holds;
	}

	@GetMapping("/state")
	DemoState.Snapshot state() {
		return this.state.snapshot();
	}

	@PostMapping("/sales")
	@ResponseStatus(HttpStatus.ACCEPTED)
	void startSale(@RequestParam(defaultValue = "true") String locked,
			@RequestParam(defaultValue = "200") String buyers) {
		if (!locked.equals("true") && !locked.equals("false")) {
			throw new IllegalArgumentException("'locked' must be true or false, but was '" + locked + "'");
		}
		this.sales.start(locked.equals("true"), parseInt("buyers", buyers, MAX_BUYERS));
	}

	@PostMapping("/fencing")
	@ResponseStatus(HttpStatus.ACCEPTED)
	void startFencing() {
		this.fencing.start();
	}

	@PostMapping("/locks")
	@ResponseStatus(HttpStatus.ACCEPTED)
	void holdLock(@RequestParam(defaultValue = "order:42") String resource,
			@RequestParam(defaultValue = "10") String seconds) {
		if (!RESOURCE_PATTERN.matcher(resource).matches()) {
			throw new IllegalArgumentException("'resource' must start with a letter or digit and contain at most 40"
					+ " letters, digits, colons, periods, underscores, or hyphens, but was '" + resource + "'");
		}
		this.holds.start(resource, parseInt("seconds", seconds, MAX_SECONDS));
	}

	private static int parseInt(String name, String text, int max) {
		try {
			int number = Integer.parseInt(text);
			if (number >= 1 && number <= max) {
				return number;
			}
		}
		catch (NumberFormatException ex) {
			// The exception below covers both non-numeric and out-of-range values.
		}
		throw new IllegalArgumentException(
				"'" + name + "' must be an integer between 1 and " + max + ", but was '" + text + "'");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import io.github.redlock.annotation.ScheduledLock;

import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class StockReport {

	private final ProductRepository products;

	StockReport(ProductRepository products) {
		this.products = products;
	}

	@Scheduled(cron = "0 * * * * *", zone = "UTC")
	@ScheduledLock(name = "stock-report", maxHold = "10m")
	public void print() {
		System.out.println("Products to reorder: " + this.products.countByQuantityLessThan(100));
	}

}

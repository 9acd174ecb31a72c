/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.modulith;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.modulith.events.ApplicationModuleListener;

import static org.assertj.core.api.Assertions.assertThat;

/** An application with the listener of the messaging guide. */
@EnableAutoConfiguration
@Import({ Shop.Inventory.class, Shop.Stock.class })
class Shop {

	public record OrderPlaced(long orderId, long productId) {
	}

	static class Inventory {

		private final Stock stock;

		Inventory(Stock stock) {
			this.stock = stock;
		}

		@ApplicationModuleListener
		@DistributedLock(name = "product", key = "#event.productId")
		public void on(OrderPlaced event) {
			if (!this.stock.isReservedFor(event.orderId())) {
				this.stock.reserve(event.productId(), event.orderId());
			}
		}

	}

	record Stock(JdbcTemplate jdbc) {

		boolean isReservedFor(long orderId) {
			return !this.jdbc.queryForList("SELECT 1 FROM reservation WHERE order_id = ?", orderId).isEmpty();
		}

		/** Read and then write, so that concurrent calls would lose an update. */
		void reserve(long productId, long orderId) {
			assertThat(this.jdbc.queryForList("SELECT token FROM redlock_fence", Long.class))
				.as("the transaction is fenced, even during the startup")
				.containsExactly(CurrentLock.get().fencingToken());
			int reserved = reserved(productId);
			this.jdbc.update("INSERT INTO reservation VALUES (?)", orderId);
			this.jdbc.update("UPDATE product SET reserved = ? WHERE id = ?", reserved + 1, productId);
		}

		int reserved(long productId) {
			return this.jdbc.queryForObject("SELECT reserved FROM product WHERE id = ?", Integer.class, productId);
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.stock;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class StockController {

	private final JdbcTemplate jdbc;

	public StockController(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	@PostMapping("/products/{id}/sales")
	@DistributedLock(name = "product", key = "#id", waitTimeString = "15s")
	@Transactional
	public int sell(@PathVariable long id) {
		int quantity = this.jdbc.queryForObject("SELECT quantity FROM product WHERE id = ?", Integer.class, id);
		this.jdbc.update("UPDATE product SET quantity = ? WHERE id = ?", quantity - 1, id);
		return quantity - 1;
	}

}

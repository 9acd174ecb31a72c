/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class SalesController {

	private final ProductRepository products;

	SalesController(ProductRepository products) {
		this.products = products;
	}

	@PostMapping("/products/{id}/sales")
	@DistributedLock(name = "product", key = "#id", waitTimeString = "5s")
	@Transactional
	public int sell(@PathVariable long id) {
		return this.products.findById(id).orElseThrow().sell();
	}

}

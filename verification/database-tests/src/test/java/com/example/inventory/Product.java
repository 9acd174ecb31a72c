/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Product {

	@Id
	private long id;

	private int quantity;

	int sell() {
		return --this.quantity;
	}

}

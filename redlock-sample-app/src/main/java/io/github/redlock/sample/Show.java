/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

/**
 * A show and its seat inventory.
 *
 * @param name the unique name of the show
 * @param capacity the total number of seats
 * @param available the number of unsold seats
 * @param sold the number of tickets issued
 */
public record Show(String name, int capacity, int available, int sold) {

	/**
	 * Return whether the sold and available seats add up to the capacity.
	 */
	public boolean isConsistent() {
		return this.available >= 0 && this.available + this.sold == this.capacity;
	}

}

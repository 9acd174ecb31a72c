/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;

/**
 * The progress of a sale as displayed on the page.
 *
 * @param id the ID, which increases with each sale
 * @param locked whether buyers use the lock
 * @param running whether any buyers are still active
 * @param buyers the number of buyers
 * @param capacity the total number of seats
 * @param available the number of available seats recorded in the {@code show} table
 * @param sold the number of tickets issued
 * @param oversold the number of tickets issued in excess of the capacity
 * @param soldOut the number of buyers that found the show sold out
 * @param rejected the number of writes rejected because the lock was lost
 * @param failed the number of purchases that failed with a lock or database error
 * @param noQuorum how many of those failed for lack of a quorum
 * @param elapsedMillis the duration of the sale so far
 * @param points the chart data as pairs of elapsed milliseconds and tickets sold
 */
record SaleView(long id, boolean locked, boolean running, int buyers, int capacity, int available, int sold,
		int oversold, int soldOut, int rejected, int failed, int noQuorum, long elapsedMillis,
		List<List<Long>> points) {
}

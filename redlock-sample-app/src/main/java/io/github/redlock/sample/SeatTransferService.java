/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;

import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

/**
 * Transfers unsold seats between shows. Demonstrates how to lock two resources together
 * with the programmatic API.
 */
@Service
class SeatTransferService {

	private static final LockOptions OPTIONS = LockOptions.builder()
		.ttl(Duration.ofSeconds(10))
		.waitTime(Duration.ofSeconds(30))
		.build();

	private final Redlock redlock;

	private final ShowRepository shows;

	private final TransactionTemplate transaction;

	SeatTransferService(Redlock redlock, ShowRepository shows, TransactionTemplate transaction) {
		this.redlock = redlock;
		this.shows = shows;
		this.transaction = transaction;
	}

	/**
	 * Transfer up to {@code count} unsold seats from one show to another.
	 * @return the number of seats transferred
	 * @throws IllegalArgumentException if {@code count} is not positive or the two shows
	 * are the same
	 */
	int transfer(String from, String to, int count) {
		Assert.isTrue(count > 0, () -> "'count' must be positive, but was " + count);
		Assert.isTrue(!from.equals(to), () -> "'to' must differ from the source show '" + from + "'");
		return this.redlock.using(List.of("show:" + from, "show:" + to), OPTIONS, (lock) -> {
			Integer transferred = this.transaction.execute((status) -> moveSeats(from, to, count));
			return (transferred != null) ? transferred : 0;
		});
	}

	private int moveSeats(String from, String to, int count) {
		Show source = this.shows.find(from);
		Show target = this.shows.find(to);
		int transferred = Math.min(count, source.available());
		this.shows.setAvailable(from, source.available() - transferred);
		this.shows.setCapacity(from, source.capacity() - transferred);
		this.shows.setAvailable(to, target.available() + transferred);
		this.shows.setCapacity(to, target.capacity() + transferred);
		return transferred;
	}

}

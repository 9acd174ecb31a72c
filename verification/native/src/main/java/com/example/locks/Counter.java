/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Reads and writes one row, so that concurrent calls without a lock lose updates. */
@Component
public class Counter {

	private final JdbcTemplate jdbc;

	Counter(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	@DistributedLock(name = "counter")
	@Transactional
	public void increment() {
		incrementWithoutLock();
	}

	@Transactional
	public void incrementWithoutLock() {
		set(get() + 1);
	}

	public long get() {
		return this.jdbc.queryForObject("SELECT balance FROM account", Long.class);
	}

	public void set(long value) {
		this.jdbc.update("UPDATE account SET balance = ?", value);
	}

}

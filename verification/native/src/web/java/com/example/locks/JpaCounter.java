/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Lets the checks of the counter use JPA. */
@Component
@Primary
class JpaCounter extends Counter {

	private final AccountRepository accounts;

	JpaCounter(JdbcTemplate jdbc, AccountRepository accounts) {
		super(jdbc);
		this.accounts = accounts;
	}

	@Override
	public long get() {
		return this.accounts.findById(1L).orElseThrow().getBalance();
	}

	@Override
	public void set(long value) {
		this.accounts.findById(1L).orElseThrow().setBalance(value);
	}

}

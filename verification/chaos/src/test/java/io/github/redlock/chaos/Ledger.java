/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.chaos.Event.Type;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A balance that is incremented by a locked read and write. Each increment also inserts
 * an entry, so the balance equals the number of entries unless an update was lost.
 */
final class Ledger {

	private static final LockOptions OPTIONS = LockOptions.builder().waitTime(Duration.ofSeconds(3)).build();

	private final JdbcTemplate jdbc;

	Ledger(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	void create() {
		this.jdbc.batchUpdate("CREATE TABLE account (balance BIGINT)", "INSERT INTO account VALUES (0)",
				"CREATE TABLE entry (call_id TEXT)");
	}

	/** Book one entry, and return what the caller was told. */
	Outcome book(Redlock redlock, TransactionTemplate transaction, Duration ttl, String call, Runnable work) {
		try {
			redlock.run("ledger", OPTIONS.withTtl(ttl), (lock) -> transaction.executeWithoutResult((status) -> {
				long balance = balance();
				work.run();
				this.jdbc.update("UPDATE account SET balance = ?", balance + 1);
				this.jdbc.update("INSERT INTO entry VALUES (?)", call);
			}));
			return Outcome.COMMITTED;
		}
		catch (LockNotAcquiredException ex) {
			return Outcome.NOT_ACQUIRED;
		}
		catch (LockLostException ex) {
			return ex.isRolledBack() ? Outcome.ROLLED_BACK : Outcome.UNKNOWN;
		}
	}

	long balance() {
		return this.jdbc.queryForObject("SELECT balance FROM account", Long.class);
	}

	/** Compare the ledger with itself and with what the callers were told. */
	List<String> check(List<Event> history) {
		List<String> entries = this.jdbc.queryForList("SELECT call_id FROM entry", String.class);
		Set<String> booked = new HashSet<>(entries);
		List<String> violations = new ArrayList<>();
		if (balance() != entries.size()) {
			violations.add((entries.size() - balance()) + " of " + entries.size() + " updates were lost");
		}
		for (Event event : history) {
			Outcome outcome = (event.type() == Type.BOOKED) ? Outcome.valueOf(event.text()) : Outcome.UNKNOWN;
			if (outcome != Outcome.UNKNOWN
					&& booked.contains(event.source() + ":" + event.call()) != (outcome == Outcome.COMMITTED)) {
				violations.add("The ledger contradicts " + event);
			}
		}
		return violations;
	}

	enum Outcome {

		COMMITTED, NOT_ACQUIRED, ROLLED_BACK, UNKNOWN

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;

/** Records what one actor was told, so that it can be compared with the stored data. */
final class Journal {

	/**
	 * The exceptions that the program has seen, in order, apart from its own failures.
	 */
	final Set<RuntimeException> errors = new LinkedHashSet<>();

	/** The errors of {@code beforeCompletion} callbacks that preceded a rollback. */
	final Set<RuntimeException> errorsDuringRollback = new HashSet<>();

	/** The bookings whose transaction has returned normally. */
	final Set<String> confirmed = new HashSet<>();

	/** The bookings that a {@link LockLostException} has declared safe to repeat. */
	final Set<String> reportedAsRolledBack = new HashSet<>();

	/** The bookings whose commit was sent although a lock was known to be lost. */
	final Set<String> committedAfterKnownLoss = new HashSet<>();

	/** The bookings that were made in a step that has thrown an exception. */
	private final Set<String> failed = new HashSet<>();

	private final List<Entry> bookings = new ArrayList<>();

	private final List<Entry> uncommitted = new ArrayList<>();

	private final Set<LockHandle> knownLosses = ConcurrentHashMap.newKeySet();

	/**
	 * Record a booking.
	 * @param locks the locks whose loss must prevent its commit
	 */
	void booked(String name, Connection connection, List<LockHandle> locks) {
		Entry booking = new Entry(name, connection, locks);
		this.bookings.add(booking);
		this.uncommitted.add(booking);
	}

	int bookingCount() {
		return this.bookings.size();
	}

	void failedSince(int bookingCount) {
		namesSince(bookingCount).forEach(this.failed::add);
	}

	void confirmedSince(int bookingCount) {
		namesSince(bookingCount).filter((name) -> !this.failed.contains(name)).forEach(this.confirmed::add);
	}

	private Stream<String> namesSince(int bookingCount) {
		return this.bookings.stream().skip(bookingCount).map(Entry::name);
	}

	void knownToBeLost(LockHandle lock) {
		this.knownLosses.add(lock);
	}

	void committing(Connection connection) {
		for (Entry booking : this.uncommitted) {
			if (booking.connection == connection && !Collections.disjoint(booking.locks, this.knownLosses)) {
				this.committedAfterKnownLoss.add(booking.name);
			}
		}
		this.uncommitted.removeIf((booking) -> booking.connection == connection);
	}

	void rolledBackUnder(LockHandle lock) {
		this.bookings.stream()
			.filter((booking) -> booking.locks.contains(lock))
			.forEach((booking) -> this.reportedAsRolledBack.add(booking.name));
	}

	private record Entry(String name, Connection connection, List<LockHandle> locks) {
	}

}

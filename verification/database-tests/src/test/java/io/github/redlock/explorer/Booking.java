/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/**
 * A row that lists the bookings that its writer had read. If neither of two bookings of a
 * resource lists the other, an update was lost. Each booking has a row of its own, so the
 * database sees no conflict, and only the library can prevent that.
 * <p>
 * The rows exist in advance, and each run overwrites those that it needs. Inserts would
 * take gap locks on MySQL, and cause waits that have nothing to do with the library.
 */
@Entity(name = "booking")
class Booking {

	/** The resource of the rows that {@link Word#WRITE} writes. */
	static final String UNPROTECTED = "-";

	/** The actor and the number of its write, such as {@code A1}. */
	@Id
	String name;

	int run;

	String resource;

	/** The names of the bookings that the writer had read, separated by spaces. */
	String seen;

	Booking() {
	}

	Booking(String name, int run, String resource, String seen) {
		this.name = name;
		this.run = run;
		this.resource = resource;
		this.seen = seen;
	}

	boolean conflictsWith(Booking other) {
		boolean sameLock = this.resource.equals(other.resource) && !this.resource.equals(UNPROTECTED);
		return sameLock && !this.name.equals(other.name) && !hasSeen(other) && !other.hasSeen(this);
	}

	private boolean hasSeen(Booking other) {
		return List.of(this.seen.split(" ")).contains(other.name);
	}

	@Override
	public String toString() {
		return this.name + " saw [" + this.seen + "]";
	}

}

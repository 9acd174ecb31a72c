/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A database with the application's settings, written as in {@code mysql+snapshot+jpa}.
 * Without options, the application uses JDBC at {@code READ COMMITTED}, a pool with
 * auto-commit, and the fencing table.
 */
record Setup(Database database, Set<Option> options) {

	static Setup parse(String text) {
		String[] names = text.toUpperCase(Locale.ROOT).replace('-', '_').split("\\+");
		Set<Option> options = EnumSet.noneOf(Option.class);
		Stream.of(names).skip(1).map(Option::valueOf).forEach(options::add);
		return new Setup(Database.valueOf(names[0]), options);
	}

	boolean has(Option option) {
		return this.options.contains(option);
	}

	boolean hasSnapshots() {
		return has(Option.SNAPSHOT);
	}

	/** Return the setup whose rules apply if the program may declare a snapshot. */
	Setup asSeenBy(Program program) {
		if (!program.has(Word.SNAPSHOT_TX)) {
			return this;
		}
		Set<Option> options = EnumSet.of(Option.SNAPSHOT);
		options.addAll(this.options);
		return new Setup(this.database, options);
	}

	/**
	 * Return whether the program can run. The JPA transaction manager has no savepoints,
	 * and Connector/J 26.10.0 rejects them on a read-only connection.
	 */
	boolean supports(Program program) {
		if (this.database == Database.MYSQL && Analysis.of(program).contains(Trait.READ_ONLY_SAVEPOINT)) {
			return false;
		}
		return !has(Option.JPA) || !program.has(Word.NESTED);
	}

	@Override
	public String toString() {
		return Stream.concat(Stream.of(this.database), this.options.stream())
			.map((name) -> name.toString().toLowerCase(Locale.ROOT).replace('_', '-'))
			.collect(Collectors.joining("+"));
	}

	enum Option {

		/** Use {@code REPEATABLE READ}, or its equivalent on H2. */
		SNAPSHOT,

		/** Use the JPA transaction manager, and store the bookings as entities. */
		JPA,

		/** Disable auto-commit in the pool. */
		NO_AUTO_COMMIT,

		/** Disable the fencing table. */
		NO_TABLE

	}

}

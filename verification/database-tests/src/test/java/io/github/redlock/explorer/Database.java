/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.support.DatabaseServer;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.util.StringUtils;

/** The databases, and the differences between them that matter to the explorer. */
public enum Database {

	H2, POSTGRESQL, MYSQL, MARIADB;

	public DatabaseServer start() {
		return switch (this) {
			case H2 -> DatabaseServer.h2();
			case POSTGRESQL -> DatabaseServer.postgresql();
			case MYSQL -> DatabaseServer.mysql();
			case MARIADB -> DatabaseServer.mariadb();
		};
	}

	boolean commitsOnDdl() {
		return this != POSTGRESQL;
	}

	/**
	 * Return whether the program's schedules against a rival are repeatable. With
	 * savepoints, {@link #countRowWaits} is not reliable on H2.
	 */
	boolean canInterleave(Program program) {
		return this != H2 || !program.has(Word.NESTED);
	}

	boolean usesInnoDb() {
		return this == MYSQL || this == MARIADB;
	}

	/**
	 * Return the lowest isolation level at which a transaction has one snapshot. At
	 * {@code REPEATABLE READ}, H2 takes a separate snapshot of each table.
	 */
	Isolation snapshotIsolation() {
		return (this == H2) ? Isolation.SERIALIZABLE : Isolation.REPEATABLE_READ;
	}

	/**
	 * Return a statement with the effect of a deadlock. PostgreSQL aborts the
	 * transaction, whereas the others roll it back and accept further statements.
	 */
	String deadlock() {
		return (this == POSTGRESQL) ? "SELECT 1 / 0" : "ROLLBACK";
	}

	/**
	 * Count the transactions that wait for a row. The result must not include a wait that
	 * has just ended, or the order of moves would depend on timing. That rules out the
	 * {@code information_schema} of H2 and InnoDB, which lags behind.
	 */
	public long countRowWaits(JdbcTemplate admin, List<Thread> threads) {
		return switch (this) {
			case H2 -> threads.stream().filter(Database::waitsInsideH2).count();
			case POSTGRESQL -> admin.queryForObject(
					"SELECT COUNT(*) FROM pg_locks WHERE locktype IN ('transactionid', 'tuple') AND NOT granted",
					Long.class);
			case MYSQL, MARIADB -> StringUtils.countOccurrencesOf(
					admin.queryForMap("SHOW ENGINE INNODB STATUS").get("Status").toString(), "TRX HAS BEEN WAITING");
		};
	}

	/** H2 runs on the actor's thread, and sleeps only while it waits for a row. */
	private static boolean waitsInsideH2(Thread thread) {
		return thread.getState() == Thread.State.TIMED_WAITING && Stream.of(thread.getStackTrace())
			.anyMatch((frame) -> frame.getClassName().startsWith("org.h2.") && frame.getMethodName().equals("waitFor"));
	}

}

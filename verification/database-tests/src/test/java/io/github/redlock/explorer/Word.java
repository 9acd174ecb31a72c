/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;
import java.util.stream.Stream;

/**
 * The vocabulary of programs. {@link Actor} runs each word, and {@link Analysis} predicts
 * its effect on locks and transactions.
 */
enum Word {

	/** Read the bookings of the resource, and add one that lists what was read. */
	BOOK("book"),

	/** Query data that no lock protects, which can take the transaction's snapshot. */
	READ("read"),

	/** Write data that no lock protects, such as an audit record. */
	WRITE("write"),

	/** Run a DDL statement. */
	DDL("ddl"),

	/** Imitate a database deadlock that the application catches and ignores. */
	DEADLOCK("deadlock"),

	/** Give the turn to the other actor. */
	PAUSE("pause"),

	/** Lock a {@code Lock} that is renewed. */
	LOCK("lock"),

	/** Lock a {@code Lock} with a lease time that outlasts the run. */
	LEASE("lease"),

	/** Unlock a {@code Lock}, even if an earlier step of the same block has failed. */
	UNLOCK("unlock"),

	/** {@code Redlock.run}, or a method with only {@code @DistributedLock}. */
	RUN("run{}"),

	/** {@code Redlock.run} with the resources {@code a} and {@code b} in one call. */
	RUN_BOTH("runBoth{}"),

	/** {@code Redlock.acquire}. Each booking first calls {@code fenceTransaction()}. */
	HANDLE("handle{}"),

	/** The propagation {@code REQUIRED}. */
	TX("tx{}"),

	/**
	 * Like {@link #TX}, with a template that declares the isolation of {@code +snapshot}.
	 */
	SNAPSHOT_TX("snapshotTx{}"),

	/** The propagation {@code REQUIRED}, read-only. */
	READ_ONLY("readOnly{}"),

	/** The propagation {@code REQUIRES_NEW}. */
	NEW("new{}"),

	/** The propagation {@code NESTED}. */
	NESTED("nested{}"),

	/** The propagation {@code NOT_SUPPORTED}. */
	NONE("none{}"),

	/** A method with {@code @DistributedLock} and {@code @Transactional}. */
	LOCKED_TX("lockedTx{}"),

	/** Like {@link #LOCKED_TX}, with {@code REQUIRES_NEW}. */
	LOCKED_NEW("lockedNew{}"),

	/** Like {@link #LOCKED_TX}, with {@code NOT_SUPPORTED}. */
	LOCKED_NONE("lockedNone{}"),

	/**
	 * Like {@link #LOCKED_TX}, with a wait time. The method waits for a held lock, and
	 * its release after a fenced commit is asynchronous.
	 */
	WAITING_TX("waitingTx{}"),

	/** Catch every exception of the block, and continue. */
	TRY("try{}"),

	/** Register the block as a {@code beforeCommit} callback. */
	BEFORE_COMMIT("beforeCommit{}"),

	/** Register the block as a {@code beforeCompletion} callback. */
	BEFORE_COMPLETION("beforeCompletion{}"),

	/** Register the block as an {@code afterCommit} callback. */
	AFTER_COMMIT("afterCommit{}"),

	/**
	 * Register the block as an {@code afterCompletion} callback, which is where a default
	 * {@code @TransactionalEventListener} runs.
	 */
	AFTER_COMPLETION("afterCompletion{}");

	private final String text;

	private final boolean block;

	Word(String syntax) {
		this.text = syntax.replace("{}", "");
		this.block = syntax.endsWith("{}");
	}

	static Word parse(String text) {
		return Stream.of(values())
			.filter((word) -> word.text.equals(text))
			.findFirst()
			.orElseThrow(
					() -> new IllegalArgumentException("Unknown word '" + text + "'. Use one of " + List.of(values())));
	}

	boolean isBlock() {
		return this.block;
	}

	@Override
	public String toString() {
		return this.text;
	}

}

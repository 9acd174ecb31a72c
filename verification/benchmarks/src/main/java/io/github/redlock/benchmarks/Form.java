/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ObjIntConsumer;

/**
 * A way in which applications combine a lock with their transactions. A request has
 * {@link #ROWS} accounts to itself, unless its heading says otherwise.
 *
 * @param deposits the number of locked updates in one request
 * @param request runs one request, given the ID of its first account
 */
record Form(String heading, int deposits, ObjIntConsumer<Bank> request) {

	static final int ROWS = 1000;

	static final Form JDBC = new Form("Both annotations, JDBC", 1, (bank, first) -> bank.depositWithJdbc(any(first)));

	static final List<Form> ALL = List.of(JDBC,
			new Form("Both annotations, JDBC, one row for all", 1, (bank, first) -> bank.depositWithJdbc(0)),
			new Form("Both annotations", 1, (bank, first) -> bank.deposit(any(first))),
			new Form("Locked facade", 1, (bank, first) -> bank.depositThroughFacade(any(first))),
			new Form("`findById` and `save`", 1, (bank, first) -> bank.findAndSave(any(first))), derivedQueries(1),
			derivedQueries(10),
			new Form("Lock inside a transaction", 1,
					(bank, first) -> bank.inTransaction(() -> bank.deposit(any(first)))),
			openInView(20, false), openInView(200, false), openInView(200, true), batchInOneTransaction(100));

	static int any(int first) {
		return first + ThreadLocalRandom.current().nextInt(ROWS);
	}

	private static Form derivedQueries(int count) {
		return new Form(((count == 1) ? "A derived query" : count + " derived queries") + " and `save`", 1,
				(bank, first) -> bank.queryAndSave(any(first), count));
	}

	private static Form openInView(int count, boolean collections) {
		return new Form("Open-in-view, " + count + " entities" + (collections ? " with collections" : ""), 1,
				(bank, first) -> bank.inView(() -> {
					bank.load(first, first + count - 1, collections);
					bank.deposit(first);
				}));
	}

	private static Form batchInOneTransaction(int count) {
		return new Form("Batch of " + count + ", one transaction", count,
				(bank, first) -> bank.inTransaction(() -> depositAll(bank, first, count)));
	}

	static Form batch(int count) {
		return new Form("Batch of " + count + ", one transaction each", count,
				(bank, first) -> depositAll(bank, first, count));
	}

	private static void depositAll(Bank bank, int first, int count) {
		for (int id = first; id < first + count; id++) {
			bank.deposit(id);
		}
	}

}

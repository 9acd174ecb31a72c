/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.entities;

import java.util.List;
import java.util.Random;
import java.util.Set;

import org.springframework.beans.BeanUtils;

/**
 * A request that uses one row before its lock and under it, while a rival changes that
 * row in between.
 *
 * @param mapping the entity class
 * @param history the changes that the row has had before the request
 * @param start how the request first gets the entity
 * @param touched the attributes that the request then reads
 * @param early the attribute that an earlier call or a pending change writes
 * @param rival the changes of the rival
 * @param form how the request locks
 * @param filtered whether the request enables Hibernate's filter
 * @param query whether the locked code finds the entity with a query
 * @param locked the changes under the lock
 */
record Program(Class<?> mapping, List<String> history, Start start, List<String> touched, String early,
		List<String> rival, Form form, boolean filtered, boolean query, List<String> locked) {

	private static final Set<String> PLAIN = Set.of("amount", "price", "extra", "text");

	static Program generate(Class<?> mapping, Random random) {
		List<String> all = ((Row) BeanUtils.instantiateClass(mapping)).attributes();
		Start start = Start.values()[random.nextInt(Start.values().length)];
		Form form = Form.values()[random.nextInt(Form.values().length)];
		if (start == Start.PENDING_CHANGE && form == Form.NO_TRANSACTION) {
			form = Form.ANNOTATED;
		}
		boolean writes = start != Start.READ_ONLY && form != Form.NO_TRANSACTION;
		String early = all.get(random.nextInt(all.size()));
		// Hibernate would insert a new heir before it has disowned the former one.
		List<String> locked = some(all, random).stream()
			.filter((each) -> writes && !(each.equals("heir") && each.equals(early)))
			.toList();
		return new Program(mapping, some(all, random), start, some(all, random), early, some(all, random), form,
				random.nextBoolean(), random.nextBoolean(), locked);
	}

	private static List<String> some(List<String> all, Random random) {
		double share = random.nextDouble();
		return all.stream().filter((each) -> random.nextDouble() < share).toList();
	}

	/**
	 * Return whether the call must fail, because both sides have changed an attribute.
	 */
	boolean conflicts() {
		return this.start == Start.PENDING_CHANGE && this.rival.contains(this.early);
	}

	/**
	 * Return whether the call must succeed, because the rival has changed nothing, or
	 * only what a lock outside a transaction copies.
	 */
	boolean succeeds() {
		boolean copies = this.form != Form.INSIDE_TRANSACTION && this.form != Form.HANDLE
				&& !this.mapping.getName().equals(Mappings.Derived.class.getName());
		return this.rival.isEmpty() || (copies && !conflicts() && PLAIN.containsAll(this.rival));
	}

	/** Hibernate writes a value without {@code equals} at each flush. */
	boolean onlyReads() {
		return this.locked.isEmpty() && this.start != Start.PENDING_CHANGE
				&& !this.mapping.getName().equals(Mappings.Converted.class.getName());
	}

	enum Start {

		FIND, REFERENCE, READ_ONLY, EARLIER_LOCKED_CALL, PENDING_CHANGE

	}

	enum Form {

		ANNOTATED, CALLBACK, INSIDE_TRANSACTION, HANDLE, NO_TRANSACTION

	}

}

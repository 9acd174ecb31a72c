/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import io.github.redlock.support.requests.Word.Kind;

/**
 * The surroundings of a step, which decide whether a correct program can contain it.
 *
 * @param transaction whether a transaction is running
 * @param readOnly whether that transaction is read-only
 * @param inner whether that transaction has suspended another
 * @param loop whether the step is repeated
 */
record Scope(boolean transaction, boolean readOnly, boolean inner, boolean loop) {

	/**
	 * The only account that an inner transaction writes, and that others only read. An
	 * inner transaction would wait forever for a row that its caller has locked.
	 */
	static final int INNER_ACCOUNT = 3;

	static final Scope REQUEST = new Scope(false, false, false, false);

	boolean begins(Word word) {
		return word.requiresNew() || (word.isTransactional() && !this.transaction);
	}

	Scope inside(Word block) {
		if (begins(block)) {
			return new Scope(true, block == Word.READ_ONLY || block == Word.LOCKED_READ_ONLY, this.transaction,
					this.loop);
		}
		return new Scope(this.transaction, this.readOnly, this.inner, this.loop || block.kind == Kind.LOOP);
	}

	boolean allows(Step step) {
		return allows(step.word(), step.number()) && step.body().stream().allMatch(inside(step.word())::allows);
	}

	boolean allows(Word word, int number) {
		if (number == INNER_ACCOUNT && word.topic != Word.Topic.ACCOUNTS) {
			return false;
		}
		// A transaction writes each of these entities that it has read.
		if (this.inner && (word.topic == Word.Topic.CONVERTED || word.topic == Word.Topic.JSON)) {
			return false;
		}
		return switch (word.kind) {
			case ROOT, READ, LOCK, RIVAL -> true;
			case LOOP -> !this.loop && !this.inner;
			case TRANSACTION, LOCKED_TRANSACTION -> !(word == Word.ROLLBACK && this.transaction)
					&& !(word.requiresNew() && this.inner) && !(word == Word.HANDLE_TX && this.readOnly);
			case CHANGE, WRITE, SQL -> !this.readOnly && (word == Word.NOTE || this.inner == (number == INNER_ACCOUNT));
		};
	}

}

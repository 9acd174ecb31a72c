/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import io.github.redlock.support.requests.Word.Kind;

/**
 * Recognizes the programs that meet a documented limit on MySQL. If a lock begins inside
 * a transaction that already has a statement or another lock, its check takes that
 * transaction's snapshot. The transaction then misses what another connection commits.
 * One instance follows one transaction, or the steps outside of any.
 */
final class EarlySnapshot {

	private boolean used;

	private boolean taken;

	private EarlySnapshot(boolean used) {
		this.used = used;
	}

	/** Return whether another connection commits after a lock has taken a snapshot. */
	static boolean canAffect(Step program) {
		return new EarlySnapshot(false).visit(program, Scope.REQUEST, false);
	}

	private boolean visit(Step step, Scope scope, boolean locked) {
		Word word = step.word();
		boolean begins = scope.begins(word);
		boolean missed = this.taken && (begins || word.kind == Kind.RIVAL);
		// A handle is fenced only after its transaction has begun.
		boolean late = word.locks() && (begins ? word == Word.HANDLE_TX : scope.transaction());
		EarlySnapshot current = begins ? new EarlySnapshot(locked || (word.locks() && !late)) : this;
		current.taken |= late && current.used;
		current.used |= late || word.kind == Kind.LOOP || (!word.isBlock() && word.kind != Kind.RIVAL);
		for (int pass = (word.kind == Kind.LOOP) ? 2 : 1; pass > 0; pass--) {
			for (Step inner : step.body()) {
				missed |= current.visit(inner, scope.inside(word), locked || word.locks());
			}
		}
		return missed;
	}

}

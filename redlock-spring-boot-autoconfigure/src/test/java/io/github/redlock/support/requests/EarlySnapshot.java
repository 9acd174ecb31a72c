/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import io.github.redlock.support.requests.Word.Kind;

/**
 * Recognizes the programs that meet a documented limit on MySQL. If a lock begins inside
 * a transaction that already has a statement or another lock, its check is deferred. The
 * library still takes that transaction's snapshot if it is then suspended, or uses an
 * entity from before the lock. The transaction then misses what another connection
 * commits. One instance follows one transaction, or the steps outside of any.
 */
final class EarlySnapshot {

	private boolean used;

	/** Whether the session can have an entity. */
	private boolean loaded;

	private boolean deferred;

	private boolean taken;

	private EarlySnapshot(boolean used, boolean loaded) {
		this.used = used;
		this.loaded = loaded;
	}

	/** Return whether another connection commits after a lock has taken a snapshot. */
	static boolean canAffect(Step program) {
		return new EarlySnapshot(false, false).visit(program, Scope.REQUEST, false);
	}

	private boolean visit(Step step, Scope scope, boolean locked) {
		Word word = step.word();
		boolean begins = scope.begins(word);
		this.taken |= this.deferred && begins;
		boolean missed = this.taken && (begins || word.kind == Kind.RIVAL);
		// A handle is fenced only after its transaction has begun.
		boolean late = word.locks() && (begins ? word == Word.HANDLE_TX : scope.transaction());
		EarlySnapshot current = begins ? new EarlySnapshot(locked || (word.locks() && !late), this.loaded) : this;
		current.deferred |= late && current.used;
		current.taken |= late && current.used && current.loaded;
		current.loaded |= word.kind == Kind.LOOP
				|| (!word.isBlock() && word.kind != Kind.RIVAL && word.kind != Kind.SQL);
		current.used |= late || word.kind == Kind.LOOP || (!word.isBlock() && word.kind != Kind.RIVAL);
		for (int pass = (word.kind == Kind.LOOP) ? 2 : 1; pass > 0; pass--) {
			for (Step inner : step.body()) {
				missed |= current.visit(inner, scope.inside(word), locked || word.locks());
			}
		}
		this.loaded |= current.loaded;
		return missed;
	}

}

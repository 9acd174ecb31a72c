/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Runs a block in the phase of a transaction that its word names.
 *
 * @param afterRollback called if the transaction has been rolled back
 */
record Callback(Word phase, Runnable body, Runnable afterRollback) implements TransactionSynchronization {

	@Override
	public void beforeCommit(boolean readOnly) {
		runIn(Word.BEFORE_COMMIT);
	}

	@Override
	public void beforeCompletion() {
		runIn(Word.BEFORE_COMPLETION);
	}

	@Override
	public void afterCommit() {
		runIn(Word.AFTER_COMMIT);
	}

	@Override
	public void afterCompletion(int status) {
		if (status == STATUS_ROLLED_BACK) {
			this.afterRollback.run();
		}
		runIn(Word.AFTER_COMPLETION);
	}

	private void runIn(Word current) {
		if (current == this.phase) {
			this.body.run();
		}
	}

}

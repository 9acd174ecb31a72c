/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests correct listeners whose locked methods join the completed transaction. Spring
 * only logs a listener's exception, so rejecting them would drop their work.
 */
class AfterCommitIT extends AbstractFencingContract implements OnDatabase.H2 {

	private static Runnable publish(Runnable listener) {
		return () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCompletion(int status) {
				listener.run();
			}

		});
	}

	@Test
	void listenerWritesUnderLockOfItsPublisher() {
		LogCapture.during(() -> stock().locked(publish(() -> stock().locked(stock()::sell))));
		assertThat(sold()).isOne();
	}

	@Test
	void lockedMethodWritesOnlyInNewTransaction() {
		LogCapture.during(
				() -> stock().transaction(publish(() -> stock().locked(() -> stock().newTransaction(stock()::sell)))));
		assertThat(sold()).isOne();
	}

	@Test
	void lockedMethodOnlyReads() {
		AtomicLong sold = new AtomicLong(-1);
		LogCapture.during(() -> stock().transaction(publish(() -> stock().locked(() -> sold.set(stock().read())))));
		assertThat(sold).hasValue(0);
	}

}

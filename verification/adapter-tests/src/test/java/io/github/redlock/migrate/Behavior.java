/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What an application can observe of one way to lock.
 *
 * @param exclusive whether another thread is rejected while the lock is held
 * @param reentrant whether a nested call runs
 * @param keptByTransaction whether another thread is rejected between the end of a call
 * and the end of its transaction
 */
record Behavior(boolean exclusive, boolean reentrant, boolean keptByTransaction) {

	/**
	 * Observe a call that runs the given work under a lock, and returns whether it did.
	 */
	static Behavior of(Predicate<Runnable> call) {
		BooleanSupplier rejectsOther = () -> !elsewhere(() -> call.test(Thread::yield));
		return new Behavior(during(call, rejectsOther), during(call, () -> call.test(Thread::yield)),
				new TransactionTemplate(new ResourcelessTransactionManager())
					.execute((status) -> call.test(Thread::yield) && rejectsOther.getAsBoolean()));
	}

	/** Evaluate a condition while the given call holds its lock. */
	static boolean during(Predicate<Runnable> call, BooleanSupplier condition) {
		AtomicBoolean result = new AtomicBoolean();
		assertThat(call.test(() -> result.set(condition.getAsBoolean()))).as("lock acquired").isTrue();
		return result.get();
	}

	/** Evaluate a condition on a new thread. */
	static boolean elsewhere(BooleanSupplier condition) {
		return CompletableFuture.supplyAsync(condition::getAsBoolean, (task) -> new Thread(task).start()).join();
	}

	Behavior kept() {
		return new Behavior(this.exclusive, this.reentrant, true);
	}

}

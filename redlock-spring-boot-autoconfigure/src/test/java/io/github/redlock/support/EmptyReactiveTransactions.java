/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import reactor.core.publisher.Mono;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

/** A reactive transaction manager that has no database. */
public class EmptyReactiveTransactions extends AbstractReactiveTransactionManager {

	private static final long serialVersionUID = 1L;

	@Override
	protected Object doGetTransaction(TransactionSynchronizationManager manager) {
		return manager.isActualTransactionActive();
	}

	@Override
	protected boolean isExistingTransaction(Object transaction) {
		return (Boolean) transaction;
	}

	@Override
	protected Mono<Object> doSuspend(TransactionSynchronizationManager manager, Object transaction) {
		return Mono.just(transaction);
	}

	@Override
	protected Mono<Void> doResume(TransactionSynchronizationManager manager, Object transaction, Object suspended) {
		return Mono.empty();
	}

	@Override
	protected Mono<Void> doBegin(TransactionSynchronizationManager manager, Object transaction,
			TransactionDefinition definition) {
		return Mono.empty();
	}

	@Override
	protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
		return Mono.empty();
	}

	@Override
	protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
		return Mono.empty();
	}

}

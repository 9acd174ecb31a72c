/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.CurrentLock;

import org.springframework.context.ApplicationContext;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Stops a scenario before one of its locked transactions. The page shows periodic
 * snapshots, so a test on a slow machine could otherwise miss a running scenario.
 */
final class TransactionGate implements TransactionExecutionListener {

	private String resource;

	private int remaining;

	void install(ApplicationContext instance) {
		ConfigurableTransactionManager manager = instance.getBean(ConfigurableTransactionManager.class);
		// Use a copy, because running transactions iterate over the listeners.
		List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
		listeners.add(this);
		manager.setTransactionExecutionListeners(listeners);
	}

	/**
	 * Let a number of transactions begin for the shows with a name prefix, and block the
	 * later ones.
	 */
	synchronized void closeAfter(int transactions, String show) {
		this.resource = "show:" + show;
		this.remaining = transactions;
	}

	synchronized void open() {
		this.resource = null;
		notifyAll();
	}

	@Override
	public synchronized void beforeBegin(TransactionExecution transaction) {
		try {
			while (holdsResource() && this.remaining-- <= 0) {
				wait();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private boolean holdsResource() {
		return this.resource != null
				&& CurrentLock.find().filter((lock) -> lock.resources().get(0).startsWith(this.resource)).isPresent();
	}

}

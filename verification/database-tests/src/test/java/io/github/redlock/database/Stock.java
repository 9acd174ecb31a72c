/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.CompletableFuture;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.annotation.ScheduledLock;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs test code under various locks and transactions. */
class Stock {

	private final JdbcTemplate jdbc;

	Stock(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	public long read() {
		return this.jdbc.queryForObject("SELECT sold FROM item WHERE id = 1", Long.class);
	}

	public void write(long sold) {
		this.jdbc.update("UPDATE item SET sold = ? WHERE id = 1", sold);
	}

	/** Count a sale in a way that loses updates without mutual exclusion. */
	public void sell() {
		write(read() + 1);
	}

	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public void audit(String message) {
		this.jdbc.update("INSERT INTO audit VALUES (?)", message);
	}

	@Transactional
	public void transaction(Runnable body) {
		body.run();
	}

	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public void newTransaction(Runnable body) {
		body.run();
	}

	@DistributedLock("item")
	@Transactional
	public void locked(Runnable body) {
		body.run();
	}

	@DistributedLock(key = "item", waitTime = 0)
	@Transactional
	public void lockedWithoutWaiting(Runnable body) {
		body.run();
	}

	@DistributedLock("item")
	@Transactional
	public CompletableFuture<Void> lockedUntil(Runnable body, CompletableFuture<Void> result) {
		body.run();
		return result;
	}

	@DistributedLock("item")
	@DistributedLock(key = "report", fenced = false)
	@Transactional
	public void partlyFenced(Runnable body) {
		body.run();
	}

	@DistributedLock("item")
	public void lockedWithoutTransaction(Runnable body) {
		body.run();
	}

	@DistributedLock("item")
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public void lockedInNewTransaction(Runnable body) {
		body.run();
	}

	@DistributedLock(key = "item", fenced = false)
	@Transactional
	public void exempt(Runnable body) {
		body.run();
	}

	@DistributedLock(key = "item", onLost = LockLossPolicy.LOG)
	@Transactional
	public void tolerant(Runnable body) {
		body.run();
	}

	@ScheduledLock(name = "item", holdAtLeast = "0s")
	public void job(Runnable body) {
		body.run();
	}

	@DistributedLock(key = "item", onLost = LockLossPolicy.INTERRUPT)
	public void interruptibleWithoutTransaction(Runnable body) {
		body.run();
	}

	@DistributedLock("item")
	@Transactional(readOnly = true)
	public void readOnly(Runnable body) {
		body.run();
	}

}

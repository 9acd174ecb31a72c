/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.support.requests.Shop.Ticket;
import io.github.redlock.support.requests.Word.Kind;
import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One run of a program. This class runs the blocks, and {@link Work} the other words. */
final class Request {

	private final List<String> reads = new ArrayList<>();

	private final Set<String> held = new HashSet<>();

	private final Application application;

	private final Mode mode;

	private Work work;

	private @Nullable EntityManager view;

	private int sequence = 10;

	private int handles;

	/** The position in the current loop, which gives each element its own lock. */
	private int position;

	private Request(Application application, Mode mode) {
		this.application = application;
		this.mode = mode;
		this.work = newWork();
	}

	static Result run(Step program, Application application, Mode mode) {
		Request request = new Request(application, mode);
		RuntimeException failure = null;
		Ticket.LOADS.remove();
		Shop.WRITES.remove();
		try {
			request.run(program, Scope.REQUEST);
		}
		catch (RuntimeException ex) {
			failure = ex;
		}
		return new Result(request.reads, Shop.WRITES.get(), application.tables.reset(), failure);
	}

	private Work newWork() {
		return new Work(this.application, () -> this.sequence++);
	}

	private void run(Step step, Scope scope) {
		Word word = step.word();
		Runnable body = () -> runBody(step, scope);
		if (word == Word.VIEW) {
			openView(body);
		}
		else if (word.kind == Kind.LOOP) {
			Collection<?> elements = withSession(word, scope, () -> this.work.elements(word, step.number()));
			for (Object element : elements) {
				this.work.visit(element);
				this.position++;
				body.run();
			}
			this.position = 0;
		}
		else if (word.locks()) {
			String key = step.number() + "-" + this.position;
			switch (this.mode) {
				case PLAIN -> transaction(word, body);
				case REFRESHED -> refreshInsteadOfLock(word, key, scope, body);
				case LOCKED -> lock(word, key, body);
			}
		}
		else if (word.isBlock()) {
			transaction(word, body);
		}
		else {
			Object value = withSession(word, scope, () -> this.work.read(word, step.number()));
			if (value != null) {
				this.reads.add(step + ": " + value);
			}
		}
	}

	private void runBody(Step block, Scope scope) {
		Work caller = this.work;
		if (block.word().requiresNew() && scope.transaction()) {
			// The caller's entities belong to the suspended session.
			this.work = newWork();
		}
		block.body().forEach((step) -> run(step, scope.inside(block.word())));
		this.work = caller;
	}

	private void openView(Runnable body) {
		try (EntityManager entities = this.application.factory.createEntityManager()) {
			this.view = entities;
			TransactionSynchronizationManager.bindResource(this.application.factory, new EntityManagerHolder(entities));
			body.run();
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this.application.factory);
		}
	}

	private <T extends @Nullable Object> T withSession(Word word, Scope scope, Supplier<T> action) {
		boolean needsTransaction = word.kind == Kind.WRITE
				|| (this.view == null && word.kind != Kind.SQL && word.kind != Kind.RIVAL);
		return (needsTransaction && !scope.transaction())
				? new TransactionTemplate(this.application.transactions).execute((status) -> action.get())
				: action.get();
	}

	/** Run a block without its lock. */
	private void transaction(Word word, Runnable body) {
		if (!word.isTransactional()) {
			body.run();
			return;
		}
		TransactionTemplate template = new TransactionTemplate(this.application.transactions);
		template.setReadOnly(word == Word.READ_ONLY || word == Word.LOCKED_READ_ONLY);
		if (word.requiresNew()) {
			template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		}
		template.executeWithoutResult((status) -> {
			body.run();
			if (word == Word.ROLLBACK) {
				status.setRollbackOnly();
			}
		});
	}

	private void refreshInsteadOfLock(Word word, String key, Scope scope, Runnable body) {
		String resource = (word == Word.RUN_BOTH) ? "both:" + key : key;
		// A handle reaches the session only inside its transaction, and a reentrant call
		// begins no lock.
		boolean begins = word != Word.HANDLE_TX && this.held.add(resource);
		if (begins && this.view != null && !scope.transaction()) {
			int loads = Ticket.LOADS.get();
			Refresh.copyCommittedValues(this.view);
			Ticket.LOADS.set(loads);
		}
		transaction(word, body);
		if (begins) {
			this.held.remove(resource);
		}
	}

	private void lock(Word word, String key, Runnable body) {
		String resource = Application.LOCK + ":" + key;
		switch (word) {
			case LOCKED -> this.application.service.locked(key, body);
			case LOCKED_TX -> this.application.service.lockedTx(key, body);
			case LOCKED_READ_ONLY -> this.application.service.lockedReadOnly(key, body);
			case LOCKED_NEW -> this.application.service.lockedNew(key, body);
			case RUN -> this.application.redlock.run(resource, (lock) -> body.run());
			case RUN_BOTH -> this.application.redlock.run(List.of("from:" + key, "to:" + key), LockOptions.defaults(),
					(lock) -> body.run());
			case LOCK -> {
				Lock lock = this.application.redlock.getLock(resource);
				lock.lock();
				try {
					body.run();
				}
				finally {
					lock.unlock();
				}
			}
			case HANDLE_TX -> {
				// A handle is not reentrant, so it gets a resource of its own.
				try (LockHandle handle = this.application.redlock.acquire("handle:" + this.handles++)) {
					transaction(word, () -> {
						handle.fenceTransaction();
						body.run();
					});
				}
			}
			default -> throw new AssertionError("'" + word + "' is not implemented");
		}
	}

	enum Mode {

		/** Omit the locks. */
		PLAIN,

		/** Omit the locks, and apply the {@link Refresh} in their place. */
		REFRESHED,

		LOCKED

	}

	/**
	 * What a run has done.
	 *
	 * @param reads the values that it has read, in order
	 * @param writes the inserts and updates that its callbacks have seen, in order
	 * @param rows the tables that it has changed
	 * @param failure the exception that has ended it
	 */
	record Result(List<String> reads, List<String> writes, List<String> rows, @Nullable RuntimeException failure) {

		List<String> lines() {
			List<String> lines = new ArrayList<>(this.reads);
			if (this.failure != null) {
				lines.add("throws " + this.failure);
			}
			if (!this.writes.isEmpty()) {
				lines.add("callbacks: " + this.writes);
			}
			lines.addAll(this.rows);
			return lines;
		}

	}

}

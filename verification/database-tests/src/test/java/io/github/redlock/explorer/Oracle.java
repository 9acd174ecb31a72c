/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.github.redlock.explorer.Run.Event;
import io.github.redlock.support.DatabaseServer;

import org.springframework.util.ConcurrentLruCache;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs scenarios and judges them. What a program should store is known from its
 * <em>reference run</em>, in which it runs alone and without its locks.
 */
final class Oracle implements AutoCloseable {

	/** The request that follows each run, to reveal state that remains on the thread. */
	private static final Scenario NEXT_REQUEST = Scenario.parse("lockedTx{}");

	/** The same request on both threads, which follows a run with a rival. */
	private static final Scenario NEXT_REQUESTS = Scenario.parse("lockedTx{} ; lockedTx{} ; NONE");

	private static final int CACHED_REFERENCES = 100;

	final Setup setup;

	private final DatabaseServer database;

	private final ConcurrentLruCache<Program, Run> references = new ConcurrentLruCache<>(CACHED_REFERENCES,
			this::runWithoutLocks);

	/** The course of each next request on threads that have not been used before. */
	private final Map<Scenario, String> cleanRequests;

	private World world;

	private int runs;

	Oracle(Setup setup, DatabaseServer database) {
		this.setup = setup;
		this.database = database;
		this.world = new World(setup, database);
		this.cleanRequests = Map.of(NEXT_REQUEST, execute(NEXT_REQUEST, true).describe(), NEXT_REQUESTS,
				execute(NEXT_REQUESTS, true).describe());
	}

	/**
	 * Return whether the program works without locks and rivals. If it does not, the
	 * library is not to blame. For example, a transaction with a snapshot overlooks the
	 * booking of its own inner transaction.
	 */
	boolean isCorrect(Program program) {
		Run reference = this.references.get(program);
		return reference.own.journal.errors.isEmpty() && !reference.hasLostUpdate();
	}

	/**
	 * Fail if a generated program throws an exception without locks. The library also
	 * observes such transactions, so skipping the program would hide its fault. Two words
	 * can fail by themselves: an ignored deadlock aborts a transaction on PostgreSQL, and
	 * a DDL statement discards its savepoints on MySQL and MariaDB.
	 */
	void verifyNoErrorWithoutLocks(Program program) {
		if (!program.has(Word.DEADLOCK) && !program.has(Word.DDL)) {
			assertThat(this.references.get(program).own.journal.errors)
				.as("errors of '%s' without its locks on %s", program, this.setup)
				.isEmpty();
		}
	}

	Verdict judge(Scenario scenario) {
		this.runs++;
		Run run = execute(scenario, true);
		Verdict verdict = new Verdict(run);
		checkLeftovers(verdict);
		checkSafety(run, verdict);
		checkErrorsAndWaits(run, verdict);
		if (scenario.isAlone() && run.own.journal.errors.isEmpty()) {
			Run reference = this.references.get(scenario.program());
			verdict.addIf(!run.stored().toString().equals(reference.stored().toString()), Fault.CHANGED_RESULT);
			verdict.addIf(run.own.has(Trait.LOCK_FROM_SUSPENSION) && !this.setup.has(Setup.Option.NO_TABLE),
					Fault.MISSING_REFUSAL);
		}
		return verdict;
	}

	private void checkSafety(Run run, Verdict verdict) {
		verdict.addIf(run.hasLostUpdate(), Fault.LOST_UPDATE);
		for (Actor actor : run.actors()) {
			List<String> stored = run.storedBy(actor);
			Journal journal = actor.journal;
			verdict.addIf(!stored.containsAll(journal.confirmed), Fault.CONFIRMED_BUT_NOT_STORED);
			verdict.addIf(journal.errors.isEmpty() && !stored.equals(expectedBookings(actor)),
					Fault.CONFIRMED_BUT_NOT_STORED);
			verdict.addIf(!Collections.disjoint(stored, journal.reportedAsRolledBack), Fault.STORED_DESPITE_ROLLBACK);
			verdict.addIf(!Collections.disjoint(stored, journal.committedAfterKnownLoss),
					Fault.COMMIT_AFTER_KNOWN_LOSS);
		}
	}

	private List<String> expectedBookings(Actor actor) {
		Run reference = this.references.get(actor.program);
		return reference.storedBy(reference.own)
			.stream()
			.map((name) -> name.replace(reference.own.name, actor.name))
			.toList();
	}

	private static void checkErrorsAndWaits(Run run, Verdict verdict) {
		if (run.has(Event.WAIT_FOR_LOCK)) {
			verdict.costs().add(Cost.WAIT_FOR_LOCK);
		}
		if (run.has(Event.WAIT_FOR_ROW) || run.has(Event.DEADLOCK)) {
			verdict.add(Cost.ofWaitForRow(run), Fault.UNEXPECTED_WAIT);
		}
		// After a deadlock, the errors result from the explorer's own intervention.
		if (!run.has(Event.DEADLOCK)) {
			for (Actor actor : run.actors()) {
				actor.journal.errors
					.forEach((error) -> verdict.add(Cost.ofError(error, actor, run), Fault.UNEXPECTED_ERROR));
			}
		}
	}

	private void checkLeftovers(Verdict verdict) {
		verdict.addIf(this.world.hasLock(), Fault.LOCK_LEFT);
		verdict.addIf(this.world.usesConnection(), Fault.CONNECTION_LEFT);
		Scenario next = verdict.run().scenario.isAlone() ? NEXT_REQUEST : NEXT_REQUESTS;
		verdict.addIf(
				verdict.faults().isEmpty() && !execute(next, true).describe().equals(this.cleanRequests.get(next)),
				Fault.THREAD_STATE_LEFT);
		if (!verdict.faults().isEmpty()) {
			replaceWorld();
		}
	}

	/** Anything that stays behind would distort later runs, so they get a new world. */
	private void replaceWorld() {
		this.world.close();
		this.world = new World(this.setup, this.database);
	}

	private Run execute(Scenario scenario, boolean usesLocks) {
		try {
			return new Run(this.world, scenario, usesLocks).execute();
		}
		catch (RuntimeException ex) {
			// A stuck actor still occupies its thread, and would block all later runs.
			replaceWorld();
			throw ex;
		}
	}

	private Run runWithoutLocks(Program program) {
		Run run = execute(Scenario.alone(program), false);
		if (this.world.usesConnection()) {
			// An incorrect program can make Spring itself leak a connection.
			replaceWorld();
		}
		return run;
	}

	/** Return the number of judged runs, which excludes reference runs. */
	int runs() {
		return this.runs;
	}

	@Override
	public void close() {
		this.world.close();
	}

}

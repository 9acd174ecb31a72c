/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.EventLog.Level;
import io.github.redlock.sample.demo.ScenarioProgress.StepState;

import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Demonstrates the fencing table step by step. Redis loses the lock of client A, and
 * client B acquires the lock. Client A still considers its lock valid, so only the
 * database can reject its transaction.
 */
@Component
@ConditionalOnDemo
class FencingScenario {

	static final String SHOW = "premiere";

	private static final String RESOURCE = "show:" + SHOW;

	private static final String SCENARIO_RESOURCE = "demo:fencing";

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final int STEP_DELAY_MILLIS = 700;

	/** If both clients sold one seat, they would write the same value. */
	private static final int SEATS_OF_CLIENT_B = 10;

	private static final LockOptions NO_RENEWAL = LockOptions.builder()
		.ttl(TTL)
		.waitTime(TIMEOUT)
		.failFastAfter(Duration.ofSeconds(5))
		.autoExtend(false)
		.build();

	/** The short wait covers a run that has finished, but has yet to release its lock. */
	private static final LockOptions ONE_RUN_AT_A_TIME = LockOptions.builder()
		.ttl(Duration.ofSeconds(6))
		.waitTime(Duration.ofSeconds(1))
		.autoExtend(true)
		.build();

	private static final List<String> STEPS = List.of("Client A acquires the lock", "Client A reads the inventory",
			"Client A pauses", "Redis loses the lock",
			"Client B acquires the lock and sells " + SEATS_OF_CLIENT_B + " seats",
			"Client A resumes and attempts to write", "The fencing table rejects the transaction");

	static final ScenarioProgress NOT_STARTED = ScenarioProgress.pending(STEPS);

	private final Redlock redlock;

	private final ShowRepository shows;

	private final DemoRepository repository;

	private final TransactionTemplate transaction;

	private final DemoExecutor executor;

	private final LocalInstance instance;

	private final EventLog log;

	FencingScenario(Redlock redlock, ShowRepository shows, DemoRepository repository, TransactionTemplate transaction,
			DemoExecutor executor, LocalInstance instance, EventLog log) {
		this.redlock = redlock;
		this.shows = shows;
		this.repository = repository;
		this.transaction = transaction;
		this.executor = executor;
		this.instance = instance;
		this.log = log;
	}

	/**
	 * Start the scenario in the background.
	 * @throws DemoConflictException if the scenario did not start
	 */
	void start() {
		try {
			LockHandle lock = this.redlock.acquire(SCENARIO_RESOURCE, ONE_RUN_AT_A_TIME);
			this.executor.run("client-a", () -> run(lock));
		}
		catch (LockContentionException ex) {
			throw refuse(new Refusal("another caller held the lock " + SCENARIO_RESOURCE + ".",
					"Try again when it is free."));
		}
		catch (NoQuorumException ex) {
			throw refuse(Refusal.noQuorum(this.redlock.status()));
		}
	}

	/**
	 * Store the reason alongside the previous result, unless a scenario is running.
	 */
	private DemoConflictException refuse(Refusal refusal) {
		ScenarioProgress previous = this.repository.findFencingProgress(this.instance.id()).orElse(NOT_STARTED);
		if (previous.running()) {
			return new DemoConflictException("The fencing scenario is already running. Wait for it to finish.");
		}
		String prefix = "The scenario did not start: ";
		this.repository.saveFencingProgress(this.instance.id(), previous.withRefusal(prefix + refusal.reason()));
		return new DemoConflictException(prefix + refusal.withAdvice());
	}

	private void run(LockHandle scenarioLock) {
		try {
			complete(new FencingRun(this.repository, this.instance.id(), NOT_STARTED.start()));
		}
		finally {
			scenarioLock.release();
		}
	}

	private void complete(FencingRun run) {
		try {
			runSteps(run);
			run.update(ScenarioProgress::finish);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (RuntimeException ex) {
			// A stop interrupts the acquisition. The other instances report the stop.
			if (!this.executor.isStopped()) {
				run.fail("Scenario failed: " + ((ex instanceof NoQuorumException)
						? Refusal.noQuorum(this.redlock.status()).reason() : ex.getMessage()));
			}
		}
	}

	private void runSteps(FencingRun run) throws InterruptedException {
		startAcquisitionStep(run, 0);
		LockHandle lock = this.redlock.acquire(RESOURCE, NO_RENEWAL);
		try {
			this.repository.reset(SHOW);
			completeStep(run, 0, "The lock has fencing token " + lock.fencingToken() + ".");
			startStep(run, 1);
			int available = this.shows.find(SHOW).available();
			completeStep(run, 1, "Client A reads " + available + " available seats.");
			startStep(run, 2);
			completeStep(run, 2, "This simulates a slow remote call.");
			startStep(run, 3);
			this.redlock.forceRelease(RESOURCE);
			completeStep(run, 3, "The keys disappear, as in a failover. Client A is not notified.");
			startAcquisitionStep(run, 4);
			completeStep(run, 4, sellAsClientB());
			startStep(run, 5);
			completeStep(run, 5,
					"Client A considers its lock " + (lock.isValid() ? "valid" : "lost")
							+ " and tries to sell one seat by setting the available seats to " + (available - 1)
							+ ". That would put the " + SEATS_OF_CLIENT_B + " seats that client B sold on sale again.");
			startStep(run, 6);
			attemptStaleWrite(run, lock, available - 1);
		}
		finally {
			lock.release();
		}
	}

	private void attemptStaleWrite(FencingRun run, LockHandle lock, int available) {
		try {
			this.transaction.executeWithoutResult((status) -> {
				// Callbacks and annotated methods make this call automatically.
				lock.fenceTransaction();
				this.shows.setAvailable(SHOW, available);
				this.shows.addTicket(SHOW, SEATS_OF_CLIENT_B + 1, "client A");
			});
			run.update((current) -> current.fail("The database unexpectedly accepted the stale write."));
			this.log.add(Level.ERROR, "The database unexpectedly accepted the stale write from client A");
		}
		catch (LockLostException ex) {
			String text = compareInventories(available) + " Client A receives this error: " + firstSentence(ex) + ".";
			run.update((current) -> current.withStep(STEPS.size() - 1, text, StepState.REJECTED));
			this.log.add(Level.SUCCESS, "Rejected stale write from client A, token " + lock.fencingToken());
		}
	}

	/**
	 * Return the part of a message that says what happened. The rest advises operators.
	 */
	private static String firstSentence(LockLostException ex) {
		return String.valueOf(ex.getMessage()).split("\\. ", 2)[0];
	}

	private String compareInventories(int staleAvailable) {
		Show show = this.shows.find(SHOW);
		int staleSold = show.sold() + 1;
		return "The inventory is consistent: " + show.sold() + " sold, " + show.available()
				+ " available. Without fencing, it would be " + staleSold + " sold, " + staleAvailable
				+ " available, so the shop could sell " + (staleSold + staleAvailable) + " tickets for "
				+ show.capacity() + " seats.";
	}

	private String sellAsClientB() {
		return this.redlock.using(RESOURCE, NO_RENEWAL, (lock) -> {
			this.transaction.executeWithoutResult((status) -> {
				this.shows.setAvailable(SHOW, this.shows.find(SHOW).available() - SEATS_OF_CLIENT_B);
				for (int seat = 1; seat <= SEATS_OF_CLIENT_B; seat++) {
					this.shows.addTicket(SHOW, seat, "client B");
				}
			});
			return "Client B sets the available seats to " + this.shows.find(SHOW).available()
					+ ". Its transaction stores the higher token " + lock.fencingToken()
					+ " in the fencing table and commits.";
		});
	}

	private void startAcquisitionStep(FencingRun run, int step) {
		String text = this.redlock.inspect(RESOURCE)
			.map((held) -> "Waiting up to " + TIMEOUT.toSeconds() + " seconds, because " + RESOURCE + " is held by "
					+ String.join(", ", held.owners()) + ".")
			.orElse("");
		run.update((current) -> current.withStep(step, text, StepState.RUNNING));
	}

	private void startStep(FencingRun run, int step) {
		run.update((current) -> current.withStep(step, "", StepState.RUNNING));
	}

	/**
	 * Publish the result of a step and pause so that the user can read it.
	 */
	private void completeStep(FencingRun run, int step, String text) throws InterruptedException {
		run.update((current) -> current.withStep(step, text, StepState.RUNNING));
		Thread.sleep(STEP_DELAY_MILLIS);
		run.update((current) -> current.withStep(step, text, StepState.DONE));
	}

}

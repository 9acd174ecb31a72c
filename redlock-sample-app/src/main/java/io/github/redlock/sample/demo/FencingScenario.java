/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.EventLog.Level;
import io.github.redlock.sample.demo.ScenarioProgress.StepState;

import org.springframework.dao.DataAccessException;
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

	private static final LockOptions NO_RENEWAL = LockOptions.builder()
		.ttl(TTL)
		.waitTime(TIMEOUT)
		.autoExtend(false)
		.build();

	private static final List<String> STEPS = List.of("Client A acquires the lock", "Client A reads the inventory",
			"Client A pauses", "Redis loses the lock", "Client B acquires the lock and sells a seat",
			"Client A resumes and attempts to write", "The fencing table rejects the transaction");

	private final Redlock redlock;

	private final ScenarioGuard guard;

	private final ShowRepository shows;

	private final DemoRepository repository;

	private final TransactionTemplate transaction;

	private final DemoExecutor executor;

	private final EventLog log;

	private final Clock clock = Clock.systemUTC();

	private volatile ScenarioProgress progress = ScenarioProgress.pending(STEPS);

	FencingScenario(Redlock redlock, ScenarioGuard guard, ShowRepository shows, DemoRepository repository,
			TransactionTemplate transaction, DemoExecutor executor, EventLog log) {
		this.redlock = redlock;
		this.guard = guard;
		this.shows = shows;
		this.repository = repository;
		this.transaction = transaction;
		this.executor = executor;
		this.log = log;
	}

	ScenarioProgress progress() {
		return this.progress;
	}

	/**
	 * Start the scenario in the background.
	 * @throws DemoConflictException if the scenario is already running on any instance
	 */
	void start() {
		LockHandle lock = this.guard.acquire(SCENARIO_RESOURCE,
				"The fencing scenario is already running. Wait for it to finish.");
		this.progress = ScenarioProgress.pending(STEPS).start(this.clock.millis());
		this.executor.run("client-a", () -> run(lock));
	}

	private void run(LockHandle scenarioLock) {
		try (scenarioLock) {
			this.redlock.run(RESOURCE, TTL, (lock) -> this.repository.reset(SHOW));
			runSteps();
			update(ScenarioProgress::finish);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			update((current) -> current.fail("Interrupted by application shutdown."));
		}
		catch (RedlockException | DataAccessException ex) {
			update((current) -> current.fail("Scenario failed: " + ex.getMessage()));
		}
	}

	private void runSteps() throws InterruptedException {
		startStep(0);
		LockHandle lock = this.redlock.acquire(RESOURCE, NO_RENEWAL);
		try {
			completeStep(0, "The lock has fencing token " + lock.fencingToken() + ".");
			startStep(1);
			int available = this.shows.find(SHOW).available();
			completeStep(1, "Client A reads " + available + " available seats.");
			startStep(2);
			completeStep(2, "This simulates a slow remote call.");
			startStep(3);
			this.redlock.forceRelease(RESOURCE);
			completeStep(3, "The keys disappear, as in a failover. Client A is not notified.");
			startStep(4);
			completeStep(4, sellAsClientB());
			startStep(5);
			completeStep(5,
					"Client A considers its lock " + (lock.isValid() ? "valid" : "lost")
							+ " and tries to set the available seats to " + (available - 1)
							+ ", which would overwrite the update from client B.");
			startStep(6);
			attemptStaleWrite(lock, available - 1);
		}
		finally {
			lock.release();
		}
	}

	private void attemptStaleWrite(LockHandle lock, int available) {
		try {
			this.transaction.executeWithoutResult((status) -> {
				// Callbacks and annotated methods make this call automatically.
				lock.fenceTransaction();
				this.shows.setAvailable(SHOW, available);
			});
			update((current) -> current.fail("The database unexpectedly accepted the stale write."));
			this.log.add(Level.ERROR, "The database unexpectedly accepted the stale write from client A");
		}
		catch (LockLostException ex) {
			Show show = this.shows.find(SHOW);
			update((current) -> current.withStep(STEPS.size() - 1, ex.getMessage() + ". The inventory is consistent: "
					+ show.sold() + " sold, " + show.available() + " available.", StepState.REJECTED));
			this.log.add(Level.SUCCESS, "Rejected stale write from client A, token " + lock.fencingToken());
		}
	}

	private String sellAsClientB() {
		return this.redlock.using(RESOURCE, NO_RENEWAL, (lock) -> {
			this.transaction.executeWithoutResult((status) -> {
				this.shows.setAvailable(SHOW, this.shows.find(SHOW).available() - 1);
				this.shows.addTicket(SHOW, 1, "client B");
			});
			return "The transaction of client B stores the higher token " + lock.fencingToken()
					+ " in the fencing table and commits.";
		});
	}

	private void startStep(int step) {
		update((current) -> current.withStep(step, "", StepState.RUNNING));
	}

	/**
	 * Publish the result of a step and pause so that the user can read it.
	 */
	private void completeStep(int step, String text) throws InterruptedException {
		update((current) -> current.withStep(step, text, StepState.RUNNING));
		Thread.sleep(STEP_DELAY_MILLIS);
		update((current) -> current.withStep(step, text, StepState.DONE));
	}

	/**
	 * Update the progress of the scenario. No synchronization is needed because only the
	 * thread that runs the scenario calls this method.
	 */
	private void update(UnaryOperator<ScenarioProgress> operation) {
		this.progress = operation.apply(this.progress);
	}

}

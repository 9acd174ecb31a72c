package io.github.redlock.sample.demo;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

import io.github.redlock.LockHandle;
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
 * Demonstrates step by step why fencing tokens are needed. Client A pauses for longer
 * than the TTL of its lock, client B acquires the lock, and the database then rejects the
 * stale write from client A.
 */
@Component
@ConditionalOnDemo
class FencingScenario {

	static final String SHOW = "premiere";

	private static final String RESOURCE = "show:" + SHOW;

	private static final String SCENARIO_RESOURCE = "demo:fencing";

	private static final Duration TTL = Duration.ofSeconds(4);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final int STEP_DELAY_MILLIS = 700;

	private static final int POLL_MILLIS = 50;

	private static final LockOptions NO_RENEWAL = LockOptions.builder()
		.ttl(TTL)
		.waitTime(TIMEOUT)
		.autoExtend(false)
		.build();

	private static final List<String> STEPS = List.of("Client A acquires the lock", "Client A reads the inventory",
			"Client A pauses", "The lock expires", "Client B acquires the lock and sells a seat",
			"Client A resumes and attempts to write", "The database rejects the stale write");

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
			this.redlock.run(RESOURCE, TTL, (lock) -> {
				this.shows.registerToken(SHOW, lock.fencingToken());
				this.repository.reset(SHOW);
			});
			runSteps();
			update(ScenarioProgress::finish);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			update((current) -> current.fail("Interrupted by application shutdown."));
		}
		catch (RedlockException | DataAccessException | ShowRepository.StaleTokenException ex) {
			update((current) -> current.fail("Scenario failed: " + ex.getMessage()));
		}
		catch (ExecutionException | TimeoutException ex) {
			Throwable cause = (ex.getCause() != null) ? ex.getCause() : ex;
			update((current) -> current.fail("Client B failed: " + cause.getMessage()));
		}
	}

	private void runSteps() throws InterruptedException, ExecutionException, TimeoutException {
		startStep(0);
		LockHandle lock = this.redlock.acquire(RESOURCE, NO_RENEWAL);
		try {
			long token = lock.fencingToken();
			completeStep(0, "The lock has fencing token " + token + " and a TTL of " + TTL.toSeconds()
					+ "s. Automatic renewal is disabled.");
			startStep(1);
			this.shows.registerToken(SHOW, token);
			Show show = this.shows.find(SHOW);
			completeStep(1,
					"Client A registers its token in the database and reads " + show.available() + " available seats.");
			startStep(2);
			CompletableFuture<String> clientB = new CompletableFuture<>();
			this.executor.run("client-b", () -> runClientB(clientB));
			completeStep(2, "This simulates a long garbage collection pause. Client B waits for the lock.");
			startStep(3);
			while (lock.isValid()) {
				Thread.sleep(POLL_MILLIS);
			}
			completeStep(3, "Client A cannot detect the expiration while it is paused.");
			startStep(4);
			completeStep(4, clientB.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
			startStep(5);
			completeStep(5, "Client A tries to set the available seats to " + (show.available() - 1)
					+ ", which would overwrite the update from client B.");
			startStep(6);
			attemptStaleWrite(show.available() - 1, token);
		}
		finally {
			lock.release();
		}
	}

	private void attemptStaleWrite(int available, long token) {
		try {
			this.shows.setAvailable(SHOW, available, token);
			update((current) -> current.fail("The database unexpectedly accepted the stale write."));
			this.log.add(Level.ERROR, "The database unexpectedly accepted the stale write from client A");
		}
		catch (ShowRepository.StaleTokenException ex) {
			Show show = this.shows.find(SHOW);
			update((current) -> current.withStep(STEPS.size() - 1, ex.getMessage() + ". The inventory is consistent: "
					+ show.sold() + " sold, " + show.available() + " available.", StepState.REJECTED));
			this.log.add(Level.SUCCESS,
					"Rejected stale write from client A: token " + token + " is lower than " + show.fencingToken());
		}
	}

	private void runClientB(CompletableFuture<String> result) {
		try {
			result.complete(sellAsClientB());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			result.completeExceptionally(ex);
		}
		catch (RuntimeException ex) {
			result.completeExceptionally(ex);
		}
	}

	private String sellAsClientB() throws InterruptedException {
		LockHandle lock = this.redlock.acquire(RESOURCE, NO_RENEWAL);
		try {
			long token = lock.fencingToken();
			this.shows.registerToken(SHOW, token);
			Show show = this.shows.find(SHOW);
			Thread.sleep(STEP_DELAY_MILLIS);
			this.transaction.executeWithoutResult((status) -> {
				this.shows.setAvailable(SHOW, show.available() - 1, token);
				this.shows.addTicket(SHOW, 1, "client B");
			});
			return "Client B registers the higher token " + token + " and reduces the available seats from "
					+ show.available() + " to " + (show.available() - 1) + ".";
		}
		finally {
			lock.release();
		}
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

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;

import org.springframework.dao.DataAccessException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Interprets one program on a thread of its own, as a request to one {@link Instance}.
 * Before each move, the actor waits for the {@link Scheduler}.
 */
final class Actor {

	private static final ThreadLocal<Actor> CURRENT = new ThreadLocal<>();

	private static final long LEASE_MINUTES = 10;

	final String name;

	final Instance instance;

	final Program program;

	final Journal journal = new Journal();

	private final Run run;

	/** The locks that the code is currently under, innermost first. */
	private final Deque<Held> held = new ArrayDeque<>();

	/** For each resource, the lock of the latest acquisition, once its work has begun. */
	private final Map<String, LockHandle> latestLocks = new ConcurrentHashMap<>();

	/** The connection of the latest statement. */
	private Connection connection;

	private volatile Statement statement;

	private volatile Thread thread;

	private volatile boolean keyLost;

	/** Whether the latest lock step has a wait time. */
	private volatile boolean mayWaitForLock;

	private int writes;

	/** A failed assertion of the explorer itself, which Spring may have swallowed. */
	private AssertionError failedAssertion;

	Actor(String name, Instance instance, Program program, Run run) {
		this.name = name;
		this.instance = instance;
		this.program = program;
		this.run = run;
	}

	static Optional<Actor> current() {
		return Optional.ofNullable(CURRENT.get());
	}

	/** Run the program, and then unlock each {@code Lock} that it has left locked. */
	void perform() {
		this.thread = Thread.currentThread();
		CURRENT.set(this);
		try {
			catching(() -> execute(this.program));
			for (Held lock : List.copyOf(this.held)) {
				catching(() -> unlock(lock.step.resource()));
			}
			if (this.failedAssertion != null) {
				throw this.failedAssertion;
			}
		}
		finally {
			CURRENT.remove();
			this.run.scheduler.finished(this);
		}
	}

	/**
	 * After an exception, run only the {@code unlock} steps, as a finally block would.
	 */
	private void execute(Program block) {
		RuntimeException error = null;
		for (Step step : block.steps()) {
			try {
				if (error == null || step.word() == Word.UNLOCK) {
					execute(step);
				}
			}
			catch (PlannedFailure ex) {
				// The caller of a failing block catches its exception.
			}
			catch (RuntimeException ex) {
				// Record it now, because Spring swallows the exceptions of some
				// callbacks.
				recordError(ex);
				error = ex;
			}
			catch (AssertionError ex) {
				this.failedAssertion = ex;
				throw ex;
			}
		}
		if (error != null) {
			throw error;
		}
	}

	/**
	 * Run a step. If it returns from a transaction of its own, the application may rely
	 * on its bookings, whatever happens to the rest of the program.
	 */
	private void execute(Step step) {
		boolean commits = !TransactionSynchronizationManager.isActualTransactionActive() || step.word() == Word.NEW
				|| step.word() == Word.LOCKED_NEW;
		int start = this.journal.bookingCount();
		try {
			actionOf(step).run();
		}
		catch (RuntimeException ex) {
			this.journal.failedSince(start);
			throw ex;
		}
		// An ignored deadlock loses bookings without an error, even without locks.
		if (commits && !this.program.has(Word.DEADLOCK)) {
			this.journal.confirmedSince(start);
		}
	}

	/** This is a switch expression, so that the compiler reports a missing word. */
	private Runnable actionOf(Step step) {
		AnnotatedMethods methods = this.instance.methods;
		return switch (step.word()) {
			case BOOK -> () -> book(step.resource());
			case READ -> () -> this.instance.readBookings(this.run.number, Booking.UNPROTECTED);
			case WRITE -> () -> write(Booking.UNPROTECTED, List.of());
			case DDL -> () -> this.instance.execute("DROP TABLE IF EXISTS missing");
			case DEADLOCK -> this::ignoreDeadlock;
			case PAUSE -> () -> this.run.scheduler.pause(this);
			case LOCK, LEASE -> () -> lock(step);
			case UNLOCK -> () -> unlock(step.resource());
			case RUN -> () -> locked(step, step.annotated() ? methods::locked : this::lockedCallback, Runnable::run);
			case RUN_BOTH ->
				() -> locked(step, (resource, work) -> lockedCallback(step.resources(), work), Runnable::run);
			case SNAPSHOT_TX -> () -> template(step, Propagation.REQUIRED);
			case HANDLE -> () -> handle(step);
			case TX -> () -> transaction(step, Propagation.REQUIRED, methods::required);
			case READ_ONLY -> () -> transaction(step, Propagation.REQUIRED, methods::readOnly);
			case NEW -> () -> transaction(step, Propagation.REQUIRES_NEW, methods::requiresNew);
			case NESTED -> () -> transaction(step, Propagation.NESTED, methods::nested);
			case NONE -> () -> transaction(step, Propagation.NOT_SUPPORTED, methods::notSupported);
			case LOCKED_TX -> () -> locked(step, methods::lockedTx, methods::required);
			case LOCKED_NEW -> () -> locked(step, methods::lockedNew, methods::requiresNew);
			case LOCKED_NONE -> () -> locked(step, methods::lockedNone, methods::notSupported);
			case WAITING_TX -> () -> locked(step, methods::waitingTx, methods::required);
			case TRY -> () -> catching(() -> execute(step.body()));
			case BEFORE_COMMIT, BEFORE_COMPLETION, AFTER_COMMIT, AFTER_COMPLETION -> () -> registerCallback(step);
		};
	}

	private void registerCallback(Step step) {
		List<RuntimeException> errors = new ArrayList<>();
		Runnable body = () -> {
			int earlier = this.journal.errors.size();
			try {
				executeBody(step);
			}
			finally {
				if (step.word() == Word.BEFORE_COMPLETION) {
					this.journal.errors.stream().skip(earlier).forEach(errors::add);
				}
			}
		};
		TransactionSynchronizationManager.registerSynchronization(
				new Callback(step.word(), body, () -> this.journal.errorsDuringRollback.addAll(errors)));
	}

	private void executeBody(Step block) {
		execute(block.body());
		if (block.fails()) {
			throw new PlannedFailure();
		}
	}

	private void catching(Runnable work) {
		try {
			work.run();
		}
		catch (RuntimeException ex) {
			recordError(ex);
		}
	}

	private void recordError(RuntimeException error) {
		this.journal.errors.add(error);
		if (error instanceof LockLostException loss && loss.isRolledBack()) {
			latestLock(loss.getResources().get(0))
				.filter((lock) -> catchThrowable(lock::ensureValid) instanceof LockLostException)
				.ifPresent(this.journal::rolledBackUnder);
		}
	}

	private void book(String resource) {
		Held lock = heldOn(resource).findFirst().orElse(null);
		if (lock == null) {
			// An exception has skipped the lock step, and a correct program would not
			// book.
			return;
		}
		if (lock.isHandle() && this.run.usesLocks) {
			lock.handle.fenceTransaction();
		}
		String booking = write(resource, this.instance.readBookings(this.run.number, resource));
		// The library does not check a handle before the commit.
		List<LockHandle> guarding = this.held.stream()
			.filter((each) -> this.run.usesLocks && !each.isHandle())
			.map(Held::handle)
			.toList();
		this.journal.booked(booking, this.connection, guarding);
	}

	private String write(String resource, List<String> seen) {
		assertThat(++this.writes).as("the writes of %s", this.program).isLessThanOrEqualTo(World.ROWS_PER_ACTOR);
		Booking booking = new Booking(this.name + this.writes, this.run.number, resource, String.join(" ", seen));
		this.instance.write(booking);
		return booking.name;
	}

	private void ignoreDeadlock() {
		try {
			this.instance.execute(this.run.setup().database().deadlock());
		}
		catch (DataAccessException ex) {
			// The application continues as if nothing had happened.
		}
	}

	private void transaction(Step step, Propagation propagation, Consumer<Runnable> annotatedMethod) {
		if (step.annotated()) {
			annotatedMethod.accept(() -> executeBody(step));
		}
		else {
			template(step, propagation);
		}
	}

	private void template(Step step, Propagation propagation) {
		TransactionTemplate template = new TransactionTemplate(this.instance.manager);
		template.setPropagationBehavior(propagation.value());
		template.setReadOnly(step.word() == Word.READ_ONLY);
		if (step.word() == Word.SNAPSHOT_TX) {
			template.setIsolationLevel(this.run.setup().database().snapshotIsolation().value());
		}
		template.executeWithoutResult((status) -> executeBody(step));
	}

	/**
	 * Run a block under a lock.
	 * @param method the locked method
	 * @param withoutLock the same method without its lock, for the reference run
	 */
	private void locked(Step step, BiConsumer<String, Runnable> method, Consumer<Runnable> withoutLock) {
		if (!this.run.usesLocks) {
			withoutLock.accept(() -> executeUnder(null, step));
			return;
		}
		beforeLock(step);
		method.accept(step.resource(), () -> executeUnder(CurrentLock.get(), step));
	}

	private void lockedCallback(String resource, Runnable work) {
		this.instance.redlock.run(resource, (lock) -> work.run());
	}

	private void lockedCallback(List<String> resources, Runnable work) {
		this.instance.redlock.run(resources, LockOptions.defaults(), (lock) -> work.run());
	}

	private void handle(Step step) {
		if (!this.run.usesLocks) {
			executeUnder(null, step);
			return;
		}
		beforeLock(step);
		try (LockHandle handle = this.instance.redlock.acquire(step.resource())) {
			executeUnder(handle, step);
		}
	}

	private void executeUnder(LockHandle handle, Step block) {
		Held lock = enter(block, handle);
		try {
			executeBody(block);
		}
		finally {
			leave(lock);
		}
	}

	private void lock(Step step) {
		if (this.run.usesLocks) {
			beforeLock(step);
			if (!tryLock(step)) {
				throw new LockIsHeld();
			}
		}
		enter(step, this.run.usesLocks ? CurrentLock.get() : null);
	}

	private boolean tryLock(Step step) {
		DistributedReentrantLock lock = this.instance.redlock.getLock(step.resource());
		try {
			return (step.word() == Word.LEASE) ? lock.tryLock(0, LEASE_MINUTES, TimeUnit.MINUTES) : lock.tryLock();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	private void unlock(String resource) {
		heldOn(resource).filter((lock) -> !lock.step.word().isBlock()).findFirst().ifPresent((lock) -> {
			leave(lock);
			if (this.run.usesLocks) {
				this.instance.redlock.getLock(resource).unlock();
			}
		});
	}

	private void beforeLock(Step step) {
		this.mayWaitForLock = step.word() == Word.WAITING_TX;
		this.run.scheduler.awaitTurn(this, "lock " + String.join(" ", step.resources()));
		for (String resource : step.resources()) {
			boolean reenters = heldOn(resource).findAny().isPresent() || this.instance.holds(resource);
			if (!reenters) {
				this.latestLocks.remove(resource);
				this.run.beforeAcquisition(this, resource);
			}
		}
	}

	private Held enter(Step step, LockHandle handle) {
		if (handle != null) {
			step.resources().forEach((resource) -> this.latestLocks.put(resource, handle));
		}
		this.held.push(new Held(step, handle));
		return this.held.peek();
	}

	private void leave(Held lock) {
		// A transaction keeps the lock, so the rival would see no effect of such a move.
		if (!TransactionSynchronizationManager.isActualTransactionActive()) {
			this.run.scheduler.awaitTurn(this, "unlock " + lock.step.resource());
		}
		this.held.remove(lock);
	}

	private Stream<Held> heldOn(String resource) {
		return this.held.stream().filter((lock) -> lock.step.resources().contains(resource));
	}

	private Optional<LockHandle> latestLock(String resource) {
		return Optional.ofNullable(this.latestLocks.get(resource));
	}

	/**
	 * Record that Redis has lost a key of this actor. The other actor's thread calls this
	 * method.
	 * @param reveal whether to extend the lock, as its renewal would do sooner or later
	 */
	void loseKey(String resource, boolean reveal) {
		this.keyLost = true;
		if (reveal) {
			latestLock(resource).ifPresent((lock) -> {
				assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
				this.journal.knownToBeLost(lock);
			});
		}
	}

	boolean hasLostKey() {
		return this.keyLost;
	}

	boolean mayWaitForLock() {
		return this.mayWaitForLock;
	}

	boolean has(Trait trait) {
		return Analysis.of(this.program).contains(trait);
	}

	Thread thread() {
		return this.thread;
	}

	void beforeSql(Connection connection, String sql) {
		this.connection = connection;
		this.run.scheduler.awaitTurn(this, sql);
	}

	void beforeCommit(Connection connection) {
		// The library has made its last check, so it cannot act on a later loss.
		this.journal.committing(connection);
		beforeSql(connection, "COMMIT");
	}

	void created(Statement statement) {
		this.statement = statement;
	}

	/** End a wait that would last forever. A wait inside this JVM needs an interrupt. */
	void abortWait() throws SQLException {
		if (this.run.setup().database() == Database.H2 || this.run.waitsForLock(this)) {
			this.thread.interrupt();
		}
		else {
			this.statement.cancel();
		}
	}

	/** A lock with the step that took it. The handle is null in a run without locks. */
	private record Held(Step step, LockHandle handle) {

		boolean isHandle() {
			return this.step.word() == Word.HANDLE;
		}

	}

	/** Ends a program whose {@code tryLock} has returned {@code false}. */
	static final class LockIsHeld extends RuntimeException {

		private static final long serialVersionUID = 1L;

	}

	/** Ends a block that is marked with {@code !}. */
	private static final class PlannedFailure extends RuntimeException {

		private static final long serialVersionUID = 1L;

	}

}

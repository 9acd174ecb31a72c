/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.springframework.util.Assert;

/**
 * Lets the two actors of a run move one at a time. A <em>move</em> is a lock operation, a
 * SQL statement, a commit, a rollback or a pause. The actor that has the <em>turn</em>
 * moves until it pauses. While that actor is blocked, or once it has finished, the other
 * one moves instead.
 *
 * <pre>
 * READY   -> MOVING         the scheduler has chosen the actor
 * MOVING  -> READY or DONE  the actor has reached its next move, or its end
 * MOVING  -> BLOCKED        the actor waits for a row or for the other actor's lock
 * BLOCKED -> READY or DONE  a move of the other actor has ended that wait
 * </pre>
 *
 * The next move is chosen only when no actor can make progress by itself. An actor counts
 * as blocked if the database or its client says so, and never because it is slow. The
 * order of moves therefore does not depend on the speed of the machine.
 * <p>
 * Normally, the actor that has just moved chooses the next move, on its own thread. A
 * blocked actor cannot do that, so the test's thread looks for blocked actors in
 * {@link #supervise()}.
 */
final class Scheduler {

	/**
	 * How often to ask whether a moving actor is blocked. This affects only the speed.
	 */
	private static final long POLL_MILLIS = 2;

	/** Fails the test if an actor is stuck for a reason that the scheduler cannot see. */
	static final Duration RUN_TIMEOUT = Duration.ofMinutes(1);

	private final Run run;

	private final Map<Actor, State> states = new LinkedHashMap<>();

	/** The {@linkplain Scenario#pauses() pauses} that actor A has not made yet. */
	private final Set<Integer> pauses;

	private final long startedAt = System.nanoTime();

	private Actor turn;

	/** How often an actor has reached a move or its end. */
	private int arrivals;

	private int movesOfProgram;

	Scheduler(Run run) {
		this.run = run;
		this.pauses = new HashSet<>(run.scenario.pauses());
		this.turn = run.own;
		run.actors().forEach((actor) -> this.states.put(actor, State.MOVING));
	}

	/** Wait until the given actor may make its next move. */
	synchronized void awaitTurn(Actor actor, String move) {
		arrive(actor, State.READY);
		while (this.states.get(actor) != State.MOVING) {
			try {
				wait();
			}
			catch (InterruptedException ex) {
				// The interrupt was only meant to end a deadlock. The actor must go on,
				// so that it rolls back and unlocks.
			}
		}
		String number = (actor == this.run.own) ? String.valueOf(++this.movesOfProgram) : "";
		this.run.trace.add(actor.name + " " + number + "\t" + move.replace('\n', ' '));
	}

	synchronized void pause(Actor actor) {
		awaitTurn(actor, "pause");
		this.turn = this.run.opponentOf(actor);
		awaitTurn(actor, "continue");
	}

	synchronized void finished(Actor actor) {
		arrive(actor, State.DONE);
	}

	synchronized int movesOfProgram() {
		return this.movesOfProgram;
	}

	private void arrive(Actor actor, State state) {
		this.states.put(actor, state);
		this.arrivals++;
		if (actorsIn(State.MOVING, State.BLOCKED).isEmpty()) {
			startNextMove();
		}
		if (this.states.get(actor) != State.MOVING) {
			notifyAll();
		}
	}

	/** Let a ready actor move, and return whether there was one. */
	private boolean startNextMove() {
		if (this.pauses.remove(this.movesOfProgram)) {
			this.turn = this.run.rival;
		}
		List<Actor> ready = actorsIn(State.READY);
		if (!ready.isEmpty()) {
			this.states.put(ready.contains(this.turn) ? this.turn : ready.get(0), State.MOVING);
		}
		return !ready.isEmpty();
	}

	/**
	 * Keep the run going whenever an actor is blocked, until all actors have finished.
	 */
	synchronized void supervise() throws InterruptedException, SQLException {
		while (actorsIn(State.DONE).size() < this.states.size()) {
			int before = this.arrivals;
			poll();
			List<Actor> busy = actorsIn(State.MOVING, State.BLOCKED);
			boolean worthAsking = this.arrivals == before || actorsIn(State.MOVING).isEmpty();
			if (worthAsking && !busy.isEmpty() && this.run.areAllBlocked(busy)) {
				continueWithout(busy);
			}
		}
	}

	private void continueWithout(List<Actor> blocked) throws InterruptedException, SQLException {
		for (Actor actor : actorsIn(State.MOVING)) {
			this.states.put(actor, State.BLOCKED);
			this.run.recordWait(actor);
		}
		if (startNextMove()) {
			notifyAll();
			return;
		}
		this.run.recordDeadlock();
		Actor victim = blocked.get(0);
		victim.abortWait();
		while (this.states.get(victim) == State.BLOCKED) {
			poll();
		}
	}

	private void poll() throws InterruptedException {
		Assert.state(System.nanoTime() - this.startedAt < RUN_TIMEOUT.toNanos(),
				() -> "'" + this.run.scenario + "' is stuck after " + this.run.trace);
		wait(POLL_MILLIS);
	}

	private List<Actor> actorsIn(State... wanted) {
		return this.states.keySet()
			.stream()
			.filter((actor) -> List.of(wanted).contains(this.states.get(actor)))
			.toList();
	}

	private enum State {

		READY, MOVING, BLOCKED, DONE

	}

}

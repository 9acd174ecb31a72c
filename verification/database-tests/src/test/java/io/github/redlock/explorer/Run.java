/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.explorer.Scenario.Loss;

/** One execution of a scenario, with everything that was observed during it. */
final class Run {

	final Scenario scenario;

	/** Whether the lock steps take effect. They do not in a program's reference run. */
	final boolean usesLocks;

	final int number;

	final Actor own;

	final Actor rival;

	final Scheduler scheduler;

	/** The moves and other events, in order. */
	final List<String> trace = Collections.synchronizedList(new ArrayList<>());

	final Set<Event> events = ConcurrentHashMap.newKeySet();

	private final World world;

	private List<Booking> stored;

	Run(World world, Scenario scenario, boolean usesLocks) {
		this.world = world;
		this.scenario = scenario;
		this.usesLocks = usesLocks;
		this.number = world.prepare(scenario);
		this.own = new Actor("A", world.first, scenario.program(), this);
		this.rival = new Actor("B", world.second, scenario.rival(), this);
		this.scheduler = new Scheduler(this);
	}

	/** Run the actors to their end, and read what they have stored. */
	Run execute() {
		List<CompletableFuture<Void>> performances = actors().stream()
			.map((actor) -> CompletableFuture.runAsync(actor::perform, actor.instance.requestThread))
			.toList();
		try {
			this.scheduler.supervise();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException("Interrupted in '" + this.scenario + "'", ex);
		}
		catch (SQLException ex) {
			throw new IllegalStateException("Failed to end a deadlock in '" + this.scenario + "'", ex);
		}
		performances.forEach(CompletableFuture::join);
		this.stored = this.world.stored(this.number);
		return this;
	}

	Setup setup() {
		return this.world.setup;
	}

	List<Actor> actors() {
		return this.scenario.isAlone() ? List.of(this.own) : List.of(this.own, this.rival);
	}

	Actor opponentOf(Actor actor) {
		return (actor == this.own) ? this.rival : this.own;
	}

	/**
	 * Apply the scenario's {@link Loss} if the opponent holds the lock. A lost key
	 * matters only once the lock is requested, so no other moment needs to be tried.
	 */
	void beforeAcquisition(Actor actor, String resource) {
		Actor holder = opponentOf(actor);
		holder.instance.awaitReleases();
		if (!holder.instance.holds(resource)) {
			return;
		}
		if (this.scenario.loss() == Loss.NONE) {
			this.events.add(Event.CONTENTION);
			return;
		}
		this.world.deleteKey(resource);
		record(Event.LOST_KEY, "Redis loses the key of " + holder.name);
		holder.loseKey(resource, this.scenario.loss() == Loss.KNOWN);
	}

	boolean areAllBlocked(List<Actor> actors) {
		List<Thread> others = actors.stream().filter((actor) -> !waitsForLock(actor)).map(Actor::thread).toList();
		return others.isEmpty() || (!this.trace.isEmpty() && this.world.countRowWaits(others) == others.size());
	}

	/** With a loss, the holder's key is gone, so a request cannot wait for it. */
	boolean waitsForLock(Actor actor) {
		return has(Event.CONTENTION) && actor.mayWaitForLock()
				&& actor.instance.waitsForLockOf(opponentOf(actor).instance);
	}

	void recordWait(Actor actor) {
		if (waitsForLock(actor)) {
			record(Event.WAIT_FOR_LOCK, actor.name + " waits for the lock");
		}
		else {
			record(Event.WAIT_FOR_ROW, actor.name + " waits for a row");
		}
	}

	void recordDeadlock() {
		record(Event.DEADLOCK, "No actor can move, so the explorer aborts a wait");
	}

	private void record(Event event, String description) {
		this.events.add(event);
		this.trace.add("\t-- " + description);
	}

	boolean has(Event event) {
		return this.events.contains(event);
	}

	List<Booking> stored() {
		return this.stored;
	}

	List<String> storedBy(Actor actor) {
		return this.stored.stream()
			.map((booking) -> booking.name)
			.filter((name) -> name.startsWith(actor.name))
			.toList();
	}

	boolean hasLostUpdate() {
		return this.stored.stream().anyMatch((booking) -> this.stored.stream().anyMatch(booking::conflictsWith));
	}

	/** Describe the moves with their SQL, the errors, and the stored bookings. */
	String describe() {
		List<String> lines = new ArrayList<>(this.trace);
		actors().forEach((actor) -> actor.journal.errors.forEach((error) -> lines.add(actor.name + " got " + error)));
		lines.add("Stored: " + this.stored);
		return String.join("\n", lines);
	}

	enum Event {

		/**
		 * An actor has requested a lock that its opponent held, and Redis kept the key.
		 */
		CONTENTION,

		/**
		 * An actor has requested a lock that its opponent held, and Redis lost the key.
		 */
		LOST_KEY,

		/** An actor has waited for its opponent's lock. */
		WAIT_FOR_LOCK,

		/** An actor has waited for a row in the database. */
		WAIT_FOR_ROW,

		/** All remaining actors were blocked. */
		DEADLOCK

	}

}

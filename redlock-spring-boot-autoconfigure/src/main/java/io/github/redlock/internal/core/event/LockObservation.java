/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.event;

import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.Observation.Event;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Micrometer observation of one critical section, including the acquisition of its
 * lock. Failed attempts and the outcome of the acquisition are recorded as events. This
 * class is thread-safe.
 * <p>
 * Exceptions from observation handlers are caught, because they could otherwise prevent a
 * lock from being released or a publisher from terminating. Only the first such exception
 * is logged.
 */
public final class LockObservation {

	/** The name of the observation and of its timer. */
	public static final String NAME = "redlock.section";

	/** The key of the current observation in the Reactor context. */
	public static final String REACTOR_KEY = "micrometer.observation";

	private static final LockObservation NONE = new LockObservation(ObservationRegistry.NOOP, Observation.NOOP);

	private static final Event ATTEMPT = Event.of("attempt", "lock attempt");

	private static final Logger logger = LoggerFactory.getLogger(LockObservation.class);

	private static final AtomicBoolean warned = new AtomicBoolean();

	private final ObservationRegistry registry;

	private final Observation observation;

	private final AtomicBoolean stopped = new AtomicBoolean();

	/** Whether the outcome of the acquisition has been recorded. */
	private volatile boolean outcomeRecorded;

	private LockObservation(ObservationRegistry registry, Observation observation) {
		this.registry = registry;
		this.observation = observation;
	}

	/**
	 * Start an observation.
	 * @param options the lock options, which provide the value of the {@code name} tag
	 * @param parent the parent observation, or {@code null} to use the current
	 * observation
	 */
	public static LockObservation start(ObservationRegistry registry, LockOptions options,
			@Nullable Observation parent) {
		if (registry.isNoop()) {
			return NONE;
		}
		String section = Objects.requireNonNull(options, "options must not be null").label().orElse("none");
		Observation observation = Observation
			.createNotStarted(NAME,
					() -> new Observation.Context()
						.addLowCardinalityKeyValues(KeyValues.of("name", section, "outcome", "unknown")),
					registry)
			.contextualName("lock " + section);
		if (parent != null) {
			observation.parentObservation(parent);
		}
		notifyHandlers(observation::start);
		return new LockObservation(registry, observation);
	}

	private static void notifyHandlers(Runnable notification) {
		try {
			notification.run();
		}
		catch (RuntimeException | Error ex) {
			handlerFailed(ex);
		}
	}

	private static void handlerFailed(Throwable error) {
		if (warned.compareAndSet(false, true)) {
			logger.warn("An observation handler failed. Locks are not affected, and further failures are not logged",
					error);
		}
	}

	public Observation observation() {
		return this.observation;
	}

	/** Run the given work while this observation is the thread's current observation. */
	public <T extends @Nullable Object, X extends Throwable> T inScope(Work<T, X> work) throws X {
		if (this == NONE || this.observation.equals(this.registry.getCurrentObservation())) {
			return work.run();
		}
		Observation.Scope before = this.registry.getCurrentObservationScope();
		Observation.Scope scope = Observation.Scope.NOOP;
		try {
			scope = this.observation.openScope();
		}
		catch (RuntimeException | Error ex) {
			this.registry.setCurrentObservationScope(before);
			handlerFailed(ex);
		}
		try {
			return work.run();
		}
		finally {
			notifyHandlers(scope::close);
			// Restore the previous scope explicitly, because closing the new scope does
			// not restore it if an observation handler throws an exception.
			this.registry.setCurrentObservationScope(before);
		}
	}

	/**
	 * Run a blocking critical section and then stop the observation.
	 */
	public <T extends @Nullable Object, X extends Throwable> T observe(Work<T, X> section) throws X {
		try {
			return inScope(section);
		}
		catch (Throwable ex) {
			failed(ex);
			throw ex;
		}
		finally {
			stop();
		}
	}

	/**
	 * Start an asynchronous critical section, and stop the observation when the section's
	 * future completes.
	 */
	public <T extends @Nullable Object> CompletableFuture<T> observeFuture(
			Work<CompletableFuture<T>, RuntimeException> section) {
		CompletableFuture<T> result;
		try {
			result = inScope(section);
		}
		catch (Throwable ex) {
			failed(ex);
			stop();
			throw ex;
		}
		CompletionStage<T> end = result;
		end.whenComplete((_, error) -> {
			if (error != null) {
				failed(error);
			}
			stop();
		});
		return result;
	}

	public void acquired(LockHandle lock) {
		if (this.observation.isNoop()) {
			// Listing the attempts creates a snapshot of every node's result.
			return;
		}
		recordOutcome(lock.attempts().size() - 1, "acquired");
	}

	public void reentered() {
		recordOutcome(0, "reentered");
	}

	public void notAcquired(LockNotAcquiredException error) {
		recordOutcome(error.getAttempts().size(), error.getReason().name().toLowerCase(Locale.ROOT));
	}

	/**
	 * Record the failed attempts and the outcome of the acquisition.
	 */
	private void recordOutcome(int attempts, String outcome) {
		if (this.observation.isNoop()) {
			return;
		}
		this.outcomeRecorded = true;
		for (int i = 0; i < attempts; i++) {
			notifyHandlers(() -> this.observation.event(ATTEMPT));
		}
		this.observation.lowCardinalityKeyValue("outcome", outcome);
		notifyHandlers(() -> this.observation.event(Event.of(outcome, "lock " + outcome)));
	}

	public void failed(Throwable error) {
		// If the outcome of the acquisition has already been recorded, a
		// LockNotAcquiredException comes from a nested lock and must not replace that
		// outcome.
		if (!this.outcomeRecorded && error instanceof LockNotAcquiredException notAcquired) {
			notAcquired(notAcquired);
		}
		notifyHandlers(() -> this.observation.error(error));
	}

	/**
	 * Stop the observation. Repeated calls have no effect.
	 */
	public void stop() {
		if (!this.observation.isNoop() && this.stopped.compareAndSet(false, true)) {
			notifyHandlers(this.observation::stop);
		}
	}

	@FunctionalInterface
	public interface Work<T extends @Nullable Object, X extends Throwable> {

		T run() throws X;

	}

}

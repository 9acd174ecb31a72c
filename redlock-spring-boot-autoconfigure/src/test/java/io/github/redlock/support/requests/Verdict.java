/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.github.redlock.support.requests.Request.Mode;
import io.github.redlock.support.requests.Request.Result;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * The comparison of a program's runs without and with its locks.
 *
 * @param program the program
 * @param outcome how the runs compare
 * @param cause the reason for an exception, or else an empty string
 * @param plain the run without locks
 * @param locked the run with locks, unless the program is incorrect
 */
record Verdict(Step program, Outcome outcome, String cause, Result plain, @Nullable Result locked) {

	static Verdict of(Step program, Application application) {
		Result plain = Request.run(program, application, Mode.PLAIN);
		if (plain.failure() != null) {
			return new Verdict(program, Outcome.INCORRECT, "", plain, null);
		}
		Result locked = Request.run(program, application, Mode.LOCKED);
		Outcome outcome = compare(plain, locked);
		if (outcome.isFault()) {
			Outcome refreshed = compare(Request.run(program, application, Mode.REFRESHED), locked);
			outcome = (refreshed == Outcome.SAME) ? Outcome.REFRESHED : refreshed;
		}
		// An outdated count of the bookings leads to a duplicate key.
		boolean misread = outcome == Outcome.DIFFERENT
				|| (outcome == Outcome.FAILED && locked.failure() instanceof DuplicateKeyException);
		if (misread && application.usesMySql && EarlySnapshot.canAffect(program)) {
			outcome = Outcome.EARLY_SNAPSHOT;
		}
		return new Verdict(program, outcome, (locked.failure() != null) ? cause(locked.failure()) : "", plain, locked);
	}

	private static Outcome compare(Result expected, Result actual) {
		if (expected.lines().equals(actual.lines())) {
			return Outcome.SAME;
		}
		if (actual.failure() == null) {
			return Outcome.DIFFERENT;
		}
		if (rejection(actual.failure()) == null) {
			return Outcome.FAILED;
		}
		// A later exception does not excuse a wrong value.
		List<String> reads = expected.reads().stream().limit(actual.reads().size()).toList();
		return reads.equals(actual.reads()) ? Outcome.REJECTED : Outcome.DIFFERENT;
	}

	/** Return the exception with which a safeguard has rejected the call, if any. */
	private static @Nullable Throwable rejection(Throwable failure) {
		return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).filter((each) -> {
			String message = String.valueOf(each.getMessage());
			return (each instanceof OptimisticLockingFailureException && (message.contains("was loaded before the lock")
					|| message.startsWith("The snapshot of this transaction predates")))
					|| (each instanceof IllegalStateException && message.contains("was loaded before that lock"));
		}).findFirst().orElse(null);
	}

	/** Return the first sentence of the message, without the values that vary. */
	private static String cause(Throwable failure) {
		Throwable rejection = rejection(failure);
		return ((rejection != null) ? rejection.getMessage() : failure.toString())
			.replace(Shop.class.getName() + "$", "")
			.replaceAll("(?s)(\\. |\n).*", "")
			.replaceAll("\\[.*?]|\\d+", "N");
	}

	/** Return the verdict of a shortest variant that has the same outcome and cause. */
	Verdict shrink(Application application) {
		for (Step simpler : this.program.simplifications()) {
			if (Scope.REQUEST.allows(simpler)) {
				Verdict verdict = of(simpler, application);
				if (verdict.outcome == this.outcome && verdict.cause.equals(this.cause)) {
					return verdict.shrink(application);
				}
			}
		}
		return this;
	}

	@Override
	public String toString() {
		return this.outcome + ": " + this.program + describe("Without locks", this.plain)
				+ ((this.locked != null) ? describe("With locks", this.locked) : "");
	}

	private static String describe(String title, Result result) {
		return "\n  " + title + ":\n    " + String.join("\n    ", result.lines());
	}

	enum Outcome {

		/** The program fails even without locks, so it is not compared. */
		INCORRECT,

		/** The locks have changed nothing. */
		SAME,

		/** The locks have had exactly the effect that {@link Refresh} states. */
		REFRESHED,

		/** A safeguard has thrown its exception, and all earlier reads were right. */
		REJECTED,

		/** The result differs in a program that {@link EarlySnapshot} recognizes. */
		EARLY_SNAPSHOT,

		/** The locks have silently changed what the program reads or stores. */
		DIFFERENT,

		/** The locks have caused an exception that is not a safeguard's. */
		FAILED;

		boolean isFault() {
			return this == DIFFERENT || this == FAILED;
		}

	}

}

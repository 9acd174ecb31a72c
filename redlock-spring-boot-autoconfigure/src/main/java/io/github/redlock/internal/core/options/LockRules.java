/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.io.Serializable;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import io.github.redlock.internal.core.node.ReservedPrefixes;
import io.github.redlock.internal.core.node.ResourceList;
import org.jspecify.annotations.Nullable;

/**
 * The validation rules for arguments, options, annotation attributes and properties. Each
 * rule returns a violation if the value is invalid. A setter of a builder applies the
 * rule. Code that passes an attribute or a property to that setter catches the
 * {@link InvalidValueException}, and restates it with its own name.
 */
public final class LockRules {

	/** The wait time of a caller that waits indefinitely. */
	public static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

	public static final Duration MAX_TTL = Duration.ofDays(3650);

	public static final int MAX_RESOURCES = 1000;

	/**
	 * The most characters in a resource name. While a node receives and processes a huge
	 * name, the requests of all other callers wait and can time out.
	 */
	public static final int MAX_RESOURCE_LENGTH = 65_536;

	public static final int MAX_PERMITS = 10_000;

	public static final double MAX_DRIFT_FACTOR = 0.5;

	/** The largest fraction of the TTL that may elapse before a renewal starts. */
	private static final double MAX_EXTEND_AFTER = 0.9;

	private static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(1);

	private static final Duration LONGEST_TIMEOUT = Duration.ofDays(1);

	private LockRules() {
	}

	public static Optional<Violation> ttl(Duration ttl) {
		if (!ttl.isPositive()) {
			return violation("is not positive", "Use a TTL such as 30s");
		}
		if (ttl.toNanosPart() % 1_000_000 != 0) {
			return violation("is not a whole number of milliseconds", "Round it to milliseconds");
		}
		return atMost(MAX_TTL, ttl, "Use a TTL such as 30s");
	}

	public static Optional<Violation> waitTime(Duration waitTime) {
		return notNegative(waitTime, "Use zero for a single attempt, or omit it to use the default");
	}

	public static Optional<Violation> retryCount(int count) {
		return (count < -1) ? violation("is below -1", "Use zero or more, or -1 for no limit") : Optional.empty();
	}

	public static Optional<Violation> waitForReplicas(int replicas) {
		return (replicas < 0) ? violation("is negative", "Use zero or more, or leave it unset") : Optional.empty();
	}

	public static Optional<Violation> notNegative(Duration duration) {
		return notNegative(duration, "Use zero or more");
	}

	public static Optional<Violation> driftFactor(double factor) {
		return (factor >= 0 && factor <= MAX_DRIFT_FACTOR) ? Optional.empty() : violation(
				"is not between 0 and " + MAX_DRIFT_FACTOR, "Use the default of 0.01 unless your clocks drift more");
	}

	public static Optional<Violation> autoExtendAfter(double fraction) {
		return (fraction > 0 && fraction <= MAX_EXTEND_AFTER) ? Optional.empty()
				: violation("must be greater than 0 and at most " + MAX_EXTEND_AFTER,
						"Use the default of one third, which leaves two thirds of the TTL for retries");
	}

	public static Optional<Violation> holdAtLeast(Duration holdAtLeast) {
		String action = "Use a duration such as 30s, or omit it";
		return notNegative(holdAtLeast, action).or(() -> atMost(MAX_TTL, holdAtLeast, action));
	}

	public static Optional<Violation> maxHold(Duration maxHold) {
		return !maxHold.isPositive() ? violation("is not positive", "Use a duration such as 10m, or omit it")
				: Optional.empty();
	}

	public static Optional<Violation> maxHold(Duration maxHold, Duration holdAtLeast) {
		return (maxHold.compareTo(holdAtLeast) >= 0) ? Optional.empty()
				: violation("is less than holdAtLeast = " + MessageValues.format(holdAtLeast),
						"Make 'maxHold' at least as long as 'holdAtLeast'");
	}

	public static Optional<Violation> permits(int permits) {
		if (permits > MAX_PERMITS) {
			return violation("exceeds the maximum of " + MAX_PERMITS,
					"Use fewer permits, or LockMode.READ for any number of readers");
		}
		return (permits < 1) ? violation("is not positive", "Use 1 for an exclusive lock") : Optional.empty();
	}

	public static Optional<Violation> revocationMargin(Duration margin, Duration ttl) {
		String action = "Use at most half of the TTL, or increase the TTL";
		return notNegative(margin, action).or(() -> atMost(ttl.dividedBy(2), margin, action));
	}

	public static Optional<Violation> readPermits(int permits) {
		return (permits == 1) ? Optional.empty() : violation("cannot be combined with LockMode.READ",
				"Remove 'permits' for a read lock, or remove 'mode' for a semaphore");
	}

	public static Optional<Violation> timeout(Duration timeout) {
		String action = "Use a duration such as 200ms";
		return (timeout.compareTo(SHORTEST_TIMEOUT) < 0) ? violation("is less than a millisecond", action)
				: atMost(LONGEST_TIMEOUT, timeout, action);
	}

	public static Optional<Violation> restartQuarantine(Duration quarantine) {
		String action = "Use the longest TTL, or zero to disable the quarantine";
		return notNegative(quarantine, action).or(() -> atMost(MAX_TTL, quarantine, action));
	}

	/**
	 * Validate a key prefix. An opening brace in the prefix must start a valid hash tag,
	 * so that all Redis keys of a resource map to the same Redis Cluster slot.
	 */
	public static Optional<Violation> keyPrefix(String prefix) {
		int open = prefix.indexOf('{');
		if (open >= 0 && prefix.indexOf('}', open) <= open + 1) {
			return violation("contains a '{' that does not start a valid hash tag",
					"Use a complete hash tag, such as '{app}:', or remove the '{'");
		}
		return isText(prefix) ? Optional.empty()
				: violation("contains an unpaired surrogate and cannot be encoded in UTF-8", "Use plain text");
	}

	/** Validate the length of a resource name or of a part of one, without reading it. */
	public static Optional<Violation> length(CharSequence name) {
		return isTooLong(name)
				? violation("has " + name.length() + " characters, but a resource name can have at most "
						+ MAX_RESOURCE_LENGTH, "Use an ID or a digest of the text, such as its SHA-256")
				: Optional.empty();
	}

	static boolean isTooLong(CharSequence name) {
		return name.length() > MAX_RESOURCE_LENGTH;
	}

	public static Optional<Violation> resource(@Nullable String resource) {
		if (resource != null && isTooLong(resource)) {
			return length(resource);
		}
		if (resource == null || resource.isBlank()) {
			return violation("is null or blank", "Specify the resource to lock");
		}
		if (resource.startsWith(ReservedPrefixes.FENCE) || resource.startsWith(ReservedPrefixes.QUEUE)
				|| resource.startsWith(ReservedPrefixes.RESERVATION)) {
			return violation(
					"begins with '" + ReservedPrefixes.FENCE + "', '" + ReservedPrefixes.QUEUE + "' or '"
							+ ReservedPrefixes.RESERVATION + "', which are reserved for internal keys",
					"Use another name");
		}
		return isText(resource) ? Optional.empty()
				: violation("contains an unpaired surrogate and cannot be encoded in UTF-8",
						"Encode binary data as text, such as Base64");
	}

	/**
	 * Return whether the string can be encoded in UTF-8.
	 */
	private static boolean isText(String resource) {
		return resource.codePoints().noneMatch((point) -> Character.getType(point) == Character.SURROGATE);
	}

	/**
	 * Apply a rule to an argument.
	 * @param name the argument's name
	 * @param value the argument's value
	 * @param rule one of the rules of this class
	 * @param <T> the type of the value
	 * @return the value
	 * @throws IllegalArgumentException if the value violates the rule
	 * @throws NullPointerException if the value is {@code null}
	 */
	public static <T> T require(String name, T value, Function<? super T, Optional<Violation>> rule) {
		Objects.requireNonNull(value, () -> name + " must not be null");
		Optional<Violation> violation = rule.apply(value);
		if (violation.isPresent()) {
			throw violation.get().exception(name, value);
		}
		return value;
	}

	/**
	 * Check the resources of a call, and return them without duplicates. The collection
	 * is read only up to the first name that exceeds a limit.
	 */
	public static List<String> requireResources(Collection<String> resources) {
		if (Objects.requireNonNull(resources, "resources must not be null").isEmpty()) {
			throw new IllegalArgumentException("resources must not be empty");
		}
		if (resources.size() == 1) {
			requireElement(resources.iterator().next());
			return ResourceList.of(resources);
		}
		DistinctResources distinct = new DistinctResources("");
		for (String resource : resources) {
			requireElement(resource);
			distinct.add(resource).ifPresent((violation) -> {
				throw new IllegalArgumentException("resources " + violation.describe());
			});
		}
		return distinct.toList();
	}

	/** Check one of the resources of a call. */
	public static void requireElement(@Nullable String resource) {
		Optional<Violation> violation = resource(resource);
		if (violation.isPresent()) {
			throw violation.get().exception("one of the resources", resource);
		}
	}

	private static Optional<Violation> notNegative(Duration value, String action) {
		return value.isNegative() ? violation("is negative", action) : Optional.empty();
	}

	private static Optional<Violation> atMost(Duration longest, Duration value, String action) {
		return (value.compareTo(longest) > 0) ? violation("is longer than " + MessageValues.format(longest), action)
				: Optional.empty();
	}

	private static Optional<Violation> violation(String problem, String action) {
		return Optional.of(new Violation(problem, action));
	}

	/**
	 * Describes why a value violates a rule and how to fix it.
	 *
	 * @param problem a phrase that follows the name and the value in the message, such as
	 * "is negative"
	 * @param action the fix, as a sentence without a period
	 */
	public record Violation(String problem, String action) implements Serializable {

		/**
		 * Create the exception for an invalid argument.
		 * @param name the argument's name
		 * @param value the argument's value
		 * @return an exception whose message contains the name, the value and the fix
		 */
		public IllegalArgumentException exception(String name, @Nullable Object value) {
			return new InvalidValueException(name, value, this);
		}

		/** Return the problem and the fix as the end of a sentence. */
		public String describe() {
			return this.problem + "; " + this.action.substring(0, 1).toLowerCase(Locale.ROOT)
					+ this.action.substring(1);
		}

	}

	/**
	 * Collects the resource names of one call, and reports the first one that exceeds the
	 * limits of a call, so that the rest of a huge collection is never read. The size of
	 * a collection cannot decide that, because duplicates do not count. Not thread-safe.
	 */
	public static final class DistinctResources {

		/** The most characters in all names, which a node receives in one request. */
		private static final int MAX_TOTAL_LENGTH = 1_048_576;

		private static final String ACTION = "Lock them in batches, or lock one name that stands for all of them";

		private final Set<String> names = new LinkedHashSet<>();

		private final String prefix;

		private long length;

		/**
		 * Create an instance.
		 * @param prefix precedes each name. It is added last, so that the names of a
		 * rejected call are not copied
		 */
		public DistinctResources(String prefix) {
			this.prefix = prefix;
		}

		/** Add a name, and return a violation if the call has become too large. */
		public Optional<Violation> add(String name) {
			if (this.names.add(name)) {
				this.length += this.prefix.length() + name.length();
			}
			if (this.names.size() > MAX_RESOURCES) {
				return tooLarge(this.names.size() + " names", MAX_RESOURCES);
			}
			return (this.length > MAX_TOTAL_LENGTH)
					? tooLarge(this.length + " characters in its names", MAX_TOTAL_LENGTH) : Optional.empty();
		}

		private static Optional<Violation> tooLarge(String amount, int limit) {
			return Optional
				.of(new Violation("has at least " + amount + ", but one call can lock at most " + limit, ACTION));
		}

		/** Return the names in the order in which they were first added. */
		public List<String> toList() {
			return ResourceList
				.of(this.prefix.isEmpty() ? this.names : this.names.stream().map(this.prefix::concat).toList());
		}

	}

	/** Thrown if an argument violates a rule. */
	public static final class InvalidValueException extends IllegalArgumentException {

		private static final long serialVersionUID = 1L;

		private final Violation violation;

		private InvalidValueException(String name, @Nullable Object value, Violation violation) {
			super(name + " = " + MessageValues.format(value) + " " + violation.describe());
			this.violation = violation;
		}

		public Violation violation() {
			return this.violation;
		}

	}

	/**
	 * Decides which numbers need a unit, because they were probably meant as seconds but
	 * would be read as milliseconds.
	 */
	public enum UnitRule {

		/**
		 * For a TTL. A multiple of 60, such as 1800 or 3600, is rarely meant as
		 * milliseconds.
		 */
		TTL,

		/** For a wait time or a timeout. */
		WAIT,

		/** For the pause between retries. */
		RETRY,

		/** For a duration that is usually seconds or minutes. */
		ALWAYS;

		public boolean needsUnit(long number) {
			return number > 0 && switch (this) {
				case TTL -> number < 1000 || (number % 60 == 0 && number % 500 != 0);
				case WAIT -> number < 100;
				case RETRY -> number < 10;
				case ALWAYS -> true;
			};
		}

	}

}

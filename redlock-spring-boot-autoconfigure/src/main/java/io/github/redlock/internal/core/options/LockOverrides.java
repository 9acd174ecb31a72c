/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

import io.github.redlock.LockOptions;

/**
 * The settings under {@code redlock.locks}, which take precedence over the options in the
 * code. An entry applies to a lock with that label, regardless of case, dashes and
 * underscores. If the label has no entry, an entry applies to a lock on exactly that
 * single resource. Immutable.
 */
public final class LockOverrides {

	public static final LockOverrides NONE = new LockOverrides(Map.of());

	private final Map<String, LockOptions> entries;

	/** The sorted keys of the entries, by their {@link #normalize normalized} form. */
	private final Map<String, List<String>> spellings;

	public LockOverrides(Map<String, LockOptions> entries) {
		this.entries = new HashMap<>(entries);
		this.spellings = entries.keySet().stream().sorted().collect(Collectors.groupingBy(LockOverrides::normalize));
	}

	/** Return the form that a name has in an environment variable. */
	public static String normalize(String name) {
		return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
	}

	private Optional<LockOptions> find(Collection<String> resources, LockOptions options) {
		Objects.requireNonNull(options, "options must not be null");
		if (this.entries.isEmpty()) {
			return Optional.empty();
		}
		Optional<String> resource = (resources.size() == 1) ? Optional.ofNullable(resources.iterator().next())
				: Optional.empty();
		// An oversized name is rejected later, so do not compute its hash code.
		return options.label()
			.flatMap(this::find)
			.or(() -> resource.filter((name) -> !LockRules.isTooLong(name)).map(this.entries::get));
	}

	/**
	 * Find a label, which comes from the code. A resource can come from a request. Keys
	 * in brackets can differ only in their spelling and still have different settings.
	 */
	private Optional<LockOptions> find(String label) {
		if (this.entries.containsKey(label)) {
			return Optional.of(this.entries.get(label));
		}
		List<String> keys = this.spellings.getOrDefault(normalize(label), List.of());
		if (keys.size() > 1 && keys.stream().map(this.entries::get).distinct().count() > 1) {
			throw new IllegalArgumentException("The name '" + MessageValues.format(label) + "' matches the entries "
					+ MessageValues.format(keys) + " of redlock.locks, which have different settings; merge them,"
					+ " or spell one of them exactly like the name");
		}
		return keys.isEmpty() ? Optional.empty() : Optional.ofNullable(this.entries.get(keys.getFirst()));
	}

	/**
	 * Return the given options with the configured settings.
	 * @throws IllegalArgumentException if the result is invalid
	 */
	public LockOptions apply(Collection<String> resources, LockOptions options) {
		return find(resources, options).map((entry) -> merge(entry, options, resources)).orElse(options);
	}

	/**
	 * Apply the settings for {@code tryAcquire}, whose caller decides how long to wait.
	 */
	public LockOptions applyToTry(Collection<String> resources, LockOptions options) {
		LockOptions merged = apply(resources, options);
		return merged.equals(options) ? options : merged.toBuilder().waitTime(options.waitTime().orElseThrow()).build();
	}

	/** Return the configured permits of a semaphore, or the given number. */
	public int permits(Collection<String> resources, LockOptions options, int declared) {
		return find(resources, options).flatMap(LockOptions::permits).orElse(declared);
	}

	private static LockOptions merge(LockOptions entry, LockOptions options, Collection<String> resources) {
		if (entry.permits().orElse(1) > 1 && options.permits().orElse(1) == 1) {
			throw new IllegalArgumentException("redlock.locks sets permits = " + entry.permits().orElseThrow() + " for "
					+ options.label().orElseGet(() -> MessageValues.format(List.copyOf(resources)))
					+ ", which is not a semaphore; remove the property");
		}
		return entry.withDefaults(options);
	}

}

package io.github.redlock.internal.options;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.github.redlock.LockOptions;

/**
 * The settings under {@code redlock.locks}, which take precedence over the options in the
 * code. An entry applies to a lock with that name. If the lock's name has no entry, an
 * entry applies to a lock on that single resource. Immutable.
 */
public final class LockOverrides {

	public static final LockOverrides NONE = new LockOverrides(Map.of());

	private final Map<String, LockOptions> entries = new HashMap<>();

	public LockOverrides(Map<String, LockOptions> entries) {
		entries.forEach((name, options) -> this.entries.put(normalize(name), options));
		this.entries.putAll(entries);
	}

	/** Ignore the differences that the name of an environment variable cannot express. */
	private static String normalize(String name) {
		return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
	}

	private Optional<LockOptions> find(Collection<String> resources, LockOptions options) {
		Objects.requireNonNull(options, "options must not be null");
		if (this.entries.isEmpty()) {
			return Optional.empty();
		}
		Optional<String> resource = (resources.size() == 1) ? Optional.ofNullable(resources.iterator().next())
				: Optional.empty();
		return options.name().flatMap(this::find).or(() -> resource.flatMap(this::find));
	}

	private Optional<LockOptions> find(String name) {
		return Optional.ofNullable(this.entries.getOrDefault(name, this.entries.get(normalize(name))));
	}

	/**
	 * Return the given options with the configured settings.
	 * @throws IllegalArgumentException if the result is invalid
	 */
	public LockOptions apply(Collection<String> resources, LockOptions options) {
		return find(resources, options).map((entry) -> {
			LockOptions.Builder merged = merge(entry, options, resources);
			entry.waitTime().ifPresent(merged::waitTime);
			return merged.build();
		}).orElse(options);
	}

	/**
	 * Apply the settings for a method that defines its own wait, such as {@code tryLock}.
	 */
	public LockOptions applyExceptWaitTime(Collection<String> resources, LockOptions options) {
		return find(resources, options).map((entry) -> merge(entry, options, resources).build()).orElse(options);
	}

	/** Return the number of permits of a semaphore, which may be 1 in the code. */
	public int permits(String resource, LockOptions options, int declared) {
		return find(Collections.singletonList(resource), options).flatMap(LockOptions::permits).orElse(declared);
	}

	private static LockOptions.Builder merge(LockOptions entry, LockOptions options, Collection<String> resources) {
		if (entry.permits().orElse(1) > 1 && options.permits().orElse(1) == 1) {
			throw new IllegalArgumentException("redlock.locks sets permits = " + entry.permits().orElseThrow() + " for "
					+ options.name().orElseGet(resources::toString)
					+ ", which is not a semaphore; remove the property");
		}
		LockOptions.Builder merged = options.toBuilder();
		entry.ttl().ifPresent(merged::ttl);
		entry.holdAtLeast().ifPresent(merged::holdAtLeast);
		entry.maxHold().ifPresent(merged::maxHold);
		entry.failFastAfter().ifPresent(merged::failFastAfter);
		entry.retryCount().ifPresent(merged::retryCount);
		entry.retryDelay().ifPresent(merged::retryDelay);
		entry.retryJitter().ifPresent(merged::retryJitter);
		entry.permits().ifPresent(merged::permits);
		return merged;
	}

}

package io.github.redlock.internal.options;

import io.github.redlock.LockOptions;

/**
 * Implemented by a {@code Redlock} that can validate lock options at startup, without
 * acquiring a lock.
 */
public interface OptionsValidator {

	/**
	 * Validate the given options in combination with the default options of this
	 * {@code Redlock}.
	 * @param options the options to validate
	 * @throws IllegalArgumentException if acquiring a lock with these options would be
	 * rejected, or if a restart quarantine is configured and the TTL is longer than the
	 * quarantine. Acquiring a lock with such a TTL only logs a warning.
	 */
	void validate(LockOptions options);

}

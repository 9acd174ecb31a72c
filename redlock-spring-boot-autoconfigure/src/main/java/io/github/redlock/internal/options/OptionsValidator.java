package io.github.redlock.internal.options;

import io.github.redlock.LockOptions;

/**
 * A client that can validate lock options at startup, without acquiring a lock.
 */
public interface OptionsValidator {

	/**
	 * Validate the options in combination with the defaults of this client.
	 * @param options the options
	 * @throws IllegalArgumentException if a lock call would reject them, or if the TTL
	 * exceeds a nonzero restart quarantine, which a lock call only warns about
	 */
	void validate(LockOptions options);

}

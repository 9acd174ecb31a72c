/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.options;

import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;

/**
 * The operations that annotated methods use in addition to those of {@code Redlock}.
 * Custom {@code Redlock} implementations do not offer these operations.
 */
public interface AnnotationSupport {

	/** Return the settings that take precedence over the attributes of an annotation. */
	LockOverrides overrides();

	/**
	 * Validate the given options in combination with the default options, without
	 * acquiring a lock.
	 * @throws IllegalArgumentException if acquiring a lock with these options would be
	 * rejected, or if a restart quarantine is configured and the TTL is longer than the
	 * quarantine. Acquiring a lock with such a TTL only logs a warning
	 */
	void validate(LockOptions options);

	/** Record that a method runs without the named lock because of its policy. */
	void proceeded(String name, Reason reason);

	/** Record that transactions store the tokens of this client in a fencing table. */
	void enableFencingTable();

	/** Return whether this client is known to be used with a fencing table. */
	boolean hasFencingTable();

}

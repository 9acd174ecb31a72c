/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import org.jspecify.annotations.Nullable;

/**
 * The base class of all exceptions that are specific to this library. See
 * {@link LockNotAcquiredException}, {@link LockLostException} and
 * {@link LockReleaseException} for the state of the lock after each kind of failure.
 * <p>
 * Like any other exception, these exceptions are serializable if their cause is.
 *
 * @since 1.0.0
 */
public class RedlockException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Create an exception.
	 * @param message the detail message
	 * @param cause the cause, if any
	 */
	public RedlockException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}

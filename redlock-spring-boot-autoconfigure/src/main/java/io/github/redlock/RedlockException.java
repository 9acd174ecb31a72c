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
 * These exceptions are serializable. A cause that cannot be serialized is replaced by an
 * exception with the same text.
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

	/**
	 * Return the object to serialize. A cause or suppressed exception that is not
	 * serializable is replaced by an exception with the same text.
	 */
	Object writeReplace() {
		if (SerializableErrors.isInTrial() || SerializableErrors.isSerializable(this)) {
			return this;
		}
		Throwable cause = getCause();
		RedlockException copy = withCause((cause != null) ? SerializableErrors.toSerializable(cause) : null);
		copy.setStackTrace(getStackTrace());
		for (Throwable suppressed : getSuppressed()) {
			copy.addSuppressed(SerializableErrors.toSerializable(suppressed));
		}
		return copy;
	}

	/**
	 * Return a copy of this exception with the given cause.
	 */
	RedlockException withCause(@Nullable Throwable cause) {
		return new RedlockException(String.valueOf(getMessage()), cause);
	}

}

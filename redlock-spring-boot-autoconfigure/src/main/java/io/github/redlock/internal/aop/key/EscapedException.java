/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import io.github.redlock.internal.core.options.MessageValues;

/**
 * Stands in for an exception of an expression whose message has a control character. A
 * method such as {@code UUID.fromString} repeats its argument in its exception, and a
 * logger prints each cause, so an argument with a line break could forge a log entry.
 * This exception has the class name, the escaped message and the stack trace of the
 * original.
 */
final class EscapedException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/** Ends the search if the causes form a cycle. */
	private static final int MAX_CAUSES = 20;

	private EscapedException(Throwable original) {
		super(original.getClass().getName() + ": " + MessageValues.format(original.getMessage()));
		setStackTrace(original.getStackTrace());
	}

	/** Return the exception itself, unless it or a cause has a control character. */
	static Throwable ifNeeded(Throwable error) {
		return ifNeeded(error, MAX_CAUSES);
	}

	private static Throwable ifNeeded(Throwable error, int remaining) {
		Throwable cause = (remaining > 0) ? error.getCause() : null;
		Throwable escaped = (cause != null) ? ifNeeded(cause, remaining - 1) : null;
		boolean unsafe = escaped instanceof EscapedException || MessageValues.needsEscaping(error.getMessage());
		return unsafe ? new EscapedException(error).initCause(escaped) : error;
	}

}

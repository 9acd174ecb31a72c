/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;

import org.jspecify.annotations.Nullable;

/**
 * Replaces exceptions that cannot be serialized, such as driver exceptions that refer to
 * a connection.
 */
final class SerializableErrors {

	/**
	 * Set while the current thread serializes an exception to test whether it is
	 * serializable. Nested tests are skipped, because they would recurse forever if
	 * exceptions refer to each other in a cycle.
	 */
	private static final ThreadLocal<@Nullable Boolean> IN_TRIAL = new ThreadLocal<>();

	private SerializableErrors() {
	}

	/**
	 * Return the given exception if it is serializable, or otherwise a substitute with
	 * the same text and stack trace.
	 */
	static Throwable toSerializable(Throwable error) {
		if (!isInTrial() && isSerializable(error)) {
			return error;
		}
		RedlockException text = new RedlockException(error.toString(), null);
		text.setStackTrace(error.getStackTrace());
		return text;
	}

	static boolean isInTrial() {
		return IN_TRIAL.get() != null;
	}

	static boolean isSerializable(Throwable error) {
		IN_TRIAL.set(true);
		try (ObjectOutputStream stream = new ObjectOutputStream(OutputStream.nullOutputStream())) {
			stream.writeObject(error);
			return true;
		}
		catch (IOException | RuntimeException ex) {
			return false;
		}
		finally {
			IN_TRIAL.remove();
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.aot.library;

/** An interface outside the application's packages, with its implementation. */
public interface Envelope<T> {

	T getPayload();

	/** The implementation. */
	final class Simple implements Envelope<Object> {

		@Override
		public Object getPayload() {
			return "";
		}

	}

}

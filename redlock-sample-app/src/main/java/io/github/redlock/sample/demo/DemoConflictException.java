/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

/**
 * Thrown when a demo action is not possible in the current state.
 */
final class DemoConflictException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	DemoConflictException(String message) {
		super(message);
	}

}

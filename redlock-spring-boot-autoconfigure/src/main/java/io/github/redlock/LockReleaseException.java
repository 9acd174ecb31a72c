/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if no quorum confirmed the release of a lock. The {@link LockHandle} is no
 * longer valid, but the lock's keys may remain on some nodes. If a node becomes available
 * again before the keys expire, the release is retried on that node.
 *
 * @since 1.0.0
 */
public class LockReleaseException extends RedlockException {

	private static final long serialVersionUID = 1L;

	private final String[] resources;

	private final LockAttempt attempt;

	/**
	 * Create an exception.
	 * @param resources the locked resources
	 * @param attempt the results of the nodes
	 * @param message the detail message
	 * @param cause the last node error, if any
	 */
	public LockReleaseException(List<String> resources, LockAttempt attempt, String message,
			@Nullable Throwable cause) {
		super(message, cause);
		this.resources = List.copyOf(resources).toArray(String[]::new);
		this.attempt = attempt;
	}

	/**
	 * Return the resources of the lock.
	 * @return the resources
	 */
	public List<String> getResources() {
		return List.of(this.resources);
	}

	/**
	 * Return the release attempt with the results of the individual nodes.
	 * @return the attempt
	 */
	public LockAttempt getAttempt() {
		return this.attempt;
	}

}

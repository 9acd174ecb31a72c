/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a lock became invalid before it was released, for example because it expired
 * or could not be extended. Another caller may have acquired the resource, so work that
 * was performed after the loss was not protected by the lock. A lost lock never becomes
 * valid again. Release it nevertheless, because after a restart of Redis, its keys can
 * keep other callers out until then.
 *
 * @since 1.0.0
 */
public class LockLostException extends RedlockException {

	private static final long serialVersionUID = 1L;

	private final String[] resources;

	private final boolean rolledBack;

	/**
	 * Create an exception.
	 * @param resources the locked resources
	 * @param message the detail message
	 * @param cause the cause, if any
	 */
	public LockLostException(List<String> resources, String message, @Nullable Throwable cause) {
		this(resources, message, cause, false);
	}

	/**
	 * Create an exception.
	 * @param resources the locked resources
	 * @param message the detail message
	 * @param cause the cause, if any
	 * @param rolledBack see {@link #isRolledBack()}
	 */
	public LockLostException(List<String> resources, String message, @Nullable Throwable cause, boolean rolledBack) {
		super(message, cause);
		this.rolledBack = rolledBack;
		this.resources = List.copyOf(resources).toArray(String[]::new);
	}

	/**
	 * Return the resources of the lost lock.
	 * @return the resources
	 */
	public List<String> getResources() {
		return List.of(this.resources);
	}

	/**
	 * Return whether the library rolled back a transaction because of the loss, and saw
	 * no transaction commit under the lock. {@code false} means that the outcome is
	 * unknown. To decide on a retry, use {@link SafeToRetry}, which also covers the other
	 * failures.
	 * <p>
	 * This flag does not cover auto-commit writes, remote calls, or transactions that the
	 * library does not guard, such as those on other threads. On MySQL, MariaDB and H2,
	 * it also does not cover writes that a DDL statement or a stored procedure has
	 * committed.
	 * @return {@code true} if the transactional work was rolled back
	 */
	public boolean isRolledBack() {
		return this.rolledBack;
	}

}

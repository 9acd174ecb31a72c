/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

/**
 * The mode in which a resource is locked.
 *
 * @since 1.0.0
 */
public enum LockMode {

	/**
	 * An exclusive (write) lock, which is the default. With more than one
	 * {@linkplain LockOptions.Builder#permits permit}, the resource is a semaphore, and
	 * the caller holds one of its permits.
	 */
	EXCLUSIVE,

	/**
	 * A read lock. Any number of readers can hold the resource concurrently, but not
	 * while a writer holds it. A read lock covers one resource and has no fencing token.
	 */
	READ

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * A node that can report and revoke its locks. The methods do not block. The returned
 * futures complete exceptionally if the node fails or does not respond in time.
 */
public interface Inspectable {

	/** Read the holders and waiters of a resource. */
	CompletableFuture<State> inspect(String resource);

	/** Read a resource after the lock requests that have already been sent. */
	CompletableFuture<State> inspectInOrder(String resource);

	/**
	 * Delete a lock if one of the given holders still holds it, and keep those holders
	 * from restoring their keys on this node.
	 */
	CompletableFuture<?> revoke(String resource, List<Holder> holders);

	/**
	 * Start listing the keys whose resource name begins with the given prefix. The
	 * returned pages can contain duplicates, as well as keys that are not locks.
	 */
	CompletableFuture<Page> scan(String prefix);

	/**
	 * Return whether a scan can also find keys that contain the application's own data.
	 */
	default boolean sharesKeyspace() {
		return false;
	}

	/** The type of a holder. */
	enum Kind {

		/** The holder of an exclusive lock. */
		EXCLUSIVE,

		/** The holder of a read lock. */
		READ,

		/** The holder of a semaphore permit. */
		PERMIT,

		/** A key in an unknown format, which blocks the resource like a lock. */
		FOREIGN

	}

	/**
	 * One holder on one node.
	 *
	 * @param id identifies the holder across nodes
	 * @param kind the type of the holder
	 * @param ttlMillis the remaining TTL, or {@link Long#MAX_VALUE} if the key does not
	 * expire
	 * @param owner the holder's owner label, or an empty string if it is unknown
	 */
	record Holder(String id, Kind kind, long ttlMillis, String owner) {
	}

	/**
	 * The holders and waiters of a resource on one node.
	 *
	 * @param holders the holders that have not expired
	 * @param waiters the length of the queue
	 */
	record State(List<Holder> holders, int waiters) {
	}

	/**
	 * The result of one step of a scan.
	 *
	 * @param resources the names found, without the key prefix
	 * @param next requests the next page, or {@code null} if this is the last page
	 */
	record Page(List<String> resources, @Nullable Supplier<CompletableFuture<Page>> next) {
	}

}

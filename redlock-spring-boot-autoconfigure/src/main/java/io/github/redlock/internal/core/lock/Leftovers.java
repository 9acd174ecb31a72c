/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The acquisitions and locks that an error has left half done, until {@link Recovery}
 * cleans them up. The entries link to each other, so adding one needs no memory.
 * Thread-safe.
 */
final class Leftovers {

	@GuardedBy("this")
	private @Nullable Entry first;

	/** Add an entry, unless it is already listed. */
	synchronized void add(Entry entry) {
		if (!entry.listed) {
			entry.listed = true;
			entry.next = this.first;
			this.first = entry;
		}
	}

	/** Clean up all entries, and keep those that have to wait or fail. */
	void cleanUp() {
		Entry entry = takeAll();
		while (entry != null) {
			Entry next = unlink(entry);
			try {
				if (!entry.cleanUp()) {
					add(entry);
				}
			}
			catch (RuntimeException | Error _) {
				add(entry);
			}
			entry = next;
		}
	}

	private synchronized @Nullable Entry takeAll() {
		Entry all = this.first;
		this.first = null;
		return all;
	}

	/** Mark an entry as no longer listed, and return its successor. */
	private synchronized @Nullable Entry unlink(Entry entry) {
		Entry next = entry.next;
		entry.next = null;
		entry.listed = false;
		return next;
	}

	/** An object that can be listed. The monitor of its list guards the fields. */
	abstract static class Entry {

		private @Nullable Entry next;

		private boolean listed;

		/**
		 * Finish what the error has interrupted. A repeated call must be harmless.
		 * @return {@code false} to be called again later
		 */
		abstract boolean cleanUp();

	}

}

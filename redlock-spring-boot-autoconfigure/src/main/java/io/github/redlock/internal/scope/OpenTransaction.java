/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;

/**
 * The facts about a blocking transaction that {@link RetryEvidence} needs. An exception
 * can refer to them without keeping the transaction's connection and locks alive.
 * Thread-safe.
 */
public final class OpenTransaction {

	private static final ThreadLocal<@Nullable OpenTransaction> INNERMOST = new ThreadLocal<>();

	private final @Nullable OpenTransaction outer = innermost();

	final AtomicBoolean open = new AtomicBoolean(true);

	/**
	 * Whether the outermost transaction, or any transaction inside it, may have
	 * committed.
	 */
	final AtomicBoolean mayHaveCommitted = (this.outer != null) ? this.outer.mayHaveCommitted : new AtomicBoolean();

	/** Make this the innermost transaction of the thread that has created it. */
	public void begun() {
		INNERMOST.set(this);
	}

	/** Skip completed transactions, because JTA can complete one on another thread. */
	static @Nullable OpenTransaction innermost() {
		OpenTransaction innermost = INNERMOST.get();
		while (innermost != null && !innermost.open.get()) {
			innermost = innermost.outer;
		}
		return innermost;
	}

	/** Record that a retry around the open transactions could repeat committed work. */
	public static void forbidRetry() {
		OpenTransaction innermost = innermost();
		if (innermost != null) {
			innermost.mayHaveCommitted.set(true);
		}
	}

	public void completed() {
		this.open.set(false);
		INNERMOST.set(innermost());
	}

}

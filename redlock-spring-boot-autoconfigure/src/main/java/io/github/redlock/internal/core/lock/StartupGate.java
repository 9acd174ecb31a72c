/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.RedlockConfigurationException;

/**
 * Makes the first acquisitions of a client wait until it has connected to its nodes and
 * checked its node list.
 * <p>
 * Spring holds the lock of its bean factory while it creates a bean, and a connection can
 * need that lock on an I/O thread, for a lazy credentials provider or for the driver's
 * first metric. A new client therefore contacts no node. Its check {@linkplain #begin()
 * begins} at a step of the startup that does not hold that lock, or with the first call
 * that needs the nodes. A check that began earlier in the background could time out
 * behind that lock, and leave the node list unverified.
 * <p>
 * A bean that uses the client earlier must wait with that lock. Its call first records
 * one metric on its own thread, which can find the tracer. Recording no metrics during
 * the startup would not be enough, because Lettuce records its own. Recording that metric
 * in every startup would deadlock applications whose own threads have already begun one.
 * Other lookups during such a call, as by a credentials provider, get no mechanism,
 * because they block Spring's own {@code RedisTemplate} too.
 * <p>
 * Thread-safe.
 */
public final class StartupGate {

	private final Runnable connect;

	private final CompletableFuture<Optional<String>> conflict;

	private final AtomicBoolean begun = new AtomicBoolean();

	/**
	 * Create a gate.
	 * @param connect begins the check without blocking
	 * @param conflict completes when the check has ended or the client is closed, with
	 * the description of a conflict that forbids locking
	 */
	public StartupGate(Runnable connect, CompletableFuture<Optional<String>> conflict) {
		this.connect = connect;
		this.conflict = conflict;
	}

	public boolean isPending() {
		return !this.conflict.isDone();
	}

	/** Return whether the check has ended without a conflict. */
	boolean isOpen() {
		return !isPending() && this.conflict.join().isEmpty();
	}

	/**
	 * Begin the check, unless that has already happened.
	 * @return a stage that completes at the end of the check, on a thread that must not
	 * be blocked
	 */
	public CompletionStage<?> begin() {
		if (isPending() && this.begun.compareAndSet(false, true)) {
			this.connect.run();
		}
		return this.conflict;
	}

	/** Return the error to throw if the check has found a conflict. */
	public Optional<RedlockConfigurationException> failure() {
		return this.conflict.getNow(Optional.empty())
			.map((description) -> new RedlockConfigurationException(description + ".",
					"Correct the node list, and add or remove only one node per rolling update. Before the next update, wait"
							+ " until the locks of the old list have ended"
							+ " (see Replacing a node in the reference documentation). Give unrelated"
							+ " applications different key prefixes (redlock.key-prefix). To change the prefix or several nodes,"
							+ " stop all instances first. To start anyway and accept two holders of a lock, set"
							+ " redlock.on-conflicting-nodes=warn or call onConflictingNodes(WARN) on the builder."));
	}

}

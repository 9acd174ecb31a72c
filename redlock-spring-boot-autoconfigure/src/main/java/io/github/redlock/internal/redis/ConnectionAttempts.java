/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.redis.driver.DriverConnection;

import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * Lets a shutdown abort the connection attempts of one node.
 * <p>
 * A thread that opens the first connection of an application's Lettuce factory holds the
 * lock of that factory. If the server accepts the socket but does not answer, the attempt
 * lasts for the application's timeout, which is a minute by default, and the factory
 * cannot stop until then. Only an interrupt ends such an attempt. It can belong to the
 * thread for locks, for inspections or for notifications, so all of them connect through
 * this class. Thread-safe.
 */
final class ConnectionAttempts {

	@GuardedBy("this")
	private final Set<Thread> threads = new HashSet<>();

	@GuardedBy("this")
	private boolean aborted;

	/** Return an opener whose attempts {@link #abort()} can end. */
	Supplier<DriverConnection> abortable(Supplier<DriverConnection> opener) {
		return () -> {
			begin();
			try {
				return opener.get();
			}
			finally {
				end();
			}
		};
	}

	private synchronized void begin() {
		if (this.aborted) {
			throw new RedisConnectionFailureException("The application is shutting down its Redis connection");
		}
		this.threads.add(Thread.currentThread());
	}

	private synchronized void end() {
		this.threads.remove(Thread.currentThread());
		if (this.aborted) {
			// If the connection has opened just in time, the interrupt must not fail the
			// requests that follow.
			Thread.interrupted();
		}
	}

	/** Fail the running and all later attempts. Open connections are not affected. */
	synchronized void abort() {
		this.aborted = true;
		this.threads.forEach(Thread::interrupt);
	}

}

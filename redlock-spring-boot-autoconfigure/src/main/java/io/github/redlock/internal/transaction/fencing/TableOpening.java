/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.transaction.fencing.FencingObstacle.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.ReflectionUtils;

/**
 * Opens the {@link FencingTable} of one data source. After a failure, it goes on trying
 * in the background, because locked calls may hold all connections of the pool. All
 * threads share one attempt. If an open table becomes unusable, the same attempts check
 * it, and create it again.
 * <p>
 * An attempt runs on a thread without thread-locals. If a data source selects the schema
 * of the current tenant, each instance would otherwise keep the table of its first
 * caller, and not see the tokens of the others. This class is thread-safe.
 */
public final class TableOpening {

	private static final Logger logger = LoggerFactory.getLogger(TableOpening.class);

	/** Some pools, such as Druid, wait for an unreachable database without a limit. */
	private static final long WAIT_NANOS = Duration.ofSeconds(10).toNanos();

	/** The age at which an attempt is replaced, because its connection may be dead. */
	private static final long ATTEMPT_NANOS = Duration.ofMinutes(1).toNanos();

	private static final long MIN_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

	private static final long MAX_DELAY_NANOS = Duration.ofSeconds(30).toNanos();

	/** A pool that starts only now loads its driver with this class loader. */
	private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

	private final AtomicInteger waiters = new AtomicInteger();

	private final Function<Predicate<MissingTable>, FencingTable> opener;

	private final CreationRules rules;

	private final boolean routed;

	private final TimeSource time;

	private volatile @Nullable FencingTable table;

	private volatile @Nullable FencingObstacle obstacle;

	@GuardedBy("this")
	private @Nullable FutureTask<FencingTable> attempt;

	@GuardedBy("this")
	private long attemptStart;

	@GuardedBy("this")
	private @Nullable Cancellable nextRetry;

	@GuardedBy("this")
	private boolean closed;

	/** Whether an attempt was started out of turn since the last regular one. */
	private volatile boolean hurried;

	/**
	 * Create an instance.
	 * @param opener opens the table, given the decision whether to create it
	 * @param routed whether the data source may lead to several tables
	 */
	TableOpening(Function<Predicate<MissingTable>, FencingTable> opener, CreationRules rules, boolean routed,
			TimeSource time) {
		this.opener = opener;
		this.rules = rules;
		this.routed = routed;
		this.time = time;
	}

	/** Return the table if it has been opened. */
	public @Nullable FencingTable table() {
		return this.table;
	}

	/** Return why the table cannot be used, as far as the last attempt has found. */
	@Nullable FencingObstacle obstacle() {
		return this.obstacle;
	}

	boolean isRouted() {
		return this.routed;
	}

	/**
	 * Return the table, and wait for an attempt if necessary.
	 * @throws FencingObstacle if that attempt fails
	 */
	FencingTable open() {
		FencingTable known = this.table;
		if (known != null) {
			return known;
		}
		this.waiters.incrementAndGet();
		try {
			// Only the caller's thread knows its route.
			return this.routed ? run() : await();
		}
		finally {
			this.waiters.decrementAndGet();
		}
	}

	private FencingTable await() {
		long start = this.time.nanoTime();
		try {
			Future<FencingTable> earlier = running();
			if (earlier != null) {
				try {
					// The attempt may need the caller's connection, so callers must not
					// wait one after the other.
					return earlier.get(WAIT_NANOS - age(), TimeUnit.NANOSECONDS);
				}
				catch (ExecutionException | CancellationException ex) {
					// It may have begun before the obstacle ended, so try again.
					logger.trace("The earlier attempt has failed", ex);
				}
			}
			return join().get(WAIT_NANOS - (this.time.nanoTime() - start), TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw FencingObstacle.unanswered(ex);
		}
		catch (TimeoutException | CancellationException ex) {
			throw unanswered(ex);
		}
		catch (ExecutionException ex) {
			ReflectionUtils.rethrowRuntimeException(Objects.requireNonNull(ex.getCause()));
			throw new IllegalStateException(ex);
		}
	}

	private synchronized FencingObstacle unanswered(Exception cause) {
		FencingObstacle failure = FencingObstacle.unanswered(cause);
		if (this.table == null && this.obstacle == null) {
			failed(failure);
		}
		return failure;
	}

	/**
	 * Try now, at most once between two regular attempts. Call this if the database has
	 * just answered.
	 */
	void hurry() {
		if (!this.hurried && this.obstacle != null && running() == null) {
			this.hurried = true;
			start();
		}
	}

	/**
	 * Check the open table, which a transaction could not use. With several routes, that
	 * can have been another table.
	 */
	synchronized void suspect() {
		if (!this.routed) {
			scheduleRetry(Math.max(MIN_DELAY_NANOS - age(), 0));
		}
	}

	/** Return the time since the latest attempt began. */
	private synchronized long age() {
		return this.time.nanoTime() - this.attemptStart;
	}

	private synchronized @Nullable Future<FencingTable> running() {
		if (this.attempt != null && age() > ATTEMPT_NANOS) {
			this.attempt.cancel(true);
		}
		return (this.attempt != null && !this.attempt.isDone()) ? this.attempt : null;
	}

	private synchronized Future<FencingTable> join() {
		start();
		return Objects.requireNonNull(this.attempt);
	}

	/** Start an attempt, unless one is running. It records its own result. */
	private synchronized void start() {
		if (running() != null) {
			return;
		}
		FutureTask<FencingTable> task = new FutureTask<>(() -> {
			Thread.currentThread().setContextClassLoader(this.classLoader);
			return run();
		});
		this.attempt = task;
		this.attemptStart = this.time.nanoTime();
		DaemonThreads.tryStart("redlock-fencing-table", task);
	}

	synchronized void close() {
		this.closed = true;
		stopRetrying();
		if (this.attempt != null) {
			this.attempt.cancel(true);
		}
	}

	private FencingTable run() {
		FencingTable known = this.table;
		try {
			if (known == null) {
				return succeeded(this.opener
					.apply((missing) -> this.rules.mayCreate(missing, this.waiters.get() > 0, this.hurried)));
			}
			if (!this.routed) {
				known.checkAgain((missing) -> this.rules.mayCreate(missing, false, false), this.time.wallClockMicros());
			}
			return succeeded(known);
		}
		catch (FencingObstacle ex) {
			failed(ex, known);
			throw ex;
		}
	}

	private synchronized FencingTable succeeded(FencingTable opened) {
		FencingTable first = Objects.requireNonNullElse(this.table, opened);
		if (this.obstacle != null) {
			logger.info("Opened the fencing table {}", first.description());
		}
		this.table = first;
		stopRetrying();
		this.rules.reset();
		return first;
	}

	/** Ignore a failure if another attempt has opened the table in the meantime. */
	private synchronized void failed(FencingObstacle failure, @Nullable FencingTable known) {
		if (!this.closed && Objects.equals(known, this.table)) {
			failed(failure);
		}
	}

	private synchronized void failed(FencingObstacle failure) {
		FencingObstacle former = this.obstacle;
		// No retry can find a route for its own thread, or support another database.
		if (failure.kind() == Kind.UNSUPPORTED || (this.routed && failure.kind() == Kind.UNROUTED)) {
			stopRetrying();
			return;
		}
		this.obstacle = failure;
		// A caller reports its own failure. The description can have varying details.
		if (this.waiters.get() == 0 && (former == null || !former.getAction().equals(failure.getAction()))) {
			logger.warn("Locked transactions fail until the fencing table can be opened. {}",
					failure.getLocalizedMessage());
		}
		scheduleRetry(MIN_DELAY_NANOS);
	}

	private synchronized void scheduleRetry(long delay) {
		if (this.nextRetry == null) {
			this.nextRetry = this.time.schedule(delay, () -> retry(delay));
		}
	}

	/** Slow down, because each attempt can add to the log of the pool or the database. */
	private synchronized void retry(long delay) {
		if (this.nextRetry != null) {
			this.hurried = false;
			start();
			long next = Math.clamp(delay + delay / 4, MIN_DELAY_NANOS, MAX_DELAY_NANOS);
			this.nextRetry = this.time.schedule(next, () -> retry(next));
		}
	}

	private synchronized void stopRetrying() {
		this.obstacle = null;
		if (this.nextRetry != null) {
			this.nextRetry.cancel();
			this.nextRetry = null;
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

import io.github.redlock.NoQuorumException;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.concurrent.TimeSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Paces the attempts of a cron task that has found no quorum. All instances start a task
 * at the same moment, so without retries, a stall of half a second at 03:00 would fail a
 * nightly job everywhere. Each attempt reserves the scheduled time again, so it can
 * repeat a job only if Redis has lost that reservation.
 * <p>
 * The retries block a scheduler thread that other tasks need. They therefore end
 * {@linkplain CronExecution#timeLeftForRetries shortly after the scheduled time}. That
 * deadline is computed once and then follows the monotonic clock, because a test can give
 * the scheduler a clock that stands still.
 * <p>
 * An instance belongs to one call, and is not thread-safe.
 */
public final class QuorumRetry {

	/** The pause is random, so that the instances do not split the next vote. */
	private static final long MIN_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

	private static final long MAX_PAUSE_NANOS = Duration.ofMillis(300).toNanos();

	private static final Logger logger = LoggerFactory.getLogger(QuorumRetry.class);

	private final CronExecution execution;

	private final Object method;

	/** When the retries end, or {@code null} before the first failure. */
	private @Nullable Long deadline;

	private @Nullable NoQuorumException previous;

	private BooleanSupplier mayHaveLeftKey = () -> false;

	/** The result of {@link #mayHaveLeftKey} when the current attempt began. */
	private boolean hadLeftKey;

	public QuorumRetry(CronExecution execution, Object method) {
		this.execution = execution;
		this.method = method;
	}

	/**
	 * Pause before the next attempt.
	 * @param failFastAfter the application's own limit for outages, if any
	 * @param mayHaveLeftKey tests whether a key of a failed attempt may still exist
	 * @throws NoQuorumException the given failure, if no time is left or the thread is
	 * interrupted
	 */
	public void pauseOrThrow(NoQuorumException failure, @Nullable Duration failFastAfter, TimeSource time,
			BooleanSupplier mayHaveLeftKey) {
		boolean firstFailure = this.deadline == null;
		if (this.deadline == null) {
			this.deadline = time.nanoTime() + Nanos.of(this.execution.timeLeftForRetries(failFastAfter));
		}
		long left = this.deadline - time.nanoTime();
		long pause = ThreadLocalRandom.current().nextLong(MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
		if (left < pause) {
			throw failure;
		}
		if (firstFailure) {
			logger.warn("The scheduled task {} is waiting for a quorum of Redis nodes, for at most {}ms."
					+ " If a NoQuorumException follows, this instance has given up on the run. If none follows, the task has"
					+ " run on one instance or was skipped. {}", this.method, Duration.ofNanos(left).toMillis(),
					failure.getMessage());
		}
		try {
			time.sleep(pause);
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
			throw failure;
		}
		this.previous = failure;
		this.mayHaveLeftKey = mayHaveLeftKey;
		this.hadLeftKey = mayHaveLeftKey.getAsBoolean();
	}

	/**
	 * Check a retry that has found its reservation or its lock taken. The key may be a
	 * leftover of our own failed attempt, because a Redis Cluster accepts new requests
	 * before the releases for a recovered shard have been resent. The other instances
	 * have skipped for the same key, so if we did too, the job would silently run
	 * nowhere.
	 * @throws NoQuorumException the previous failure, if the key may be ours
	 */
	public void checkContention() {
		if (this.previous != null && (this.hadLeftKey || this.mayHaveLeftKey.getAsBoolean())) {
			throw this.previous;
		}
	}

}

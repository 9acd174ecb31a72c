/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;

import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.options.LockSettings;
import org.jspecify.annotations.Nullable;

/**
 * Computes how long one caller keeps trying to acquire a lock and how long it pauses
 * between attempts. All times are in nanoseconds.
 * <p>
 * If a wait time is set, the caller gives up when that time has elapsed. Otherwise, the
 * retry count limits the number of attempts. Counting attempts makes no sense once a
 * notification has cut a pause short or the caller shares a queue with other callers. In
 * those cases, the caller instead waits for as long as all retries would have taken.
 * <p>
 * Not thread-safe.
 */
public final class Backoff {

	/**
	 * The maximum number of consecutive immediate retries with a higher fencing token or
	 * another permit index, unless more permits are in use each time.
	 */
	static final int MAX_CORRECTIONS = 5;

	/**
	 * The minimum pause between attempts. This minimum prevents a busy loop if the retry
	 * delay is zero.
	 */
	private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

	/**
	 * Limits a client to about 1,000 polls per second across all of its waiters.
	 */
	private static final long NANOS_PER_POLL = Duration.ofMillis(1).toNanos();

	/**
	 * If the limit on polls per second lengthens a pause, the pause ends at a multiple of
	 * this interval, so that the polls of many waiters are sent together.
	 */
	private static final long ALIGNMENT_NANOS = Duration.ofMillis(50).toNanos();

	private static final int POLLS_PER_ENTRY_LIFETIME = 3;

	private static final long MIN_ENTRY_LIFETIME_NANOS = Duration.ofMillis(500).toNanos();

	private static final long MAX_ENTRY_LIFETIME_NANOS = Duration.ofHours(1).toNanos();

	private final LockSettings settings;

	private long startedAt;

	private boolean boundedByTime;

	private int retries;

	private int corrections;

	private int mostPermitsInUse;

	private long minWaitNanos;

	/** The time since which all attempts of this caller have failed to reach a quorum. */
	private @Nullable Long unreachableSince;

	public Backoff(LockSettings settings, long startedAt) {
		this.settings = settings;
		this.startedAt = startedAt;
		this.boundedByTime = settings.waitTime() != null;
	}

	/**
	 * Return the retry delay plus or minus a random jitter, so that competing clients do
	 * not retry at the same time. See "Distributed Locks with Redis", section "Retry on
	 * Failure".
	 */
	public static long jitteredDelayNanos(LockSettings settings, RandomGenerator random) {
		long jitter = Nanos.of(settings.retryJitter());
		long offset = (jitter > 0) ? random.nextLong(-jitter, jitter + 1) : 0;
		return Math.max(Nanos.of(settings.retryDelay()) + offset, MIN_PAUSE_NANOS);
	}

	public long startedAt() {
		return this.startedAt;
	}

	/** Let the wait begin again, before the first attempt. */
	public void restart(long now) {
		this.startedAt = now;
	}

	public int retries() {
		return this.retries;
	}

	/** Count retries that earlier acquisitions of the same call have used. */
	public void addRetries(int count) {
		this.retries += count;
	}

	/** Return whether the caller has used up its wait time or its retries. */
	public boolean isExhausted(long now) {
		return this.boundedByTime ? remainingNanos(now) <= 0
				: this.settings.retryCount() >= 0 && this.retries >= this.settings.retryCount();
	}

	/**
	 * Record an attempt that reached no quorum, and return whether the outage has lasted
	 * too long to wait for its end.
	 * @param outageNanos the duration of the outage according to the nodes' health, which
	 * does not cover a single shard
	 */
	public boolean failsFast(long now, long outageNanos) {
		this.unreachableSince = Objects.requireNonNullElse(this.unreachableSince, now);
		Duration limit = this.settings.failFastAfter();
		return limit != null && Math.max(outageNanos, now - this.unreachableSince) >= Nanos.of(limit);
	}

	public void quorumResponded() {
		this.unreachableSince = null;
	}

	public long remainingNanos(long now) {
		return Math.max(this.settings.maxWaitNanos(), this.minWaitNanos) - (now - this.startedAt);
	}

	/** Return the time at which a wait that is bounded by time ends. */
	public long deadline() {
		return this.startedAt + remainingNanos(this.startedAt);
	}

	/** Switch from limiting the number of attempts to limiting the total wait time. */
	public void boundByTime() {
		this.boundedByTime = true;
	}

	/** Keep waiting until at least the given time has elapsed since the start. */
	public void extendTo(long nanos) {
		this.minWaitNanos = nanos;
		boundByTime();
	}

	/**
	 * Count an immediate retry with a higher fencing token or another permit index, and
	 * return whether the retry is still allowed.
	 * <p>
	 * In a burst of callers, some request the same index in each round, and a few are
	 * unlucky many times in a row. The count therefore restarts while the semaphore is
	 * filling up, which cannot go on forever.
	 * @param permitsInUse the number of permits that the nodes have reported, or zero
	 */
	public boolean tryCorrection(int permitsInUse) {
		if (permitsInUse > this.mostPermitsInUse) {
			this.mostPermitsInUse = permitsInUse;
			this.corrections = 0;
		}
		return ++this.corrections <= MAX_CORRECTIONS;
	}

	/**
	 * Count a retry and return how long to pause before that retry.
	 * @param nanosUntilFree the time until the current holder's keys expire on a quorum
	 * of nodes, or zero if unknown
	 * @param polling the {@linkplain QueuePosition#pollingLoad() load} of the waiters
	 */
	public long nextPauseNanos(long nanosUntilFree, int polling, long now, RandomGenerator random) {
		this.retries++;
		this.corrections = 0;
		this.mostPermitsInUse = 0;
		long pause = jitteredDelayNanos(this.settings, random);
		long budgeted = polling * NANOS_PER_POLL;
		if (budgeted > pause) {
			boundByTime();
			if (!this.settings.retryJitter().isZero()) {
				budgeted = Math.max(pause, budgeted / 2 + random.nextLong(budgeted));
			}
			pause = budgeted + ALIGNMENT_NANOS - Math.floorMod(now + budgeted, ALIGNMENT_NANOS);
		}
		if (nanosUntilFree > 0 && nanosUntilFree < pause) {
			pause = pauseUntilExpiry(nanosUntilFree);
		}
		return this.boundedByTime ? Math.min(pause, remainingNanos(now)) : pause;
	}

	/**
	 * Return the pause that ends just after a key has expired. It is a millisecond
	 * longer, because that is the precision of key expiry in Redis.
	 */
	static long pauseUntilExpiry(long nanosUntilFree) {
		return nanosUntilFree + MIN_PAUSE_NANOS;
	}

	/**
	 * Return how long the nodes should keep this caller's queue entry if the caller does
	 * not poll again.
	 */
	Duration entryLifetime(int polling) {
		long interval = Math.max(Math.max(Nanos.of(this.settings.retryDelay()), Nanos.of(this.settings.retryJitter())),
				polling * NANOS_PER_POLL);
		return Duration.ofNanos(
				Math.clamp(POLLS_PER_ENTRY_LIFETIME * interval, MIN_ENTRY_LIFETIME_NANOS, MAX_ENTRY_LIFETIME_NANOS));
	}

}

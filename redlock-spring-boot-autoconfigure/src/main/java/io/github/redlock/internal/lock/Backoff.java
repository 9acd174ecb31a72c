package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.random.RandomGenerator;

import io.github.redlock.internal.concurrent.Nanos;

/**
 * Computes how long one caller keeps trying and how long it pauses between attempts, in
 * nanoseconds.
 * <p>
 * A wait time limits the time. Without one, the retry count limits the number of
 * attempts. After a notification has ended a pause, or the caller has waited behind other
 * callers, that number is meaningless, and the limit is the time that the retries would
 * have taken.
 * <p>
 * Not thread-safe.
 */
final class Backoff {

	/** Limits consecutive attempts with a higher token or another permit index. */
	static final int MAX_CORRECTIONS = 5;

	/**
	 * The minimum grace period in which callers without a wait time can resolve a split
	 * vote.
	 */
	static final long MIN_GRACE_NANOS = Duration.ofMillis(50).toNanos();

	/**
	 * Allows for the split vote, two attempts with a ticket, and one spare round trip.
	 */
	private static final int GRACE_ROUND_TRIPS = 4;

	/** Keeps a retry delay of zero from turning into a busy loop. */
	private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

	/**
	 * Limits a client to about 1,000 polls per second across all of its waiters.
	 */
	private static final long NANOS_PER_POLL = Duration.ofMillis(1).toNanos();

	/**
	 * Pauses that were lengthened by the poll limit end at multiples of this interval, so
	 * that the polls share a batch.
	 */
	private static final long ALIGNMENT_NANOS = Duration.ofMillis(50).toNanos();

	private static final int POLLS_PER_ENTRY_LIFETIME = 3;

	private static final long MIN_ENTRY_LIFETIME_NANOS = Duration.ofMillis(500).toNanos();

	private static final long MAX_ENTRY_LIFETIME_NANOS = Duration.ofHours(1).toNanos();

	final long startedAt;

	private final LockSettings settings;

	private boolean boundedByTime;

	private int retries;

	private int corrections;

	private long graceNanos;

	private boolean inGrace;

	Backoff(LockSettings settings, long startedAt) {
		this.settings = settings;
		this.startedAt = startedAt;
		this.boundedByTime = settings.waitTime() != null;
	}

	/**
	 * Return the retry delay plus or minus a random jitter, so that clients do not retry
	 * in step ("Distributed Locks with Redis", section "Retry on Failure").
	 */
	static long jitteredDelayNanos(LockSettings settings, RandomGenerator random) {
		long jitter = Nanos.of(settings.retryJitter());
		long offset = (jitter > 0) ? random.nextLong(-jitter, jitter + 1) : 0;
		return Math.max(Nanos.of(settings.retryDelay()) + offset, MIN_PAUSE_NANOS);
	}

	/** Return whether an attempt that fails now is the last one. */
	boolean isExhausted(long now) {
		return this.boundedByTime ? remainingNanos(now) <= 0
				: this.settings.retryCount() >= 0 && this.retries >= this.settings.retryCount();
	}

	long remainingNanos(long now) {
		return Math.max(this.settings.maxWaitNanos(), this.inGrace ? this.graceNanos : 0) - (now - this.startedAt);
	}

	/** Limit the time instead of the number of attempts from now on. */
	void boundByTime() {
		this.boundedByTime = true;
	}

	/**
	 * Return when the grace period ends. Its length is fixed by the first call.
	 * @param roundTripNanos how long the nodes took to respond
	 */
	long graceEnd(long roundTripNanos, Duration commandTimeout) {
		if (this.graceNanos == 0) {
			this.graceNanos = Math.max(Math.min(GRACE_ROUND_TRIPS * roundTripNanos, Nanos.of(commandTimeout)),
					MIN_GRACE_NANOS);
		}
		return this.startedAt + this.graceNanos;
	}

	/** Keep waiting until the end of the grace period. */
	void useGrace() {
		this.inGrace = true;
		boundByTime();
	}

	/** Count an immediate correction, and return whether it is within the limit. */
	boolean tryCorrection() {
		return ++this.corrections <= MAX_CORRECTIONS;
	}

	/**
	 * Count a retry and return the pause before it.
	 * @param nanosUntilFree when a quorum will be free, or zero if unknown
	 * @param polling the number of waiters of this client that poll the nodes
	 */
	long nextPauseNanos(long nanosUntilFree, int polling, long now, RandomGenerator random) {
		this.retries++;
		this.corrections = 0;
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
			// Redis expires keys with a precision of one millisecond.
			pause = nanosUntilFree + MIN_PAUSE_NANOS;
		}
		return this.boundedByTime ? Math.min(pause, remainingNanos(now)) : pause;
	}

	/** Return how long the nodes should keep this caller in a queue between its polls. */
	Duration entryLifetime(int polling) {
		long interval = Math.max(Math.max(Nanos.of(this.settings.retryDelay()), Nanos.of(this.settings.retryJitter())),
				polling * NANOS_PER_POLL);
		return Duration.ofNanos(Math.min(Math.max(POLLS_PER_ENTRY_LIFETIME * interval, MIN_ENTRY_LIFETIME_NANOS),
				MAX_ENTRY_LIFETIME_NANOS));
	}

}

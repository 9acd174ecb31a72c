package io.github.redlock.core;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * How long one caller goes on trying, and how long it pauses between attempts; arithmetic
 * only, in nanoseconds.
 * <p>
 * A wait time bounds the time. Without one, the number of retries is bounded, as long as
 * each of them has had its full pause. Once a pause was cut short, or the caller waited
 * in a queue without trying, that number says nothing about the time that has passed; the
 * time is bounded then by what the retries would have taken.
 * <p>
 * Not thread-safe.
 */
final class Backoff {

	/**
	 * How often an attempt is repeated at once, with a larger token or another permit
	 * index. Each repetition has learnt every token seen so far; more are needed only
	 * while other clients keep issuing tokens from a clock that is ahead.
	 */
	static final int MAX_REPEATS_AT_ONCE = 5;

	/** With their pauses, 31 ms: time enough for the other callers to withdraw. */
	private static final int MAX_TIES = 5;

	/** Keeps a retry delay of zero from turning into a busy loop. */
	private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

	/**
	 * The poll budget: a process asks 1000 times a second, however many waiters it has.
	 */
	private static final long NANOS_PER_POLL = Duration.ofMillis(1).toNanos();

	/** Beyond the budget, one poll in so many asks all nodes; else every second one. */
	private static final int POLLS_PER_FULL_POLL = 8;

	/** Pauses that the budget stretches end at multiples of this, to travel together. */
	private static final long ALIGNMENT_NANOS = Duration.ofMillis(50).toNanos();

	/** Enough for more than half an hour. */
	private static final int MAX_DOUBLINGS = 21;

	final long startedAt;

	private final LockSettings settings;

	private boolean boundedByTime;

	private int retries;

	private int repeatsAtOnce;

	private int ties;

	/** Consecutive attempts that the deciding node granted and the quorum did not. */
	private int splits;

	/**
	 * The next poll asks the deciding node first. Not always: that node may be the only
	 * one that has missed a release.
	 */
	private boolean cheapPoll;

	Backoff(LockSettings settings, long startedAt) {
		this.settings = settings;
		this.startedAt = startedAt;
		this.boundedByTime = settings.waitTime() != null;
	}

	/**
	 * The retry delay, made longer or shorter by up to the jitter, so that clients do not
	 * stay in step ("Distributed Locks with Redis", section "Retry on Failure").
	 */
	static long jitteredDelayNanos(LockSettings settings, RandomGenerator random) {
		long jitter = Nanos.of(settings.retryJitter());
		long offset = (jitter > 0) ? random.nextLong(-jitter, jitter + 1) : 0;
		return Math.max(Nanos.of(settings.retryDelay()) + offset, MIN_PAUSE_NANOS);
	}

	/**
	 * Whether an attempt that fails now is the last one.
	 */
	boolean isOver(long now) {
		if (this.boundedByTime) {
			return remainingNanos(now) <= 0;
		}
		return this.settings.retryCount() >= 0 && this.retries >= this.settings.retryCount();
	}

	boolean isEndless() {
		return this.settings.maxWaitNanos() >= Nanos.FOREVER;
	}

	long remainingNanos(long now) {
		return this.settings.maxWaitNanos() - (now - this.startedAt);
	}

	/**
	 * Bound the time from now on: a pause was cut short, or there was none.
	 */
	void boundByTime() {
		this.boundedByTime = true;
		this.cheapPoll = false;
	}

	/**
	 * Count a retry, and compute the pause before it.
	 * @param nanosUntilFree when a quorum will be free; zero or less if unknown
	 * @param subscribed whether a release notice can end the pause
	 * @param polling how many waiters of this process poll the nodes
	 */
	long retryPauseNanos(long nanosUntilFree, boolean subscribed, int polling, long now, RandomGenerator random) {
		this.retries++;
		this.repeatsAtOnce = 0;
		long pause = jitteredDelayNanos(this.settings, random);
		if (this.splits > 0) {
			this.boundedByTime = true;
			pause = Math.min(pause, doubling(this.splits));
		}
		else {
			this.cheapPoll = subscribed && !this.cheapPoll;
			long budgeted = polling * NANOS_PER_POLL;
			if (budgeted > pause) {
				// The start time keeps the waiters of a crowd out of step.
				this.cheapPoll = subscribed
						&& (this.retries + Long.hashCode(this.startedAt / MIN_PAUSE_NANOS)) % POLLS_PER_FULL_POLL != 0;
				this.boundedByTime = true;
				if (!this.settings.retryJitter().isZero()) {
					// Else waiters that came together would poll together for ever.
					budgeted = Math.max(pause, budgeted / 2 + random.nextLong(budgeted));
				}
				pause = budgeted + ALIGNMENT_NANOS - Math.floorMod(now + budgeted, ALIGNMENT_NANOS);
			}
		}
		if (nanosUntilFree > 0 && nanosUntilFree < pause) {
			// Redis expires with a precision of a millisecond.
			pause = nanosUntilFree + MIN_PAUSE_NANOS;
		}
		return this.boundedByTime ? Math.min(pause, remainingNanos(now)) : pause;
	}

	/**
	 * Whether the deciding node gets a head start after that pause.
	 */
	boolean wantsHeadStart() {
		return this.splits > 0 || this.cheapPoll;
	}

	/**
	 * An attempt has failed.
	 * @param split whether the deciding node granted it after a release. That release is
	 * probably still on its way to the other nodes, so the next pauses are 1, 2, 4, ...
	 * ms
	 */
	void failed(boolean split) {
		this.splits = split ? this.splits + 1 : 0;
	}

	/**
	 * Count a repetition without a pause, which is no retry.
	 * @return {@code false} if there have been too many
	 */
	boolean tryRepeatAtOnce() {
		return ++this.repeatsAtOnce <= MAX_REPEATS_AT_ONCE;
	}

	/**
	 * Count a repetition of the last attempt, after callers have split the votes.
	 * @return {@code false} if there have been too many
	 */
	boolean tryBreakTie() {
		return ++this.ties <= MAX_TIES;
	}

	long tiePauseNanos() {
		return doubling(this.ties);
	}

	private static long doubling(int count) {
		return MIN_PAUSE_NANOS << Math.min(count - 1, MAX_DOUBLINGS);
	}

}

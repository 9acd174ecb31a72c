package io.github.redlock.internal.lock;

import java.time.Duration;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.LockRules;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one lock, complete: per-call options on top of the defaults.
 *
 * @param name what the lock is for, empty for nothing in particular
 * @param waitTime bounds the waiting, {@code null} where the retry count does
 * @param retryCount attempts after the first, -1 for no limit
 * @param retryDelay the pause between attempts
 * @param retryJitter the most by which it varies
 * @param driftFactor the share of the ttl given up for drift
 * @param autoExtend whether to extend until released
 * @param holdAtLeast how long the nodes keep the lock even if it is released earlier
 * @param maxHold when the lock ends however often it is extended, {@code null} for never
 * @param permits how many may hold the resource at the same time
 * @param asyncRelease whether a release returns without waiting for the nodes
 */
record LockSettings(String name, @Nullable Duration waitTime, int retryCount, Duration retryDelay, Duration retryJitter,
		double driftFactor, boolean autoExtend, Duration holdAtLeast, @Nullable Duration maxHold, int permits,
		boolean asyncRelease) {

	/**
	 * Put per-call options on top of these settings. A wait time, wherever it was set,
	 * bounds the waiting instead of the retry count.
	 */
	LockSettings with(LockOptions options, boolean autoExtendByDefault) {
		return new LockSettings(options.name().orElse(this.name), options.waitTime().orElse(this.waitTime),
				options.retryCount().orElse(this.retryCount), options.retryDelay().orElse(this.retryDelay),
				options.retryJitter().orElse(this.retryJitter), options.driftFactor().orElse(this.driftFactor),
				options.autoExtend().orElse(autoExtendByDefault && this.autoExtend),
				options.holdAtLeast().orElse(this.holdAtLeast), options.maxHold().orElse(this.maxHold),
				(options.mode().orElse(null) == LockMode.READ) ? LockRequest.SHARED
						: options.permits().orElse(this.permits),
				options.asyncRelease().orElse(this.asyncRelease));
	}

	/**
	 * The options that these settings were made from, with nothing left open that has a
	 * default.
	 */
	LockOptions over(LockOptions options) {
		return options.toBuilder()
			.retryCount(this.retryCount)
			.retryDelay(this.retryDelay)
			.retryJitter(this.retryJitter)
			.driftFactor(this.driftFactor)
			.autoExtend(this.autoExtend)
			.holdAtLeast(this.holdAtLeast)
			.build();
	}

	/**
	 * Refuse a ttl that does not go with these settings.
	 * @throws IllegalArgumentException with the values and the remedy
	 */
	void check(Duration ttl) {
		Validity.check(ttl, this.driftFactor);
		if (!this.autoExtend && this.holdAtLeast.compareTo(ttl) > 0) {
			throw new IllegalArgumentException("holdAtLeast = " + LockRules.format(this.holdAtLeast) + " exceeds ttl = "
					+ LockRules.format(ttl) + ", but the lock is not renewed; increase the TTL or enable autoExtend");
		}
		if (this.maxHold != null) {
			LockRules.require("maxHold", this.maxHold, (maximum) -> LockRules.maxHold(maximum, this.holdAtLeast));
		}
	}

	/**
	 * Whether there may be more than one attempt.
	 */
	boolean mayWait() {
		return (this.waitTime != null) ? this.waitTime.compareTo(Duration.ZERO) > 0 : this.retryCount != 0;
	}

	/**
	 * How long to wait at most; without a wait time, as long as the retries would take.
	 */
	long maxWaitNanos() {
		if (this.waitTime != null) {
			return Nanos.of(this.waitTime);
		}
		long pause = Nanos.of(this.retryDelay) + Nanos.of(this.retryJitter);
		return (this.retryCount < 0 || pause > Nanos.FOREVER / Math.max(this.retryCount, 1)) ? Nanos.FOREVER
				: pause * this.retryCount;
	}

	/** Return these settings with the mode and hold times of a detached lock. */
	LockSettings with(LockReference reference) {
		return new LockSettings(this.name, this.waitTime, this.retryCount, this.retryDelay, this.retryJitter,
				this.driftFactor, this.autoExtend, reference.holdAtLeast(), reference.maxHold(),
				reference.request().permits(), this.asyncRelease);
	}

	/**
	 * The same settings for a single attempt.
	 */
	LockSettings once() {
		return new LockSettings(this.name, Duration.ZERO, 0, this.retryDelay, this.retryJitter, this.driftFactor,
				this.autoExtend, this.holdAtLeast, this.maxHold, this.permits, this.asyncRelease);
	}

}

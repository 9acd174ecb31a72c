package io.github.redlock.internal.lock;

import java.time.Duration;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.LockRules;
import org.jspecify.annotations.Nullable;

/**
 * The effective settings of one lock. They combine the per-call options with the
 * defaults.
 *
 * @param name the lock name for metrics, or an empty string
 * @param waitTime the maximum wait, or {@code null} if the retry count applies
 * @param retryCount the number of retries after the first attempt, or -1 for no limit
 * @param retryDelay the pause between attempts
 * @param retryJitter the maximum random deviation from the retry delay
 * @param driftFactor the fraction of the TTL that is reserved for clock drift
 * @param autoExtend whether the lock is extended until it is released
 * @param holdAtLeast how long the nodes keep the lock even if it is released earlier
 * @param maxHold the maximum hold time, or {@code null} for no limit
 * @param permits the maximum number of concurrent holders
 * @param asyncRelease whether a release returns without waiting for the nodes
 * @param failFastAfter how long an outage may last before callers stop waiting, or
 * {@code null} for no limit
 */
record LockSettings(String name, @Nullable Duration waitTime, int retryCount, Duration retryDelay, Duration retryJitter,
		double driftFactor, boolean autoExtend, Duration holdAtLeast, @Nullable Duration maxHold, int permits,
		boolean asyncRelease, @Nullable Duration failFastAfter) {

	/** Return a copy of these settings in which the given options take precedence. */
	LockSettings with(LockOptions options, boolean autoExtendByDefault) {
		return new LockSettings(options.name().orElse(this.name), options.waitTime().orElse(this.waitTime),
				options.retryCount().orElse(this.retryCount), options.retryDelay().orElse(this.retryDelay),
				options.retryJitter().orElse(this.retryJitter), options.driftFactor().orElse(this.driftFactor),
				options.autoExtend().orElse(autoExtendByDefault && this.autoExtend),
				options.holdAtLeast().orElse(this.holdAtLeast), options.maxHold().orElse(this.maxHold),
				(options.mode().orElse(null) == LockMode.READ) ? LockRequest.SHARED
						: options.permits().orElse(this.permits),
				options.asyncRelease().orElse(this.asyncRelease), options.failFastAfter().orElse(this.failFastAfter));
	}

	/**
	 * Return the given options with the defaults filled in from these settings.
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
	 * Check that the TTL is compatible with these settings.
	 * @throws IllegalArgumentException if the TTL and the settings are incompatible
	 */
	void check(Duration ttl) {
		Validity.check(ttl, this.driftFactor);
		if (!this.autoExtend && this.holdAtLeast.compareTo(ttl) > 0) {
			throw new IllegalArgumentException("holdAtLeast = " + LockRules.format(this.holdAtLeast) + " exceeds ttl = "
					+ LockRules.format(ttl) + ", but the lock is not renewed; increase the TTL or enable 'autoExtend'");
		}
		if (this.maxHold != null) {
			LockRules.require("maxHold", this.maxHold, (maximum) -> LockRules.maxHold(maximum, this.holdAtLeast));
		}
	}

	/**
	 * Return whether the caller may make more than one attempt.
	 */
	boolean mayWait() {
		return (this.waitTime != null) ? this.waitTime.compareTo(Duration.ZERO) > 0 : this.retryCount != 0;
	}

	/**
	 * Return the wait time or, if there is none, the maximum total pause of all retries.
	 */
	long maxWaitNanos() {
		if (this.waitTime != null) {
			return Nanos.of(this.waitTime);
		}
		long pause = Nanos.of(this.retryDelay) + Nanos.of(this.retryJitter);
		return (this.retryCount < 0 || pause > Nanos.FOREVER / Math.max(this.retryCount, 1)) ? Nanos.FOREVER
				: pause * this.retryCount;
	}

	/**
	 * Return a copy of these settings with the lock mode and hold times from the given
	 * reference.
	 */
	LockSettings with(LockReference reference) {
		return new LockSettings(this.name, this.waitTime, this.retryCount, this.retryDelay, this.retryJitter,
				this.driftFactor, this.autoExtend, reference.holdAtLeast(), reference.maxHold(),
				reference.request().permits(), this.asyncRelease, this.failFastAfter);
	}

	/** Return a copy of these settings, changed to allow only a single attempt. */
	LockSettings once() {
		return new LockSettings(this.name, Duration.ZERO, 0, this.retryDelay, this.retryJitter, this.driftFactor,
				this.autoExtend, this.holdAtLeast, this.maxHold, this.permits, this.asyncRelease, this.failFastAfter);
	}

}

package io.github.redlock;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

import io.github.redlock.internal.options.LockRules;
import org.jspecify.annotations.Nullable;

/**
 * Per-lock settings that override the defaults of a {@link Redlock}. The settings apply
 * for the lifetime of the lock. Instances are immutable and can be shared. <pre>{@code
 * LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(10)).build();
 * }</pre>
 *
 * @since 0.1.0
 */
public final class LockOptions {

	/**
	 * The maximum drift factor. At this value, half of the TTL is reserved for clock
	 * drift.
	 */
	public static final double MAX_DRIFT_FACTOR = 0.5;

	/**
	 * The maximum number of permits that a semaphore can have. Each node stores one bit
	 * per permit. This limit does not apply to the number of read lock holders.
	 */
	public static final int MAX_PERMITS = 10_000;

	private static final LockOptions DEFAULTS = builder().build();

	/**
	 * A private copy of the builder that holds the settings. The copy is never modified.
	 */
	private final Builder settings;

	private LockOptions(Builder builder) {
		this.settings = new Builder(builder);
	}

	/**
	 * Return options that inherit all settings from the defaults of the {@link Redlock}.
	 * @return options without any settings
	 */
	public static LockOptions defaults() {
		return DEFAULTS;
	}

	/**
	 * Create a builder without any settings.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * Create a builder that is initialized with these options.
	 * @return a new builder
	 */
	public Builder toBuilder() {
		return new Builder(this.settings);
	}

	/**
	 * Return a copy of these options with the given {@linkplain Builder#ttl TTL}.
	 * @param ttl a positive whole number of milliseconds, at most {@link Redlock#MAX_TTL}
	 * @return the new options
	 * @throws IllegalArgumentException if the TTL is out of range
	 */
	public LockOptions withTtl(Duration ttl) {
		return toBuilder().ttl(ttl).build();
	}

	/**
	 * Return the name used in metrics and status reports.
	 * @return the value, if set
	 */
	public Optional<String> name() {
		return Optional.ofNullable(this.settings.name);
	}

	/**
	 * Return the TTL.
	 * @return the value, if set
	 */
	public Optional<Duration> ttl() {
		return Optional.ofNullable(this.settings.ttl);
	}

	/**
	 * Return the maximum time to wait for the lock.
	 * @return the value, if set
	 */
	public Optional<Duration> waitTime() {
		return Optional.ofNullable(this.settings.waitTime);
	}

	/**
	 * Return the number of retries after a failed attempt.
	 * @return the value, if set
	 */
	public Optional<Integer> retryCount() {
		return Optional.ofNullable(this.settings.retryCount);
	}

	/**
	 * Return the delay between attempts.
	 * @return the value, if set
	 */
	public Optional<Duration> retryDelay() {
		return Optional.ofNullable(this.settings.retryDelay);
	}

	/**
	 * Return the maximum random variation of the retry delay.
	 * @return the value, if set
	 */
	public Optional<Duration> retryJitter() {
		return Optional.ofNullable(this.settings.retryJitter);
	}

	/**
	 * Return the fraction of the TTL that is reserved for clock drift.
	 * @return the value, if set
	 */
	public Optional<Double> driftFactor() {
		return Optional.ofNullable(this.settings.driftFactor);
	}

	/**
	 * Return whether an interrupt ends the wait for the lock.
	 * @return the value, if set
	 */
	public Optional<Boolean> interruptible() {
		return Optional.ofNullable(this.settings.interruptible);
	}

	/**
	 * Return whether the lock is renewed until it is released.
	 * @return the value, if set
	 */
	public Optional<Boolean> autoExtend() {
		return Optional.ofNullable(this.settings.autoExtend);
	}

	/**
	 * Return the minimum time for which the resource stays locked.
	 * @return the value, if set
	 */
	public Optional<Duration> holdAtLeast() {
		return Optional.ofNullable(this.settings.holdAtLeast);
	}

	/**
	 * Return the maximum time for which the lock can be held.
	 * @return the value, if set
	 */
	public Optional<Duration> maxHold() {
		return Optional.ofNullable(this.settings.maxHold);
	}

	/**
	 * Return the lock mode.
	 * @return the mode, if set
	 */
	public Optional<LockMode> mode() {
		return Optional.ofNullable(this.settings.mode);
	}

	/**
	 * Return the number of semaphore permits.
	 * @return the number, if set
	 */
	public Optional<Integer> permits() {
		return Optional.ofNullable(this.settings.permits);
	}

	/**
	 * Return whether a release returns without waiting for the nodes.
	 * @return the setting, if set
	 */
	public Optional<Boolean> asyncRelease() {
		return Optional.ofNullable(this.settings.asyncRelease);
	}

	/**
	 * Return whether the other object has the same settings.
	 */
	@Override
	public boolean equals(@Nullable Object other) {
		return this == other
				|| (other instanceof LockOptions options && Arrays.equals(this.settings.all(), options.settings.all()));
	}

	@Override
	public int hashCode() {
		return Arrays.hashCode(this.settings.all());
	}

	/**
	 * A builder that validates each setting and throws an
	 * {@link IllegalArgumentException} for a value that is out of range. Builders are not
	 * thread-safe.
	 */
	public static final class Builder {

		private @Nullable String name;

		private @Nullable Duration ttl;

		private @Nullable Duration waitTime;

		private @Nullable Integer retryCount;

		private @Nullable Duration retryDelay;

		private @Nullable Duration retryJitter;

		private @Nullable Double driftFactor;

		private @Nullable Boolean interruptible;

		private @Nullable Boolean autoExtend;

		private @Nullable Duration holdAtLeast;

		private @Nullable Duration maxHold;

		private @Nullable LockMode mode;

		private @Nullable Integer permits;

		private @Nullable Boolean asyncRelease;

		private Builder() {
		}

		private Builder(Builder other) {
			this.name = other.name;
			this.ttl = other.ttl;
			this.waitTime = other.waitTime;
			this.retryCount = other.retryCount;
			this.retryDelay = other.retryDelay;
			this.retryJitter = other.retryJitter;
			this.driftFactor = other.driftFactor;
			this.interruptible = other.interruptible;
			this.autoExtend = other.autoExtend;
			this.holdAtLeast = other.holdAtLeast;
			this.maxHold = other.maxHold;
			this.mode = other.mode;
			this.permits = other.permits;
			this.asyncRelease = other.asyncRelease;
		}

		private @Nullable Object[] all() {
			return new @Nullable Object[] { this.name, this.ttl, this.waitTime, this.retryCount, this.retryDelay,
					this.retryJitter, this.driftFactor, this.interruptible, this.autoExtend, this.holdAtLeast,
					this.maxHold, this.mode, this.permits, this.asyncRelease };
		}

		/**
		 * Set the name used in metrics and status reports. Because the name becomes a
		 * metric tag, use the same name for all resources of the same kind, for example
		 * {@code pay} instead of {@code pay order 42}.
		 * @param name a non-blank name; by default, a programmatic lock has no name,
		 * whereas an annotated method uses its class and method name
		 * @return this builder
		 */
		public Builder name(String name) {
			if (name.isBlank()) {
				throw new IllegalArgumentException("name \"" + name + "\" is blank; omit it or specify a name");
			}
			this.name = name;
			return this;
		}

		/**
		 * Set how long the nodes keep the lock unless it is extended. If the lock is
		 * renewed automatically, the TTL limits how long the resource stays locked after
		 * the holder's process dies.
		 * @param ttl a positive whole number of milliseconds, at most
		 * {@link Redlock#MAX_TTL}; defaults to {@code redlock.ttl}, which is 30 seconds
		 * @return this builder
		 */
		public Builder ttl(Duration ttl) {
			this.ttl = LockRules.require("ttl", ttl, LockRules::ttl);
			return this;
		}

		/**
		 * Set the maximum time to wait for the lock. A wait time takes precedence over
		 * the retry count.
		 * @param waitTime zero (do not wait) or more; defaults to
		 * {@code redlock.wait-time}, which is not set by default
		 * @return this builder
		 */
		public Builder waitTime(Duration waitTime) {
			this.waitTime = LockRules.require("waitTime", waitTime, LockRules::waitTime);
			return this;
		}

		/**
		 * Set the number of retries after a failed attempt. If a release notification
		 * triggers an early retry, or if the caller has to queue behind other callers,
		 * the attempts are no longer counted. The caller then keeps trying for as long as
		 * the retries would have taken. The retry count is ignored if these options or
		 * the default options set a wait time.
		 * @param retryCount zero or more, or -1 for no limit; defaults to
		 * {@code redlock.retry.count}
		 * @return this builder
		 */
		public Builder retryCount(int retryCount) {
			this.retryCount = LockRules.require("retryCount", retryCount, LockRules::retryCount);
			return this;
		}

		/**
		 * Set the delay between attempts to acquire or extend the lock. A waiting caller
		 * retries sooner if it is notified of a release or if the current holder's lock
		 * expires. The delay is increased automatically while the application is waiting
		 * for hundreds of resources.
		 * @param retryDelay zero or more; defaults to {@code redlock.retry.delay}
		 * @return this builder
		 */
		public Builder retryDelay(Duration retryDelay) {
			this.retryDelay = LockRules.require("retryDelay", retryDelay, LockRules::retryPause);
			return this;
		}

		/**
		 * Set the maximum random time that is added to or subtracted from each retry
		 * delay, so that competing callers do not retry in lockstep.
		 * @param retryJitter zero or more; defaults to {@code redlock.retry.jitter}
		 * @return this builder
		 */
		public Builder retryJitter(Duration retryJitter) {
			this.retryJitter = LockRules.require("retryJitter", retryJitter, LockRules::retryPause);
			return this;
		}

		/**
		 * Set the fraction of the TTL that is reserved for clock drift.
		 * @param driftFactor from 0 to {@value LockOptions#MAX_DRIFT_FACTOR}; defaults to
		 * {@code redlock.drift-factor}, which is 0.01
		 * @return this builder
		 */
		public Builder driftFactor(double driftFactor) {
			this.driftFactor = LockRules.require("driftFactor", driftFactor, LockRules::driftFactor);
			return this;
		}

		/**
		 * Set whether an interrupt ends the wait for the lock. If the wait is not
		 * interruptible, an interrupted caller keeps its position in the queue, and its
		 * interrupt flag is restored when the wait ends. This setting has no effect on
		 * asynchronous calls.
		 * @param interruptible whether the wait is interruptible; defaults to
		 * {@code true}
		 * @return this builder
		 */
		public Builder interruptible(boolean interruptible) {
			this.interruptible = interruptible;
			return this;
		}

		/**
		 * Set whether the lock is renewed until it is released. An automatically renewed
		 * lock that is never released remains held for the life of the process, unless
		 * {@link #maxHold maxHold} is set.
		 * @param autoExtend whether to renew the lock; by default, the {@code acquire}
		 * and {@code tryAcquire} methods of {@link Redlock} do not renew the lock,
		 * whereas callbacks, annotated methods, {@code Lock} objects and semaphores do
		 * @return this builder
		 */
		public Builder autoExtend(boolean autoExtend) {
			this.autoExtend = autoExtend;
			return this;
		}

		/**
		 * Set the minimum time, measured from the acquisition, for which the resource
		 * stays locked. If the lock is released earlier, the caller is not delayed, and
		 * the keys remain on the nodes until the minimum time has elapsed. The minimum
		 * time does not apply if the lock is lost or the holder's process dies. The
		 * minimum time may exceed the TTL only if the lock is renewed automatically.
		 * @param holdAtLeast from zero (the default) to {@link Redlock#MAX_TTL}
		 * @return this builder
		 */
		public Builder holdAtLeast(Duration holdAtLeast) {
			this.holdAtLeast = LockRules.require("holdAtLeast", holdAtLeast, LockRules::holdAtLeast);
			return this;
		}

		/**
		 * Set the maximum time, measured from the acquisition, for which the lock can be
		 * held. After this time, the lock is lost regardless of extensions, and another
		 * caller can acquire it even if the holder is still running.
		 * @param maxHold a positive duration, at least {@code holdAtLeast}; unlimited by
		 * default
		 * @return this builder
		 */
		public Builder maxHold(Duration maxHold) {
			this.maxHold = LockRules.require("maxHold", maxHold, LockRules::maxHold);
			return this;
		}

		/**
		 * Set the lock mode.
		 * @param mode the mode; defaults to {@link LockMode#EXCLUSIVE}
		 * @return this builder
		 */
		public Builder mode(LockMode mode) {
			this.mode = Objects.requireNonNull(mode, "mode must not be null");
			return this;
		}

		/**
		 * Treat the resource as a semaphore and acquire one of its permits. With 5
		 * permits, there are at most five holders across all instances. A resource cannot
		 * have permit holders and an exclusive lock at the same time. If callers specify
		 * different numbers of permits for the same resource, the largest number limits
		 * the number of holders.
		 * <p>
		 * A permit covers one resource, has no fencing token, and cannot be combined with
		 * {@link LockMode#READ}.
		 * @param permits from 1 (the default, an exclusive lock) to
		 * {@value LockOptions#MAX_PERMITS}
		 * @return this builder
		 */
		public Builder permits(int permits) {
			this.permits = LockRules.require("permits", permits, LockRules::permits);
			return this;
		}

		/**
		 * Set whether a release returns without waiting for the nodes to acknowledge it.
		 * Not waiting saves one round trip. This setting applies to every way of
		 * releasing the lock, including the future of {@link LockHandle#releaseAsync()}.
		 * The same {@link Redlock} can reacquire the resource immediately. Closing the
		 * {@code Redlock} flushes any pending releases.
		 * <p>
		 * If the lock is known to be lost before the release, the loss is still reported
		 * to the caller. If the release itself reveals that the lock was lost, or if no
		 * quorum confirms the release, the problem is only logged and reported to
		 * {@link RedlockListener listeners}. Another instance may briefly still see the
		 * lock as held.
		 * @param asyncRelease {@code true} to return without waiting; defaults to
		 * {@code redlock.async-release}, which is {@code false}
		 * @return this builder
		 */
		public Builder asyncRelease(boolean asyncRelease) {
			this.asyncRelease = asyncRelease;
			return this;
		}

		/**
		 * Build the options.
		 * @return immutable options
		 * @throws IllegalArgumentException if {@code maxHold} is less than
		 * {@code holdAtLeast}, or if a read lock has more than one permit
		 */
		public LockOptions build() {
			Duration minimum = this.holdAtLeast;
			if (this.maxHold != null && minimum != null) {
				LockRules.require("maxHold", this.maxHold, (maximum) -> LockRules.maxHold(maximum, minimum));
			}
			if (this.mode == LockMode.READ && this.permits != null) {
				LockRules.require("permits", this.permits, LockRules::readPermits);
			}
			return new LockOptions(this);
		}

	}

}

package io.github.redlock;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * Settings of one lock that differ from those of the {@link Redlock}. They hold for its
 * whole life: wait time and retry count bound the acquisition; delay and jitter set the
 * pauses between attempts to acquire and to extend; the drift factor counts for every
 * validity. A release is sent again until it is confirmed, whatever the options. What is
 * not set is inherited.
 * <p>
 * Immutable, thread-safe, meant to be shared. <pre>{@code
 * LockOptions patient = LockOptions.builder().waitTime(Duration.ofSeconds(10)).build();
 * }</pre>
 *
 * @since 0.1.0
 */
public final class LockOptions {

	/**
	 * The largest drift factor accepted; at 0.5, half of every ttl would be thrown away.
	 */
	public static final double MAX_DRIFT_FACTOR = 0.5;

	/**
	 * The largest number of permits of a semaphore. Each node keeps one bit per permit.
	 * The number of readers is not limited.
	 */
	public static final int MAX_PERMITS = 10_000;

	private static final LockOptions DEFAULTS = builder().build();

	/** Nobody else has it, so that it does not change any more. */
	private final Builder settings;

	private LockOptions(Builder builder) {
		this.settings = new Builder(builder);
	}

	/**
	 * Inherit everything.
	 * @return options in which nothing is set
	 */
	public static LockOptions defaults() {
		return DEFAULTS;
	}

	/**
	 * Start with nothing set.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * Start with what is set here.
	 * @return a new builder
	 */
	public Builder toBuilder() {
		return new Builder(this.settings);
	}

	/**
	 * What the lock is for, for metrics and status: one name for many resources.
	 * @return the name, if set
	 */
	public Optional<String> name() {
		return Optional.ofNullable(this.settings.name);
	}

	/**
	 * How long an acquisition may wait.
	 * @return the wait time, if set
	 */
	public Optional<Duration> waitTime() {
		return Optional.ofNullable(this.settings.waitTime);
	}

	/**
	 * How often a failed attempt is repeated, or the time that this takes.
	 * @return the retry count, if set
	 */
	public Optional<Integer> retryCount() {
		return Optional.ofNullable(this.settings.retryCount);
	}

	/**
	 * How long to pause between two attempts.
	 * @return the retry delay, if set
	 */
	public Optional<Duration> retryDelay() {
		return Optional.ofNullable(this.settings.retryDelay);
	}

	/**
	 * By how much the pause varies.
	 * @return the retry jitter, if set
	 */
	public Optional<Duration> retryJitter() {
		return Optional.ofNullable(this.settings.retryJitter);
	}

	/**
	 * The part of the ttl that is given up for clocks of different speed.
	 * @return the drift factor, if set
	 */
	public Optional<Double> driftFactor() {
		return Optional.ofNullable(this.settings.driftFactor);
	}

	/**
	 * Whether an interrupt ends the waiting.
	 * @return the switch, if set
	 */
	public Optional<Boolean> interruptible() {
		return Optional.ofNullable(this.settings.interruptible);
	}

	/**
	 * Whether the lock is extended until it is released.
	 * @return the switch, if set
	 */
	public Optional<Boolean> autoExtend() {
		return Optional.ofNullable(this.settings.autoExtend);
	}

	/**
	 * How long the resource stays locked even if the lock is released earlier.
	 * @return the minimum, if set
	 */
	public Optional<Duration> holdAtLeast() {
		return Optional.ofNullable(this.settings.holdAtLeast);
	}

	/**
	 * When the lock ends however often it is extended.
	 * @return the maximum, if set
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
	 * Whether the other options have the same settings, with the same values.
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
	 * Collects the settings and checks each one as it is given. Not thread-safe.
	 */
	public static final class Builder {

		private @Nullable String name;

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
			return new @Nullable Object[] { this.name, this.waitTime, this.retryCount, this.retryDelay,
					this.retryJitter, this.driftFactor, this.interruptible, this.autoExtend, this.holdAtLeast,
					this.maxHold, this.mode, this.permits, this.asyncRelease };
		}

		/**
		 * What the lock is for. It is a tag of each metric, so the same name is to be
		 * used for all resources of a kind: {@code pay}, and not {@code pay order 42}.
		 * @param name not blank; none by default, and for annotated methods their class
		 * and name
		 * @return this
		 */
		public Builder name(String name) {
			if (name.isBlank()) {
				throw new IllegalArgumentException(
						"name \"" + name + "\" is blank; leave it out, or say what is locked");
			}
			this.name = name;
			return this;
		}

		/**
		 * How long an acquisition may wait, whatever the retry count says. With zero
		 * there is exactly one attempt.
		 * @param waitTime zero or more
		 * @return this
		 */
		public Builder waitTime(Duration waitTime) {
			this.waitTime = LockRules.require("waitTime", waitTime, LockRules::waitTime);
			return this;
		}

		/**
		 * How many more attempts follow a failed one, or, once a release has ended a
		 * pause early, the time that they would take. Without effect where a wait time is
		 * set, here or in the defaults.
		 * @param retryCount zero or more, or -1 to go on without limit
		 * @return this
		 */
		public Builder retryCount(int retryCount) {
			this.retryCount = LockRules.require("retryCount", retryCount, LockRules::retryCount);
			return this;
		}

		/**
		 * How long to pause before the next attempt. Where the nodes tell of releases,
		 * that is the first pause; each one after it is twice as long, up to 5 s or this
		 * delay, and ends with the ttl of the holder. The time is bounded then, by what
		 * the retries would have taken.
		 * @param retryDelay zero or more
		 * @return this
		 */
		public Builder retryDelay(Duration retryDelay) {
			this.retryDelay = LockRules.require("retryDelay", retryDelay, LockRules::retryPause);
			return this;
		}

		/**
		 * The most by which a pause is made longer or shorter, at random, so that
		 * competitors do not stay in step.
		 * @param retryJitter zero or more
		 * @return this
		 */
		public Builder retryJitter(Duration retryJitter) {
			this.retryJitter = LockRules.require("retryJitter", retryJitter, LockRules::retryPause);
			return this;
		}

		/**
		 * The part of the ttl that is given up because clocks run at different speed.
		 * @param driftFactor from 0 to {@value LockOptions#MAX_DRIFT_FACTOR}
		 * @return this
		 */
		public Builder driftFactor(double driftFactor) {
			this.driftFactor = LockRules.require("driftFactor", driftFactor, LockRules::driftFactor);
			return this;
		}

		/**
		 * Whether an interrupt of the waiting thread ends the waiting. If not, the caller
		 * keeps its place among those who wait, and its interrupt flag is set again at
		 * the end. Without effect on asynchronous calls.
		 * @param interruptible the switch, on by default
		 * @return this
		 */
		public Builder interruptible(boolean interruptible) {
			this.interruptible = interruptible;
			return this;
		}

		/**
		 * Whether the lock is extended, again and again, until it is released. By default
		 * {@code acquire} and {@code tryAcquire} do not, {@code using} and the annotation
		 * do. A handle that nobody releases is extended for as long as the process lives,
		 * unless there is a {@link #maxHold maxHold}.
		 * @param autoExtend the switch
		 * @return this
		 */
		public Builder autoExtend(boolean autoExtend) {
			this.autoExtend = autoExtend;
			return this;
		}

		/**
		 * Keep the resource locked for at least this long, counted from the acquisition:
		 * a lock that is released earlier is not deleted on the nodes, but expires there
		 * when the time is over. For jobs that may be done before the clock of another
		 * machine has reached the time at which they are due. The release does not wait;
		 * a lock that was lost, or whose process died, is not kept.
		 * <p>
		 * Longer than the ttl only with auto-extension.
		 * @param holdAtLeast zero or more, at most {@link Redlock#MAX_TTL}; by default
		 * the release deletes the lock
		 * @return this
		 */
		public Builder holdAtLeast(Duration holdAtLeast) {
			this.holdAtLeast = LockRules.require("holdAtLeast", holdAtLeast, LockRules::holdAtLeast);
			return this;
		}

		/**
		 * The longest that a lock may be held, counted from the acquisition. No extension
		 * carries it further: the lock is lost then, which is reported as every loss is,
		 * and others can have the resource although its holder may be stuck.
		 * @param maxHold positive, not less than holdAtLeast; without limit by default
		 * @return this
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
		 * permits, there are at most five holders across all instances. Permit holders
		 * and an exclusive lock on the same resource exclude each other. If callers use
		 * different numbers, the largest number is the limit.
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
		 * Set whether a release returns without waiting for the nodes to acknowledge it,
		 * which saves one round trip. This applies to every way of releasing the lock,
		 * including the future of {@link LockHandle#releaseAsync()}. The same
		 * {@link Redlock} can reacquire the resource immediately, and closing it flushes
		 * pending releases.
		 * <p>
		 * A loss that is already known is still reported to the caller. A loss that only
		 * the release reveals, and a release that reaches no quorum, are only logged and
		 * reported to {@link RedlockListener listeners}. Another instance may briefly
		 * still see the lock as held.
		 * @param asyncRelease {@code true} to not wait; defaults to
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
		 * @throws IllegalArgumentException if maxHold is less than holdAtLeast, or if a
		 * read lock has more than one permit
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

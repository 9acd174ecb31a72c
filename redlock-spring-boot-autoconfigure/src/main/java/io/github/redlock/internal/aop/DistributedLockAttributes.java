package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.aop.key.LockExpression;
import io.github.redlock.internal.aop.key.LockKeyExpression;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.aop.key.ResourceName;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.LockRules.Violation;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;

/**
 * The parsed annotation of one method: every placeholder resolved, every value checked.
 *
 * @param locked the method of the target class
 * @param kind when its work is over
 * @param keys the keys, none if the name says it all
 * @param name put in front of the keys, or the resource itself; empty for none
 * @param condition whether to lock, {@code null} for always
 * @param permits the number of permits per call, {@code null} if it is constant
 * @param ttl the ttl, {@code null} for the default
 * @param options wait time, auto-extension and the bounds of holding
 * @param reactions what happens where there is no lock or it is lost
 * @param releaseAfterTransaction whether a transaction of the caller is waited for, which
 * ends after that of the method
 * @param redlock takes the lock; asked for at the first call, since an advisor is made
 * before ordinary beans
 */
public record DistributedLockAttributes(MethodDescription locked, ResultKind kind, List<LockKeyExpression> keys,
		String name, @Nullable LockExpression condition, @Nullable LockExpression permits, @Nullable Duration ttl,
		LockOptions options, Reactions reactions, boolean releaseAfterTransaction, Supplier<Redlock> redlock) {

	/**
	 * The ttl where this lock takes it.
	 */
	public Duration actualTtl() {
		return (this.ttl != null) ? this.ttl : defaults().ttl().orElse(Duration.ofSeconds(30));
	}

	/**
	 * The options where this lock takes them: auto-extension that is switched off for all
	 * is off here.
	 */
	public LockOptions actualOptions() {
		boolean switchedOff = this.options.autoExtend().orElse(true) && !defaults().autoExtend().orElse(true);
		return switchedOff ? this.options.toBuilder().autoExtend(false).build() : this.options;
	}

	/** Add the number of permits for one call to the given options. */
	LockOptions withPermits(LockOptions options, MethodInvocation invocation, BeanFactory beanFactory) {
		if (this.permits == null) {
			return options;
		}
		String value = String.valueOf(ResourceName.of(this.permits.value(invocation, beanFactory)));
		Optional<Violation> violation = checkPermits(value);
		if (violation.isPresent()) {
			throw this.permits.unusable(value + ", which " + violation.get().problem(), null);
		}
		return options.toBuilder().permits(Integer.parseInt(value)).build();
	}

	static Optional<Violation> checkPermits(String value) {
		try {
			return LockRules.permits(Integer.parseInt(value));
		}
		catch (NumberFormatException ex) {
			return Optional.of(new Violation("is not an integer from 1 to " + LockOptions.MAX_PERMITS,
					"Use a number, a placeholder such as ${partner.permits}, or an expression such as #tenant.limit"));
		}
	}

	/**
	 * The options where neither a call nor an annotation names them. A mock of the lock
	 * that nobody has told them has none.
	 */
	public LockOptions defaults() {
		LockOptions defaults = this.redlock.get().defaultOptions();
		return (defaults != null) ? defaults : LockOptions.defaults();
	}

	/**
	 * Whether this call is to be locked.
	 */
	boolean applyTo(MethodInvocation invocation, BeanFactory beanFactory) {
		if (this.condition == null) {
			return true;
		}
		Object value = this.condition.value(invocation, beanFactory);
		if (value instanceof Boolean applies) {
			return applies;
		}
		throw this.condition.unusable("\"" + value + "\", which is neither true nor false", null);
	}

	/**
	 * What one call has to lock.
	 */
	List<String> resources(MethodInvocation invocation, BeanFactory beanFactory) {
		if (this.keys.isEmpty()) {
			return List.of(this.name);
		}
		Set<String> resources = new LinkedHashSet<>();
		for (LockKeyExpression key : this.keys) {
			for (String evaluated : key.evaluate(invocation, beanFactory)) {
				resources.add(this.name.isEmpty() ? evaluated : this.name + ":" + evaluated);
			}
		}
		return List.copyOf(resources);
	}

	/**
	 * What happens where there is no lock or it is lost.
	 *
	 * @param onContention if somebody else has it
	 * @param onNoQuorum if the nodes cannot say
	 * @param skipped what a skipped call returns, {@code null} if none is skipped
	 * @param fallback the method called instead, {@code null} if there is none
	 * @param onLost if it is lost
	 */
	public record Reactions(LockFailurePolicy onContention, LockFailurePolicy onNoQuorum,
			@Nullable SkippedResult skipped, @Nullable FallbackMethod fallback, LockLossPolicy onLost) {

		LockFailurePolicy to(LockNotAcquiredException error) {
			return switch (error.getReason()) {
				case HELD -> this.onContention;
				case NO_QUORUM, EXPIRED -> this.onNoQuorum;
				case INTERRUPTED, CLOSED, NOT_FOUND -> LockFailurePolicy.THROW;
			};
		}

	}

}

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.scope.HeldLock;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;

/**
 * The lock that one annotation requests for one call.
 *
 * @param attributes the annotation
 * @param redlock acquires the lock, {@code null} if locking is disabled
 * @param resources the evaluated resources
 * @param options the options, including the evaluated number of permits
 * @param outer the locks of the reactive chain that cover any of the resources, or a
 * placeholder if locking is disabled
 */
record LockClaim(DistributedLockAttributes attributes, @Nullable Redlock redlock, List<String> resources,
		LockOptions options, List<LockHandle> outer) {

	/**
	 * The acquisition order. Locks that do not wait come first, so that a call that will
	 * be skipped or rejected does not wait for another lock. For the same resource, the
	 * most restrictive lock comes first, so that the others can reenter it.
	 */
	static final Comparator<LockClaim> ORDER = Comparator
		.comparing((LockClaim claim) -> !claim.options.waitTime().equals(Optional.of(Duration.ZERO)))
		.thenComparing((claim) -> Collections.min(claim.resources))
		.thenComparing((claim) -> claim.options.mode().equals(Optional.of(LockMode.READ)))
		.thenComparing((claim) -> claim.options.permits().orElse(1));

	/** Evaluate an annotation for a call on the current thread. */
	static LockClaim of(DistributedLockAttributes attributes, MethodInvocation invocation, BeanFactory beanFactory,
			boolean enabled) {
		List<String> resources = attributes.resources(invocation, beanFactory);
		LockOptions options = attributes.withPermits(enabled ? attributes.effectiveOptions() : attributes.options(),
				invocation, beanFactory);
		return new LockClaim(attributes, enabled ? attributes.redlock().get() : null, resources, options,
				enabled ? List.of() : List.of(new DisabledLockHandle(resources, options)));
	}

	LockClaim withOuter(List<LockHandle> outer) {
		return new LockClaim(this.attributes, this.redlock, this.resources, this.options, outer);
	}

	List<LockHandle> findIn(List<HeldLock> held) {
		return (this.redlock != null) ? HeldLock.findAnyOf(held, this.redlock, this.resources) : List.of();
	}

	LockLossPolicy onLost() {
		return this.attributes.policies().onLost();
	}

	LockHandle acquire() {
		return stubbed(
				Objects.requireNonNull(this.redlock)
					.acquire(this.resources, this.options.withTtl(this.attributes.effectiveTtl())),
				"acquire; the method was not run");
	}

	CompletableFuture<LockHandle> acquireAsync() {
		return stubbed(
				Objects.requireNonNull(this.redlock)
					.acquireAsync(this.resources, this.options.withTtl(this.attributes.effectiveTtl())),
				"acquireAsync; the method was not run");
	}

	/**
	 * Reject the {@code null} that an unstubbed mock returns.
	 * @param call the method that was called, and whether the locked method has run
	 */
	static <T> T stubbed(@Nullable T result, String call) {
		if (result == null) {
			throw new IllegalStateException("The Redlock bean or its lock returned null from " + call
					+ ". If it is a mock, stub that method, or test with redlock.mode=in-memory instead");
		}
		return result;
	}

	/**
	 * Combine the outcome of the method with that of its lock.
	 * @param error the exception that the method threw, if any
	 * @param problem the loss or unconfirmed release of the lock, if any
	 * @return the exception for the caller, or {@code null} to return the result
	 */
	@Nullable Throwable outcome(@Nullable Throwable error, @Nullable RedlockException problem) {
		boolean lost = problem instanceof LockLostException;
		if (error == null) {
			return (lost && onLost() != LockLossPolicy.LOG) ? problem : null;
		}
		if (problem == null || (lost && error instanceof LockLostException)) {
			return error;
		}
		boolean replaces = lost && onLost() == LockLossPolicy.INTERRUPT;
		Throwable first = replaces ? problem : error;
		first.addSuppressed(replaces ? error : problem);
		return first;
	}

}

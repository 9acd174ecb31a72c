package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
 * A request for a lock, created by evaluating one annotation for one method call.
 *
 * @param attributes the attributes of the annotation
 * @param redlock the {@link Redlock} that acquires the lock, or {@code null} if locking
 * is disabled
 * @param resources the names of the resources to lock
 * @param options the lock options, including the evaluated number of permits
 * @param outer the locks that the enclosing reactive pipeline already holds on any of the
 * resources, or a placeholder handle if locking is disabled
 */
record LockClaim(DistributedLockAttributes attributes, @Nullable Redlock redlock, List<String> resources,
		LockOptions options, List<LockHandle> outer) {

	/**
	 * Sort the claims of one call into the order in which their locks are acquired. Locks
	 * with a wait time of zero come first, so that a call does not wait for one lock only
	 * to be skipped or rejected because another lock is unavailable. A claim that a
	 * stronger claim covers comes last, so that it reenters the stronger lock.
	 */
	static List<LockClaim> inAcquisitionOrder(List<LockClaim> claims) {
		Comparator<LockClaim> order = Comparator.comparing(
				(LockClaim claim) -> claims.stream().anyMatch((other) -> other.covers(claim) && !claim.covers(other)))
			.thenComparing((claim) -> !claim.options.waitTime().equals(Optional.of(Duration.ZERO)))
			.thenComparing((claim) -> Collections.min(claim.resources));
		return claims.stream().sorted(order).toList();
	}

	private boolean covers(LockClaim other) {
		return Objects.equals(this.redlock, other.redlock) && maxHolders() <= other.maxHolders()
				&& Set.copyOf(this.resources).containsAll(other.resources);
	}

	private int maxHolders() {
		return (this.options.mode().orElse(null) == LockMode.READ) ? Integer.MAX_VALUE
				: this.options.permits().orElse(1);
	}

	/**
	 * Create a claim by evaluating the expressions of an annotation for the given method
	 * call.
	 */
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
	 * Return the given result, or throw a descriptive exception if the result is
	 * {@code null}. A {@code null} result occurs when the {@link Redlock} is an unstubbed
	 * mock.
	 * @param call text for the exception message. The text names the method that returned
	 * {@code null} and states whether the locked method has run
	 */
	static <T> T stubbed(@Nullable T result, String call) {
		if (result == null) {
			throw new IllegalStateException("The Redlock bean or its lock returned null from " + call
					+ ". If it is a mock, stub that method, or test with redlock.mode=in-memory instead");
		}
		return result;
	}

	/**
	 * Decide which exception the caller receives, based on how the locked method ended
	 * and on whether its lock was released successfully.
	 * @param error the exception that the method threw, if any
	 * @param problem the exception that reports a lost lock or an unconfirmed release, if
	 * any
	 * @return the exception to throw, or {@code null} if the caller should receive the
	 * method's result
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

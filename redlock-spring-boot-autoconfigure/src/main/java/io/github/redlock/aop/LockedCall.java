package io.github.redlock.aop;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.aop.DistributedLockAttributes.Reactions;
import io.github.redlock.spi.HeldLock;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/**
 * One call of a locked method: what every kind of method does in the same way.
 *
 * @param attributes the annotation
 * @param resources what this call locks
 * @param invocation runs the method
 * @param section what is observed of this call
 */
record LockedCall(DistributedLockAttributes attributes, List<String> resources, MethodInvocation invocation,
		SectionObservation section) {

	/**
	 * The same call, observed from now on.
	 * @param parent the observation that it is a part of, {@code null} for the current
	 * one of this thread
	 */
	LockedCall observed(ObservationRegistry registry, @Nullable Observation parent) {
		return new LockedCall(this.attributes, this.resources, this.invocation,
				SectionObservation.start(registry, this.attributes.options(), parent));
	}

	Redlock redlock() {
		return this.attributes.redlock().get();
	}

	LockHandle acquire() {
		return stubbed(
				redlock().acquire(this.resources, this.attributes.actualOptions().withTtl(this.attributes.actualTtl())),
				"acquire; the method was not run");
	}

	CompletableFuture<LockHandle> acquireAsync() {
		return stubbed(
				redlock().acquireAsync(this.resources,
						this.attributes.actualOptions().withTtl(this.attributes.actualTtl())),
				"acquireAsync; the method was not run");
	}

	/**
	 * What only a mock leaves out.
	 * @param call the method that was called, and whether the locked one has run
	 */
	static <T> T stubbed(@Nullable T result, String call) {
		if (result == null) {
			throw new IllegalStateException("The Redlock bean or its lock returned null from " + call
					+ ". If it is a mock, stub that, or test with redlock.mode=in-memory, which needs no mock");
		}
		return result;
	}

	boolean isInterruptedOnLoss() {
		return this.attributes.reactions().onLost() == LockLossPolicy.INTERRUPT;
	}

	/**
	 * Run the method with a lock that its thread can see. May be called again and again,
	 * also on another thread.
	 */
	@Nullable Object proceed(LockHandle lock) throws Throwable {
		MethodInvocation copy = ((ProxyMethodInvocation) this.invocation).invocableClone();
		HeldLock held = HeldLock.push(redlock(), lock);
		try {
			// Aspects further inside ask for the invocation they belong to.
			return this.section
				.<@Nullable Object, Throwable>during(() -> ExposeInvocationInterceptor.INSTANCE.invoke(copy));
		}
		finally {
			HeldLock.pop(held);
		}
	}

	/**
	 * The locks of this thread that cover any of the resources.
	 */
	List<LockHandle> outer() {
		List<HeldLock> held = HeldLock.all(HeldLock.current());
		held.addAll(KeptLock.ofThisThread());
		return HeldLock.findAnyOf(held, redlock(), this.resources);
	}

	/**
	 * Whether locks that are held already cover this call.
	 * @param outer those that cover some of it
	 * @return {@code false} if there are none
	 * @throws IllegalStateException if they cover a part only
	 * @throws LockLostException if one of them is lost
	 */
	boolean joins(List<LockHandle> outer) {
		if (outer.isEmpty()) {
			return false;
		}
		List<String> held = outer.stream().flatMap((lock) -> lock.resources().stream()).distinct().toList();
		if (!held.containsAll(this.resources)) {
			throw new IllegalStateException("The caller holds " + held + " and now asks for " + this.resources
					+ ": it would hold one lock while it waits for another. Lock them together in the outer method.");
		}
		for (LockHandle lock : outer) {
			HeldLock.checkReentry(this.attributes.options(), lock);
			if (!lock.isValid()) {
				throw HeldLock.lostBefore(lock);
			}
		}
		this.section.joined();
		return true;
	}

	/**
	 * React to a lock that was not acquired.
	 * @param error why
	 * @return the result of the fallback, or the empty result of a skipped call
	 * @throws LockNotAcquiredException if that is the reaction
	 */
	@Nullable Object instead(LockNotAcquiredException error) throws Throwable {
		this.section.notAcquired(error);
		Reactions reactions = this.attributes.reactions();
		return switch (reactions.to(error)) {
			case THROW -> throw error;
			case SKIP -> Objects.requireNonNull(reactions.skipped()).get();
			case FALLBACK -> Objects.requireNonNull(reactions.fallback()).invoke(this.invocation, error);
		};
	}

	/**
	 * What the caller gets to see instead of a result.
	 * @param error what the method threw, if it did
	 * @param problem what went wrong with its lock, if anything did
	 * @return nothing if the result is to come out
	 */
	@Nullable Throwable outcome(@Nullable Throwable error, @Nullable RedlockException problem) {
		boolean lost = problem instanceof LockLostException;
		if (error == null) {
			return (lost && this.attributes.reactions().onLost() != LockLossPolicy.LOG) ? problem : null;
		}
		if (problem == null || (lost && error instanceof LockLostException)) {
			return error;
		}
		boolean replaces = lost && isInterruptedOnLoss();
		Throwable first = replaces ? problem : error;
		first.addSuppressed(replaces ? error : problem);
		return first;
	}

	/**
	 * The same for a call that joined the lock of its caller. Its work may go on after
	 * that caller has ended and released the lock; this must not go unnoticed.
	 * @param outer the locks of the caller
	 * @param error what the work ended with, if it failed
	 */
	@Nullable Throwable outcomeOfJoined(List<LockHandle> outer, @Nullable Throwable error) {
		return outcome(error,
				outer.stream()
					.filter((lock) -> !lock.isValid())
					.findFirst()
					.map((lock) -> new LockLostException(lock.resources(), "The lock on " + lock.resources()
							+ " was lost, or released by the method that had acquired it, before a nested method"
							+ " that needs it had ended", null))
					.orElse(null));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.internal.aop.DistributedLockAttributes.Policies;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.event.LockObservation;
import io.github.redlock.internal.scope.CriticalSection;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.transaction.TransactionGuard;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/**
 * One call of a locked method, with its annotations evaluated.
 *
 * @param invocation the intercepted call
 * @param declared the annotations that apply to the call (at least one), in declaration
 * order
 * @param claims the claim of each annotation
 * @param onInvoke runs directly before the method
 * @param executor acquires the locks of a call and runs it
 */
record LockedCall(MethodInvocation invocation, List<DistributedLockAttributes> declared, List<LockClaim> claims,
		Runnable onInvoke, Executor executor) {

	MethodDescription method() {
		return this.declared.get(0).description();
	}

	ResultKind kind() {
		return this.declared.get(0).kind();
	}

	/**
	 * Create a section for one execution of the method, and start observing it.
	 * @param parent the parent observation, or {@code null} to use the current one
	 */
	CriticalSection newSection(ObservationRegistry registry, @Nullable Observation parent) {
		return new CriticalSection(this.claims, LockObservation.start(registry, this.claims.get(0).options(), parent));
	}

	/**
	 * Invoke the method under the locks of a section. If the method is one fenced
	 * transaction, its commit is valid even if a lock turns out to be lost.
	 */
	@Nullable Object proceed(CriticalSection section) throws Throwable {
		if (!this.claims.stream().allMatch(LockClaim::usesFencingTable)) {
			return proceed();
		}
		List<LockScope> scopes = section.stack().scopes();
		ProxyMethodInvocation call = (ProxyMethodInvocation) this.invocation;
		TransactionGuard.observe(call);
		Object result = proceed();
		if ((result == null || !ResultKind.isUnfinished(result)) && TransactionGuard.hasCommittedFenced(call, scopes)) {
			scopes.forEach(LockScope::ignoreLoss);
		}
		return result;
	}

	/** Invoke the method. */
	@Nullable Object proceed() throws Throwable {
		this.onInvoke.run();
		// Expose a clone of the invocation, because AspectJ advice that runs inside the
		// lock looks up the current invocation through ExposeInvocationInterceptor.
		return ExposeInvocationInterceptor.INSTANCE.invoke(((ProxyMethodInvocation) this.invocation).invocableClone());
	}

	/**
	 * Apply the failure policy of the annotation whose lock was not acquired.
	 * @return the result of the fallback or of the method without that lock, or the empty
	 * result of a skipped call
	 * @throws LockNotAcquiredException if the policy is {@code THROW} or {@code DEFAULT},
	 * or if the exception came from the method itself
	 */
	@Nullable Object notAcquired(CriticalSection section, LockNotAcquiredException error) throws Throwable {
		int index = section.unacquiredClaim();
		if (index < 0) {
			throw error;
		}
		Policies policies = this.declared.get(index).policies();
		return switch (policies.forFailure(error)) {
			case DEFAULT, THROW -> throw error;
			case SKIP -> Objects.requireNonNull(policies.skipped()).get();
			case FALLBACK -> Objects.requireNonNull(policies.fallback()).invoke(this.invocation, error);
			case PROCEED -> proceedWithout(index, error.getReason());
		};
	}

	/** Start the call again without one of its locks. The others are acquired again. */
	private @Nullable Object proceedWithout(int index, Reason reason) throws Throwable {
		List<DistributedLockAttributes> others = new ArrayList<>(this.declared);
		List<LockClaim> otherClaims = new ArrayList<>(this.claims);
		others.remove(index);
		LockClaim omitted = otherClaims.remove(index);
		LockedCall rest = new LockedCall(this.invocation, others, otherClaims, () -> {
			this.onInvoke.run();
			this.declared.get(index).client().proceeded(omitted.options().name().orElse(""), reason);
		}, this.executor);
		return others.isEmpty() ? rest.proceed() : this.executor.execute(rest);
	}

	/** Runs a call under its locks, and returns what the method's caller receives. */
	@FunctionalInterface
	interface Executor {

		@Nullable Object execute(LockedCall call) throws Throwable;

	}

}

package io.github.redlock.internal.aop;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.aop.DistributedLockAttributes.Policies;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.Scopable;
import io.github.redlock.internal.scope.ThreadHold;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/**
 * One execution of a locked method, which tracks the locks that it has acquired or
 * reentered. A publisher has one execution per subscription. Thread-safe.
 */
final class LockedCall {

	private final List<LockClaim> declared;

	private final MethodInvocation invocation;

	private final LockObservation observation;

	/** The claims that are not yet satisfied, in acquisition order. */
	private final Deque<LockClaim> pending;

	/** The satisfied claims that are not yet released, most recent first. */
	private final Deque<Hold> holds = new ConcurrentLinkedDeque<>();

	private volatile boolean started;

	private boolean closed;

	/**
	 * Create a call and start observing it.
	 * @param declared at least one claim, in declaration order
	 * @param parent the parent observation, or {@code null} for the current one
	 */
	LockedCall(List<LockClaim> declared, MethodInvocation invocation, ObservationRegistry registry,
			@Nullable Observation parent) {
		this.declared = declared;
		this.invocation = invocation;
		this.pending = new ArrayDeque<>(declared.stream().sorted(LockClaim.ORDER).toList());
		this.observation = LockObservation.start(registry, declared.get(0).options(), parent);
	}

	LockObservation observation() {
		return this.observation;
	}

	MethodDescription method() {
		return this.declared.get(0).attributes().description();
	}

	ResultKind kind() {
		return this.declared.get(0).attributes().kind();
	}

	/**
	 * Reenter locks that are already held until a claim needs a new lock.
	 * @return that claim, or {@code null} if all claims are satisfied
	 */
	synchronized @Nullable LockClaim next() {
		while (!this.pending.isEmpty()) {
			if (this.closed) {
				throw new CancellationException();
			}
			LockClaim claim = this.pending.getFirst();
			Hold hold = reenter(claim);
			if (hold == null) {
				return claim;
			}
			this.holds.addFirst(hold);
			this.pending.removeFirst();
			this.observation.reentered();
		}
		return null;
	}

	private @Nullable Hold reenter(LockClaim claim) {
		Redlock owner = threadOwner(claim);
		if (owner != null) {
			ThreadHold thread = ThreadHold.reenter(owner, claim.resources(), claim.options());
			return (thread != null) ? new Hold(claim, thread.locks(), true, thread) : null;
		}
		List<LockHandle> locks = new ArrayList<>(claim.outer());
		locks.addAll(claim.findIn(HeldLock.all(bind(null))));
		if (locks.isEmpty()) {
			return null;
		}
		HeldLock.checkReentry(claim.resources(), claim.options(), locks);
		return new Hold(claim, locks, true, null);
	}

	/**
	 * Return the client of a claim if this call blocks and can thus reenter by thread.
	 */
	private @Nullable Redlock threadOwner(LockClaim claim) {
		return (kind() == ResultKind.VALUE || kind() == ResultKind.ASYNC) ? claim.redlock() : null;
	}

	/**
	 * Record the lock that was acquired for the claim from {@link #next()}. Repeated
	 * calls have no effect.
	 */
	synchronized void acquired(LockClaim claim, LockHandle lock) {
		if (this.pending.remove(claim)) {
			Redlock owner = threadOwner(claim);
			this.holds.addFirst(new Hold(claim, List.of(Scopable.mark(lock)), false,
					(owner != null) ? ThreadHold.first(owner, lock) : null));
			this.observation.acquired(lock);
			if (this.closed) {
				close();
			}
		}
	}

	/**
	 * Release the locks acquired so far and apply the failure policy of a claim.
	 * @return the result of the fallback, or the empty result of a skipped call
	 * @throws LockNotAcquiredException if the policy is to throw
	 */
	@Nullable Object notAcquired(LockClaim claim, LockNotAcquiredException error) throws Throwable {
		close();
		this.observation.notAcquired(error);
		Policies policies = claim.attributes().policies();
		return switch (policies.forFailure(error)) {
			case DEFAULT, THROW -> throw error;
			case SKIP -> Objects.requireNonNull(policies.skipped()).get();
			case FALLBACK -> Objects.requireNonNull(policies.fallback()).invoke(this.invocation, error);
		};
	}

	/** Return the held locks whose loss policy is one of the given policies. */
	List<LockHandle> locks(LockLossPolicy... policies) {
		return this.holds.stream()
			.filter((hold) -> List.of(policies).contains(hold.claim().onLost()))
			.flatMap((hold) -> hold.locks().stream())
			.toList();
	}

	/** Stack the held locks on an outer scope, with the first declaration on top. */
	@Nullable HeldLock bind(@Nullable HeldLock outer) {
		HeldLock top = outer;
		for (int i = this.declared.size() - 1; i >= 0; i--) {
			LockClaim claim = this.declared.get(i);
			for (Hold hold : this.holds) {
				if (hold.claim().equals(claim)) {
					top = HeldLock.stack(claim.redlock(), hold.locks(), claim.onLost() != LockLossPolicy.LOG, top);
				}
			}
		}
		return top;
	}

	/** Invoke the method with the locks bound to the current thread. */
	@Nullable Object proceed() throws Throwable {
		if (this.declared.size() > 1) {
			// A lock may have been lost while the call waited for a later one.
			locks(LockLossPolicy.FAIL, LockLossPolicy.INTERRUPT).forEach(LockHandle::ensureValid);
		}
		this.started = true;
		MethodInvocation copy = ((ProxyMethodInvocation) this.invocation).invocableClone();
		Runnable unbind = HeldLock.pushAll(this::bind);
		try {
			// Inner aspects look up the invocation that they belong to.
			return this.observation
				.<@Nullable Object, Throwable>inScope(() -> ExposeInvocationInterceptor.INSTANCE.invoke(copy));
		}
		finally {
			unbind.run();
		}
	}

	/**
	 * Release the locks in reverse order, or keep them until the caller's transaction
	 * ends.
	 * @param error the exception that the method threw, if any
	 * @return the exception for the caller, or {@code null} to return the result
	 */
	@Nullable Throwable release(@Nullable Throwable error) {
		Hold hold = (this.started || error == null) ? this.holds.pollFirst() : null;
		if (hold == null) {
			return error;
		}
		LockClaim claim = hold.claim();
		ThreadHold thread = hold.thread();
		// A lost lock is kept as well if it must prevent the commit.
		boolean stays = thread == null || (claim.attributes().releaseAfterTransaction()
				&& (hold.locks().get(0).isValid() || claim.onLost() != LockLossPolicy.LOG)
				&& TransactionBoundLock.keep(thread, claim.onLost()));
		return release(claim.outcome(error,
				stays ? hold.findLoss(HeldLock::isLost) : Objects.requireNonNull(thread).exit(HeldLock::release)));
	}

	/**
	 * Release the locks in reverse order without blocking.
	 * @param error the exception that the work failed with, if any
	 * @return the exception for the caller, or {@code null} to return the result
	 */
	synchronized CompletableFuture<@Nullable Throwable> releaseAsync(@Nullable Throwable error) {
		// Synchronized so that a concurrent close() returns only after this release is
		// sent.
		Hold hold = (this.started || error == null) ? this.holds.pollFirst() : null;
		if (hold == null) {
			close();
			return CompletableFuture.completedFuture(error);
		}
		if (hold.reentered()) {
			// Asynchronous work can outlive the caller whose lock it has reentered.
			return releaseAsync(hold.claim().outcome(error, hold.findLoss((lock) -> !lock.isValid())));
		}
		LockHandle lock = hold.locks().get(0);
		String call = "releaseAsync, after the method was run";
		return LockClaim.stubbed(lock.releaseAsync(), call).<@Nullable Throwable>handle((wasValid, failure) -> {
			RedlockException problem = (failure != null && cause(failure) instanceof LockReleaseException unconfirmed)
					? unconfirmed : null;
			return hold.claim()
				.outcome(error,
						(failure == null && !LockClaim.stubbed(wasValid, call)) ? HeldLock.loss(lock) : problem);
		}).thenCompose(this::releaseAsync);
	}

	/**
	 * Release all remaining locks in the background, including one that is acquired
	 * later. If the method has not run, {@code holdAtLeast} does not apply.
	 */
	synchronized void close() {
		this.closed = true;
		for (Hold hold = this.holds.pollFirst(); hold != null; hold = this.holds.pollFirst()) {
			if (hold.thread() != null) {
				hold.thread().exit(this::releaseInBackground);
			}
			else if (!hold.reentered()) {
				releaseInBackground(hold.locks().get(0));
			}
		}
	}

	private @Nullable RedlockException releaseInBackground(LockHandle lock) {
		if (!this.started && lock instanceof Scopable scopable) {
			scopable.discard();
		}
		else {
			// The handle logs and publishes a failed release.
			CompletionStage<Boolean> unused = lock.releaseAsync();
		}
		return null;
	}

	/** Unwrap the exception of a future. */
	static Throwable cause(Throwable error) {
		boolean wrapped = error instanceof CompletionException || error instanceof ExecutionException;
		return (wrapped && error.getCause() != null) ? error.getCause() : error;
	}

	/**
	 * A satisfied claim.
	 *
	 * @param claim the claim
	 * @param locks the acquired lock, or the reentered locks
	 * @param reentered whether the locks were already held
	 * @param thread the hold of a blocking call, otherwise {@code null}
	 */
	private record Hold(LockClaim claim, List<LockHandle> locks, boolean reentered, @Nullable ThreadHold thread) {

		@Nullable LockLostException findLoss(Predicate<LockHandle> lost) {
			return this.locks.stream().filter(lost).findFirst().map(HeldLock::loss).orElse(null);
		}

	}

}

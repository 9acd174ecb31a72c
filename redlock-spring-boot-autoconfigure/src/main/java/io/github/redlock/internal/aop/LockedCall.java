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
import io.github.redlock.internal.event.LockObservation;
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
 * One execution of a locked method. An execution tracks the locks that it has acquired or
 * reentered. If the method returns a publisher, each subscription is a separate
 * execution. This class is thread-safe.
 */
final class LockedCall {

	private final List<LockClaim> declared;

	private final MethodInvocation invocation;

	private final LockObservation observation;

	/**
	 * The {@link LockClaim claims} whose locks have not been acquired or reentered yet,
	 * in acquisition order.
	 */
	private final Deque<LockClaim> pending;

	/**
	 * The locks that this call has acquired or reentered and not yet released, most
	 * recent first.
	 */
	private final Deque<Hold> holds = new ConcurrentLinkedDeque<>();

	private volatile boolean started;

	private boolean closed;

	/**
	 * Create a call and start observing it.
	 * @param declared the locks that the method requests (at least one), in declaration
	 * order
	 * @param parent the parent observation, or {@code null} to use the current
	 * observation
	 */
	LockedCall(List<LockClaim> declared, MethodInvocation invocation, ObservationRegistry registry,
			@Nullable Observation parent) {
		this.declared = declared;
		this.invocation = invocation;
		this.pending = new ArrayDeque<>(LockClaim.inAcquisitionOrder(declared));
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
	 * Return the next {@link LockClaim claim} whose lock must be acquired. If the caller
	 * already holds the lock for a claim, this method reenters that lock and moves on to
	 * the following claim.
	 * @return the next claim to acquire a lock for, or {@code null} if all requested
	 * locks are held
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
	 * Return the {@link Redlock} of the given {@link LockClaim} if this is a blocking
	 * call, or {@code null} otherwise. Only blocking calls can reenter the locks that the
	 * current thread holds.
	 */
	private @Nullable Redlock threadOwner(LockClaim claim) {
		return (kind() == ResultKind.VALUE || kind() == ResultKind.ASYNC) ? claim.redlock() : null;
	}

	/**
	 * Record the lock that was acquired for a {@link LockClaim} from {@link #next()}.
	 * Recording the same claim again has no effect.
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
	 * Handle a failed acquisition by releasing the locks acquired so far and applying the
	 * failure policy of the given {@link LockClaim}.
	 * @return the result of the fallback, or the empty result of a skipped call
	 * @throws LockNotAcquiredException if the failure policy is {@code THROW} or
	 * {@code DEFAULT}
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

	/**
	 * Add the locks of this call to the given chain of {@link HeldLock held locks}. The
	 * lock of the first annotation becomes the innermost lock of the chain.
	 */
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
			// An earlier lock may have been lost while this call was waiting to acquire
			// a later lock.
			locks(LockLossPolicy.FAIL, LockLossPolicy.INTERRUPT).forEach(LockHandle::ensureValid);
		}
		this.started = true;
		MethodInvocation copy = ((ProxyMethodInvocation) this.invocation).invocableClone();
		Runnable unbind = HeldLock.pushAll(this::bind);
		try {
			// Expose the cloned invocation, because AspectJ advice that runs inside the
			// lock looks up the current invocation through ExposeInvocationInterceptor.
			return this.observation
				.<@Nullable Object, Throwable>inScope(() -> ExposeInvocationInterceptor.INSTANCE.invoke(copy));
		}
		finally {
			unbind.run();
		}
	}

	/**
	 * Release the locks in reverse order of acquisition. A lock that must outlast the
	 * caller's transaction is kept until that transaction ends.
	 * @param error the exception that the method threw, if any
	 * @return the exception to throw, or {@code null} if the caller should receive the
	 * method's result
	 */
	@Nullable Throwable release(@Nullable Throwable error) {
		Hold hold = (this.started || error == null) ? this.holds.pollFirst() : null;
		if (hold == null) {
			return error;
		}
		LockClaim claim = hold.claim();
		ThreadHold thread = hold.thread();
		// Unless the loss policy is LOG, even a lost lock is passed to the transaction,
		// so that the loss prevents the commit.
		boolean stays = thread == null || (claim.attributes().releaseAfterTransaction()
				&& (hold.locks().get(0).isValid() || claim.onLost() != LockLossPolicy.LOG)
				&& TransactionBoundLock.keep(thread, claim.onLost()));
		return release(hold.outcome(error,
				stays ? hold.findLoss(HeldLock::isLost) : Objects.requireNonNull(thread).exit(HeldLock::release)));
	}

	/**
	 * Release the locks in reverse order of acquisition, without blocking.
	 * @param error the exception that the asynchronous work failed with, if any
	 * @return a future that completes with the exception to report, or with {@code null}
	 * if the caller should receive the method's result
	 */
	synchronized CompletableFuture<@Nullable Throwable> releaseAsync(@Nullable Throwable error) {
		// This method is synchronized so that a concurrent close() cannot return before
		// the release request has been sent.
		Hold hold = (this.started || error == null) ? this.holds.pollFirst() : null;
		if (hold == null) {
			close();
			return CompletableFuture.completedFuture(error);
		}
		if (hold.reentered()) {
			// The outer caller that owns the reentered lock may have released it before
			// this asynchronous work finished, so treat any invalid lock as lost.
			return releaseAsync(hold.outcome(error, hold.findLoss((lock) -> !lock.isValid())));
		}
		LockHandle lock = hold.locks().get(0);
		String call = "releaseAsync, after the method was run";
		return LockClaim.stubbed(lock.releaseAsync(), call).<@Nullable Throwable>handle((wasValid, failure) -> {
			RedlockException problem = (failure != null && cause(failure) instanceof LockReleaseException unconfirmed)
					? unconfirmed : null;
			return hold.outcome(error,
					(failure == null && !LockClaim.stubbed(wasValid, call)) ? HeldLock.loss(lock) : problem);
		}).thenCompose(this::releaseAsync);
	}

	/**
	 * Release all remaining locks in the background. If an acquisition is still in
	 * flight, its lock is released as soon as it is granted. If the locked method has not
	 * run, {@code holdAtLeast} is ignored.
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
			// The result can be ignored, because the lock handle itself logs a failed
			// release and publishes an event.
			CompletionStage<Boolean> unused = lock.releaseAsync();
		}
		return null;
	}

	/**
	 * Return the cause of a {@link CompletionException} or {@link ExecutionException}, or
	 * any other exception unchanged.
	 */
	static Throwable cause(Throwable error) {
		boolean wrapped = error instanceof CompletionException || error instanceof ExecutionException;
		return (wrapped && error.getCause() != null) ? error.getCause() : error;
	}

	/**
	 * A {@link LockClaim} together with the locks that were acquired or reentered for it.
	 *
	 * @param claim the request for the lock
	 * @param locks the acquired lock, or the reentered locks
	 * @param reentered whether the caller already held the locks
	 * @param thread the record of the current thread's use of the locks, or {@code null}
	 * if the call is not blocking
	 */
	private record Hold(LockClaim claim, List<LockHandle> locks, boolean reentered, @Nullable ThreadHold thread) {

		/** See {@link LockClaim#outcome}. */
		@Nullable Throwable outcome(@Nullable Throwable error, @Nullable RedlockException problem) {
			Throwable outcome = this.claim.outcome(error, problem);
			return (outcome instanceof LockLostException loss && this.locks.get(0) instanceof Scopable lock)
					? lock.withCommitState(loss) : outcome;
		}

		@Nullable LockLostException findLoss(Predicate<LockHandle> lost) {
			return this.locks.stream().filter(lost).findFirst().map(HeldLock::loss).orElse(null);
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.reactive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.ScopeStack;
import io.github.redlock.internal.transaction.common.TransactionLocks;
import io.github.redlock.internal.transaction.common.Warnings;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;

/**
 * The locks that protect one reactive transaction. They are the locks in the Reactor
 * context in which the transaction began, and the locks that were acquired inside it. The
 * transaction keeps these locks until it completes, even if its subscriber has canceled,
 * and does not commit if one of them is lost. This class is thread-safe and requires
 * Reactor.
 */
public final class GuardedReactiveTransaction implements TransactionSynchronization {

	/** How often to check for a transaction that has ended without a callback. */
	private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

	/**
	 * How long a transaction delays its end after its work was canceled, so that a
	 * statement that is just being sent still runs inside it.
	 */
	private static final Duration CANCELLATION_GRACE = Duration.ofMillis(100);

	private static final Logger logger = LoggerFactory.getLogger(GuardedReactiveTransaction.class);

	private final TransactionContext context;

	private final Warnings warnings;

	private final TransactionLocks locks = new TransactionLocks();

	private final KeptLocks kept;

	private final Owner owner;

	@GuardedBy("this")
	private boolean suspended;

	@GuardedBy("this")
	private boolean ended;

	@GuardedBy("this")
	private @Nullable Cancellable check;

	private volatile boolean committing;

	private GuardedReactiveTransaction(TransactionContext context, Warnings warnings, KeptLocks kept, Owner owner) {
		this.context = context;
		this.warnings = warnings;
		this.kept = kept;
		this.owner = owner;
	}

	/**
	 * Return the guard of the transaction in a Reactor context, and create it on the
	 * first call. Return {@code null} if there is no transaction.
	 */
	public static @Nullable GuardedReactiveTransaction findOrBegin(ContextView context) {
		return findOrBegin(context, Warnings.WITHOUT_CONTEXT);
	}

	static @Nullable GuardedReactiveTransaction findOrBegin(ContextView view, Warnings warnings) {
		TransactionContext context = view.getOrDefault(TransactionContext.class, null);
		if (context == null) {
			return null;
		}
		// Spring's context is not thread-safe, but calls can be subscribed to
		// concurrently.
		synchronized (context) {
			Set<TransactionSynchronization> synchronizations = context.getSynchronizations();
			if (synchronizations == null || !context.isActualTransactionActive()) {
				return null;
			}
			for (TransactionSynchronization each : synchronizations) {
				if (each instanceof GuardedReactiveTransaction existing) {
					return existing;
				}
			}
			KeptLocks kept = (KeptLocks) context.getResources()
				.computeIfAbsent(KeptLocks.class, (_) -> new KeptLocks());
			GuardedReactiveTransaction transaction = new GuardedReactiveTransaction(context, warnings, kept,
					view.<Owner>getOrEmpty(Owner.class).orElseGet(Owner::new));
			synchronizations.add(transaction);
			view.<ScopeStack>getOrEmpty(ScopeStack.class)
				.ifPresent((stack) -> stack.scopes().forEach(transaction::keep));
			return transaction;
		}
	}

	/** Guard a scope that was entered inside this transaction. */
	public void guard(LockScope scope) {
		if (!scope.isReentered() && scope.claim().isExclusive() && !scope.claim().suspendsTransaction()
				&& !this.context.isCurrentTransactionReadOnly()) {
			this.warnings.lateLock(scope, Objects.toString(this.context.getCurrentTransactionName(), "unnamed"), false);
		}
		if (scope.claim().isKeptByTransaction()) {
			keep(scope);
		}
	}

	private void keep(LockScope scope) {
		this.kept.keep(this.locks, scope);
		if (!this.context.isCurrentTransactionReadOnly()) {
			this.warnings.unfenced(List.of(scope), "a reactive transaction manager");
		}
		synchronized (this) {
			if (this.check == null) {
				scheduleCheck(scope.handle(), scope.handle().ttl());
			}
		}
	}

	/**
	 * Check every second whether the transaction has ended, and release its locks if so.
	 * Spring 7.1 skips {@link #afterCompletion} after some failures of a commit, and if
	 * an inner transaction is canceled. Without this check, the locks would then be
	 * renewed forever.
	 * @param remaining how long the transaction may stay open after its subscription has
	 * ended, before its locks are released anyway
	 */
	private synchronized void scheduleCheck(DefaultLockHandle lock, Duration remaining) {
		if (!this.ended) {
			this.check = lock.schedule(CHECK_INTERVAL, () -> {
				if (remaining.isNegative()) {
					logger.warn("Releasing the locks on {}, because their transaction has not completed within one TTL"
							+ " after its subscription ended", heldLocks().map(LockHandle::resources).toList());
				}
				if (remaining.isNegative() || hasCompleted()) {
					release().onErrorComplete().subscribe();
				}
				boolean overdue = this.owner.terminated || (this.owner.canceled && !this.committing);
				scheduleCheck(lock, overdue ? remaining.minus(CHECK_INTERVAL) : remaining);
			});
		}
	}

	private synchronized boolean hasCompleted() {
		return (this.owner.terminated && !this.committing)
				|| (!this.suspended && !this.context.isActualTransactionActive());
	}

	private Stream<DefaultLockHandle> heldLocks() {
		return this.locks.scopes().stream().flatMap((scope) -> scope.locks().stream());
	}

	@Override
	public synchronized Mono<Void> suspend() {
		this.suspended = true;
		return Mono.empty();
	}

	@Override
	public synchronized Mono<Void> resume() {
		this.suspended = false;
		return Mono.empty();
	}

	@Override
	public Mono<Void> beforeCommit(boolean readOnly) {
		this.committing = true;
		return awaitCanceledWork().then(Mono.fromRunnable(() -> {
			List<LockScope> scopes = this.locks.scopes();
			LockLostException loss = TransactionLocks.recordRollbackIfLost(scopes);
			if (loss != null) {
				throw loss;
			}
			if (!readOnly) {
				TransactionLocks.markCommitted(scopes);
				this.kept.markCommitted();
			}
		}));
	}

	@Override
	public Mono<Void> beforeCompletion() {
		return this.committing ? Mono.empty() : awaitCanceledWork();
	}

	/**
	 * Delay the commit or rollback briefly if work under one of the locks was canceled.
	 * That work may still be sending a statement on another thread. If the statement
	 * arrived after the end of the transaction, it would be auto-committed without the
	 * protection of the lock.
	 */
	private Mono<Void> awaitCanceledWork() {
		DefaultLockHandle canceled = heldLocks().filter(DefaultLockHandle::isCanceled).findAny().orElse(null);
		if (canceled == null) {
			return Mono.empty();
		}
		// The library's timer stops during a shutdown, so the scheduled task may never
		// run. The timeout keeps the transaction from waiting forever in that case.
		return Mono.<Void>create((sink) -> canceled.schedule(CANCELLATION_GRACE, sink::success))
			.timeout(CHECK_INTERVAL, Mono.empty());
	}

	@Override
	public Mono<Void> afterCompletion(int status) {
		return Mono.defer(this::release).onErrorResume((loss) -> {
			if (status == STATUS_COMMITTED) {
				this.owner.lateLoss = loss;
			}
			return Mono.empty();
		});
	}

	/**
	 * Decorate a transactional publisher with an {@link Owner}, for two purposes. First,
	 * the guard learns when the subscription ends, in case Spring skips its callbacks.
	 * Second, the publisher fails if the release after the commit reveals a lost lock. An
	 * error from {@link #afterCompletion} would not reach the subscriber.
	 */
	static <T> Flux<T> owning(Publisher<T> transaction, Warnings warnings) {
		return Flux.deferContextual((view) -> {
			// A guard takes its Owner from the context in which it is created. If an
			// outer transaction has no guard yet, create that guard now, before the new
			// Owner is added to the context. It would otherwise get the Owner of this
			// inner publisher, and release the outer transaction's locks when this
			// publisher ends.
			findOrBegin(view, warnings);
			Owner owner = new Owner();
			return Flux.from(transaction)
				.contextWrite((context) -> context.put(Owner.class, owner))
				.concatWith(Mono.defer(() -> Mono.justOrEmpty(owner.lateLoss).flatMap(Mono::error)))
				.doOnTerminate(() -> owner.terminated = true)
				.doOnCancel(() -> owner.canceled = true);
		});
	}

	/**
	 * Stop keeping the scopes, which releases each lock that nothing else uses. The
	 * result fails if that reveals a lost lock, unless its policy is {@code LOG}.
	 */
	private Mono<Void> release() {
		synchronized (this) {
			this.ended = true;
			if (this.check != null) {
				this.check.cancel();
			}
		}
		List<Mono<Void>> releases = new ArrayList<>();
		for (LockScope scope : this.kept.drain(this.locks)) {
			releases.add(Mono.fromFuture(scope.releaseAsync(), true)
				.filter((problem) -> problem instanceof LockLostException && scope.claim().guardsCommit())
				.flatMap(Mono::error));
		}
		return Mono.when(releases);
	}

	/**
	 * The state of the subscription that began a transaction. The guard reads
	 * {@code terminated} and {@code canceled} to detect a transaction that has ended
	 * without a callback from Spring. If the release after the commit finds that a lock
	 * was lost, the guard stores the exception in {@code lateLoss}, and the subscriber
	 * receives it as an error.
	 */
	private static final class Owner {

		private volatile @Nullable Throwable lateLoss;

		private volatile boolean terminated;

		private volatile boolean canceled;

	}

}

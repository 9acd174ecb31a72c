package io.github.redlock.internal.transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockLostException;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.Scopable;
import io.github.redlock.internal.scope.ScopeStack;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.util.ClassUtils;

/**
 * The locks that protect one reactive transaction. They are the locks in the Reactor
 * context in which the transaction began, and the locks that were acquired inside it. The
 * transaction keeps these locks until it completes, even if its subscriber has canceled,
 * and does not commit if one of them is lost. This class is thread-safe and requires
 * Reactor.
 */
public final class GuardedReactiveTransaction implements TransactionSynchronization {

	private static final boolean R2DBC = ClassUtils.isPresent("org.springframework.r2dbc.connection.ConnectionHolder",
			GuardedReactiveTransaction.class.getClassLoader());

	/** How often to check for a transaction that has ended without a callback. */
	private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

	private final TransactionContext context;

	private final Warnings warnings;

	private final TransactionLocks locks = new TransactionLocks();

	private final KeptLocks kept;

	private final LateLoss lateLoss;

	@GuardedBy("this")
	private boolean suspended;

	@GuardedBy("this")
	private boolean ended;

	@GuardedBy("this")
	private @Nullable Cancellable check;

	private GuardedReactiveTransaction(TransactionContext context, Warnings warnings, KeptLocks kept,
			LateLoss lateLoss) {
		this.context = context;
		this.warnings = warnings;
		this.kept = kept;
		this.lateLoss = lateLoss;
	}

	/** Return the guard of the transaction in a Reactor context, if there is one. */
	public static @Nullable GuardedReactiveTransaction current(ContextView context) {
		return current(context, new Warnings(false));
	}

	static @Nullable GuardedReactiveTransaction current(ContextView view, Warnings warnings) {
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
				.computeIfAbsent(KeptLocks.class, (key) -> new KeptLocks());
			GuardedReactiveTransaction transaction = new GuardedReactiveTransaction(context, warnings, kept,
					view.<LateLoss>getOrEmpty(LateLoss.class).orElseGet(LateLoss::new));
			synchronizations.add(transaction);
			kept.add(transaction.locks);
			view.<ScopeStack>getOrEmpty(ScopeStack.class)
				.ifPresent((stack) -> stack.scopes().forEach(transaction::retain));
			return transaction;
		}
	}

	/** Reenter a lock that this transaction keeps, or acquire it. */
	public CompletableFuture<LockScope> enter(LockClaim claim) {
		return this.kept.enter(claim);
	}

	/** Add a scope that was entered inside this transaction. */
	public void join(LockScope scope) {
		if (!scope.isReentered() && scope.claim().isExclusive() && !scope.claim().suspendsTransaction()
				&& !this.context.isCurrentTransactionReadOnly() && this.warnings.isEnabled() && hasRepeatableReads()) {
			this.warnings.staleSnapshot(scope);
		}
		if (scope.claim().isKeptByTransaction()) {
			retain(scope);
		}
	}

	/** Pass locks whose work has ended to the calls of this transaction that wait. */
	public void exited() {
		this.kept.resumeWaiters();
	}

	private boolean hasRepeatableReads() {
		Integer level = this.context.getCurrentTransactionIsolationLevel();
		if (level != null) {
			return level >= TransactionDefinition.ISOLATION_REPEATABLE_READ;
		}
		return R2DBC && List.copyOf(this.context.getResources().values())
			.stream()
			.anyMatch((resource) -> resource instanceof ConnectionHolder holder
					&& String.valueOf(holder.getConnection().getTransactionIsolationLevel())
						.matches(".*(REPEATABLE|SERIALIZABLE).*"));
	}

	private synchronized void retain(LockScope scope) {
		this.locks.retain(scope);
		if (this.check == null && scope.handle() instanceof Scopable timer) {
			scheduleCheck(timer);
		}
	}

	/**
	 * Spring skips {@link #afterCompletion} after some failures of a commit or of its
	 * callbacks. Without this check, the locks would then be renewed forever.
	 */
	private synchronized void scheduleCheck(Scopable timer) {
		if (!this.ended) {
			this.check = timer.schedule(CHECK_INTERVAL, () -> {
				if (hasCompleted()) {
					release().onErrorComplete().subscribe();
				}
				scheduleCheck(timer);
			});
		}
	}

	private synchronized boolean hasCompleted() {
		return !this.suspended && !this.context.isActualTransactionActive();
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
		return Mono.fromRunnable(() -> {
			List<LockScope> scopes = this.locks.scopes();
			GuardedTransaction.throwIfPresent(TransactionLocks.findLoss(scopes));
			if (!readOnly) {
				TransactionLocks.markCommitted(scopes);
			}
		});
	}

	@Override
	public Mono<Void> afterCompletion(int status) {
		return Mono.defer(this::release).onErrorResume((loss) -> {
			if (status == STATUS_COMMITTED) {
				this.lateLoss.error = loss;
			}
			return Mono.empty();
		});
	}

	/**
	 * Decorate a transactional publisher so that it fails if the release after its commit
	 * reveals a lost lock. A synchronization cannot report that to the subscriber.
	 */
	static <T> Flux<T> reportingLateLoss(Publisher<T> transaction) {
		return Flux.defer(() -> {
			LateLoss loss = new LateLoss();
			return Flux.from(transaction)
				.contextWrite((context) -> context.put(LateLoss.class, loss))
				.concatWith(Mono.defer(() -> Mono.justOrEmpty(loss.error).flatMap(Mono::error)));
		});
	}

	/** Release all locks now, and return a {@code Mono} that fails if one was lost. */
	private Mono<Void> release() {
		synchronized (this) {
			this.ended = true;
			if (this.check != null) {
				this.check.cancel();
			}
		}
		this.kept.remove(this.locks);
		List<Mono<Void>> releases = new ArrayList<>();
		for (LockScope scope : this.locks.drain()) {
			releases.add(Mono.fromFuture(scope.releaseAsync(), true)
				.filter((problem) -> problem instanceof LockLostException && scope.claim().guardsCommit())
				.flatMap(Mono::error));
		}
		return Mono.when(releases);
	}

	private static final class LateLoss {

		private volatile @Nullable Throwable error;

	}

}

package io.github.redlock.internal.aop;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.event.LockObservation.Work;
import io.github.redlock.internal.scope.HeldLock;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.core.ReactiveAdapter;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

/**
 * Coordinates one subscription to a locked method with the reactive transactions that run
 * inside the method. A transaction is rolled back if a surrounding lock is lost.
 * <p>
 * Neither a commit nor the body of the method can be canceled once it has started. The
 * locks must therefore stay held until such an operation finishes, even if the
 * subscription is canceled. An operation that has not started when the subscription is
 * canceled is rejected, because the locks are then released. This class is thread-safe
 * and requires Reactor.
 */
final class ReactiveTransactionScope {

	private final @Nullable ReactiveTransactionScope outer;

	/** The running operations, each with a future that completes when it finishes. */
	@GuardedBy("this")
	private final Map<Object, CompletableFuture<Void>> running = new HashMap<>();

	@GuardedBy("this")
	private boolean ended;

	@GuardedBy("this")
	private boolean rejectsOperations;

	/**
	 * Create a scope inside the scope that the given Reactor context contains, if any.
	 */
	ReactiveTransactionScope(ContextView context) {
		this.outer = context.getOrDefault(ReactiveTransactionScope.class, null);
	}

	/**
	 * Decorate the publisher of a {@code @Transactional} method so that the surrounding
	 * scopes take part in its transaction.
	 */
	static Object guard(Object result) {
		ReactiveAdapter adapter = ResultKind.adapter(result.getClass());
		if (adapter == null) {
			return result;
		}
		Mono<Void> register = Mono.deferContextual((context) -> !context.hasKey(ReactiveTransactionScope.class)
				? Mono.empty() : register((transaction) -> new Guard(context.get(ReactiveTransactionScope.class),
						context.get(HeldLock.class), transaction, transaction.isCurrentTransactionReadOnly())));
		Publisher<Object> work = adapter.toPublisher(result);
		return adapter.fromPublisher(adapter.isMultiValue() ? register.thenMany(work) : register.then(Mono.from(work)));
	}

	/** Register a synchronization with the current transaction, if there is one. */
	private static Mono<Void> register(Function<TransactionContext, TransactionSynchronization> synchronization) {
		return TransactionContextManager.currentContext().doOnNext((transaction) -> {
			// Locked methods start on callback threads, so several of them can reach the
			// same transaction concurrently.
			synchronized (transaction) {
				TransactionSynchronizationManager manager = new TransactionSynchronizationManager(transaction);
				if (manager.isActualTransactionActive() && manager.isSynchronizationActive()) {
					manager.registerSynchronization(synchronization.apply(transaction));
				}
			}
		}).onErrorComplete(NoTransactionException.class).then();
	}

	/**
	 * Start this scope. If the caller has a transaction, that transaction outlives the
	 * locks, so canceling this scope must not prevent its commit.
	 */
	Mono<Void> start() {
		return register((transaction) -> new TransactionSynchronization() {

			@Override
			public Mono<Void> beforeCommit(boolean readOnly) {
				return Mono.fromRunnable(ReactiveTransactionScope.this::allowOperations);
			}

		});
	}

	private synchronized void allowOperations() {
		this.rejectsOperations = false;
	}

	/**
	 * End this scope.
	 * @param canceled whether to reject later operations; ignored if the scope has
	 * already ended
	 * @return a future that completes when the locks can be released
	 */
	synchronized CompletableFuture<Void> end(boolean canceled) {
		this.rejectsOperations |= canceled && !this.ended;
		this.ended = true;
		return CompletableFuture.allOf(this.running.values().toArray(CompletableFuture<?>[]::new));
	}

	/**
	 * Run the body of the locked method, which may contain a blocking transaction.
	 */
	@Nullable Object run(Work<@Nullable Object, Throwable> body) throws Throwable {
		begin(body);
		try {
			return body.run();
		}
		finally {
			finish(body);
		}
	}

	private synchronized void begin(Object operation) {
		if (this.rejectsOperations) {
			throw new IllegalStateException(
					"Cannot continue, because the locked method was canceled and its lock was released");
		}
		this.running.putIfAbsent(operation, new CompletableFuture<>());
	}

	private void finish(Object operation) {
		CompletableFuture<Void> finished;
		synchronized (this) {
			finished = this.running.remove(operation);
		}
		if (finished != null) {
			finished.complete(null);
		}
	}

	/**
	 * Reports the commit of a transaction to the surrounding scopes and locks.
	 *
	 * @param innermost the innermost scope in the Reactor context
	 * @param held the innermost lock in the Reactor context
	 * @param transaction distinguishes concurrent transactions in the same scope
	 * @param readOnly whether the transaction is read-only
	 */
	private record Guard(ReactiveTransactionScope innermost, HeldLock held, TransactionContext transaction,
			boolean readOnly) implements TransactionSynchronization {

		@Override
		public Mono<Void> beforeCommit(boolean readOnly) {
			return Mono.fromRunnable(() -> {
				// Record the commit first, so that a loss that occurs after the check
				// below finds the commit in flight.
				scopes().forEach((scope) -> scope.begin(this));
				HeldLock.findLossBeforeCommit(this.held).ifPresent((loss) -> {
					throw loss;
				});
			});
		}

		@Override
		public Mono<Void> afterCompletion(int status) {
			return Mono.fromRunnable(() -> {
				if (status == STATUS_COMMITTED && !this.readOnly) {
					HeldLock.markCommitted(this.held);
				}
				scopes().forEach((scope) -> scope.finish(this));
			});
		}

		private List<ReactiveTransactionScope> scopes() {
			List<ReactiveTransactionScope> scopes = new ArrayList<>();
			for (ReactiveTransactionScope scope = this.innermost; scope != null; scope = scope.outer) {
				scopes.add(scope);
			}
			return scopes;
		}

	}

}

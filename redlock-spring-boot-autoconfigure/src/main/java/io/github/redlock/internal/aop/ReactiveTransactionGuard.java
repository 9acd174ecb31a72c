package io.github.redlock.internal.aop;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

import io.github.redlock.internal.scope.HeldLock;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

/**
 * Guards reactive {@code @Transactional} methods. If the result of a method is subscribed
 * to under a lock, the transaction rolls back when the lock is known to be lost, and the
 * lock stays held during the commit. This class requires Reactor.
 * <p>
 * Spring does not cancel a commit, and it does not always call {@code afterCompletion}.
 * The only reliable end of a commit is therefore the terminal signal of the transactional
 * publisher. To receive that signal, the guard does not propagate a cancellation once the
 * method's own publisher has terminated.
 */
final class ReactiveTransactionGuard {

	/**
	 * Set while the transaction advice is running and has not invoked the method. Only a
	 * reactive transaction manager defers the invocation until there is a subscriber.
	 */
	private static final ThreadLocal<@Nullable Boolean> DEFERRED = new ThreadLocal<>();

	private ReactiveTransactionGuard() {
	}

	/** Intercept a call directly outside the transaction advice. */
	static @Nullable Object aroundTransaction(ProxyMethodInvocation invocation) throws Throwable {
		DEFERRED.set(true);
		try {
			Object result = invocation.invocableClone().proceed();
			return (result == null || DEFERRED.get() == null) ? result : transform(result, (unguarded) -> Flux
				.deferContextual(
						(context) -> context.hasKey(RunningOperations.class) ? newTransaction(invocation) : unguarded));
		}
		finally {
			DEFERRED.remove();
		}
	}

	/**
	 * Run the transaction advice again for each subscription. On a second subscription to
	 * the same publisher, Spring would skip the advice inside the transaction.
	 */
	private static Flux<Object> newTransaction(ProxyMethodInvocation invocation) {
		MethodInvocation copy = invocation.invocableClone();
		try {
			Object result = Objects.requireNonNull(copy.proceed());
			Publisher<Object> transaction = Objects.requireNonNull(ResultKind.adapter(result.getClass()))
				.toPublisher(result);
			return Flux.create((sink) -> {
				Relay relay = new Relay(copy, sink);
				sink.onCancel(relay::cancelUnlessCompleting);
				transaction.subscribe(relay);
			});
		}
		catch (Throwable ex) {
			return Flux.error(ex);
		}
	}

	/** Decorate the result of the method, directly inside the transaction advice. */
	static Object insideTransaction(MethodInvocation invocation, Object result) {
		DEFERRED.remove();
		return transform(result, (work) -> Flux.deferContextual((context) -> {
			Relay relay = context.getOrDefault(invocation, null);
			return (relay == null) ? work
					: registerLossCheck(context.get(HeldLock.class)).thenMany(work)
						.onErrorResume((error) -> relay.beginCompletion().then(Mono.error(error)))
						.concatWith(Mono.defer(relay::beginCompletion));
		}));
	}

	private static Object transform(Object result, Function<Publisher<Object>, Flux<Object>> transformer) {
		ReactiveAdapter adapter = ResultKind.adapter(result.getClass());
		if (adapter == null) {
			return result;
		}
		Flux<Object> transformed = transformer.apply(adapter.toPublisher(result));
		return adapter.fromPublisher(adapter.isMultiValue() ? transformed : Mono.fromDirect(transformed));
	}

	private static Mono<?> registerLossCheck(HeldLock held) {
		return TransactionSynchronizationManager.forCurrentTransaction()
			.filter((manager) -> manager.isActualTransactionActive() && manager.isSynchronizationActive())
			.doOnNext((manager) -> manager
				.registerSynchronization(new LossCheck(held, manager.isCurrentTransactionReadOnly())))
			.onErrorComplete(NoTransactionException.class);
	}

	/**
	 * Passes the signals of one transaction on to its subscriber. The relay is stored in
	 * the Reactor context, with the transaction's method invocation as the key.
	 */
	private static final class Relay extends BaseSubscriber<Object> {

		private final FluxSink<Object> sink;

		private final Context context;

		/**
		 * Set by the cancellation or by the start of the completion, whichever is first.
		 */
		private final AtomicBoolean decided = new AtomicBoolean();

		private final CompletableFuture<Void> finished = new CompletableFuture<>();

		private Relay(MethodInvocation invocation, FluxSink<Object> sink) {
			this.sink = sink;
			this.context = Context.of(sink.contextView()).put(invocation, this);
		}

		/**
		 * Let Spring commit or roll back. If the subscriber has already canceled, the
		 * returned {@code Mono} never completes, and the cancellation causes a rollback.
		 */
		private Mono<Object> beginCompletion() {
			this.context.get(RunningOperations.class).add(this.finished);
			return this.decided.compareAndSet(false, true) ? Mono.empty() : Mono.never();
		}

		private void cancelUnlessCompleting() {
			if (this.decided.compareAndSet(false, true)) {
				cancel();
				this.finished.complete(null);
			}
		}

		@Override
		public Context currentContext() {
			return this.context;
		}

		@Override
		protected void hookOnSubscribe(Subscription subscription) {
			this.sink.onRequest(this::request);
		}

		@Override
		protected void hookOnNext(Object value) {
			this.sink.next(value);
		}

		@Override
		protected void hookOnError(Throwable error) {
			this.finished.complete(null);
			this.sink.error(error);
		}

		@Override
		protected void hookOnComplete() {
			this.finished.complete(null);
			this.sink.complete();
		}

	}

	/**
	 * Prevents the commit if a surrounding lock is lost, and records a successful commit.
	 *
	 * @param held the innermost lock in the Reactor context
	 * @param readOnly whether the transaction is read-only
	 */
	private record LossCheck(HeldLock held, boolean readOnly) implements TransactionSynchronization {

		@Override
		public Mono<Void> beforeCommit(boolean readOnly) {
			return Mono.defer(() -> Mono.justOrEmpty(HeldLock.findLossBeforeCommit(this.held)).flatMap(Mono::error));
		}

		@Override
		public Mono<Void> afterCompletion(int status) {
			return (status == STATUS_COMMITTED && !this.readOnly)
					? Mono.fromRunnable(() -> HeldLock.markCommitted(this.held)) : Mono.empty();
		}

	}

}

package io.github.redlock.aop;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.concurrent.Scopable;
import io.github.redlock.spi.HeldLock;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;

/**
 * Locked methods that return a publisher, and suspending functions, which look like one
 * to an interceptor. Apart from the other kinds, so that Reactor need not be there.
 */
final class ReactiveLocking {

	private ReactiveLocking() {
	}

	/**
	 * A publisher that locks and runs the method whenever somebody subscribes.
	 */
	static Object run(LockedCall call, ObservationRegistry registry) {
		ReactiveAdapter adapter = adapter(call.attributes());
		// The context does not reach through every library; the call itself may come from
		// a method that holds the lock.
		List<LockHandle> caller = call.outer();
		Flux<Object> locked = Flux.deferContextual((context) -> observed(call, registry, context,
				(each) -> new Subscription(each, adapter).publisher(context, caller)));
		return adapter.fromPublisher(adapter.isMultiValue() ? locked : locked.singleOrEmpty());
	}

	/**
	 * Each subscription is observed apart.
	 */
	private static Publisher<Object> observed(LockedCall call, ObservationRegistry registry, ContextView context,
			Function<LockedCall, Publisher<Object>> subscription) {
		if (registry.isNoop()) {
			return subscription.apply(call);
		}
		LockedCall observed = call.observed(registry, context.getOrDefault(SectionObservation.REACTOR_KEY, null));
		SectionObservation section = observed.section();
		return Flux.defer(() -> subscription.apply(observed))
			.doOnError(section::failed)
			.doOnTerminate(section::stop)
			.doOnCancel(section::stop)
			.contextWrite((inner) -> inner.put(SectionObservation.REACTOR_KEY, section.observation()));
	}

	static Object failed(DistributedLockAttributes attributes, RuntimeException error) {
		ReactiveAdapter adapter = adapter(attributes);
		return adapter.fromPublisher(adapter.isMultiValue() ? Flux.error(error) : Mono.error(error));
	}

	/**
	 * The adapter of what an interceptor sees: of a suspending function that is a Mono or
	 * a Flux, which the proxy turns back.
	 */
	private static ReactiveAdapter adapter(DistributedLockAttributes attributes) {
		Method method = attributes.method();
		Class<?> type = method.getReturnType();
		if (KotlinDetector.isSuspendingFunction(method)) {
			String result = new MethodParameter(method, -1).getParameterType().getName();
			type = result.equals(ResultKind.COROUTINE_FLOW) ? Flux.class : Mono.class;
		}
		return Objects.requireNonNull(ResultKind.adapter(type), "checked at start-up");
	}

	/**
	 * One subscription, with a lock of its own.
	 */
	private static final class Subscription {

		private final LockedCall call;

		private final ReactiveAdapter adapter;

		private @Nullable LockHandle lock;

		private boolean over;

		/** Ends the work where the reader has seen enough. */
		private final Sinks.Empty<Void> cancelled = Sinks.empty();

		private Subscription(LockedCall call, ReactiveAdapter adapter) {
			this.call = call;
			this.adapter = adapter;
		}

		private Publisher<Object> publisher(ContextView context, List<LockHandle> caller) {
			List<LockHandle> outer = outer(context, caller);
			if (this.call.joins(outer)) {
				Flux<Object> joined = untilLost(outer.get(0), work(outer.get(0)))
					.concatWith(errorOf(() -> this.call.outcomeOfJoined(outer, null)));
				return Flux.using(() -> KeptLock.join(outer), (end) -> joined, Runnable::run);
			}
			return acquire().map(this::held)
				.onErrorResume(LockNotAcquiredException.class, (error) -> Mono.just(instead(error)))
				.flatMapMany(Function.identity())
				.doFinally((signal) -> close())
				.doOnCancel(this::cancel);
		}

		/**
		 * A reader that cancels goes on at once, perhaps with the next lock. So the work
		 * ends and the release is sent before it does: operators in between may pass its
		 * cancellation on later.
		 */
		private void cancel() {
			this.cancelled.tryEmitEmpty();
			close();
		}

		/**
		 * The locks of the chain, else of the subscribing thread, else of the method that
		 * made the call, as long as that holds them.
		 */
		private List<LockHandle> outer(ContextView context, List<LockHandle> caller) {
			List<LockHandle> outer = ReactiveCurrentLock.findAnyOf(context, this.call.redlock(), this.call.resources());
			if (outer.isEmpty()) {
				outer = this.call.outer();
			}
			return (outer.isEmpty() && caller.stream().allMatch(LockHandle::isValid)) ? caller : outer;
		}

		private Mono<LockHandle> acquire() {
			CompletableFuture<LockHandle> acquisition = this.call.acquireAsync();
			CompletionStage<LockHandle> granted = acquisition;
			granted.whenComplete((lock, error) -> granted(lock));
			return Mono.fromFuture(acquisition)
				.switchIfEmpty(Mono
					.fromSupplier(() -> LockedCall.stubbed((LockHandle) null, "acquireAsync; the method was not run")));
		}

		/**
		 * A cancellation may come between the grant and the work, and Reactor then drops
		 * the lock on the way. So any lock that was granted is released when this
		 * subscription is over; a second release is harmless.
		 */
		private synchronized void granted(@Nullable LockHandle lock) {
			this.lock = lock;
			if (lock != null && this.over) {
				HeldLock.releaseInBackground(lock);
			}
		}

		private synchronized void close() {
			this.over = true;
			if (this.lock != null) {
				HeldLock.releaseInBackground(this.lock);
			}
		}

		private Publisher<Object> held(LockHandle lock) {
			// The future may tell this chain before it tells granted().
			granted(lock);
			this.call.section().acquired(Scopable.mark(lock));
			return untilLost(lock, work(lock).takeUntilOther(this.cancelled.asMono()))
				.onErrorResume((error) -> release(lock, error))
				.concatWith(Mono.defer(() -> release(lock, null)));
		}

		private Flux<Object> untilLost(LockHandle lock, Flux<Object> work) {
			if (!this.call.isInterruptedOnLoss()) {
				return work;
			}
			// First the end and then the error: an error of the other publisher would not
			// cancel the work.
			return work.takeUntilOther(Mono.create((lost) -> lost.onDispose(new LossWatch(lock, lost::success)::end)))
				.concatWith(errorOf(() -> HeldLock.isLost(lock) ? HeldLock.loss(lock) : null));
		}

		private Flux<Object> work(LockHandle lock) {
			return Flux.defer(() -> toPublisher(() -> this.call.proceed(lock)))
				.contextWrite((inner) -> ReactiveCurrentLock.push(inner, this.call.redlock(), lock));
		}

		private Publisher<Object> toPublisher(LossInterrupt.Work work) {
			try {
				return this.adapter.toPublisher(work.run());
			}
			catch (Throwable ex) {
				return Flux.error(ex);
			}
		}

		/**
		 * Release, and then end as the work did, unless something went wrong with the
		 * lock.
		 */
		private Mono<Object> release(LockHandle lock, @Nullable Throwable error) {
			return Mono.fromFuture(() -> lock.releaseAsync(), true)
				.map((wasValid) -> Optional.<RedlockException>ofNullable(wasValid ? null : HeldLock.loss(lock)))
				.onErrorResume(RedlockException.class, (problem) -> Mono.just(Optional.of(problem)))
				.flatMap((problem) -> errorOf(() -> this.call.outcome(error, problem.orElse(null))));
		}

		private Publisher<Object> instead(LockNotAcquiredException error) {
			return toPublisher(() -> {
				Object result = this.call.instead(error);
				boolean suspending = KotlinDetector.isSuspendingFunction(this.call.attributes().method());
				// A suspending function that is skipped has a value for a result.
				return (result == null || result instanceof Publisher<?> || !suspending) ? result : Mono.just(result);
			});
		}

		private static Mono<Object> errorOf(Supplier<@Nullable Throwable> error) {
			return Mono.defer(() -> Mono.justOrEmpty(error.get()).flatMap(Mono::error));
		}

	}

}

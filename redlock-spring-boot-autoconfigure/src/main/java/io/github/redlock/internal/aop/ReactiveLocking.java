package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.event.LockObservation;
import io.github.redlock.internal.event.LockObservation.Work;
import io.github.redlock.internal.scope.HeldLock;
import io.micrometer.observation.ObservationRegistry;
import org.aopalliance.intercept.MethodInvocation;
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
 * Handles locked methods that return a publisher. Suspending functions are also handled
 * here, because Spring adapts them to publishers. This code is in a separate class
 * because Reactor is an optional dependency.
 */
final class ReactiveLocking {

	private ReactiveLocking() {
	}

	/**
	 * Return a publisher for the locked method. Each subscription acquires the locks and
	 * then runs the method.
	 */
	static Object run(List<LockClaim> claims, MethodInvocation invocation, ObservationRegistry registry) {
		ReactiveAdapter adapter = adapter(claims.get(0).attributes().description().method());
		Flux<Object> locked = Flux.deferContextual((context) -> {
			LockedCall call = new LockedCall(
					claims.stream().map((claim) -> claim.withOuter(outer(claim, context))).toList(), invocation,
					registry, context.getOrDefault(LockObservation.REACTOR_KEY, null));
			RunningOperations operations = new RunningOperations(context.getOrDefault(RunningOperations.class, null));
			Flux<Object> result = new Subscription(call, adapter, operations).publisher();
			return registry.isNoop() ? result : observed(result, call.observation());
		});
		return adapter.fromPublisher(adapter.isMultiValue() ? locked : locked.singleOrEmpty());
	}

	/**
	 * Find the locks that the given {@link LockClaim} can reenter. A reactive method
	 * reenters only locks in the Reactor context, never locks that the current thread
	 * holds.
	 */
	private static List<LockHandle> outer(LockClaim claim, ContextView context) {
		return (claim.redlock() != null) ? claim.findIn(HeldLock.all(context.getOrDefault(HeldLock.class, null)))
				: claim.outer();
	}

	private static Flux<Object> observed(Flux<Object> result, LockObservation observation) {
		return result.doOnError(observation::failed)
			.doOnTerminate(observation::stop)
			.doOnCancel(observation::stop)
			.contextWrite((inner) -> inner.put(LockObservation.REACTOR_KEY, observation.observation()));
	}

	static Object failed(Method method, RuntimeException error) {
		ReactiveAdapter adapter = adapter(method);
		return adapter.fromPublisher(adapter.isMultiValue() ? Flux.error(error) : Mono.error(error));
	}

	/**
	 * Return the adapter for the result that an interceptor receives. For a suspending
	 * function, that result is a {@code Mono} or a {@code Flux}.
	 */
	private static ReactiveAdapter adapter(Method method) {
		Class<?> type = method.getReturnType();
		if (KotlinDetector.isSuspendingFunction(method)) {
			String result = new MethodParameter(method, -1).getParameterType().getName();
			type = result.equals(ResultKind.COROUTINE_FLOW) ? Flux.class : Mono.class;
		}
		return Objects.requireNonNull(ResultKind.adapter(type), "No reactive adapter for the return type");
	}

	/**
	 * One subscription to the publisher of a locked method. Each subscription acquires
	 * its own locks.
	 */
	private static final class Subscription {

		private final LockedCall call;

		private final ReactiveAdapter adapter;

		private final RunningOperations operations;

		private final Sinks.Empty<Void> cancellation = Sinks.empty();

		private volatile boolean canceled;

		private Subscription(LockedCall call, ReactiveAdapter adapter, RunningOperations operations) {
			this.call = call;
			this.adapter = adapter;
			this.operations = operations;
		}

		private Flux<Object> publisher() {
			return Flux.defer(this::advance).doOnError((error) -> this.call.close()).doOnCancel(this::cancel);
		}

		/**
		 * Cancel the method's publisher, and send the release request immediately unless
		 * the method's body or a commit is running. Waiting for the cancellation to
		 * propagate through the operators would be too slow, because the subscriber may
		 * already be trying to acquire the lock again.
		 */
		private void cancel() {
			this.canceled = true;
			this.cancellation.tryEmitEmpty();
			CompletionStage<Void> finished = this.operations.whenFinished();
			finished.thenRun(this.call::close);
		}

		/** Acquire the next lock, or run the method if all locks are held. */
		private Publisher<Object> advance() {
			LockClaim claim = this.call.next();
			if (claim == null) {
				return work().onErrorResume(this::release).concatWith(Mono.defer(() -> release(null)));
			}
			CompletableFuture<LockHandle> acquisition = claim.acquireAsync();
			// Reactor discards a lock that is granted after the subscription is
			// canceled. Record the lock directly from the future as well, so that it is
			// still released.
			CompletionStage<Void> unused = acquisition.thenAccept(
					(lock) -> Optional.ofNullable(lock).ifPresent((granted) -> this.call.acquired(claim, granted)));
			return Mono.fromFuture(acquisition)
				.switchIfEmpty(Mono
					.fromSupplier(() -> LockClaim.stubbed((LockHandle) null, "acquireAsync; the method was not run")))
				.doOnNext((lock) -> this.call.acquired(claim, lock))
				.<Publisher<Object>>map((lock) -> Flux.defer(this::advance))
				.onErrorResume(LockNotAcquiredException.class, (error) -> Mono.just(notAcquired(claim, error)))
				.flatMapMany(Function.identity());
		}

		private Flux<Object> work() {
			Flux<Object> work = Flux.defer(this::invoke)
				.contextWrite((context) -> context.put(RunningOperations.class, this.operations)
					.putNonNull(HeldLock.class, this.call.bind(context.getOrDefault(HeldLock.class, null))))
				.takeUntilOther(this.cancellation.asMono());
			List<LockHandle> locks = this.call.locks(LockLossPolicy.INTERRUPT);
			// Signal a lost lock by completing the Mono, because takeUntilOther does not
			// cancel the method's publisher on an error signal. The loss is reported
			// later, when the lock is released.
			return locks.isEmpty() ? work : work
				.takeUntilOther(Mono.create((lost) -> lost.onDispose(new LossWatch(locks, lost::success)::end)));
		}

		/**
		 * Run the body of the method. The body can contain a blocking transaction, so the
		 * locks stay held until the body returns.
		 */
		private Publisher<Object> invoke() {
			CompletableFuture<Void> body = new CompletableFuture<>();
			this.operations.add(body);
			Publisher<Object> result = this.canceled ? Flux.empty() : toPublisher(this.call::proceed);
			body.complete(null);
			return result;
		}

		private Publisher<Object> toPublisher(Work<@Nullable Object, Throwable> work) {
			try {
				return this.adapter.toPublisher(work.run());
			}
			catch (Throwable ex) {
				return Flux.error(ex);
			}
		}

		private Mono<Object> release(@Nullable Throwable error) {
			return Mono
				.fromFuture(this.operations.whenFinished().thenCompose((finished) -> this.call.releaseAsync(error)),
						true)
				.flatMap(Mono::error);
		}

		private Publisher<Object> notAcquired(LockClaim claim, LockNotAcquiredException error) {
			return toPublisher(() -> {
				Object result = this.call.notAcquired(claim, error);
				boolean suspending = KotlinDetector.isSuspendingFunction(this.call.method().method());
				// A skipped suspending function produces a plain value, such as an empty
				// list, which must be wrapped in a Mono.
				return (result == null || result instanceof Publisher<?> || !suspending) ? result : Mono.just(result);
			});
		}

	}

}

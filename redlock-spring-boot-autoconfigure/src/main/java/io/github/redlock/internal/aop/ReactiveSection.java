/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.aop.cron.CronExecution;
import io.github.redlock.internal.client.DeferredResults;
import io.github.redlock.internal.core.event.LockObservation;
import io.github.redlock.internal.core.event.LockObservation.Work;
import io.github.redlock.internal.scope.CriticalSection;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.LossWatch;
import io.github.redlock.internal.scope.RetryEvidence;
import io.github.redlock.internal.scope.ScopeStack;
import io.github.redlock.internal.transaction.reactive.GuardedReactiveTransaction;
import io.github.redlock.internal.transaction.reactive.KeptLocks;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;

/**
 * Runs the {@link CriticalSection} of one subscription to the publisher of a locked
 * method. Suspending functions are also handled here, because Spring adapts them to
 * publishers. This code is in a separate class because Reactor is an optional dependency.
 */
public final class ReactiveSection {

	private static final Logger logger = LoggerFactory.getLogger(ReactiveSection.class);

	private final LockedCall call;

	private final ReactiveAdapter adapter;

	private final FailurePolicy failurePolicy;

	private final CriticalSection section;

	/**
	 * The scopes of the enclosing locked methods. Locks of the thread are not visible.
	 */
	private final ScopeStack outer;

	private final @Nullable GuardedReactiveTransaction transaction;

	private final @Nullable KeptLocks kept;

	/** See {@link LockedCall#insideJob}. */
	private final @Nullable CronExecution insideJob;

	/** Completes to cancel the publisher of the method or its fallback. */
	private final Sinks.Empty<Void> cancellation = Sinks.empty();

	private volatile boolean canceled;

	private ReactiveSection(LockedCall call, ReactiveAdapter adapter, ObservationRegistry registry,
			FailurePolicy failurePolicy, ContextView context) {
		this.failurePolicy = failurePolicy;
		this.call = call;
		this.adapter = adapter;
		CronExecution execution = context.getOrDefault(CronExecution.class, executionOfSubscriber());
		this.section = call.newSection(registry, context.getOrDefault(LockObservation.REACTOR_KEY, null), execution);
		this.insideJob = call.insideJob(execution);
		this.outer = context.<ScopeStack>getOrEmpty(ScopeStack.class).orElse(ScopeStack.EMPTY);
		this.transaction = GuardedReactiveTransaction.findOrBegin(context);
		this.kept = KeptLocks.find(context);
	}

	/**
	 * Return a publisher for the locked method. Each subscription acquires the locks and
	 * then runs the method.
	 */
	static Object run(LockedCall call, ObservationRegistry registry, FailurePolicy failurePolicy) {
		ReactiveAdapter adapter = adapter(call.method().method());
		Flux<Object> locked = Flux.deferContextual(
				(context) -> new ReactiveSection(call, adapter, registry, failurePolicy, context).publisher());
		return adapter.fromPublisher(adapter.isMultiValue() ? locked : locked.singleOrEmpty());
	}

	/**
	 * Store the current {@link CronExecution} of each subscriber in its context, unless
	 * an enclosing job has stored one.
	 * @param onSubscribe runs on the thread of each subscriber
	 */
	public static Object attachCronExecution(Method method, Object result, Runnable onSubscribe) {
		ReactiveAdapter adapter = adapter(method);
		Flux<Object> attached = Flux.from(adapter.<Object>toPublisher(result))
			.contextWrite((context) -> context.hasKey(CronExecution.class) ? context
					: context.putNonNull(CronExecution.class, executionOfSubscriber()))
			.doFirst(onSubscribe);
		return adapter.fromPublisher(adapter.isMultiValue() ? attached : attached.singleOrEmpty());
	}

	/**
	 * Return the execution of the subscribing thread, unless that thread is inside a job.
	 * In {@code first.then(second)}, the first job can complete, and thus subscribe to
	 * the second, before its own subscription has returned. Only the call of the second
	 * method shows whether it was made inside the first.
	 */
	private static @Nullable CronExecution executionOfSubscriber() {
		CronExecution current = CronExecution.current();
		return (current != null && current.isInsideJob()) ? null : current;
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
			type = result.equals(DeferredResults.COROUTINE_FLOW) ? Flux.class : Mono.class;
		}
		return Objects.requireNonNull(DeferredResults.adapter(type), "No reactive adapter for the return type");
	}

	private Publisher<Object> publisher() {
		Flux<Object> locked = observed(Mono.fromFuture(() -> this.section.enterAsync(this::enter), true)
			.thenMany(Flux.defer(this::work))
			.onErrorResume(this::recover)
			.concatWith(Mono.defer(() -> exit(null))));
		// A subscriber cancels a stream to end it, and a caller's transaction keeps the
		// locks until it has been rolled back. In both cases, forward the cancellation.
		return (this.adapter.isMultiValue() || this.transaction != null) ? locked.doOnCancel(this::cancelAndClose)
				: shielded(locked);
	}

	private Flux<Object> observed(Flux<Object> result) {
		LockObservation observation = this.section.observation();
		return observation.observation().isNoop() ? result
				: result.doOnError(observation::failed)
					.doOnTerminate(observation::stop)
					.doOnCancel(observation::stop)
					.contextWrite((context) -> context.put(LockObservation.REACTOR_KEY, observation.observation()));
	}

	/** Let single-valued work finish without its subscriber. */
	private Mono<Object> shielded(Flux<Object> locked) {
		return Mono.create((sink) -> {
			AtomicBoolean abandoned = new AtomicBoolean();
			sink.onCancel(() -> {
				abandoned.set(true);
				this.section.cancel(this::cancelWork);
			});
			locked.singleOrEmpty().subscribe(sink::success, (error) -> {
				if (!abandoned.get()) {
					sink.error(error);
				}
				else if (!this.canceled && !(error instanceof CancellationException)) {
					logger.warn("{} failed after its subscriber had canceled", this.call.method(), error);
				}
			}, sink::success, Context.of(sink.contextView()));
		});
	}

	private CompletableFuture<LockScope> enter(LockClaim claim) {
		LockScope reentered = LockScope.reenter(claim, this.outer.locks());
		if (reentered != null) {
			return CompletableFuture.completedFuture(reentered);
		}
		return (this.kept != null) ? this.kept.enter(claim) : LockScope.acquireAsync(claim);
	}

	private Flux<Object> work() {
		ScopeStack scopes = this.section.stack();
		if (this.transaction != null) {
			scopes.scopes().forEach(this.transaction::guard);
		}
		Flux<Object> work = makeCallsManual(
				cancelable(() -> this.section.<@Nullable Object, Throwable>invoke(this.call::proceed)))
			.contextWrite((context) -> context.put(ScopeStack.class, this.outer.push(scopes)));
		List<LockHandle> locks = this.section.locks(LockLossPolicy.INTERRUPT);
		// Signal a lost lock by completing the Mono, because takeUntilOther does not
		// cancel the method's publisher on an error signal. The loss is reported later,
		// when the lock is released.
		return locks.isEmpty() ? work
				: work.takeUntilOther(Mono.create((lost) -> lost.onDispose(new LossWatch(locks, lost::success)::end)));
	}

	/**
	 * Let the calls of a job's publisher see that its time is reserved. Reactive calls
	 * find that in the context. Blocking calls find it on the subscribing thread, which
	 * is still the scheduler's if the lock was granted quickly.
	 */
	private Flux<Object> makeCallsManual(Flux<Object> work) {
		CronExecution inside = this.insideJob;
		if (inside == null) {
			return work;
		}
		return Flux.<Object>from((subscriber) -> CronExecution.runWithin(inside, () -> work.subscribe(subscriber)))
			.contextWrite((context) -> context.put(CronExecution.class, inside));
	}

	private Publisher<Object> recover(Throwable error) {
		if (!(error instanceof LockNotAcquiredException notAcquired) || this.section.unacquiredClaim() < 0) {
			if (this.transaction != null || !(error instanceof LockLostException)) {
				// The caller's transaction can still commit what the method has written,
				// and a blocking transaction in the pipeline does not see the lock.
				RetryEvidence.forbidRetry(error);
			}
			return exit(error);
		}
		AtomicBoolean runsWithoutLock = new AtomicBoolean();
		return cancelable(() -> {
			Object result = this.failurePolicy.apply(this.section, notAcquired);
			runsWithoutLock.set(true);
			boolean suspending = KotlinDetector.isSuspendingFunction(this.call.method().method());
			// A skipped suspending function produces a plain value, such as an empty
			// list, which must be wrapped in a Mono.
			return (result == null || result instanceof Publisher<?> || !suspending) ? result : Mono.just(result);
		}).doOnError((_) -> runsWithoutLock.get(), RetryEvidence::forbidRetry);
	}

	private Flux<Object> cancelable(Work<@Nullable Object, Throwable> work) {
		return Flux.defer(() -> {
			try {
				Publisher<Object> publisher = this.adapter.toPublisher(work.run());
				return this.canceled ? Flux.empty() : publisher;
			}
			catch (Throwable ex) {
				return Flux.error(ex);
			}
		}).takeUntilOther(this.cancellation.asMono());
	}

	private Mono<Object> exit(@Nullable Throwable error) {
		return Mono.fromFuture(this.section.exitAsync(error).whenComplete((_, _) -> close()), true)
			.flatMap((outcome) -> this.canceled ? Mono.empty() : Mono.error(outcome));
	}

	private void cancelWork() {
		this.canceled = true;
		this.cancellation.tryEmitEmpty();
	}

	/**
	 * Cancel the work and send the release request immediately. Waiting for the
	 * cancellation to propagate through the operators would be too slow, because the
	 * subscriber may already be trying to acquire the lock again.
	 */
	private void cancelAndClose() {
		this.section.stack().locks().forEach(DefaultLockHandle::markCanceled);
		cancelWork();
		close();
	}

	private void close() {
		this.section.close();
		if (this.kept != null) {
			this.section.claims().forEach(this.kept::resumeWaiters);
		}
	}

	/** Provides the result of a section whose lock was not acquired. */
	@FunctionalInterface
	interface FailurePolicy {

		@Nullable Object apply(CriticalSection section, LockNotAcquiredException error) throws Throwable;

	}

}

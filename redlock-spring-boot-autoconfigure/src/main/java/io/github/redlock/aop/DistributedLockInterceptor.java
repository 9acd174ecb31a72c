package io.github.redlock.aop;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.concurrent.Scopable;
import io.github.redlock.spi.HeldLock;
import io.micrometer.observation.ObservationRegistry;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs a method under its lock.
 */
final class DistributedLockInterceptor implements MethodInterceptor {

	private final Supplier<Redlock> redlock;

	private final ConfigurableListableBeanFactory beanFactory;

	/** Each method is read once. */
	private final Map<MethodClassKey, DistributedLockAttributes> attributes = new ConcurrentHashMap<>();

	private final Supplier<ObservationRegistry> observationRegistry;

	DistributedLockInterceptor(Supplier<Redlock> redlock, ConfigurableListableBeanFactory beanFactory) {
		this.redlock = redlock;
		this.beanFactory = beanFactory;
		this.observationRegistry = SingletonSupplier.of(() -> beanFactory.getBeanProvider(ObservationRegistry.class)
			.getIfAvailable(() -> ObservationRegistry.NOOP));
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		DistributedLockAttributes attributes = attributes(invocation);
		try {
			if (!attributes.applyTo(invocation, this.beanFactory)) {
				return invocation.proceed();
			}
			ObservationRegistry registry = this.observationRegistry.get();
			LockedCall call = new LockedCall(attributes, attributes.resources(invocation, this.beanFactory), invocation,
					SectionObservation.NONE);
			if (attributes.kind() == ResultKind.PUBLISHER) {
				return ReactiveLocking.run(call, registry);
			}
			LockedCall observed = call.observed(registry, null);
			return (attributes.kind() == ResultKind.FUTURE)
					? observed.section().<@Nullable Object>observeFuture(() -> FutureLocking.run(observed))
					: observed.section().<@Nullable Object, Throwable>observe(() -> runOnThisThread(observed));
		}
		catch (IllegalArgumentException | IllegalStateException | RedlockException ex) {
			return failed(attributes, ex);
		}
	}

	/**
	 * The attributes of a method.
	 * @return the attributes, empty if the method is not locked
	 * @throws io.github.redlock.RedlockConfigurationException if they cannot work
	 */
	Optional<DistributedLockAttributes> attributes(Method called, Class<?> targetClass) {
		// Not the method that was called: through another proxy that may be an
		// interface's.
		Method method = LockAnnotations.specific(called, targetClass);
		MethodClassKey key = new MethodClassKey(method, targetClass);
		DistributedLockAttributes known = this.attributes.get(key);
		if (known != null) {
			return Optional.of(known);
		}
		Optional<DistributedLockAttributes> read = LockAnnotations.find(method, targetClass)
			.map((annotation) -> new AnnotationReader(annotation, method, targetClass, this.beanFactory)
				.read(this.redlock));
		read.ifPresent((attributes) -> this.attributes.put(key, attributes));
		return read;
	}

	/**
	 * The attributes of the called method. The target may itself be a proxy, whose own
	 * class or the called interface has the annotation.
	 */
	private DistributedLockAttributes attributes(MethodInvocation invocation) {
		Method method = invocation.getMethod();
		Object target = invocation.getThis();
		Stream<Class<?>> types = (target != null)
				? Stream.of(AopUtils.getTargetClass(target), target.getClass(), method.getDeclaringClass())
				: Stream.of(method.getDeclaringClass());
		return types.map((type) -> attributes(method, type))
			.flatMap(Optional::stream)
			.findFirst()
			.orElseThrow(() -> new IllegalStateException(
					"No @DistributedLock found for " + new LockedMethod(method) + "; the method was not run"));
	}

	/**
	 * Report what is wrong in the form of the method's result: an exception, a failed
	 * future or a failed publisher.
	 */
	private static Object failed(DistributedLockAttributes attributes, RuntimeException error) {
		return switch (attributes.kind()) {
			case VALUE, ASYNC -> throw error;
			case FUTURE -> CompletableFuture.failedFuture(error);
			case PUBLISHER -> ReactiveLocking.failed(attributes, error);
		};
	}

	private static @Nullable Object runOnThisThread(LockedCall call) throws Throwable {
		List<LockHandle> outer = call.outer();
		if (call.joins(outer)) {
			// The outer method may only log the loss of its lock; this one has a reaction
			// of its own.
			return run(call, outer.get(0),
					(error) -> call.outcomeOfJoined(outer.stream().filter(HeldLock::isLost).toList(), error));
		}
		LockHandle lock;
		try {
			lock = call.acquire();
		}
		catch (LockNotAcquiredException ex) {
			return call.instead(ex);
		}
		call.section().acquired(Scopable.mark(lock));
		return run(call, lock, (error) -> end(call, lock, error));
	}

	/**
	 * Run a method under a lock.
	 * @param end says what to throw when it has ended, if anything
	 */
	private static @Nullable Object run(LockedCall call, LockHandle lock,
			Function<@Nullable Throwable, @Nullable Throwable> end) throws Throwable {
		Object result = null;
		Throwable error = null;
		try {
			result = LossInterrupt.watch(call, lock, () -> finished(call, lock, call.proceed(lock)));
		}
		catch (Throwable ex) {
			error = ex;
		}
		Throwable outcome = end.apply(error);
		if (outcome != null) {
			throw outcome;
		}
		return result;
	}

	/**
	 * The end of a method that holds a lock: release now, or when the caller's
	 * transaction ends.
	 */
	private static @Nullable Throwable end(LockedCall call, LockHandle lock, @Nullable Throwable error) {
		DistributedLockAttributes attributes = call.attributes();
		boolean kept = attributes.releaseAfterTransaction() && lock.isValid()
				&& KeptLock.keep(new HeldLock(call.redlock(), lock, null), attributes.reactions().onLost());
		return kept ? error : call.outcome(error, HeldLock.release(lock));
	}

	/**
	 * Wait for the end of the work behind the result, and return the result.
	 */
	private static @Nullable Object finished(LockedCall call, LockHandle lock, @Nullable Object result)
			throws Throwable {
		Method method = call.attributes().method();
		if (result != null && call.attributes().kind() == ResultKind.ASYNC) {
			Future<?> work = (result instanceof CompletionStage<?> stage) ? stage.toCompletableFuture()
					: (Future<?>) result;
			try {
				FutureLocking.await(work, lock);
			}
			finally {
				if (call.isInterruptedOnLoss()) {
					// Has no effect on work that has ended.
					work.cancel(true);
				}
			}
		}
		else if (result != null && method.getReturnType() == Object.class && ResultKind.isUnfinished(result)) {
			throw new IllegalStateException(new LockedMethod(method) + " returned a " + result.getClass().getName()
					+ ", whose work may go on without the lock; declare that result type instead of Object");
		}
		return result;
	}

}

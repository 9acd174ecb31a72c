package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.key.MethodDescription;
import org.jspecify.annotations.Nullable;

import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * When the work of a method is over, by its result type.
 */
enum ResultKind {

	/** When the method returns. */
	VALUE,

	/** When the returned future completes. */
	FUTURE,

	/**
	 * When the returned future completes; but the calling thread is one of an
	 * asynchronous executor, which may be blocked.
	 */
	ASYNC,

	/** When the returned publisher completes or is cancelled, once per subscription. */
	PUBLISHER;

	/** Kotlin's publisher, also as the result of a suspending function. */
	static final String COROUTINE_FLOW = "kotlinx.coroutines.flow.Flow";

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.publisher.Flux",
			ResultKind.class.getClassLoader());

	/**
	 * Types whose work may go on after the method, with an end that cannot be observed.
	 */
	private static final List<String> UNFINISHED = List.of(BaseStream.class.getName(), "kotlin.sequences.Sequence",
			"org.springframework.web.context.request.async.DeferredResult",
			"org.springframework.web.context.request.async.WebAsyncTask",
			"org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
			"org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

	/** Publishers that Spring may not know without other libraries. */
	private static final List<String> PUBLISHERS = List.of(Flow.Publisher.class.getName(),
			"org.reactivestreams.Publisher", COROUTINE_FLOW, "kotlinx.coroutines.Deferred");

	/**
	 * The kind of a method.
	 * @throws io.github.redlock.RedlockConfigurationException if no lock can be held
	 * until its work is over
	 */
	static ResultKind of(Method method, Class<?> targetClass) {
		checkInside(method, targetClass);
		MethodDescription locked = new MethodDescription(method);
		Class<?> type = method.getReturnType();
		ReactiveAdapter adapter = adapter(type);
		if (KotlinDetector.isSuspendingFunction(method)) {
			if (!ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", ResultKind.class.getClassLoader())) {
				throw locked.unsuitable(
						"Spring calls a suspending function through Reactor, and the library that connects both is missing",
						"Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
			}
			return PUBLISHER;
		}
		if (isFuture(type)) {
			if (!type.isAssignableFrom(CompletableFuture.class)) {
				throw locked.unsuitable(
						"the lock cannot give the caller a " + type.getName() + " that completes after the release",
						"Declare a CompletableFuture");
			}
			return (AnnotatedElementUtils.hasAnnotation(method, Async.class)
					|| AnnotatedElementUtils.hasAnnotation(targetClass, Async.class)) ? ASYNC : FUTURE;
		}
		if (adapter != null || isAny(PUBLISHERS, type)) {
			if (adapter == null || !REACTOR) {
				throw locked.unsuitable(
						"to hold a lock until a " + type.getSimpleName()
								+ " has completed needs Reactor, and the library that connects the type to it",
						"Add io.projectreactor:reactor-core, for Kotlin kotlinx-coroutines-reactor, or return the"
								+ " finished result");
			}
			if (!type.isAssignableFrom(adapter.getReactiveType())) {
				throw locked.unsuitable(
						"the lock cannot give the caller a " + type.getName() + " that ends after the release",
						"Declare the general type, such as Flux");
			}
			return PUBLISHER;
		}
		if (Callable.class.isAssignableFrom(type) || isAny(UNFINISHED, type)) {
			throw locked.unsuitable(
					"the method's work may go on after it returned a " + type.getSimpleName()
							+ ", and the lock would not cover that",
					"Return the finished result or a CompletableFuture, or lock where the work is done");
		}
		return VALUE;
	}

	/**
	 * A result that contains something unfinished, such as a list of futures or a
	 * response with a publisher as its body, ends before that.
	 */
	private static void checkInside(Method method, Class<?> targetClass) {
		Stream<ResolvableType> inside = Stream
			.of(ResolvableType.forMethodReturnType(method, targetClass).getGenerics());
		if (KotlinDetector.isSuspendingFunction(method)) {
			ResolvableType result = ResolvableType.forClass(new MethodParameter(method, -1).getParameterType());
			inside = result.toClass().getName().equals(COROUTINE_FLOW) ? Stream.empty() : Stream.of(result);
		}
		inside.filter(ResultKind::mayBeUnfinished).findFirst().ifPresent((type) -> {
			throw new MethodDescription(method).unsuitable(
					"its result contains a " + type.toClass().getName() + ", whose work may go on after the release",
					"Return the finished result, or the future or publisher itself");
		});
	}

	/**
	 * Return whether a type or one of its type arguments represents work that may
	 * continue after the method returns.
	 */
	static boolean mayBeUnfinished(ResolvableType type) {
		return mayBeUnfinished(type, new HashSet<>());
	}

	private static boolean mayBeUnfinished(ResolvableType type, Set<Object> visited) {
		Class<?> resolved = type.toClass();
		// Bounds can be recursive, as in <S extends Enum<S>>.
		return visited.add(List.of(type.getType(), resolved)) && (isFuture(resolved) || adapter(resolved) != null
				|| isAny(PUBLISHERS, resolved) || isAny(UNFINISHED, resolved)
				|| Stream.of(type.getGenerics()).anyMatch((generic) -> mayBeUnfinished(generic, visited)));
	}

	/** Return whether advice sees a publisher that it can wrap as the method's result. */
	static boolean isPublisher(Method method) {
		Class<?> type = method.getReturnType();
		ReactiveAdapter adapter = (REACTOR && !isFuture(type)) ? adapter(type) : null;
		return KotlinDetector.isSuspendingFunction(method)
				|| (adapter != null && type.isAssignableFrom(adapter.getReactiveType()));
	}

	private static boolean isFuture(Class<?> type) {
		return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
	}

	/**
	 * Whether a type is one of others, whose libraries need not be there.
	 */
	private static boolean isAny(List<String> others, Class<?> type) {
		ClassLoader classLoader = (type.getClassLoader() != null) ? type.getClassLoader()
				: ResultKind.class.getClassLoader();
		return others.stream()
			.filter((name) -> ClassUtils.isPresent(name, classLoader))
			.anyMatch((name) -> ClassUtils.resolveClassName(name, classLoader).isAssignableFrom(type));
	}

	/**
	 * What turns a publisher into one of Reactor, and back; {@code null} for other types.
	 */
	static @Nullable ReactiveAdapter adapter(Class<?> type) {
		return ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
	}

	/**
	 * Whether a result that was declared as something else turns out to be unfinished.
	 */
	static boolean isUnfinished(Object result) {
		if (result instanceof CompletionStage<?> stage) {
			return !stage.toCompletableFuture().isDone();
		}
		return (result instanceof Future<?> future) ? !future.isDone() : adapter(result.getClass()) != null;
	}

}

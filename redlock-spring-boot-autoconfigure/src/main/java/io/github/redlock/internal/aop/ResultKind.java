/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.BaseStream;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.client.DeferredResults;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * Classifies a method by its return type. The return type determines when the lock is
 * released.
 */
public enum ResultKind {

	/** The lock is released when the method returns. */
	VALUE,

	/** The lock is released when the returned future completes. */
	FUTURE,

	/**
	 * The method is {@code @Async} and returns a future. The executor thread blocks until
	 * that future completes and then releases the lock.
	 */
	ASYNC,

	/**
	 * The lock is released when the subscription to the returned publisher terminates or
	 * is canceled.
	 */
	PUBLISHER;

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.publisher.Flux",
			ResultKind.class.getClassLoader());

	/**
	 * The types of results whose work may continue after the method returns. These types
	 * offer no way to detect when the work completes.
	 */
	private static final List<String> UNFINISHED = List.of(BaseStream.class.getName(), "kotlin.sequences.Sequence",
			"org.springframework.web.context.request.async.DeferredResult",
			"org.springframework.web.context.request.async.WebAsyncTask",
			"org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
			"org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

	/**
	 * The packages of the publisher types that propagate the Reactor context.
	 */
	private static final List<String> CONTEXT_AWARE = List.of("reactor.", "org.reactivestreams.",
			"kotlinx.coroutines.flow.");

	/**
	 * Return whether a method of this kind can reenter a lock that its caller holds.
	 */
	boolean isReentrant(Method method) {
		return switch (this) {
			case VALUE, ASYNC -> true;
			case FUTURE -> false;
			case PUBLISHER -> KotlinDetector.isSuspendingFunction(method)
					|| CONTEXT_AWARE.stream().anyMatch(method.getReturnType().getName()::startsWith);
		};
	}

	/**
	 * Determine the kind of result that a method returns.
	 * @throws io.github.redlock.RedlockConfigurationException if the lock cannot be held
	 * until the method's work is complete
	 */
	static ResultKind of(Method method, Class<?> targetClass) {
		checkNestedTypes(method, targetClass);
		MethodDescription description = new MethodDescription(method);
		Class<?> type = method.getReturnType();
		ReactiveAdapter adapter = DeferredResults.adapter(type);
		if (KotlinDetector.isSuspendingFunction(method)) {
			if (!ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", ResultKind.class.getClassLoader())) {
				throw description.unsupported(
						"suspending functions require kotlinx-coroutines-reactor, which is not on the classpath",
						"Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
			}
			return PUBLISHER;
		}
		if (DeferredResults.isFuture(type)) {
			if (!type.isAssignableFrom(CompletableFuture.class)) {
				throw description.unsupported("the future type " + type.getName() + " is not supported",
						"Change the return type to CompletableFuture");
			}
			return isAsync(method, targetClass) ? ASYNC : FUTURE;
		}
		if (DeferredResults.isPublisher(type)) {
			if (adapter == null || !REACTOR) {
				throw description.unsupported(
						"the return type " + type.getSimpleName() + " requires Reactor and a reactive adapter",
						"Add io.projectreactor:reactor-core (and kotlinx-coroutines-reactor for Kotlin types)");
			}
			if (!type.isAssignableFrom(adapter.getReactiveType())) {
				throw description.unsupported("the publisher type " + type.getName() + " is not supported",
						"Change the return type to a general publisher type, such as Flux");
			}
			return PUBLISHER;
		}
		if (Callable.class.isAssignableFrom(type) || DeferredResults.isAssignableToAny(UNFINISHED, type)) {
			throw description.unsupported(
					"the returned " + type.getSimpleName() + " may continue to run after the lock is released",
					"Return a computed value or a CompletableFuture, or lock the code that does the work");
		}
		return VALUE;
	}

	/** Return whether a method or its class has {@code @Async}. */
	public static boolean isAsync(Method method, Class<?> targetClass) {
		return AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(targetClass, Async.class);
	}

	/**
	 * Reject a return type that wraps asynchronous work, such as a list of futures or a
	 * response with a publisher as its body. With such a return type, the lock would be
	 * released before the work completes.
	 */
	private static void checkNestedTypes(Method method, Class<?> targetClass) {
		boolean suspending = KotlinDetector.isSuspendingFunction(method);
		ResolvableType result = resultType(method, targetClass);
		// Spring wraps the result of a suspending function in a Mono, unless it is a
		// flow.
		Stream<ResolvableType> nestedTypes = (suspending
				&& !result.toClass().getName().equals(DeferredResults.COROUTINE_FLOW)) ? Stream.of(result)
						: Stream.of(result.getGenerics());
		nestedTypes.flatMap((type) -> unfinishedTypes(type, new HashSet<>())).findFirst().ifPresent((type) -> {
			throw new MethodDescription(method).unsupported(
					"its result contains a " + type.getName()
							+ ", which may continue to run after the lock is released",
					"Return a computed value, or return the future or publisher directly");
		});
	}

	private static ResolvableType resultType(Method method, Class<?> targetClass) {
		try {
			return ResolvableType.forMethodReturnType(method, targetClass);
		}
		catch (NoSuchElementException _) {
			// Kotlin 2.4.21 has no Java type for Nothing as a suspending function's
			// result. A proxy of Spring 7.1.1 asks for it too, so each call would fail.
			throw new MethodDescription(method).unsupported(
					"Spring's proxy cannot call a suspending function that returns Nothing",
					"Change the return type to Unit");
		}
	}

	/**
	 * Return whether a type or one of its type arguments represents work that may
	 * continue after the method returns.
	 */
	static boolean mayBeUnfinished(ResolvableType type) {
		return unfinishedTypes(type, new HashSet<>()).findAny().isPresent();
	}

	private static Stream<Class<?>> unfinishedTypes(ResolvableType type, Set<Object> visited) {
		Class<?> resolved = type.toClass();
		// Track visited types to avoid endless recursion on bounds such as <S extends
		// Enum<S>>.
		if (!visited.add(List.of(type.getType(), resolved))) {
			return Stream.empty();
		}
		if (DeferredResults.isFuture(resolved) || DeferredResults.isPublisher(resolved)
				|| DeferredResults.isAssignableToAny(UNFINISHED, resolved)) {
			return Stream.of(resolved);
		}
		return Stream.of(type.getGenerics()).flatMap((generic) -> unfinishedTypes(generic, visited));
	}

}

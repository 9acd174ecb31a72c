/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * Recognizes the futures and publishers that locked work can return. Their work can
 * continue after the method or callback has returned.
 */
public final class DeferredResults {

	public static final String COROUTINE_FLOW = "kotlinx.coroutines.flow.Flow";

	/** Publisher types that Spring can only adapt with additional libraries. */
	private static final List<String> PUBLISHERS = List.of(Flow.Publisher.class.getName(),
			"org.reactivestreams.Publisher", COROUTINE_FLOW, "kotlinx.coroutines.Deferred");

	/** Avoids a search of the supertypes for each result. */
	private static final ClassValue<Boolean> IS_PUBLISHER = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> type) {
			// The first search for an adapter loads Reactor, which a type of the JDK need
			// not wait for.
			return isAssignableToAny(PUBLISHERS, type) || (type.getClassLoader() != null && adapter(type) != null);
		}

	};

	private DeferredResults() {
	}

	/** Return whether a result is a publisher or an incomplete future. */
	public static boolean isUnfinished(@Nullable Object result) {
		if (result instanceof CompletionStage<?> stage) {
			return !stage.toCompletableFuture().isDone();
		}
		return (result instanceof Future<?> future) ? !future.isDone()
				: result != null && isPublisher(result.getClass());
	}

	public static boolean isPublisher(Class<?> type) {
		return IS_PUBLISHER.get(type);
	}

	public static boolean isFuture(Class<?> type) {
		return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
	}

	/**
	 * Return whether a type is assignable to any of the named types. The named types may
	 * be absent, and are not loaded, because a search of the whole classpath is slow.
	 */
	public static boolean isAssignableToAny(List<String> typeNames, @Nullable Class<?> type) {
		return type != null && (typeNames.contains(type.getName()) || isAssignableToAny(typeNames, type.getSuperclass())
				|| Stream.of(type.getInterfaces()).anyMatch((each) -> isAssignableToAny(typeNames, each)));
	}

	/**
	 * Return the reactive adapter for a type, or {@code null} if there is none.
	 */
	public static @Nullable ReactiveAdapter adapter(Class<?> type) {
		return ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
	}

}

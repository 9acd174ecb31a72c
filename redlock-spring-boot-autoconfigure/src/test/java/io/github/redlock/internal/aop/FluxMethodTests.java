/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.internal.scope.AsyncWorkContract;
import reactor.core.publisher.Flux;

/**
 * Runs the contracts against annotated methods that return a {@code Flux}. See
 * {@link ReactiveMethodTests} for the behavior that is specific to streams.
 */
class FluxMethodTests extends AsyncWorkContract implements AnnotatedMethodContract {

	@Override
	protected CompletableFuture<String> start(Variant variant, AsyncWork work) throws Exception {
		return Methods.invoke(bean(FluxMethods.class), variant, work).singleOrEmpty().toFuture();
	}

	static class FluxMethods implements Methods<AsyncWork, Flux<String>> {

		@Override
		public Flux<String> locked(String key, AsyncWork work) {
			return ReactiveMethodTests.toMono(work).flux();
		}

		@Override
		public Flux<String> notRenewed(AsyncWork work) {
			return ReactiveMethodTests.toMono(work).flux();
		}

		@Override
		public Flux<String> skipped(AsyncWork work) {
			return ReactiveMethodTests.toMono(work).flux();
		}

		@Override
		public Flux<String> withFallback(String id, AsyncWork work) {
			return ReactiveMethodTests.toMono(work).flux();
		}

		@Override
		public Flux<String> loggedOnLoss(AsyncWork work) {
			return ReactiveMethodTests.toMono(work).flux();
		}

		@Override
		public Flux<String> interruptedOnLoss(AsyncWork work) {
			return ReactiveMethodTests.toMono(work).flux();
		}

		private Flux<String> busy(String id, AsyncWork work, LockNotAcquiredException error) {
			return Flux.just("busy " + id + " " + error.getReason());
		}

	}

}

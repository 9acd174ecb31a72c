/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SubmissionPublisher;
import java.util.stream.Stream;

import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests the results that the callback of {@code using} may return. */
class DeferredResultTests {

	private final FakeCluster cluster = new FakeCluster(1);

	private final DefaultRedlock redlock = this.cluster.client();

	static Stream<Object> unfinished() {
		return Stream.of(new CompletableFuture<>(), new CompletableFuture<>().minimalCompletionStage(),
				new FutureTask<>(() -> 1), Mono.just(1), new SubmissionPublisher<>());
	}

	static Stream<Object> finished() {
		FutureTask<Integer> task = new FutureTask<>(() -> 1);
		task.run();
		return Stream.of(CompletableFuture.completedFuture(1), CompletableFuture.completedStage(1),
				CompletableFuture.failedFuture(new IllegalStateException()), task, Stream.of(1), "text", null);
	}

	@ParameterizedTest
	@MethodSource("unfinished")
	void rejectsWorkThatWouldOutlastLock(Object result) {
		assertThatIllegalStateException().isThrownBy(() -> this.redlock.using("a", (_) -> result))
			.withMessageContainingAll(result.getClass().getName(), "usingAsync");
		assertThatIllegalStateException().isThrownBy(() -> this.redlock.getSemaphore("b", 2).using((_) -> result));
		assertThat(this.redlock.held()).isEmpty();
	}

	@ParameterizedTest
	@MethodSource("finished")
	void returnsFinishedResultUnchanged(Object result) {
		assertThat(this.redlock.<Object>using("a", (_) -> result)).isSameAs(result);
	}

}

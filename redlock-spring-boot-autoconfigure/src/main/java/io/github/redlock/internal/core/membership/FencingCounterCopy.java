/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.node.MembershipStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Synchronizes the fencing counters after the node list has changed. Each counter is read
 * from at least a quorum of nodes, and the highest value is written to the nodes that
 * have a lower value. Without this step, further node replacements could produce a quorum
 * in which no node knows the latest token, and fencing tokens could decrease.
 * <p>
 * The operation is idempotent, and several clients can run it concurrently.
 * 
 * @param time the timer on which each batch of counters is scheduled separately, so that
 * other tasks can run between batches
 * @param nodes the nodes to synchronize, which must include a quorum of the configured
 * nodes
 * @param onEnd the callback that is told whether all counters were copied
 */
record FencingCounterCopy(TimeSource time, List<MembershipStore> nodes, Consumer<Boolean> onEnd) {

	private static final int BATCH_SIZE = 64;

	private static final Logger logger = BackgroundLogger.of(FencingCounterCopy.class);

	void begin() {
		copyBatch(0);
	}

	private void copyBatch(int from) {
		int end = this.nodes.getFirst().fences();
		int to = Math.min(from + BATCH_SIZE, end);
		CompletionStage<Void> batch = CompletableFuture
			.allOf(IntStream.range(from, to).mapToObj(this::copyCounter).toArray(CompletableFuture<?>[]::new));
		batch.whenComplete((_, error) -> this.time.schedule(0, () -> batchEnded(to, end, error)));
	}

	private void batchEnded(int to, int end, @Nullable Throwable error) {
		if (error != null) {
			logger.debug("Failed to copy the fencing counters to the new node list; retrying", error);
			this.onEnd.accept(false);
		}
		else if (to < end) {
			copyBatch(to);
		}
		else {
			this.onEnd.accept(true);
		}
	}

	private CompletableFuture<?> copyCounter(int number) {
		return onAll(this.nodes, (node) -> node.raiseFence(number, 0).toCompletableFuture()).thenCompose((tokens) -> {
			long highest = tokens.stream().mapToLong(Long::longValue).max().orElse(0);
			List<MembershipStore> behind = IntStream.range(0, tokens.size())
				.filter((i) -> tokens.get(i) < highest)
				.mapToObj(this.nodes::get)
				.toList();
			return onAll(behind, (node) -> node.raiseFence(number, highest).toCompletableFuture());
		});
	}

	private static CompletableFuture<List<Long>> onAll(List<MembershipStore> nodes,
			Function<MembershipStore, CompletableFuture<Long>> request) {
		List<CompletableFuture<Long>> responses = nodes.stream().map(request).toList();
		return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
			.thenApply((_) -> responses.stream().map(CompletableFuture::join).toList());
	}

}

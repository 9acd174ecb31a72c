/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.internal.client.DefaultRedlock;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures many concurrent lock operations that use futures or virtual threads instead of
 * one platform thread each.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class ManyInFlightBenchmark {

	private static final int TASKS_PER_THREAD = 500;

	private static final int LOCKS_PER_TASK = 10;

	/** The concurrency model: {@code futures} or {@code virtual-threads}. */
	@Param({ "futures", "virtual-threads" })
	public String kind = "";

	private @Nullable Nodes servers;

	private @Nullable RedlockContender lock;

	private @Nullable ExecutorService executor;

	@Setup
	public void start() {
		this.servers = new Nodes(3);
		this.lock = new RedlockContender(this.servers.ports(), Contender.TTL);
		this.executor = this.kind.equals("futures") ? null : Executors.newVirtualThreadPerTaskExecutor();
	}

	@TearDown
	public void stop() {
		if (this.executor != null) {
			this.executor.shutdown();
		}
		Objects.requireNonNull(this.lock).close();
		Objects.requireNonNull(this.servers).close();
	}

	/** Keep 500 lock operations in flight per benchmark thread. */
	@Benchmark
	@OperationsPerInvocation(TASKS_PER_THREAD * LOCKS_PER_TASK)
	public void lockAndUnlockMany(LockBenchmark.Caller caller) {
		DefaultRedlock redlock = Objects.requireNonNull(this.lock).redlock();
		ExecutorService executor = this.executor;
		CompletableFuture<?>[] all = Stream.generate(caller::nextResource)
			.limit(TASKS_PER_THREAD)
			.map((resource) -> (executor != null)
					? CompletableFuture.runAsync(() -> lockSequentially(redlock, resource), executor)
					: lockSequentially(redlock, resource, LOCKS_PER_TASK))
			.toArray(CompletableFuture[]::new);
		CompletableFuture.allOf(all).join();
	}

	private static void lockSequentially(DefaultRedlock redlock, String resource) {
		for (int i = 0; i < LOCKS_PER_TASK; i++) {
			redlock.acquire(resource + "-" + i, Contender.TTL).release();
		}
	}

	private static CompletableFuture<Boolean> lockSequentially(DefaultRedlock redlock, String resource, int count) {
		return redlock.acquireAsync(resource + "-" + count, Contender.TTL)
			.thenCompose(LockHandle::releaseAsync)
			.thenCompose((valid) -> (count > 1) ? lockSequentially(redlock, resource, count - 1)
					: CompletableFuture.completedFuture(valid));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests fairness between callers that wait for overlapping sets of resources. */
class OverlappingResourcesTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final Duration HOLD_TIME = Duration.ofMillis(2);

	private static final LockOptions WAITING = LockOptions.builder()
		.waitTime(Duration.ofSeconds(2))
		.autoExtend(true)
		.build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final DefaultRedlock redlock = this.cluster.client();

	/** A caller that repeatedly acquires the lock, holds it briefly and releases it. */
	private final class Caller {

		private final List<String> resources;

		private int locks;

		private int failures;

		private final DefaultRedlock redlock;

		private Caller(DefaultRedlock redlock, String... resources) {
			this.redlock = redlock;
			this.resources = List.of(resources);
		}

		private Caller start() {
			CompletionStage<LockHandle> acquisition = this.redlock.acquireAsync(this.resources, WAITING.withTtl(TTL));
			acquisition.whenComplete((lock, error) -> {
				if (error != null) {
					this.failures++;
					start();
				}
				else {
					this.locks++;
					OverlappingResourcesTests.this.cluster.time()
						.schedule(HOLD_TIME.toNanos(), () -> lock.releaseAsync().thenRun(this::start));
				}
			});
			return this;
		}

		@Override
		public String toString() {
			return this.resources + " " + this.locks + " locks, " + this.failures + " failures";
		}

	}

	private List<Caller> callers(int count, String... resources) {
		List<Caller> callers = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			callers.add(new Caller(this.redlock, resources).start());
		}
		return callers;
	}

	private void run(Duration time) {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofNanos(100_000), Duration.ofNanos(100_000)));
		this.cluster.time().advance(time);
	}

	private static int locks(List<Caller> callers) {
		return callers.stream().mapToInt((caller) -> caller.locks).sum();
	}

	@Test
	void waiterForResourceSetIsNotStarvedByCallersLockingSubset() {
		List<Caller> busy = callers(4, "a", "b");
		List<Caller> larger = callers(1, "c", "b", "a");
		run(Duration.ofSeconds(3));
		assertThat(larger).allSatisfy((caller) -> assertThat(caller.failures).isZero());
		assertThat(locks(larger)).as("acquisitions compared with %s by competing callers", locks(busy))
			.isGreaterThan(locks(busy) / (Handoff.MAX_HOLDERS + 2));
		assertThat(locks(busy)).as("acquisitions compared with %s by competing callers", locks(larger))
			.isGreaterThan(locks(larger));
	}

	@Test
	void waiterForSingleResourceIsNotStarvedByMultiResourceLocks() {
		List<Caller> busy = callers(4, "a", "b");
		List<Caller> single = callers(1, "b");
		run(Duration.ofSeconds(3));
		assertThat(single).allSatisfy((caller) -> assertThat(caller.failures).isZero());
		assertThat(locks(single)).as("acquisitions compared with %s by competing callers", locks(busy))
			.isGreaterThan(locks(busy) / (Handoff.MAX_HOLDERS + 2));
	}

	@Test
	void callersOfThreeOverlappingResourceSetsAllAcquireLocks() {
		List<List<Caller>> sets = List.of(callers(2, "a"), callers(2, "a", "b"), callers(2, "a", "c"));
		run(Duration.ofSeconds(3));
		int all = sets.stream().mapToInt(OverlappingResourcesTests::locks).sum();
		assertThat(sets).allSatisfy((callers) -> {
			assertThat(callers).allSatisfy((caller) -> assertThat(caller.failures).isZero());
			assertThat(locks(callers)).as("acquisitions out of %d in total", all).isGreaterThan(all / 6);
		});
	}

	@Test
	void clientIsNotStarvedByAnotherClientLockingOverlappingResourceSets() {
		DefaultRedlock another = this.cluster.client();
		List<Caller> busy = new ArrayList<>(callers(2, "a"));
		busy.addAll(callers(2, "a", "b"));
		List<Caller> other = List.of(new Caller(another, "a").start());
		run(Duration.ofSeconds(3));
		assertThat(other).allSatisfy((caller) -> assertThat(caller.failures).isZero());
		assertThat(locks(other)).as("acquisitions compared with %s by competing callers", locks(busy))
			.isGreaterThan(locks(busy) / 40);
	}

	@Test
	void waiterForMultipleResourcesDoesNotBlockResourcesThatAreFree() {
		LockHandle held = this.redlock.acquire("c", Duration.ofMinutes(1));
		CompletableFuture<LockHandle> larger = this.redlock.acquireAsync(List.of("a", "c"),
				WAITING.toBuilder().waitTime(Duration.ofMinutes(1)).build().withTtl(TTL));
		List<Caller> busy = callers(2, "a");
		run(Duration.ofSeconds(5));
		assertThat(busy).allSatisfy((caller) -> assertThat(caller.failures).isZero());
		int locks = locks(busy);
		assertThat(locks).isGreaterThan(1000);
		held.releaseAsync();
		run(Duration.ofMillis(500));
		assertThat(larger).isCompleted();
		larger.join().releaseAsync();
		run(Duration.ofMillis(500));
		assertThat(locks(busy)).isGreaterThan(locks + 100);
	}

	@Test
	void releasingMultiResourceLockWakesWaiterForOneOfItsResources() {
		LockHandle both = this.redlock.acquire(List.of("a", "b"), WAITING.withTtl(TTL));
		CompletableFuture<LockHandle> one = this.redlock.acquireAsync(List.of("a"), WAITING.withTtl(TTL));
		this.cluster.time().advance(HOLD_TIME);
		both.release();
		this.cluster.time().advance(HOLD_TIME);
		assertThat(one).isCompleted();
	}

}

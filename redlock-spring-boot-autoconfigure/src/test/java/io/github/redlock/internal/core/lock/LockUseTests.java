/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.HolderState;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.metrics.RedlockMetrics;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.InMemoryLocks;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests how locks that have ended appear in the status, the metrics and the log. */
class LockUseTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

	private final FakeCluster cluster = new FakeCluster(1);

	private final DefaultRedlock redlock = this.cluster
		.client((builder) -> builder.observer(new RedlockMetrics(this.registry)));

	private Duration age() {
		return this.redlock.active().longestHold((_) -> true);
	}

	private double count(String counter) {
		return this.registry.get(counter).counter().count();
	}

	private void onVirtualThread(Runnable task) throws InterruptedException {
		Thread.startVirtualThread(task).join();
	}

	@Test
	void showsLostLockUntilItsWorkEnds() {
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> this.redlock.run("a", LockOptions.builder().ttl(TTL).maxHold(TTL).build(), (_) -> {
				this.cluster.time().advance(Duration.ofHours(4));
				assertThat(this.redlock.status().held()).singleElement().satisfies((lock) -> {
					assertThat(lock.state()).isEqualTo(HolderState.LOST);
					assertThat(lock.thread()).isEqualTo(Thread.currentThread().getName());
					assertThat(lock.heldFor()).isEqualTo(age()).isGreaterThanOrEqualTo(Duration.ofHours(4));
				});
				assertThat(this.redlock.held()).isEmpty();
			}));
		assertThat(this.redlock.status().held()).isEmpty();
		assertThat(age()).isZero();
		assertThat(count("redlock.lost.unprotected")).isOne();
	}

	@Test
	void forgetsLostLockOfAbandonedFuture() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			Redlock client = locks.getRedlock();
			AtomicReference<@Nullable CompletableFuture<String>> work = new AtomicReference<>();
			startWork(client, work);
			await().until(() -> work.get() != null);
			locks.lose("a");
			await().untilAsserted(
					() -> assertThat(client.status().held()).extracting("state").containsExactly(HolderState.LOST));
			work.set(null);
			await().untilAsserted(() -> {
				System.gc();
				assertThat(client.status().held()).isEmpty();
			});
		}
	}

	/** Even an unnamed variable of the test would keep the result reachable. */
	private static void startWork(Redlock client, AtomicReference<@Nullable CompletableFuture<String>> work) {
		var _ = client.usingAsync("a", (_) -> work.updateAndGet((_) -> new CompletableFuture<>()));
	}

	@Test
	void showsReleasedLockUntilItsWorkEnds() {
		this.redlock.run("a", (lock) -> {
			assertThat(this.redlock.status().held()).extracting("state").containsExactly(HolderState.HELD);
			lock.release();
			assertThat(this.redlock.status().held()).extracting("state").containsExactly(HolderState.RELEASED);
		});
		assertThat(this.redlock.status().held()).isEmpty();
	}

	@Test
	void forgetsLockOfTerminatedThreadAndNamesItById() throws InterruptedException {
		onVirtualThread(this.redlock.getLock("a")::lock);
		assertThat(this.redlock.status().held()).singleElement().extracting("thread").asString().matches("#\\d+");
		assertThat(LogCapture.during(() -> this.cluster.time().advance(Duration.ofMinutes(1)))).singleElement()
			.asString()
			.containsPattern("thread '#\\d+' terminated");
		assertThat(this.redlock.status().held()).isEmpty();
		assertThat(count("redlock.lost.unprotected")).isOne();
	}

	@Test
	void leaseThatIsLeftToExpireDoesNotLingerOrPageAndWarnsOnce() throws InterruptedException {
		this.redlock.scopeContext().enableFencingTable();
		for (String resource : List.of("a", "b", "c")) {
			onVirtualThread(() -> this.redlock.getLock(resource).lock(TTL.toSeconds(), TimeUnit.SECONDS));
		}
		assertThat(LogCapture.during(() -> this.cluster.time().advance(TTL))).hasSize(1);
		assertThat(this.redlock.status().held()).isEmpty();
		assertThat(age()).isZero();
		assertThat(count("redlock.lost")).isEqualTo(3);
		assertThat(count("redlock.lost.unprotected")).isZero();
	}

	@Test
	void leaseThatExpiresDuringWorkIsUnprotected() {
		DistributedReentrantLock lock = this.redlock.getLock("a");
		lock.lock(TTL.toSeconds(), TimeUnit.SECONDS);
		assertThat(LogCapture.during(() -> this.cluster.time().advance(TTL))).hasSize(1);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
		assertThat(count("redlock.lost.unprotected")).isOne();
	}

}

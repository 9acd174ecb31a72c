/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.Permits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for read locks and semaphore permits. */
class ReadLockAndPermitTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final LockOptions EXCLUSIVE = LockOptions.defaults();

	private static final LockOptions SHARED = permits(LockRequest.SHARED);

	private final FakeCluster cluster = new FakeCluster(3);

	private final List<LockHandle> held = new ArrayList<>();

	private static LockOptions permits(int permits) {
		return Permits.set(LockOptions.builder(), permits).build();
	}

	private static LockOptions waiting(LockOptions options) {
		return options.toBuilder().waitTime(Duration.ofMinutes(1)).autoExtend(true).build();
	}

	private Optional<LockHandle> tryAcquire(Redlock redlock, LockOptions options) {
		return redlock.tryAcquire(List.of("a"), options.withTtl(TTL));
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	@Test
	void limitsConcurrentHoldersToNumberOfPermits() {
		for (int permits = 2; permits < 10; permits++) {
			LockOptions options = permits(permits);
			List<LockHandle> holders = new ArrayList<>();
			for (int i = 0; i < permits; i++) {
				holders.add(tryAcquire(this.cluster.client(), options).orElseThrow());
			}
			assertThat(tryAcquire(this.cluster.client(), options)).isEmpty();
			assertThat(tryAcquire(this.cluster.client(), permits(permits + 1))).as("caller with a higher permit limit")
				.hasValueSatisfying(LockHandle::release);
			assertThat(holders.get(1).release()).isTrue();
			holders.set(1, tryAcquire(this.cluster.client(), options).orElseThrow());
			assertThat(tryAcquire(this.cluster.client(), EXCLUSIVE)).isEmpty();
			holders.forEach((lock) -> assertThat(lock.release()).isTrue());
			this.cluster.time().advance(ms(200));
		}
		assertThat(this.cluster.nodes()).allSatisfy((node) -> assertThat(node.ttlOf("a")).isZero());
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 3 })
	void simultaneousTriesReceiveAllFreePermits(int nodes) {
		FakeCluster distant = new FakeCluster(nodes);
		distant.nodes().forEach((node) -> node.latency(ms(1), ms(1)));
		List<Redlock> clients = List.of(distant.client(), distant.client());
		LockOptions options = permits(1000).toBuilder().waitTime(Duration.ZERO).build();
		List<CompletableFuture<LockHandle>> tries = IntStream.range(0, 1000)
			.mapToObj((i) -> clients.get(i % 2).acquireAsync("a", options))
			.toList();
		// The load slows the nodes down, which uses up the grace period for split votes.
		distant.time().advance(ms(2));
		distant.nodes().forEach((node) -> node.latency(ms(20), ms(20)));
		distant.time().advance(ms(1000));
		assertThat(tries).allSatisfy((call) -> assertThat(call).isCompleted());
		assertThat(tryAcquire(clients.get(0), options)).isEmpty();
	}

	@Test
	void readersAndWritersExcludeEachOther() {
		Redlock one = this.cluster.client();
		Redlock two = this.cluster.client();
		LockHandle reader = tryAcquire(one, SHARED).orElseThrow();
		LockHandle another = tryAcquire(two, SHARED).orElseThrow();
		assertThat(tryAcquire(one, EXCLUSIVE)).isEmpty();
		reader.release();
		another.release();
		LockHandle writer = tryAcquire(one, EXCLUSIVE).orElseThrow();
		assertThat(tryAcquire(one, SHARED)).isEmpty();
		assertThat(tryAcquire(two, SHARED)).isEmpty();
		writer.release();
		assertThat(tryAcquire(two, SHARED)).isPresent();
	}

	@Test
	void permitHasNoFencingToken() {
		LockHandle lock = tryAcquire(this.cluster.client(), permits(5)).orElseThrow();
		assertThat(lock.permits()).isEqualTo(5);
		assertThatIllegalStateException().isThrownBy(lock::fencingToken).withMessageContaining("has no fencing token");
		assertThat(this.cluster.node(0).fencingCounterOf("a")).isZero();
	}

	@Test
	void rejectsPermitsForMultipleResourcesAndZeroPermits() {
		Redlock redlock = this.cluster.client();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> redlock.acquire(List.of("a", "b"), permits(5).withTtl(TTL)))
			.withMessageContaining("covers one resource")
			.withMessageContaining("[a, b]");
		assertThatIllegalArgumentException().isThrownBy(() -> permits(0)).withMessageContaining("permits = 0");
	}

	@Test
	void renewedPermitStaysHeldWhileUnrenewedPermitExpires() {
		LockHandle lock = this.cluster.client().acquire("a", waiting(permits(2)).withTtl(TTL));
		LockHandle dying = this.cluster.client().acquire("a", permits(2).withTtl(TTL));
		this.cluster.time().advance(Duration.ofSeconds(9));
		assertThat(tryAcquire(this.cluster.client(), permits(2))).isEmpty();
		this.cluster.time().advance(Duration.ofSeconds(2));
		assertThat(dying.isValid()).isFalse();
		assertThat(lock.isValid()).isTrue();
		assertThat(tryAcquire(this.cluster.client(), permits(2))).isPresent();
		this.cluster.nodes().forEach((node) -> node.delete("a"));
		this.cluster.time().advance(Duration.ofSeconds(5));
		assertThat(lock.lost().toCompletableFuture()).isCompleted();
	}

	/** Wait for the lock, then hold it for the given time. */
	private CompletableFuture<LockHandle> hold(DefaultRedlock redlock, LockOptions options, Duration time) {
		CompletableFuture<LockHandle> lock = redlock.acquireAsync(List.of("a"), waiting(options).withTtl(TTL));
		lock.thenAccept((handle) -> {
			this.held.add(handle);
			this.cluster.time().schedule(time.toNanos(), handle::releaseAsync);
		});
		return lock;
	}

	private long countHeld() {
		return this.held.stream().filter(LockHandle::isValid).count();
	}

	@Test
	void waitersAcquirePermitsAsTheyAreReleased() {
		this.cluster.nodes().forEach((node) -> node.latency(ms(1), ms(1)));
		List<DefaultRedlock> clients = List.of(this.cluster.client(), this.cluster.client());
		for (int i = 0; i < 30; i++) {
			hold(clients.get(i % 2), permits(3), ms(100));
		}
		long maxHeld = 0;
		while (this.held.size() < 30) {
			this.cluster.time().advance(ms(1));
			maxHeld = Math.max(maxHeld, countHeld());
		}
		assertThat(maxHeld).isEqualTo(3);
		assertThat(this.cluster.time().elapsed()).as("time for ten consecutive rounds of 100ms").isLessThan(ms(2000));
	}

	@Test
	void waitingReadersAcquireTogetherAfterWriterReleases() {
		DefaultRedlock redlock = this.cluster.client();
		LockHandle writer = redlock.acquire("a", TTL);
		for (int i = 0; i < 20; i++) {
			hold(redlock, SHARED, Duration.ofSeconds(5));
		}
		this.cluster.time().advance(ms(500));
		assertThat(countHeld()).isZero();
		writer.releaseAsync();
		this.cluster.time().advance(ms(10));
		assertThat(countHeld()).isEqualTo(20);
	}

	/**
	 * Each reader acquires its lock before the previous reader has released, so the
	 * resource is never free when the writer arrives.
	 */
	@Test
	void writerIsNotStarvedByContinuousReaders() {
		List<DefaultRedlock> readers = List.of(this.cluster.client(), this.cluster.client());
		for (int i = 0; i < 200; i++) {
			DefaultRedlock redlock = readers.get(i % 2);
			this.cluster.time().schedule(ms(50).toNanos() * i, () -> hold(redlock, SHARED, ms(300)));
		}
		this.cluster.time().advance(Duration.ofSeconds(2));
		Duration begin = this.cluster.time().elapsed();
		assertThat(countHeld()).isGreaterThan(4);
		CompletableFuture<LockHandle> writer = hold(this.cluster.client(), EXCLUSIVE, ms(100));
		while (!writer.isDone()) {
			this.cluster.time().advance(ms(1));
		}
		assertThat(this.cluster.time().elapsed().minus(begin)).isLessThan(ms(900));
		assertThat(countHeld()).isEqualTo(1);
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(countHeld()).as("readers after the writer has released").isGreaterThan(4);
	}

	@Test
	void outageIsNotReportedAsExhaustedPermits() {
		Redlock redlock = this.cluster.client();
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> tryAcquire(redlock, permits(3)))
			.withMessageContaining("no quorum");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for readers in one instance that share a {@link SharedLockValue}. */
class SharedLockValueTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final LockOptions WRITE = LockOptions.builder()
		.ttl(TTL)
		.waitTime(Duration.ofMinutes(1))
		.autoExtend(true)
		.build();

	private static final LockOptions READ = WRITE.toBuilder().mode(LockMode.READ).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private final Redlock other = this.cluster.client();

	private LockHandle read() {
		return this.redlock.acquire("a", READ);
	}

	private CompletableFuture<LockHandle> readAsync(LockOptions options) {
		return this.redlock.acquireAsync(List.of("a"), options);
	}

	private void advance(long millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

	private boolean isFree() {
		return this.other.tryAcquire(List.of("a"), LockOptions.defaults()).map(LockHandle::release).isPresent();
	}

	@Test
	void lastReaderReleasesTheOnlyLockValue() {
		this.cluster.clearLogs();
		LockHandle first = read();
		LockHandle second = read();
		assertThat(first.release()).isTrue();
		assertThat(second.isValid()).isTrue();
		assertThat(this.cluster.node(0).log()).containsExactly("acquire [a]");
		assertThat(isFree()).isFalse();
		assertThat(second.release()).isTrue();
		assertThat(isFree()).isTrue();
	}

	@Test
	void simultaneousReadersSendOneRequest() {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(1)));
		this.cluster.clearLogs();
		List<CompletableFuture<LockHandle>> readers = Stream.generate(() -> readAsync(READ)).limit(10).toList();
		advance(2);
		assertThat(readers).allMatch((reader) -> reader.getNow(null).isValid());
		assertThat(this.cluster.node(0).log()).containsExactly("acquire [a]");
	}

	@Test
	void readerWithShortWaitTimeDoesNotFailBehindAnotherReader() {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(10), Duration.ofMillis(10)));
		readAsync(READ);
		CompletableFuture<LockHandle> hurried = readAsync(READ.toBuilder().waitTime(Duration.ofMillis(1)).build());
		advance(21);
		assertThat(hurried).isCompleted();
	}

	@Test
	void followerAcquiresAfterFirstReaderGivesUp() {
		LockHandle writer = this.other.acquire("a", WRITE);
		readAsync(READ.toBuilder().waitTime(Duration.ofMillis(100)).build());
		CompletableFuture<LockHandle> follower = readAsync(READ);
		advance(200);
		writer.release();
		advance(1);
		assertThat(follower).isCompleted();
	}

	@Test
	void readerDoesNotOvertakeLocalWriter() {
		LockHandle first = read();
		CompletableFuture<LockHandle> writer = this.redlock.acquireAsync(List.of("a"), WRITE);
		CompletableFuture<LockHandle> late = readAsync(READ);
		advance(1);
		first.release();
		advance(1);
		assertThat(writer).isCompleted();
		assertThat(late).isNotDone();
	}

	@Test
	void limitsReadersThatOvertakeRemoteWriter() {
		read();
		this.other.acquireAsync(List.of("a"), WRITE);
		advance(2);
		List<CompletableFuture<LockHandle>> readers = Stream.generate(() -> readAsync(READ)).limit(30).toList();
		advance(1000);
		assertThat(readers).filteredOn(CompletableFuture::isDone).hasSize(Handoff.MAX_HOLDERS - 1);
	}

	@Test
	void doesNotJoinOldLockValueOrLockValueWithAnotherTtl() {
		LockHandle first = read();
		assertThat(this.redlock.acquire("a", READ.withTtl(TTL.plusSeconds(1))).value()).isNotEqualTo(first.value());
		LockHandle recent = read();
		advance(100);
		assertThat(read().value()).isNotEqualTo(recent.value());
	}

	@Test
	void extensionChangesOnlyTheValidityOfItsReader() {
		LockHandle first = read();
		advance(50);
		first.extend(Duration.ofSeconds(1));
		LockHandle second = read();
		assertThat(second.value()).isEqualTo(first.value());
		assertThat(second.remainingValidity()).isLessThan(this.cluster.node(0).ttlOf("a").minusMillis(90));
		first.release();
		advance(60_000);
		assertThat(second.release()).isTrue();
	}

	@Test
	void releaseDelayOutlastsTheLastReader() {
		LockHandle first = read();
		LockHandle second = read();
		assertThat(first.releaseAfter(Duration.ofSeconds(20))).isTrue();
		assertThat(this.cluster.node(0).ttlOf("a")).isGreaterThan(Duration.ofSeconds(20));
		assertThat(second.release()).isTrue();
		advance(20_000);
		assertThat(isFree()).isFalse();
		advance(500);
		assertThat(isFree()).isTrue();
	}

}

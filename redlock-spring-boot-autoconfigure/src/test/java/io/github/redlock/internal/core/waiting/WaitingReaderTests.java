/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for readers that wait long enough to skip polls. Each must keep its own place on
 * the nodes and its own view of an outage, which it would lose if one reader polled for
 * all.
 */
class WaitingReaderTests {

	private static final int READERS = 10;

	private static final LockOptions WRITE = LockOptions.builder()
		.waitTime(Duration.ofMinutes(1))
		.autoExtend(true)
		.build();

	private static final LockOptions READ = WRITE.toBuilder().mode(LockMode.READ).build();

	private final FakeCluster cluster = new FakeCluster(1);

	private final FakeLockNode node = this.cluster.node(0).latency(Duration.ofMillis(1), Duration.ofMillis(1));

	private final DefaultRedlock reading = this.cluster.client();

	private final LockHandle writer = this.cluster.client().acquire("a", WRITE);

	@Test
	void mostPollsAreSkippedDuringLongWrite() {
		waitingReaders(READ);
		waitingReaders(READ);
		this.cluster.clearLogs();
		advance(4000);
		assertThat(this.node.log()).as("of 400 polls").hasSizeLessThan(160);
	}

	@ParameterizedTest
	@CsvSource({ "1,true", "60,true", "1,false" })
	void readersKeepTheirPlacesAheadOfLaterWriter(int latencyMillis, boolean notified) {
		this.node.latency(Duration.ofMillis(latencyMillis), Duration.ofMillis(latencyMillis));
		if (!notified) {
			this.node.loseNotifications();
		}
		List<CompletableFuture<LockHandle>> readers = waitingReaders(READ);
		readers.forEach((reader) -> reader.thenAccept(LockHandle::releaseAsync));
		CompletableFuture<LockHandle> second = write("a");
		List<CompletableFuture<LockHandle>> later = waitingReaders(READ);
		advance(2500);
		this.writer.release();
		advance(800);
		assertAcquired(readers);
		assertThat(second).isCompleted();
		assertThat(later).noneMatch(CompletableFuture::isDone);
	}

	/**
	 * The burst lengthens all pauses of the client, but not the entries that the nodes
	 * already have.
	 */
	@Test
	void readersKeepTheirPlacesAfterBurstOfOtherWaiters() {
		FakeLockNode server = new FakeLockNode("busy", this.cluster.time()) {

			@Override
			public void send(LockMessage message, VoteCallback callback) {
				if (message.request().resources().toString().contains("load")) {
					// The scripts are too slow for so many waiters.
					callback.accept(new Vote.Held(Duration.ofMinutes(1), 0, "", ""));
				}
				else {
					super.send(message, callback);
				}
			}

		};
		DefaultRedlockBuilder clients = TestClients.builder()
			.nodes(List.of(server))
			.time(this.cluster.time())
			.random(new Random(1));
		Redlock busy = clients.assemble();
		LockHandle first = clients.assemble().acquire("a", WRITE);
		List<CompletableFuture<LockHandle>> readers = Stream.generate(() -> busy.acquireAsync("a", READ))
			.limit(READERS)
			.toList();
		advance(2000);
		clients.assemble().acquireAsync("a", WRITE);
		IntStream.range(0, 4000).forEach((i) -> busy.acquireAsync("load" + i, WRITE));
		advance(4000);
		first.release();
		advance(100);
		assertAcquired(readers);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void laterReaderDoesNotOvertakeWriter(String resources) {
		waitingReaders(READ).forEach((reader) -> reader.thenAccept(LockHandle::releaseAsync));
		CompletableFuture<LockHandle> second = write(resources.split(" "));
		advance(500);
		this.reading.acquireAsync("a", READ);
		advance(500);
		this.writer.release();
		advance(50);
		assertThat(second).isCompleted();
	}

	@ParameterizedTest
	@EnumSource
	void allReadersContinueSoonAfterWriteHasEnded(EndOfWrite end) {
		List<CompletableFuture<LockHandle>> readers = waitingReaders(READ);
		// The others must not depend on the earliest reader.
		readers.get(0).cancel(true);
		switch (end) {
			case RELEASE -> this.writer.release();
			case DOWNGRADE -> this.writer.downgrade();
			case EXPIRY -> this.node.delete("a");
			case RESTART -> this.node.wipe();
		}
		advance(410);
		assertAcquired(readers.subList(1, READERS));
	}

	@ParameterizedTest
	@EnumSource
	void eachReaderFailsFastDuringOutage(Outage outage) {
		this.reading.acquireAsync("a", READ.toBuilder().failFastAfter(Duration.ofHours(1)).build());
		List<CompletableFuture<LockHandle>> readers = waitingReaders(
				READ.toBuilder().failFastAfter(Duration.ofSeconds(1)).build());
		switch (outage) {
			case REFUSED -> this.node.refuse(true);
			case SHARD_DOWN -> this.node.sharded().failShardOf("a");
			case HUNG -> {
				this.node.freeze();
				advance(FakeCluster.COMMAND_TIMEOUT.toMillis());
			}
		}
		advance(1800);
		assertThat(readers).allMatch(CompletableFuture::isCompletedExceptionally);
	}

	@ParameterizedTest
	@EnumSource
	void readersThatGiveUpLeaveQueueImmediately(EndOfWait end) {
		List<CompletableFuture<LockHandle>> readers = waitingReaders(
				READ.toBuilder().waitTime(Duration.ofMillis(2500)).build());
		switch (end) {
			case TIMEOUT -> advance(500);
			case CANCELLATION -> readers.forEach((reader) -> reader.cancel(true));
			case SHUTDOWN -> this.reading.close();
		}
		advance(10);
		assertThat(readers).allMatch(CompletableFuture::isCompletedExceptionally);
		assertThat(this.node.hasQueue("a")).isFalse();
	}

	@Test
	void interruptedReaderLeavesQueueImmediately() {
		CompletableFuture<LockHandle> earlier = this.reading.acquireAsync("a", READ);
		this.cluster.time().schedule(Duration.ofSeconds(2).toNanos(), Thread.currentThread()::interrupt);
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.reading.acquire("a", READ));
		assertThat(Thread.interrupted()).isTrue();
		earlier.cancel(true);
		advance(10);
		assertThat(this.node.hasQueue("a")).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "READ,900,600", "READ,2000,3600", "EXCLUSIVE,2000,600" })
	void entryOutlivesCrashForLongerOnlyIfReaderMaySkipPolls(LockMode mode, int waitedMillis, int lifetimeMillis) {
		this.reading.acquireAsync("a", WRITE.toBuilder().mode(mode).build());
		advance(waitedMillis);
		this.node.loseRequests(true);
		advance(lifetimeMillis - 310);
		assertThat(this.node.hasQueue("a")).isTrue();
		advance(320);
		assertThat(this.node.hasQueue("a")).isFalse();
	}

	/** Start readers in one instance, and let them wait for two seconds. */
	private List<CompletableFuture<LockHandle>> waitingReaders(LockOptions options) {
		advance(5);
		List<CompletableFuture<LockHandle>> readers = Stream.generate(() -> this.reading.acquireAsync("a", options))
			.limit(READERS)
			.toList();
		advance(2000);
		return readers;
	}

	private CompletableFuture<LockHandle> write(String... resources) {
		return this.cluster.client().acquireAsync(List.of(resources), WRITE);
	}

	private void advance(long millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

	private static void assertAcquired(List<CompletableFuture<LockHandle>> calls) {
		assertThat(calls).allSatisfy((call) -> assertThat(call).isCompleted());
	}

	enum EndOfWrite {

		RELEASE, DOWNGRADE, EXPIRY, RESTART

	}

	enum EndOfWait {

		TIMEOUT, CANCELLATION, SHUTDOWN

	}

	enum Outage {

		REFUSED, SHARD_DOWN, HUNG

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.Permits;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests the wait queue on each node, which ensures that waiting callers are served in
 * order. The tests run the production Lua scripts with a simulated round trip of 2ms.
 */
class FairnessTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final LockOptions WRITE = LockOptions.builder()
		.waitTime(Duration.ofSeconds(20))
		.autoExtend(true)
		.build();

	private static final LockOptions READ = permits(LockRequest.SHARED);

	private final FakeCluster cluster = new FakeCluster(3);

	private final DefaultRedlock one = this.cluster.client();

	private final DefaultRedlock two = this.cluster.client();

	@BeforeEach
	void addLatency() {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(1)));
	}

	private static LockOptions permits(int permits) {
		return Permits.set(WRITE.toBuilder(), permits).build();
	}

	private static LockOptions within(long millis, LockOptions options) {
		return options.toBuilder().waitTime(Duration.ofMillis(millis)).build();
	}

	private void advance(long millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

	private long now() {
		return this.cluster.time().elapsed().toMillis();
	}

	private void after(long millis, Runnable action) {
		this.cluster.time().schedule(Duration.ofMillis(millis).toNanos(), action);
	}

	/**
	 * Acquire a lock and release it after the given hold time. The returned future
	 * completes with the number of milliseconds spent waiting for the lock.
	 */
	private CompletableFuture<Long> use(DefaultRedlock client, LockOptions options, long holdMillis,
			String... resources) {
		long start = now();
		return client
			.acquireAsync(List.of((resources.length > 0) ? resources : new String[] { "a" }), options.withTtl(TTL))
			.thenApply((lock) -> {
				after(holdMillis, lock::releaseAsync);
				return now() - start;
			});
	}

	/**
	 * Acquire and release a lock repeatedly, recording each wait time in the given list.
	 */
	private void loop(DefaultRedlock client, LockOptions options, long holdMillis, long pauseMillis, List<Long> waits) {
		use(client, options, holdMillis).thenAccept((waited) -> {
			waits.add(waited);
			after(holdMillis + pauseMillis + 1, () -> loop(client, options, holdMillis, pauseMillis, waits));
		});
	}

	private Optional<LockHandle> tryOnce(DefaultRedlock client, LockOptions options) {
		return client.tryAcquire(List.of("a"), within(0, options).withTtl(TTL));
	}

	/**
	 * Notifications alone would produce the order, because they wake only the first
	 * waiter. If they are lost, all clients poll, and only the queue keeps them in order.
	 */
	@ParameterizedTest
	@CsvSource({ "1, true", "2, true", "1, false", "2, false" })
	void clientsAreServedInOrderOfArrival(int permits, boolean notified) {
		if (!notified) {
			this.cluster.nodes().forEach(FakeLockNode::loseNotifications);
		}
		IntStream.range(0, permits).forEach((i) -> use(this.one, permits(permits), 100 + 5 * i));
		List<Integer> order = new ArrayList<>();
		for (int i = 0; i < 8; i++) {
			int client = i;
			advance(10);
			use(this.cluster.client(), permits(permits), 10).thenRun(() -> order.add(client));
		}
		advance(notified ? 200 : 10_000);
		// Two polling clients can have their turns for the two permits together.
		int tolerance = notified ? 0 : permits - 1;
		assertThat(order).hasSize(8)
			.allMatch((client) -> order.indexOf(client) >= client - tolerance, "is not served before its turn");
		assertThat(this.cluster.nodes()).noneMatch((node) -> node.hasQueue("a"));
	}

	/**
	 * The first caller must wait, because only then does it reserve tokens for handoffs.
	 */
	@ParameterizedTest
	@CsvSource({ "90, true", "110, false" })
	void handoffsEndAfter100Milliseconds(long holdMillis, boolean handedOff) {
		use(this.two, WRITE, 20);
		advance(5);
		CompletableFuture<LockHandle> first = this.one.acquireAsync(List.of("a"), WRITE.withTtl(TTL));
		advance(5);
		CompletableFuture<Long> next = use(this.one, WRITE, 0);
		use(this.cluster.client(), WRITE, 50);
		advance(15 + holdMillis);
		first.getNow(null).releaseAsync();
		advance(0);
		assertThat(next.isDone()).isEqualTo(handedOff);
	}

	@Test
	void workerWaitsForEachOtherWorkerOnlyOnce() {
		List<Long> waits = new ArrayList<>();
		Stream.generate(this.cluster::client).limit(4).forEach((client) -> {
			loop(client, WRITE, 15, 0, waits);
			loop(client, WRITE, 15, 0, waits);
		});
		advance(500);
		waits.clear();
		advance(1000);
		// Seven other workers, and two round trips from each client to the next.
		assertThat(waits).isNotEmpty().allMatch((waited) -> waited <= 7 * 15 + 4 * 4);
	}

	@ParameterizedTest
	@CsvSource({ "true, true, 30, false", "true, true, 5, true", "true, false, 30, true", "false, true, 30, true" })
	void handoffIsRejectedOnlyIfItDelaysAnotherClientForLatecomer(boolean otherWaits, boolean late, long holdMillis,
			boolean handedOff) {
		use(this.two, WRITE, 20);
		advance(5);
		CompletableFuture<LockHandle> first = this.one.acquireAsync(List.of("a"), WRITE.withTtl(TTL));
		advance(5);
		if (otherWaits) {
			use(this.cluster.client(), WRITE, 0);
		}
		advance(late ? 17 : 0);
		CompletableFuture<Long> next = use(this.one, WRITE, 0);
		advance((late ? 0 : 17) + holdMillis);
		first.getNow(null).releaseAsync();
		advance(0);
		assertThat(next.isDone()).isEqualTo(handedOff);
		advance(10);
		assertThat(next).isCompleted();
	}

	@ParameterizedTest
	@CsvSource({ "true, 5, true", "true, 30, false", "false, 30, true" })
	void lateReaderSharesLockUnlessItDelaysWaitingWriter(boolean writerWaits, long lateMillis, boolean shared) {
		use(this.two, WRITE, 20);
		advance(5);
		use(this.one, READ, 50);
		advance(5);
		if (writerWaits) {
			use(this.cluster.client(), WRITE, 0);
		}
		advance(17 + lateMillis);
		CompletableFuture<Long> next = use(this.one, READ, 0);
		advance(100);
		assertThat(next.getNow(null) == 0).isEqualTo(shared);
	}

	@ParameterizedTest
	@CsvSource({ "22, true", "32, false" })
	void latecomerCanTakeOverPermitForSlightlyLonger(long holdMillis, boolean handedOff) {
		use(this.cluster.client(), permits(2), 1000);
		advance(10);
		LockHandle earlier = this.two.acquire("a", permits(2));
		CompletableFuture<LockHandle> first = this.one.acquireAsync("a", permits(2).withTtl(TTL));
		advance(10);
		use(this.cluster.client(), permits(2), 0);
		advance(10);
		earlier.release();
		advance(3);
		CompletableFuture<Long> next = use(this.one, permits(2), 0);
		advance(holdMillis);
		first.getNow(null).releaseAsync();
		advance(0);
		assertThat(next.isDone()).isEqualTo(handedOff);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 5, LockRequest.SHARED })
	void callerWithWaiterBehindItGetsWholeDefaultWait(int permits) {
		CompletableFuture<Long> call = waitAheadOfOtherCaller(Permits.set(LockOptions.builder(), permits).build(), 880);
		advance(900);
		assertThat(call).isCompleted();
	}

	@ParameterizedTest
	@CsvSource({ "3,,910", "0,,5", "3,PT0S,5", "3,PT0.1S,110" })
	void waiterBehindCallerDoesNotLengthenWaitBeyondItsLimit(int retries, Duration waitTime, long failsWithin) {
		LockOptions.Builder options = LockOptions.builder().retryCount(retries);
		Optional.ofNullable(waitTime).ifPresent(options::waitTime);
		CompletableFuture<Long> call = waitAheadOfOtherCaller(options.build(), 5000);
		advance(failsWithin);
		assertThat(call).isCompletedExceptionally();
	}

	@Test
	void otherWaitersDoNotShortenWaitOfSlowRetries() {
		LockOptions retries = LockOptions.builder()
			.retryCount(20)
			.retryDelay(Duration.ofMillis(1))
			.retryJitter(Duration.ZERO)
			.build();
		this.cluster.nodes().forEach(FakeLockNode::loseNotifications);
		CompletableFuture<Long> call = waitAheadOfOtherCaller(retries, 50);
		advance(100);
		assertThat(call).isCompleted();
	}

	private CompletableFuture<Long> waitAheadOfOtherCaller(LockOptions options, long heldMillis) {
		use(this.one, WRITE, heldMillis);
		advance(5);
		CompletableFuture<Long> call = use(this.two, options, 0);
		advance(1);
		use(this.cluster.client(), WRITE, 0);
		return call;
	}

	@Test
	void readLatencyReturnsToNormalAfterWrite() {
		List<CompletableFuture<Long>> reads = new ArrayList<>();
		LockOptions defaultRetries = LockOptions.builder().mode(LockMode.READ).build();
		for (int millis = 0; millis < 400; millis++) {
			reads.add(use(this.one, defaultRetries, 5));
			if (millis == 100) {
				use(this.two, WRITE, 50);
			}
			advance(1);
		}
		advance(10);
		assertThat(reads).allSatisfy((read) -> assertThat(read).isCompleted());
		assertThat(reads.subList(200, 400)).allSatisfy((read) -> assertThat(read).isCompletedWithValue(2L));
	}

	@Test
	void burstOnLargeSemaphoreDoesNotReadAllHoldersOrWaiters() {
		FakeLockNode node = this.cluster.node(0);
		List<CompletableFuture<Long>> holders = Stream.generate(() -> use(this.one, permits(300), 20_000))
			.limit(270)
			.toList();
		advance(1000);
		assertThat(holders).allSatisfy((holder) -> assertThat(holder).isCompleted());
		List<CompletableFuture<Long>> burst = Stream.generate(() -> use(this.two, within(0, permits(300)), 20_000))
			.limit(100)
			.toList();
		advance(100);
		assertThat(burst).allSatisfy((call) -> assertThat(call).isDone());
		assertThat(burst).filteredOn((call) -> !call.isCompletedExceptionally()).hasSize(30);
		assertThat(node.redis().longestReply()).as("the header and two holders, with their scores").isEqualTo(6);
	}

	@Test
	void manyExpiredPermitsAreRemovedInSmallBatchesAndDoNotBlockWriter() {
		for (int index = 1; index <= 250; index++) {
			LockRequest dead = new LockRequest(List.of("a"), "dead" + index, Duration.ofSeconds(1),
					LockRequest.NO_TOKEN, 1, 300, index, null);
			this.cluster.nodes().forEach((node) -> Votes.ask(node, LockCommand.ACQUIRE, dead));
		}
		LockHandle live = this.one.acquire("a", permits(300).withTtl(TTL));
		advance(1100);
		live.release();
		assertThat(tryOnce(this.two, WRITE)).isPresent();
		assertThat(this.cluster.node(0).redis().longestReply()).isLessThanOrEqualTo(50);
	}

	@Test
	void rejectsMorePermitsThanTheMaximum() {
		assertThat(tryOnce(this.one, permits(LockOptions.MAX_PERMITS))).isPresent();
		assertThatIllegalArgumentException().isThrownBy(() -> permits(LockOptions.MAX_PERMITS + 1))
			.withMessageContaining("permits = 10001 exceeds the maximum of 10000");
	}

	@Test
	void expiredReaderDoesNotBlockSingleWriteAttempt() {
		LockRequest dead = new LockRequest(List.of("a"), "dead", Duration.ofSeconds(1), LockRequest.NO_TOKEN, 1,
				LockRequest.SHARED, 0, null);
		this.cluster.nodes().forEach((node) -> Votes.ask(node, LockCommand.ACQUIRE, dead));
		tryOnce(this.one, READ).orElseThrow().release();
		advance(1100);
		assertThat(tryOnce(this.two, WRITE)).isPresent();
	}

	@Test
	void crashedWaiterDelaysOtherWaitersBrieflyAndItsQueueEntriesExpire() {
		use(this.one, WRITE, 100);
		LockRequest dead = new LockRequest(List.of("a", "b"), "dead", TTL, LockRequest.NO_TOKEN, 1, 1, 0,
				new Ticket(1, "dead", 1, Duration.ofSeconds(5)));
		this.cluster.nodes()
			.forEach((node) -> Votes.ask(node.hold("b", "other-client", TTL), LockCommand.ACQUIRE, dead));
		CompletableFuture<Long> next = use(this.two, WRITE, 0);
		advance(5010);
		assertThat(next.getNow(-1L)).isBetween(600L, 620L);
		assertThat(this.cluster.nodes()).noneMatch((node) -> node.hasQueue("a") || node.hasQueue("b"));
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, 20, 900 })
	void writerThatGivesUpDoesNotBlockReaders(long waitMillis) {
		tryOnce(this.one, READ).orElseThrow();
		assertThat(this.two.tryAcquire(List.of("a"), within(waitMillis, WRITE).withTtl(TTL))).isEmpty();
		assertThat(tryOnce(this.one, READ)).isPresent();
	}

	@ParameterizedTest
	@ValueSource(ints = { 100, LockRequest.SHARED })
	void waitingWriterBlocksNewHoldersEvenIfItsClientWaitsForManyResources(int permits) {
		for (int i = 0; i < 400; i++) {
			String other = "other" + i;
			this.cluster.nodes().forEach((node) -> node.hold(other, "other-client", TTL));
			use(this.two, WRITE, 0, other);
		}
		use(this.one, permits(permits), 3000);
		advance(10);
		CompletableFuture<Long> write = use(this.two, WRITE, 1000);
		for (int i = 0; i < 30; i++) {
			advance(100);
			assertThat(tryOnce(this.one, permits(permits))).isEmpty();
		}
		assertThat(write.getNow(-1L)).isBetween(2990L, 3000L);
	}

	@Test
	void lockIsNotIdleBetweenReadersAndWriter() {
		List<Long> reads = new ArrayList<>();
		List<Long> writes = new ArrayList<>();
		IntStream.range(0, 16).forEach((i) -> loop(this.one, READ, 50, 0, reads));
		loop(this.two, WRITE, 5, 20, writes);
		advance(2000);
		assertThat(writes).hasSizeGreaterThan(25).allMatch((waited) -> waited <= 60);
		assertThat(reads).hasSizeGreaterThan(16 * 25).allMatch((waited) -> waited <= 20);
	}

	@Test
	void releaseWakesOnlyOneOfManyWaitersForOverlappingResources() {
		this.cluster.clearLogs();
		List<CompletableFuture<Long>> transfers = IntStream.range(0, 100)
			.mapToObj((i) -> use(this.one, WRITE, 2, "bank", "account" + i))
			.toList();
		advance(700);
		assertThat(transfers).allSatisfy((transfer) -> assertThat(transfer).isCompleted());
		assertThat(this.cluster.node(2).log()).hasSizeLessThan(100 * 10);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void slowNodeDoesNotSlowDownContendedLock(int slow) {
		this.cluster.node(slow).latency(Duration.ofMillis(60), Duration.ofMillis(60));
		List<Long> waits = new ArrayList<>();
		List.of(this.one, this.two, this.cluster.client()).forEach((client) -> loop(client, WRITE, 2, 0, waits));
		advance(1000);
		assertThat(waits).hasSizeGreaterThan(140).allMatch((waited) -> waited <= 20);
	}

	@Test
	void waiterBehindLocalHolderDetectsForcedRelease() {
		use(this.one, WRITE, 100);
		use(this.one, WRITE, 25_000);
		CompletableFuture<Long> third = use(this.one, WRITE, 10);
		advance(500);
		this.cluster.nodes().forEach((node) -> node.delete("a"));
		advance(305);
		assertThat(third).isCompleted();
	}

	@Test
	void permitIsHandedOffWithoutBeingReleased() {
		LockHandle first = this.one.acquire("a", permits(2).withTtl(TTL));
		this.two.acquire("a", permits(2).withTtl(TTL));
		CompletableFuture<LockHandle> next = this.one.acquireAsync(List.of("a"), permits(2).withTtl(TTL));
		advance(10);
		first.releaseAsync();
		advance(0);
		assertThat(first.isValid()).isFalse();
		assertThat(next.getNow(null).value()).isEqualTo(first.value());
		advance(10);
		assertThat(this.cluster.nodes()).noneMatch((node) -> node.hasQueue("a"));
	}

	@Test
	void waitersAreServedWhenAllNotificationsAreLost() {
		this.cluster.nodes().forEach(FakeLockNode::loseNotifications);
		use(this.one, WRITE, 50);
		advance(10);
		CompletableFuture<Long> next = use(this.two, WRITE, 0);
		advance(350);
		assertThat(next).isCompleted();
	}

	@Test
	void clientSubscribesOnlyWhileItHasWaiters() {
		for (int i = 0; i < 2; i++) {
			use(this.one, WRITE, 5000);
			advance(10);
			use(this.two, WRITE, 0);
			advance(4900);
			assertThat(this.cluster.nodes()).allMatch((node) -> node.countSubscribers() == 1);
			advance(20_000);
			assertThat(this.cluster.nodes()).allMatch((node) -> node.countSubscribers() == 0);
			assertThat(this.cluster.time().scheduled()).isZero();
		}
	}

	@Test
	void inMemoryWriterWaitsOnlyForCurrentReaders() {
		InMemoryNodes locks = new InMemoryNodes(this.cluster.time()::nanoTime);
		DefaultRedlock client = TestClients.builder().nodes(locks.newNodes()).time(this.cluster.time()).assemble();
		use(client, READ, 50);
		CompletableFuture<Long> write = use(client, WRITE, 10);
		advance(10);
		assertThat(tryOnce(client, READ)).isEmpty();
		advance(40);
		assertThat(write).isCompletedWithValue(50L);
	}

}

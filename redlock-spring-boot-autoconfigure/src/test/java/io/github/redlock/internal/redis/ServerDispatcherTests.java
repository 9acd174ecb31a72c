/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.driver.WriteTimeout;
import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.VoteCall;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for the threads of {@link ServerDispatcher}, with a scripted connection. */
@Timeout(60)
class ServerDispatcherTests {

	private static final Vote GRANTED = Vote.Granted.INSTANCE;

	private final BlockingQueue<SentBatch> sent = new LinkedBlockingQueue<>();

	private final AtomicInteger closedConnections = new AtomicInteger();

	private final AtomicInteger unreplicated = new AtomicInteger();

	private final AtomicLong clock = new AtomicLong();

	private volatile CompletableFuture<Void> writable = CompletableFuture.completedFuture(null);

	private final WriteTimeout writeTimeout = new WriteTimeout(Duration.ofMillis(80));

	private ServerDispatcher dispatcher = dispatcher(0);

	private ServerDispatcher dispatcher(int waitForReplicas) {
		return dispatcher(waitForReplicas, () -> {
		});
	}

	private ServerDispatcher dispatcher(int waitForReplicas, DispatcherListener listener) {
		// The replicas are never due to be counted, because their clock stands still.
		ReplicaRequirement replicas = new ReplicaRequirement("node", waitForReplicas, Duration.ofSeconds(1), () -> 0,
				() -> {
				});
		RestartPause pause = new RestartPause("node", TestConnections.DEFAULT_POLICY, this.clock::get, () -> {
		});
		return new ServerDispatcher("node", replicas,
				() -> ServerSession.open("node", this::open,
						new ServerCheck(TestConnections.DEFAULT_POLICY, new ServerIdentities(), false), Topology.DIRECT,
						replicas, pause, new DataMarker(null)),
				this.clock::get, listener);
	}

	private void waitForOneReplica() {
		close();
		this.dispatcher = dispatcher(1);
	}

	@AfterEach
	void close() {
		this.dispatcher.close(Duration.ZERO);
	}

	@Test
	void sendsNextBatchBeforeEarlierOneIsAnswered() throws Exception {
		CompletableFuture<Vote> first = send(LockCommand.ACQUIRE);
		SentBatch firstBatch = this.sent.take();
		CompletableFuture<Vote> second = send(LockCommand.ACQUIRE);
		SentBatch secondBatch = takeOverlapping();
		firstBatch.grant();
		assertThat(first.join()).isEqualTo(GRANTED);
		assertThat(second).isNotDone();
		secondBatch.grant();
		assertThat(second.join()).isEqualTo(GRANTED);
	}

	@Test
	void callsThatArriveDuringWaitShareTheNextWait() throws Exception {
		waitForOneReplica();
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		assertThat(this.dispatcher.isDelayed()).isTrue();
		this.clock.addAndGet(Duration.ofSeconds(1).toNanos());
		send(LockCommand.ACQUIRE);
		assertThat(this.sent.poll(100, TimeUnit.MILLISECONDS)).isNull();
		CompletableFuture<Vote> last = send(LockCommand.ACQUIRE);
		first.grant();
		SentBatch second = this.sent.take();
		assertThat(second.invocations).hasSize(2);
		second.grant();
		assertThat(last.join()).isEqualTo(GRANTED);
		assertThat(this.dispatcher.isDelayed()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "1, 0", "0, 1" })
	void releaseIsAnsweredImmediatelyAndAcknowledgedLater(long acknowledgments, int reported) throws Exception {
		waitForOneReplica();
		CompletableFuture<Vote> released = send(LockCommand.RELEASE);
		SentBatch release = this.sent.take();
		assertThat(release.waits).isFalse();
		release.grant();
		assertThat(released.join()).isEqualTo(GRANTED);
		this.clock.addAndGet(UnreplicatedReleases.MAX_DELAY_NANOS);
		SentBatch ping = this.sent.take();
		assertThat(ping.waits).isTrue();
		ping.grant(acknowledgments);
		if (reported > 0) {
			SentBatch onNewConnection = this.sent.take();
			onNewConnection.grant();
		}
		this.dispatcher.close(Duration.ofSeconds(20));
		assertThat(this.unreplicated).hasValue(reported);
	}

	@ParameterizedTest
	@CsvSource({ "1, 0", "0, 1" })
	void releaseDoesNotShareTheWaitOfAnAcquisition(long acknowledgments, int reported) throws Exception {
		waitForOneReplica();
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		CompletableFuture<Vote> acquired = send(LockCommand.ACQUIRE, "b");
		CompletableFuture<Vote> released = send(LockCommand.RELEASE);
		first.grant();
		SentBatch release = this.sent.take();
		SentBatch acquisition = this.sent.take();
		assertThat(List.of(release.waits, acquisition.waits)).containsExactly(false, true);
		release.grant();
		assertThat(released.join()).isEqualTo(GRANTED);
		assertThat(acquired).isNotDone();
		acquisition.grant(acknowledgments);
		if (reported > 0) {
			SentBatch onNewConnection = this.sent.take();
			assertThat(acquired).isNotDone();
			onNewConnection.grant();
		}
		assertThat(acquired.join()).isEqualTo(GRANTED);
		assertThat(this.unreplicated).hasValue(reported);
	}

	@Test
	void reportsUnacknowledgedReleaseWhenItsConnectionFails() throws Exception {
		waitForOneReplica();
		send(LockCommand.RELEASE);
		this.sent.take().grant();
		send(LockCommand.ACQUIRE);
		this.sent.take().replies.completeExceptionally(new IOException("Connection reset"));
		await().until(() -> this.unreplicated.get() == 1);
	}

	@Test
	void sendsBatchBehindWaitOnlyWhileReplicasAreFast() throws Exception {
		waitForOneReplica();
		establishConnection();
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		CompletableFuture<Vote> overlapping = send(LockCommand.ACQUIRE);
		SentBatch second = takeOverlapping();
		first.grant();
		this.clock.addAndGet(Duration.ofSeconds(1).toNanos());
		second.grant();
		assertThat(overlapping.join()).isEqualTo(GRANTED);
		send(LockCommand.ACQUIRE);
		this.sent.take();
		this.clock.addAndGet(Duration.ofSeconds(2).toNanos());
		send(LockCommand.ACQUIRE);
		assertThat(this.sent.poll(100, TimeUnit.MILLISECONDS)).isNull();
	}

	@Test
	void sendsNoBatchBehindWaitThatIsAlreadySlow() throws Exception {
		waitForOneReplica();
		establishConnection();
		send(LockCommand.ACQUIRE);
		SentBatch slow = this.sent.take();
		this.clock.addAndGet(Duration.ofMillis(200).toNanos());
		send(LockCommand.ACQUIRE);
		assertThat(this.sent.poll(100, TimeUnit.MILLISECONDS)).isNull();
		send(LockCommand.ACQUIRE);
		slow.grant();
		assertThat(this.sent.take().invocations).hasSize(2);
	}

	@Test
	void repeatsAllBatchesInFlightOnNewConnection() throws Exception {
		establishConnection();
		CompletableFuture<Vote> acquired = send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		CompletableFuture<Vote> released = send(LockCommand.RELEASE);
		SentBatch second = takeOverlapping();
		first.replies.complete(List.of(new IOException("Connection reset")));
		SentBatch replay = this.sent.take();
		assertThat(replay.invocations).containsExactly(first.invocations.get(0), second.invocations.get(0));
		replay.grant();
		assertThat(List.of(acquired.join(), released.join())).containsOnly(GRANTED);
	}

	@Test
	void repeatsOnlyTheFirstBatchWhoseWaitFails() throws Exception {
		waitForOneReplica();
		CompletableFuture<Vote> stalled = send(LockCommand.ACQUIRE);
		this.sent.take().grant(0);
		this.sent.take().grant(1);
		assertThat(stalled.join()).isEqualTo(GRANTED);
		CompletableFuture<Vote> unreplicated = send(LockCommand.ACQUIRE);
		this.sent.take().grant(0);
		this.sent.take().grant(0);
		assertThat(unreplicated.join()).isInstanceOf(Vote.Failed.class);
	}

	@ParameterizedTest
	@CsvSource({ "29, 0", "31, 1" })
	void replacesConnectionOnlyAfterLongFreeze(int frozenSeconds, int replaced) throws Exception {
		establishConnection();
		this.clock.addAndGet(Duration.ofSeconds(frozenSeconds).toNanos());
		send(LockCommand.ACQUIRE);
		this.sent.take();
		assertThat(this.closedConnections).hasValue(replaced);
	}

	@Test
	void pingsConnectionOnlyAfterSixSecondsWithoutBatch() throws Exception {
		send(LockCommand.EXTEND);
		SentBatch first = this.sent.take();
		this.clock.addAndGet(Duration.ofMillis(5999).toNanos());
		first.grant();
		assertThat(this.sent.poll(50, TimeUnit.MILLISECONDS)).isNull();
		this.clock.addAndGet(Duration.ofMillis(1).toNanos());
		await().until(() -> !this.sent.isEmpty());
		assertThat(this.sent.take().invocations).extracting((each) -> each.script).containsExactly(LockScript.PING);
	}

	@Test
	void doesNotRetryAfterTimeout() throws Exception {
		establishConnection();
		CompletableFuture<Vote> vote = send(LockCommand.ACQUIRE);
		this.sent.take().replies.complete(List.of(new TimeoutException()));
		assertUnreachable(vote);
		await().until(() -> this.closedConnections.get() == 1);
	}

	@Test
	void repeatsBatchThatWaitsForReplicasOnceAfterTimeout() throws Exception {
		waitForOneReplica();
		establishConnection();
		CompletableFuture<Vote> stalled = send(LockCommand.ACQUIRE);
		this.sent.take().timeOut();
		await().until(() -> stalled.isDone() || !this.sent.isEmpty());
		assertThat(stalled).isNotDone();
		this.sent.take().grant();
		assertThat(stalled.join()).isEqualTo(GRANTED);

		CompletableFuture<Vote> silent = send(LockCommand.ACQUIRE);
		this.sent.take().timeOut();
		this.sent.take().timeOut();
		assertUnreachable(silent);
		assertThat(this.dispatcher.isDelayed()).isFalse();
	}

	@Test
	void driverErrorFailsQueuedCallsButNotLaterCalls() throws Exception {
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		CompletableFuture<Vote> queued = send(LockCommand.ACQUIRE);
		first.replies.completeExceptionally(new LinkageError("simulated"));
		assertUnreachable(queued);
		establishConnection();
	}

	@Test
	void recoveryThatRunsOutOfMemoryIsRepeated() throws Exception {
		AtomicInteger failures = new AtomicInteger();
		close();
		this.dispatcher = dispatcher(0, new DispatcherListener() {

			@Override
			public void onProgress() {
			}

			@Override
			public void onConnectionFailure(Vote.Failed failure) {
				if (failures.incrementAndGet() < 3) {
					throw new OutOfMemoryError("simulated");
				}
			}

		});
		CompletableFuture<Vote> vote = send(LockCommand.ACQUIRE);
		this.sent.take().replies.completeExceptionally(new OutOfMemoryError("simulated"));
		assertUnreachable(vote);
		establishConnection();
		assertThat(this.closedConnections).hasValue(1);
	}

	@Test
	void errorOnWriterThreadReplacesConnection() throws Exception {
		establishConnection();
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		AtomicBoolean full = new AtomicBoolean(true);
		LockRequest request = new LockRequest(List.of("b"), "v", Duration.ofSeconds(1), 1);
		this.dispatcher
			.send(new VoteCall(new LockKeys(""), new LockMessage(LockCommand.ACQUIRE, request), new VoteCallback() {

				@Override
				public void accept(Vote received) {
				}

				@Override
				public boolean isExpired() {
					if (full.getAndSet(false)) {
						throw new OutOfMemoryError("simulated");
					}
					return false;
				}

			}));
		this.clock.addAndGet(Duration.ofMillis(50).toNanos());
		await().untilFalse(full);
		first.grant();
		await().until(() -> this.closedConnections.get() == 1);
		establishConnection();
	}

	@Test
	void blockedWriteDoesNotPreventNewConnection() throws Exception {
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		this.writable = blocked;
		CompletableFuture<Vote> stuck = send(LockCommand.ACQUIRE);
		takeOverlapping();
		this.writable = CompletableFuture.completedFuture(null);
		first.replies.complete(List.of(new TimeoutException()));
		assertUnreachable(stuck);
		establishConnection();
		assertThat(this.closedConnections).hasValue(0);
		blocked.complete(null);
		await().until(() -> this.closedConnections.get() == 1);
	}

	@Test
	void largeWriteThatMakesNoProgressTimesOut() throws Exception {
		establishConnection();
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		this.writable = blocked;
		CompletableFuture<Vote> stuck = send(LockCommand.ACQUIRE, "a".repeat(10_000));
		this.sent.take();
		this.writable = CompletableFuture.completedFuture(null);
		await().pollInterval(Duration.ofMillis(10)).until(() -> {
			this.clock.addAndGet(Duration.ofMillis(10).toNanos());
			return stuck.isDone();
		});
		assertUnreachable(stuck);
		establishConnection();
		assertThat(this.closedConnections).hasValue(0);
		blocked.complete(null);
		await().until(() -> this.closedConnections.get() == 1);
	}

	@Test
	void closeRejectsNewCallsAndStillSendsQueuedCalls() throws Exception {
		send(LockCommand.ACQUIRE);
		SentBatch first = this.sent.take();
		CompletableFuture<Vote> queued = send(LockCommand.RELEASE);
		close();
		assertUnreachable(send(LockCommand.ACQUIRE));
		first.grant();
		this.sent.take().grant();
		assertThat(queued.join()).isEqualTo(GRANTED);
		await().until(() -> this.closedConnections.get() == 1);
	}

	@Test
	void watchesForRestartUntilItIsAskedToDisconnect() throws Exception {
		close();
		this.dispatcher = dispatcher(0, DispatcherListener.watchingForRestart(() -> {
		}));
		CompletableFuture<Vote> vote = send(LockCommand.ACQUIRE);
		this.sent.take().timeOut();
		assertUnreachable(vote);
		this.clock.addAndGet(Duration.ofSeconds(1).toNanos());
		SentBatch ping = this.sent.poll(10, TimeUnit.SECONDS);
		assertThat(ping.invocations).singleElement().matches((each) -> each.script == LockScript.PING);
		this.dispatcher.disconnectWhenIdle();
		ping.timeOut();
		await().until(() -> this.closedConnections.get() == 2);
		this.clock.addAndGet(Duration.ofSeconds(1).toNanos());
		assertThat(this.sent.poll(600, TimeUnit.MILLISECONDS)).isNull();
	}

	private void establishConnection() throws InterruptedException {
		CompletableFuture<Vote> vote = send(LockCommand.EXTEND);
		this.sent.take().grant();
		assertThat(vote.join()).isEqualTo(GRANTED);
	}

	/** Let the interval between batches elapse, and return the next batch. */
	private SentBatch takeOverlapping() throws InterruptedException {
		this.clock.addAndGet(Duration.ofMillis(50).toNanos());
		return this.sent.take();
	}

	private CompletableFuture<Vote> send(LockCommand command) {
		return send(command, "a");
	}

	private CompletableFuture<Vote> send(LockCommand command, String resource) {
		LockRequest request = new LockRequest(List.of(resource), "v", Duration.ofSeconds(1), 1);
		CompletableFuture<Vote> vote = new CompletableFuture<>();
		this.dispatcher.send(new VoteCall(new LockKeys(""), new LockMessage(command, request), new VoteCallback() {

			@Override
			public void accept(Vote received) {
				vote.complete(received);
			}

			@Override
			public void onUnreplicated() {
				ServerDispatcherTests.this.unreplicated.incrementAndGet();
			}

		}));
		return vote.orTimeout(20, TimeUnit.SECONDS);
	}

	private static void assertUnreachable(CompletableFuture<Vote> vote) {
		assertThat(vote.join()).isInstanceOfSatisfying(Vote.Failed.class,
				(failed) -> assertThat(failed.reason()).isEqualTo(FailureReason.UNREACHABLE));
	}

	private DriverConnection open() {
		return new StubConnection(this.closedConnections::incrementAndGet) {

			@Override
			public boolean canSendAhead() {
				return true;
			}

			@Override
			public WriteTimeout writeTimeout() {
				return ServerDispatcherTests.this.writeTimeout;
			}

			@Override
			public Supplier<List<?>> send(List<Invocation> invocations, Wait wait) {
				CompletableFuture<Void> written = ServerDispatcherTests.this.writable;
				SentBatch batch = new SentBatch(invocations, wait != null, new CompletableFuture<>());
				ServerDispatcherTests.this.sent.add(batch);
				written.join();
				return batch.replies::join;
			}

		};
	}

	private record SentBatch(List<Invocation> invocations, boolean waits, CompletableFuture<List<?>> replies) {

		void timeOut() {
			this.replies.completeExceptionally(new TimeoutException());
		}

		void grant() {
			grant(1);
		}

		void grant(long acknowledgments) {
			List<Object> all = new ArrayList<>();
			this.invocations.forEach((each) -> all.add((each.script == LockScript.LOCK)
					? Stream.concat(Stream.of(each.arguments().get(0)), each.calls.stream().map((call) -> 1L)).toList()
					: List.of("PONG")));
			if (this.waits) {
				all.add(acknowledgments);
			}
			this.replies.complete(all);
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.event;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.RedlockStatus;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests for {@link RedlockObserver} notifications and {@link RedlockStatus}. */
class RedlockObserverTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final LockOptions PAY = LockOptions.builder().label("pay").build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final List<String> notifications = new ArrayList<>();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.name("orders")
		.listener(this.recorder)
		.observer(new FailingObserver())
		.observer(new RecordingObserver("unnamed")));

	/** An observer that records every notification. */
	private final class RecordingObserver implements RedlockObserver {

		private final String client;

		private RecordingObserver(String client) {
			this.client = client;
		}

		@Override
		public RedlockObserver forClient(String name) {
			return new RecordingObserver(name);
		}

		@Override
		public void acquired(String name, Duration took, Duration queued) {
			recordNotification("acquired " + name + " in " + took.toMillis() + " queued " + queued.toMillis());
		}

		@Override
		public void notAcquired(String name, LockNotAcquiredException.Reason reason, Duration took, Duration queued) {
			recordNotification(
					"not acquired " + name + " " + reason + " in " + took.toMillis() + " queued " + queued.toMillis());
		}

		@Override
		public void extensionFailed(String name) {
			recordNotification("not extended " + name);
		}

		@Override
		public void ended(String name, End end, Duration held) {
			recordNotification("ended " + name + " " + end + " after " + held.toMillis());
		}

		@Override
		public void nodeFailed(String node, FailureReason reason) {
			recordNotification(node + " " + reason);
		}

		private void recordNotification(String notification) {
			RedlockObserverTests.this.notifications.add(this.client + ": " + notification);
		}

	}

	/**
	 * An observer that throws exceptions. The exceptions must not affect locks or other
	 * observers.
	 */
	private static final class FailingObserver implements RedlockObserver {

		@Override
		public void acquired(String name, Duration took, Duration queued) {
			throw new StackOverflowError();
		}

		@Override
		public void ended(String name, End end, Duration held) {
			throw new IllegalStateException("broken");
		}

	}

	private void advance(Duration time) {
		this.cluster.time().advance(time);
	}

	@Test
	void reportsAcquisitionTimeAndHoldTime() {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(2), Duration.ofMillis(3)));
		LockHandle lock = this.redlock.acquire(List.of("a"), PAY.withTtl(TTL));
		assertThat(this.notifications).containsExactly("orders: acquired pay in 5 queued 0");
		advance(Duration.ofSeconds(1));
		lock.release();
		assertThat(this.notifications).element(1).asString().startsWith("orders: ended pay RELEASED after 10");
	}

	@Test
	void reportsQueueTimeAndReasonOfFailedAcquisition() {
		LockHandle lock = this.redlock.acquire(List.of("a"), LockOptions.builder().ttl(TTL).autoExtend(true).build());
		CompletableFuture<LockHandle> waiting = this.redlock.acquireAsync(List.of("a"),
				PAY.toBuilder().waitTime(Duration.ofSeconds(1)).build().withTtl(TTL));
		advance(Duration.ofSeconds(2));
		assertThat(waiting).isCompletedExceptionally();
		assertThat(this.notifications).contains("orders: not acquired pay HELD in 1000 queued 1000");
		lock.release();
		assertThat(this.notifications).anyMatch((each) -> each.startsWith("orders: ended  RELEASED"));
	}

	@Test
	void reportsLossFailedExtensionAndUnconfirmedRelease() {
		LockHandle lock = this.redlock.acquire(List.of("a"), PAY.toBuilder().autoExtend(true).build().withTtl(TTL));
		LockHandle another = this.redlock.acquire(List.of("b"), PAY.withTtl(TTL.multipliedBy(10)));
		this.cluster.nodes().subList(0, 2).forEach((node) -> node.refuse(true));
		advance(TTL);
		assertThat(lock.isValid()).isFalse();
		assertThat(this.notifications).contains("orders: not extended pay", "orders: node0 UNREACHABLE")
			.anyMatch((each) -> each.startsWith("orders: ended pay LOST after 98"));
		assertThatExceptionOfType(RuntimeException.class).isThrownBy(another::release);
		assertThat(this.notifications).anyMatch((each) -> each.startsWith("orders: ended pay UNCONFIRMED"));
	}

	@Test
	void statusShowsNodesLocksAndWaiters() {
		LockHandle lock = this.redlock.acquire(List.of("a"), PAY.toBuilder().autoExtend(true).build().withTtl(TTL));
		this.redlock.acquireAsync(List.of("a"), PAY.toBuilder().waitTime(Duration.ofMinutes(1)).build().withTtl(TTL));
		this.cluster.node(2).refuse(true);
		advance(Duration.ofSeconds(4));
		RedlockStatus status = this.redlock.status();
		assertThat(status.name()).isEqualTo("orders");
		assertThat(status.availableNodes()).isEqualTo(2);
		assertThat(status.margin()).isZero();
		assertThat(status.nodes()).element(2).satisfies((node) -> {
			assertThat(node.available()).isFalse();
			assertThat(node.reason()).contains(FailureReason.UNREACHABLE);
			assertThat(node.error()).hasValueSatisfying((error) -> assertThat(error).contains("connection refused"));
		});
		assertThat(status.held()).singleElement().satisfies((held) -> {
			assertThat(held).extracting(LockStatus::name, LockStatus::resources, LockStatus::extensions)
				.containsExactly("pay", List.of("a"), 1);
			assertThat(held.heldFor()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(5));
			assertThat(held.fencingToken()).hasValue(lock.fencingToken());
			assertThat(held.thread()).isEqualTo(Thread.currentThread().getName());
		});
		assertThat(status.waiting()).singleElement()
			.extracting(WaiterStatus::name, WaiterStatus::waitingFor)
			.containsExactly("pay", Duration.ofSeconds(4));
		assertThat(status.toString()).doesNotContain(lock.value());
		assertThat(this.redlock.active().countHeld()).isEqualTo(1);
		assertThat(this.redlock.active().countWaiting()).isEqualTo(1);
	}

	@Test
	void probeMeasuresRoundTripAndDetectsUnresponsiveNode() {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(1), Duration.ofMillis(2)));
		this.cluster.node(1).freeze();
		CompletableFuture<RedlockStatus> first = this.redlock.probe();
		advance(FakeCluster.COMMAND_TIMEOUT.multipliedBy(2));
		assertThat(first).isCompleted();
		assertThat(first.join().nodes()).extracting(NodeStatus::roundTrip)
			.extracting((time) -> time.map(Duration::toMillis).orElse(-1L))
			.containsExactly(3L, -1L, 3L);
		CompletableFuture<RedlockStatus> second = this.redlock.probe();
		advance(FakeCluster.COMMAND_TIMEOUT.multipliedBy(2));
		assertThat(second.join().nodes()).extracting(NodeStatus::available).containsExactly(true, false, true);
	}

	@Test
	void publishesEventsWhenQuorumIsLostAndRegained() {
		this.cluster.nodes().subList(0, 2).forEach((node) -> node.refuse(true));
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.redlock.acquire("a", TTL));
		assertThat(this.recorder.events("quorum")).containsExactly("quorumLost 1 of 2");
		this.cluster.nodes().forEach((node) -> node.refuse(false));
		advance(Duration.ofSeconds(5));
		assertThat(this.recorder.events("quorum")).containsExactly("quorumLost 1 of 2", "quorumRegained 2 of 2");
	}

	@Test
	void lockValueStartsWithSanitizedOwner() {
		DefaultRedlock named = this.cluster.client((builder) -> builder.owner("shop\u00e9 1:42"));
		assertThat(named.acquire("b", TTL).value()).matches("shop--1:42:[0-9a-f]{32}");
		assertThat(this.redlock.acquire("c", TTL).value()).matches("[0-9a-f]{32}");
		DefaultRedlock longName = this.cluster.client((builder) -> builder.owner("x".repeat(1000)));
		assertThat(longName.acquire("d", TTL).value()).hasSize(100 + 1 + 32);
	}

	@Test
	void rejectsBlankLockName() {
		assertThatIllegalArgumentException().isThrownBy(() -> LockOptions.builder().label(" "))
			.withMessageContaining("label \" \" is blank");
	}

}

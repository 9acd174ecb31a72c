/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.lock.Acquirer;
import io.github.redlock.internal.core.lock.LockContext;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for the {@link Backlog} of a slow node. */
class BacklogTests {

	private static final Duration SLOW = Duration.ofSeconds(1);

	private final VirtualTime time = new VirtualTime();

	private final List<Node> nodes = List.of(new Node("first"), new Node("second"), new Node("slow"));

	private final Node slow = this.nodes.get(2);

	private final DefaultRedlock redlock = TestClients.builder().nodes(this.nodes).time(this.time).assemble();

	@Test
	void slowNodeReceivesNothingForFurtherLocks() {
		fillBacklog();
		LockHandle lock = this.redlock.acquire("a");
		lock.extend();
		this.time.advance(Duration.ZERO);
		assertThat(lock.release()).isTrue();
		this.time.advance(SLOW);
		assertThat(this.slow.log()).noneMatch((request) -> request.contains("[a]"));
	}

	@Test
	void slowNodeStillExtendsAndReleasesItsKeys() {
		this.slow.latency(SLOW, Duration.ZERO);
		LockHandle lock = this.redlock.acquire("a");
		fillBacklog();
		lock.extend();
		lock.release();
		this.time.advance(SLOW);
		assertThat(this.slow.log()).endsWith("acquire [a]", "extend [a]", "release [a]");
	}

	@Test
	void skippedNodeDoesNotHideLossAtRelease() {
		fillBacklog();
		LockHandle lock = this.redlock.acquire("a");
		this.nodes.get(0).delete("a");
		assertThat(lock.release()).isFalse();
	}

	@Test
	void nodeThatHasCaughtUpReceivesNewLocksAndSkippedKeys() {
		fillBacklog();
		LockHandle skipped = this.redlock.acquire("a");
		this.time.advance(SLOW);
		this.redlock.acquire("b");
		skipped.extend();
		this.time.advance(Duration.ZERO);
		assertThat(this.slow.valueOf("a")).isNotNull();
		assertThat(this.slow.valueOf("b")).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void skippedLockSurvivesFailureOfAnotherNodeSoonAfterCatchingUp(boolean extendedWhileBehind) {
		fillBacklog();
		LockHandle lock = this.redlock.acquire("a");
		if (extendedWhileBehind) {
			lock.extend();
		}
		this.time.advance(SLOW.plusSeconds(1));
		this.nodes.get(0).delete("a");
		assertThat(lock.extend().release()).isTrue();
	}

	@Test
	void skippedKeyFollowsWithinOneSecondAlsoAfterLongBacklog() {
		fillBacklog();
		this.redlock.acquire("a");
		for (int i = 0; i < 3; i++) {
			this.time.advance(SLOW);
			fillBacklog();
		}
		this.time.advance(SLOW);
		assertThat(this.slow.valueOf("a")).isNull();
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.slow.valueOf("a")).isNotNull();
	}

	@Test
	void skippedLockCostsOtherNodesNothingWhileNodeIsBehind() {
		// The reply to this attempt frees one place in the middle of the wait.
		this.slow.roundTrip = SLOW.dividedBy(2);
		this.redlock.acquire("load").release();
		fillBacklog();
		this.redlock.acquire("a");
		this.time.advance(SLOW.minusMillis(1));
		assertThat(this.nodes.get(0).log()).endsWith("acquire [a]");
	}

	@Test
	void catchingUpDoesNotRestoreLostLock() {
		fillBacklog();
		this.redlock.acquire("a");
		this.nodes.get(0).delete("a");
		this.time.advance(SLOW.multipliedBy(2));
		assertThat(this.slow.valueOf("a")).isNull();
	}

	@Test
	void largeRequestsFillBacklogByTheirWorkAndOnlyForLargeOnes() {
		this.slow.roundTrip = SLOW;
		List<String> resources = IntStream.range(0, 1000).mapToObj((i) -> "load" + i).toList();
		for (int i = 0; i < 60; i++) {
			this.redlock.acquire(resources, LockOptions.defaults()).release();
		}
		assertThat(this.slow.requests).as("acquisitions and releases").isEqualTo(2 * 50);
		this.redlock.acquire("a");
		this.time.advance(SLOW);
		assertThat(this.slow.log()).contains("acquire [a]");
	}

	@Test
	void warnsOncePerMinute() {
		for (int expected : List.of(1, 0, 1)) {
			fillBacklog();
			assertThat(LogCapture.during(() -> this.redlock.acquire("a").release())).hasSize(expected)
				.allMatch((line) -> line.startsWith("Redis node slow has too many unanswered lock requests"));
			this.time.advance(Duration.ofSeconds(30));
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void attemptsThatFailOrTimeOutLeaveBacklog(boolean silent) {
		LockContext context = LockFixtures.context(this.nodes, this.time);
		this.slow.loseRequests(silent).refuse(!silent);
		new Acquirer(context, LockSettings.DEFAULTS, () -> {
		}).acquire(List.of("a"), LockOptions.defaults());
		this.time.advance(SLOW);
		assertThat(context.nodes().members).allMatch((node) -> node.pendingAttempts(false) == 0);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 3 })
	void burstOnHealthyNodesSkipsNone(int count) {
		List<Node> used = this.nodes.subList(0, count);
		used.forEach((node) -> node.roundTrip = Duration.ofMillis(10));
		DefaultRedlock client = TestClients.builder().nodes(used).time(this.time).assemble();
		List<CompletableFuture<Optional<LockHandle>>> burst = IntStream.range(0, Backlog.MAX_ATTEMPTS + 1000)
			.mapToObj((i) -> client.tryAcquireAsync("load" + i, LockOptions.defaults()))
			.toList();
		this.time.advance(SLOW);
		assertThat(burst).allMatch((lock) -> lock.getNow(Optional.empty()).isPresent());
		assertThat(used).allMatch((node) -> node.requests == burst.size());
	}

	private void fillBacklog() {
		this.slow.roundTrip = SLOW;
		for (int i = 0; i < Backlog.MAX_ATTEMPTS; i++) {
			this.redlock.acquire("load" + i).release();
		}
	}

	/**
	 * Grants the requests that only create load without running the scripts, which are
	 * slow.
	 */
	private final class Node extends FakeLockNode {

		private Duration roundTrip = Duration.ZERO;

		private int requests;

		private Node(String name) {
			super(name, BacklogTests.this.time);
		}

		@Override
		public void send(LockMessage message, VoteCallback callback) {
			if (message.request().resources().stream().anyMatch((resource) -> resource.startsWith("load"))) {
				this.requests++;
				BacklogTests.this.time.schedule(this.roundTrip.toNanos(), () -> callback.accept(Vote.Granted.INSTANCE));
			}
			else {
				super.send(message, callback);
			}
		}

	}

}

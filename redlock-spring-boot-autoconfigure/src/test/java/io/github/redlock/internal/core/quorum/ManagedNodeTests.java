/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.event.EventDispatcher;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link ManagedNode} handles timeouts, tracks availability, probes its node
 * and retries releases.
 */
class ManagedNodeTests {

	private static final Duration TIMEOUT = Duration.ofMillis(200);

	private final VirtualTime time = new VirtualTime();

	private final FakeLockNode node = new FakeLockNode("node", this.time);

	private final Recorder recorder = new Recorder();

	private final ManagedNode managedNode = manage(this.node, this.time);

	private final List<Vote> votes = new ArrayList<>();

	private final Map<String, LockValue> lockValues = new HashMap<>();

	private ManagedNode manage(FakeLockNode node, TimeSource time) {
		return new ManagedNode(node, 0, LockFixtures.quorum(3), CommandTimeout.of(TIMEOUT, 3), time,
				new EventDispatcher("redlock", List.of(this.recorder), this.time, List.of()));
	}

	/** Manage a node that only collects the callbacks of its requests. */
	private ManagedNode manageQueue(List<VoteCallback> queued) {
		return manage(new FakeLockNode("queue", this.time) {
			@Override
			public void send(LockMessage message, VoteCallback callback) {
				queued.add(callback);
			}
		}, this.time);
	}

	private void send(ManagedNode managedNode, LockCommand command, LockRequest request, VoteCallback onVote) {
		long now = this.time.nanoTime();
		LockValue lockValue = this.lockValues.computeIfAbsent(request.value(),
				(value) -> new LockValue(request, now, 3));
		VotingRound round = new VotingRound(LockFixtures.quorum(3), command, request, lockValue, now,
				(votes, node, vote) -> onVote.accept(vote));
		managedNode.send(round, round.newMessage());
	}

	private static LockRequest request(String resource, String value) {
		return new LockRequest(List.of(resource), value, Duration.ofSeconds(10), LockRequest.NO_TOKEN);
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	private void send(LockCommand command, String value) {
		send(this.managedNode, command, request("a", value), this.votes::add);
	}

	private Vote.Failed failure(int index) {
		return (Vote.Failed) this.votes.get(index);
	}

	@Test
	void waitingBehindAnsweredRequestsIsNotATimeout() {
		List<VoteCallback> queued = new ArrayList<>();
		ManagedNode slow = manageQueue(queued);
		for (int i = 0; i < 50; i++) {
			send(slow, LockCommand.RELEASE, request("a", "v" + i), this.votes::add);
		}
		for (int i = 0; i < 50; i++) {
			this.time.advance(TIMEOUT.minusMillis(1));
			queued.get(i).accept(Vote.Granted.INSTANCE);
		}
		assertThat(this.votes).hasSize(50).doesNotHaveAnyElementsOfTypes(Vote.Failed.class);
	}

	@Test
	void repeatsReleaseThatAServerWithoutItsReplicaHasConfirmed() {
		List<VoteCallback> queued = new ArrayList<>();
		ManagedNode demoted = manageQueue(queued);
		send(demoted, LockCommand.ACQUIRE, request("a", "v1"), this.votes::add);
		queued.get(0).accept(new Vote.Failed(FailureReason.UNREPLICATED, new IllegalStateException()));
		send(demoted, LockCommand.ROLLBACK, request("a", "v1"), this.votes::add);
		this.time.advance(Duration.ZERO);
		assertThat(queued).as("acquisition, rollback and probe").hasSize(3);
		queued.get(1).accept(Vote.Granted.INSTANCE);
		queued.get(1).onUnreplicated();
		queued.get(2).accept(Vote.Granted.INSTANCE);
		assertThat(queued).as("release for the promoted replica").hasSize(4);
		queued.get(3).accept(Vote.Granted.INSTANCE);
		this.time.advance(Duration.ofSeconds(5));
		assertThat(queued).hasSize(4);
	}

	@Test
	void unreplicatedReleaseIsRepeatedOnlyUntilItsKeysHaveExpired() {
		List<VoteCallback> queued = new ArrayList<>();
		ManagedNode shard = manageQueue(queued);
		LockRequest request = request("a", "v1").withTtl(Duration.ofSeconds(1));
		send(shard, LockCommand.ACQUIRE, request, this.votes::add);
		queued.remove(0).accept(Vote.Granted.INSTANCE);
		send(shard, LockCommand.RELEASE, request, this.votes::add);
		int releases = 0;
		for (; !queued.isEmpty() && releases < 100; releases++) {
			VoteCallback release = queued.remove(0);
			release.accept(Vote.Granted.INSTANCE);
			release.onUnreplicated();
			this.time.advance(ms(100));
		}
		assertThat(releases).isEqualTo(11);
	}

	@Test
	void onlyAcquisitionsExpire() {
		List<VoteCallback> queued = new ArrayList<>();
		ManagedNode stalled = manageQueue(queued);
		send(stalled, LockCommand.ACQUIRE, request("a", "short").withTtl(ms(50)), this.votes::add);
		send(stalled, LockCommand.ACQUIRE, request("a", "long"), this.votes::add);
		send(stalled, LockCommand.ACQUIRE, request("a", "released"), this.votes::add);
		send(stalled, LockCommand.RELEASE, request("a", "released"), this.votes::add);
		this.time.advance(ms(51));
		assertThat(queued).map(VoteCallback::isExpired).containsExactly(true, false, true, false);
		this.time.advance(TIMEOUT);
		assertThat(queued).map(VoteCallback::isExpired).startsWith(true, true, true, false);
	}

	@Test
	void requestToUnresponsiveNodeFailsExactlyAtTimeout() {
		this.node.freeze();
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(TIMEOUT.minusNanos(1));
		assertThat(this.votes).isEmpty();
		this.time.advance(Duration.ofNanos(1));
		assertThat(failure(0).reason()).isEqualTo(FailureReason.TIMEOUT);
		assertThat(failure(0).error()).hasMessageContainingAll("no response within 200ms", "CPU is saturated");
	}

	@Test
	void timeoutIsSuspendedWhileConnecting() {
		this.node.freeze().connecting(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(TIMEOUT.multipliedBy(4));
		assertThat(this.votes).isEmpty();
		assertThat(this.recorder.events()).isEmpty();
		this.node.connecting(false);
		this.time.advance(TIMEOUT.minusNanos(1));
		assertThat(this.votes).isEmpty();
		this.time.advance(Duration.ofNanos(1));
		assertThat(failure(0).reason()).isEqualTo(FailureReason.TIMEOUT);
		send(LockCommand.ACQUIRE, "v2");
		this.time.advance(TIMEOUT);
		assertThat(failure(1).reason()).isEqualTo(FailureReason.TIMEOUT);
	}

	@Test
	void fullTimeoutAppliesWhenConnectionOpensBetweenTimeoutChecks() {
		this.node.freeze().connecting(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(TIMEOUT.minusMillis(10));
		this.node.connecting(false);
		this.time.advance(TIMEOUT.minusNanos(1));
		assertThat(this.votes).isEmpty();
		this.time.advance(Duration.ofNanos(1));
		assertThat(failure(0).reason()).isEqualTo(FailureReason.TIMEOUT);
	}

	@Test
	void requestTimesOutWhenConnectionNeverOpens() {
		this.node.freeze().connecting(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(this.node.maxDelay().plus(TIMEOUT).minusNanos(1));
		assertThat(this.votes).isEmpty();
		this.time.advance(Duration.ofNanos(1));
		assertThat(failure(0).reason()).isEqualTo(FailureReason.TIMEOUT);
	}

	@Test
	void processPauseDoesNotCountTowardTimeout() {
		this.node.bufferReplies();
		send(LockCommand.ACQUIRE, "v1");
		this.time.pause(Duration.ofMinutes(1));
		this.time.advance(TIMEOUT.dividedBy(2));
		this.node.deliverBufferedReplies();
		assertThat(this.votes).singleElement().isInstanceOf(Vote.Granted.class);
		assertThat(this.recorder.events()).isEmpty();
	}

	@Test
	void timerOfCompletedRequestDoesNotShortenNextTimeout() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(TIMEOUT.dividedBy(2));
		this.node.bufferReplies();
		send(LockCommand.RELEASE, "v1");
		this.time.advance(TIMEOUT.minusNanos(1));
		assertThat(this.votes).hasSize(1);
		this.time.advance(Duration.ofNanos(1));
		assertThat(failure(1).reason()).isEqualTo(FailureReason.TIMEOUT);
	}

	@Test
	void everyRequestHasItsOwnTimeout() {
		this.node.freeze();
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(150));
		send(LockCommand.RELEASE, "v1");
		this.time.advance(ms(50));
		assertThat(this.votes).hasSize(1);
		this.time.advance(ms(149));
		assertThat(this.votes).hasSize(1);
		this.time.advance(ms(1));
		assertThat(this.votes).hasSize(2);
	}

	@Test
	void responseAfterTimeoutDoesNotProduceSecondVote() {
		this.node.latency(ms(150), ms(150));
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.votes).hasSize(1);
	}

	@Test
	void refusedConnectionMarksNodeUnavailableImmediately() {
		this.node.refuse(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(Duration.ZERO);
		assertThat(failure(0).reason()).isEqualTo(FailureReason.UNREACHABLE);
		send(LockCommand.ACQUIRE, "v2");
		assertThat(failure(1).reason()).isEqualTo(FailureReason.DOWN);
		assertThat(failure(1).error()).as("cause of the outage").hasMessage("connection refused");
		this.time.advance(Duration.ZERO);
		assertThat(this.recorder.events("nodeDown")).hasSize(1);
	}

	@Test
	void marksNodeUnavailableAfterTwoConsecutiveTimeouts() {
		this.node.freeze();
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(TIMEOUT);
		assertThat(this.recorder.events("nodeDown")).isEmpty();
		send(LockCommand.RELEASE, "v1");
		this.time.advance(TIMEOUT);
		assertThat(this.recorder.events("nodeDown")).hasSize(1);
		send(LockCommand.ACQUIRE, "v3");
		assertThat(failure(2).reason()).isEqualTo(FailureReason.DOWN);
	}

	@Test
	void responseBetweenTimeoutsKeepsNodeAvailable() {
		for (int i = 0; i < 5; i++) {
			this.node.freeze();
			send(LockCommand.ACQUIRE, "v" + i);
			this.time.advance(TIMEOUT);
			this.node.thaw();
			send(LockCommand.EXTEND, "v" + i);
			this.time.advance(ms(1));
		}
		assertThat(this.recorder.events("nodeDown")).isEmpty();
	}

	@Test
	void unknownErrorMarksNodeUnavailableIfProbeAlsoFails() {
		this.node.failWith(new IllegalStateException("ERR something new"));
		send(LockCommand.EXTEND, "v1");
		this.time.advance(ms(1));
		assertThat(failure(0).reason()).isEqualTo(FailureReason.ERROR_REPLY);
		assertThat(this.recorder.events("nodeDown")).hasSize(1);
	}

	@Test
	void rejectedRequestsKeepNodeAvailable() {
		this.node.failWith(FailureReason.REJECTED, new IllegalStateException("CROSSSLOT"));
		for (int i = 0; i < 10; i++) {
			send(LockCommand.EXTEND, "v" + i);
			this.time.advance(ms(1));
		}
		assertThat(this.recorder.events("nodeDown")).isEmpty();
	}

	@Test
	void readOnlyNodeIsUnavailableUntilProbeSucceeds() {
		this.node.failWith(FailureReason.UNHEALTHY, new IllegalStateException("it is a read-only replica"));
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		assertThat(failure(0).reason()).isEqualTo(FailureReason.UNHEALTHY);
		send(LockCommand.ACQUIRE, "v2");
		assertThat(failure(1).reason()).isEqualTo(FailureReason.DOWN);
		assertThat(failure(1).error()).hasMessageContaining("read-only replica");
		this.time.advance(Duration.ofSeconds(10));
		assertThat(this.recorder.events("nodeDown")).hasSize(1);
		assertThat(this.recorder.events("nodeUp")).isEmpty();
		this.node.failWith(null);
		this.time.advance(Duration.ofNanos(NodeHealth.MAX_BACKOFF_NANOS));
		assertThat(this.recorder.events("nodeUp")).hasSize(1);
		send(LockCommand.ACQUIRE, "v3");
		this.time.advance(ms(1));
		assertThat(this.votes.get(2)).isInstanceOf(Vote.Granted.class);
	}

	@Test
	void singleTimeoutTriggersProbeWhileNodeRemainsAvailable() {
		this.node.freeze();
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(TIMEOUT);
		assertThat(this.recorder.events("nodeDown")).isEmpty();
		this.time.advance(TIMEOUT);
		assertThat(this.recorder.events("nodeDown")).hasSize(1);
	}

	@Test
	void dropsOldestPendingReleasesWhenLimitIsExceeded() {
		for (int i = 0; i < PendingReleases.MAX_PENDING + 1000; i++) {
			send(this.managedNode, LockCommand.ACQUIRE, request("a" + i, "v" + i), this.votes::add);
			this.time.advance(Duration.ZERO);
		}
		this.node.refuse(true);
		for (int i = 0; i < PendingReleases.MAX_PENDING + 1000; i++) {
			send(this.managedNode, LockCommand.RELEASE, request("a" + i, "v" + i), this.votes::add);
		}
		this.time.advance(Duration.ofSeconds(1));
		this.node.refuse(false).log().clear();
		this.time.advance(Duration.ofSeconds(3));
		assertThat(this.node.log().stream().filter((entry) -> entry.startsWith("release")))
			.hasSize(PendingReleases.MAX_PENDING);
		assertThat(this.node.valueOf("a999")).as("key of a dropped release").isEqualTo("v999");
		assertThat(this.node.valueOf("a1000")).isNull();
	}

	/**
	 * Pending releases are resent in batches to avoid overloading a node that has just
	 * recovered.
	 */
	@Test
	void resendsPendingReleasesInBatches() {
		for (int i = 0; i < 3 * PendingReleases.BATCH; i++) {
			send(this.managedNode, LockCommand.ACQUIRE, request("a" + i, "v" + i), this.votes::add);
		}
		this.time.advance(ms(1));
		this.node.refuse(true);
		for (int i = 0; i < 3 * PendingReleases.BATCH; i++) {
			send(this.managedNode, LockCommand.RELEASE, request("a" + i, "v" + i), this.votes::add);
		}
		this.time.advance(Duration.ofSeconds(1));
		this.node.refuse(false).latency(ms(5), ms(5)).log().clear();
		List<Integer> arrived = new ArrayList<>();
		for (int i = 0; i < 3000; i++) {
			int before = this.node.log().size();
			this.time.advance(ms(1));
			if (this.node.log().size() > before) {
				arrived.add(this.node.log().size() - before);
			}
		}
		assertThat(arrived).as("one probe followed by three batches").containsExactly(1, 100, 100, 100);
	}

	/** Pending releases must not accumulate in memory during a long outage. */
	@Test
	void discardsExpiredPendingReleasesWhileNodeIsUnavailable() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.refuse(true);
		send(LockCommand.RELEASE, "v1");
		this.time.advance(Duration.ofSeconds(20));
		this.node.refuse(false).log().clear();
		this.time.advance(Duration.ofSeconds(5));
		assertThat(this.node.log()).containsExactly("probe");
	}

	@ParameterizedTest
	@EnumSource(names = { "REJECTED", "ERROR_REPLY" })
	void repeatedRequestErrorIsLoggedOnceAndKeepsNodeAvailable(FailureReason reason) {
		ManagedNode managedNode = manage(
				stubbedNode(LockCommand.EXTEND, () -> new Vote.Failed(reason, new IllegalStateException("ERR"))),
				this.time);
		assertThat(LogCapture.during(() -> {
			for (int i = 0; i < 5; i++) {
				send(managedNode, LockCommand.EXTEND, request("a", "v"), this.votes::add);
				this.time.advance(ms(1));
			}
		})).singleElement().asString().contains("does not count toward the quorum");
		assertThat(this.recorder.events("nodeDown")).isEmpty();
	}

	/**
	 * Create a node that answers the given command with a stubbed response. The node
	 * executes all other commands normally.
	 */
	private FakeLockNode stubbedNode(LockCommand stubbedCommand, Supplier<Vote> response) {
		return new FakeLockNode("node", this.time) {

			@Override
			public void send(LockMessage message, VoteCallback callback) {
				if (message.command() == stubbedCommand) {
					callback.accept(response.get());
				}
				else {
					super.send(message, callback);
				}
			}

		};
	}

	@Test
	void exceptionFromNodeBecomesFailedVote() {
		ManagedNode throwing = manage(stubbedNode(LockCommand.ACQUIRE, () -> {
			throw new IllegalStateException("broken implementation");
		}), this.time);
		send(throwing, LockCommand.ACQUIRE, request("a", "v"), this.votes::add);
		assertThat(failure(0).error()).hasMessage("broken implementation");
	}

	@Test
	void nodeIsAvailableAgainAfterRecovery() {
		this.node.refuse(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(50));
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(1));
		send(LockCommand.ACQUIRE, "v2");
		this.time.advance(ms(1));
		assertThat(this.votes.get(1)).isInstanceOf(Vote.Granted.class);
		assertThat(this.recorder.events("nodeUp")).containsExactly("nodeUp node");
	}

	/**
	 * High CPU load during application startup can delay the first probe. That delay must
	 * not be mistaken for a node outage.
	 */
	@Test
	void slowInitialProbeDoesNotMarkNodeUnavailable() {
		this.node.freeze();
		this.managedNode.start(() -> {
		});
		this.time.advance(Duration.ofSeconds(1));
		this.node.thaw();
		this.time.advance(ms(1));
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		assertThat(this.votes).singleElement().isInstanceOf(Vote.Granted.class);
		assertThat(this.recorder.events()).isEmpty();
	}

	@Test
	void nodeUnreachableAtStartupIsUnavailableUntilProbeSucceeds() {
		this.node.refuse(true);
		this.managedNode.start(() -> {
		});
		this.time.advance(ms(50));
		send(LockCommand.ACQUIRE, "v1");
		assertThat(failure(0).reason()).isEqualTo(FailureReason.DOWN);
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.recorder.events("nodeUp")).hasSize(1);
	}

	@Test
	void probesRunSequentiallyWithBoundedBackoff() {
		this.node.refuse(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(Duration.ofSeconds(60));
		// The acquire request and each failed probe produce one error event. Probes are
		// sent at 0, 0.1, 0.3 and 0.7 seconds, and then every 500ms.
		assertThat(this.recorder.events("nodeError")).hasSizeBetween(120, 126);
		assertThat(this.time.scheduled()).isEqualTo(1);
	}

	@Test
	void flappingNodeIsRetriedWithBackoff() {
		this.node.loseReplies(true);
		ManagedNode flapping = manage(stubbedNode(LockCommand.ACQUIRE, () -> {
			return new Vote.Failed(FailureReason.UNREACHABLE, new IllegalStateException("reset"));
		}), this.time);
		for (int i = 0; i < 10_000; i++) {
			send(flapping, LockCommand.ACQUIRE, request("a", "v" + i), this.votes::add);
			this.time.advance(ms(1));
		}
		assertThat(this.recorder.events("nodeDown")).hasSizeBetween(20, 26);
		assertThat(this.time.scheduled()).isLessThanOrEqualTo(2);
	}

	@Test
	void resendsUnconfirmedReleaseOnceAfterRecovery() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.loseRequests(true);
		send(LockCommand.RELEASE, "v1");
		this.time.advance(ms(1));
		assertThat(this.node.valueOf("a")).isEqualTo("v1");
		this.node.loseRequests(false);
		this.node.log().clear();
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.node.log()).containsExactly("probe", "release [a]");
		assertThat(this.node.valueOf("a")).isNull();
		this.time.advance(Duration.ofMinutes(1));
		assertThat(this.node.log()).as("requests after the release was confirmed").hasSize(2);
	}

	/**
	 * Pausing a node closes its connection. A release must not be resent during the
	 * pause, because sending the release would reopen the connection.
	 */
	@Test
	void doesNotResendReleaseWhileNodeIsPaused() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.loseRequests(true);
		send(LockCommand.RELEASE, "v1");
		this.node.loseRequests(false);
		this.node.log().clear();
		this.node.latency(Duration.ZERO, ms(10));
		this.time.advance(ms(1));
		assertThat(this.node.log()).containsExactly("probe");
		this.managedNode.health.pause();
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.node.log()).containsExactly("probe");
		send(this.managedNode, LockCommand.ACQUIRE, request("b", "v2"), this.votes::add);
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.node.log()).contains("release [a]");
		assertThat(this.node.valueOf("a")).isNull();
	}

	@Test
	void releaseForUnavailableNodeIsSentAfterRecovery() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.refuse(true);
		send(LockCommand.EXTEND, "v1");
		this.time.advance(ms(1));
		send(LockCommand.RELEASE, "v1");
		assertThat(failure(2).reason()).isEqualTo(FailureReason.DOWN);
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.node.valueOf("a")).isNull();
	}

	@Test
	void discardsReleaseIfNodeNeverReceivedAcquisition() {
		this.node.refuse(true);
		this.managedNode.start(() -> {
		});
		this.time.advance(ms(1));
		send(LockCommand.ACQUIRE, "v1");
		send(LockCommand.RELEASE, "v1");
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(5));
		assertThat(this.node.log()).containsExactly("probe");
	}

	/**
	 * A stalled node may execute an acquire request long after the request was sent, so
	 * the key can exist even after the original TTL has elapsed.
	 */
	@Test
	void resendsReleaseOfUnconfirmedAcquisitionEvenAfterTtl() {
		this.node.loseReplies(true);
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.loseReplies(false).refuse(true);
		send(LockCommand.RELEASE, "v1");
		this.time.advance(Duration.ofSeconds(11));
		this.node.refuse(false).hold("a", "v1", Duration.ofSeconds(10)).log().clear();
		this.time.advance(Duration.ofSeconds(5));
		assertThat(this.node.log()).containsExactly("probe", "release [a]");
		assertThat(this.node.valueOf("a")).isNull();
	}

	/**
	 * If the response to an extension was lost, the node may still have extended the key.
	 * The client must therefore keep retrying the release until the extended TTL has
	 * elapsed.
	 */
	@Test
	void retriesReleaseForTtlOfUnconfirmedExtension() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.loseReplies(true);
		send(this.managedNode, LockCommand.EXTEND, request("a", "v1").withTtl(Duration.ofSeconds(60)), this.votes::add);
		this.time.advance(ms(1));
		this.node.refuse(true).loseReplies(false);
		send(LockCommand.RELEASE, "v1");
		this.time.advance(Duration.ofSeconds(20));
		assertThat(this.node.valueOf("a")).isEqualTo("v1");
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(3));
		assertThat(this.node.valueOf("a")).isNull();
	}

	@Test
	void retriesReleaseForTtlOfExtensionThatNodeInitiallyMissed() {
		LockRequest longer = request("a", "v1").withTtl(Duration.ofSeconds(60));
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.refuse(true);
		send(LockCommand.EXTEND, "v1");
		this.time.advance(ms(1));
		send(this.managedNode, LockCommand.EXTEND, longer, this.votes::add);
		assertThat(failure(2).reason()).isEqualTo(FailureReason.DOWN);
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(1));
		send(this.managedNode, LockCommand.EXTEND, longer, this.votes::add);
		this.time.advance(ms(1));
		assertThat(this.votes.get(3)).isInstanceOf(Vote.Granted.class);
		this.node.refuse(true);
		send(LockCommand.RELEASE, "v1");
		this.time.advance(Duration.ofSeconds(20));
		assertThat(this.node.valueOf("a")).isEqualTo("v1");
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(3));
		assertThat(this.node.valueOf("a")).isNull();
	}

	/**
	 * The node missed the acquire request, so it has no key until a repair request
	 * restores the key. The client must still keep retrying the release until the
	 * extended TTL has elapsed.
	 */
	@Test
	void retriesReleaseForTtlOfExtensionSentBeforeKeyWasRestored() {
		LockRequest longer = request("a", "v1").withTtl(Duration.ofSeconds(60));
		send(this.managedNode, LockCommand.EXTEND, longer, this.votes::add);
		send(LockCommand.REPAIR, "v1");
		send(this.managedNode, LockCommand.EXTEND, longer, this.votes::add);
		this.time.advance(ms(1));
		this.node.refuse(true);
		send(LockCommand.RELEASE, "v1");
		this.time.advance(Duration.ofSeconds(20));
		assertThat(this.node.valueOf("a")).isEqualTo("v1");
		this.node.refuse(false);
		this.time.advance(Duration.ofSeconds(3));
		assertThat(this.node.valueOf("a")).isNull();
	}

	@Test
	void stopsRetryingFailedReleaseAfterLongestTtl() {
		List<Duration> releases = new ArrayList<>();
		ManagedNode failing = manage(stubbedNode(LockCommand.RELEASE, () -> {
			releases.add(ManagedNodeTests.this.time.elapsed());
			return new Vote.Failed(FailureReason.ERROR_REPLY, new IllegalStateException("WRONGTYPE"));
		}), this.time);
		send(failing, LockCommand.ACQUIRE, request("a", "v1"), this.votes::add);
		for (int seconds : new int[] { 60, 20 }) {
			send(failing, LockCommand.EXTEND, request("a", "v1").withTtl(Duration.ofSeconds(seconds)), this.votes::add);
		}
		send(failing, LockCommand.RELEASE, request("a", "v1"), this.votes::add);
		this.time.advance(Duration.ofMinutes(5));
		assertThat(releases).as("release attempts while the key may exist").hasSizeGreaterThan(3);
		assertThat(releases.get(releases.size() - 1)).isBetween(Duration.ofSeconds(25), Duration.ofSeconds(60));
		assertThat(this.time.scheduled()).as("timers after the key has expired").isZero();
	}

	@Test
	void confirmedReleaseResetsRetryBackoff() {
		for (String value : List.of("v1", "v2")) {
			send(LockCommand.ACQUIRE, value);
			this.time.advance(ms(1));
			this.node.failWith(new IllegalStateException("BUSY Redis is busy running a script"));
			send(LockCommand.RELEASE, value);
			this.time.advance(Duration.ofSeconds(5));
			this.node.failWith(null);
			this.time.advance(Duration.ofSeconds(3));
			assertThat(this.node.valueOf("a")).isNull();
		}
		send(LockCommand.ACQUIRE, "v3");
		this.time.advance(ms(1));
		this.node.failWith(new IllegalStateException("BUSY Redis is busy running a script"));
		send(LockCommand.RELEASE, "v3");
		this.time.advance(ms(1));
		this.node.failWith(null);
		this.time.advance(ms(500));
		assertThat(this.node.valueOf("a")).isNull();
	}

	@Test
	void successfulExtensionsDoNotResetBackoffOfFailingRelease() {
		ManagedNode failing = manage(stubbedNode(LockCommand.RELEASE, () -> {
			return new Vote.Failed(FailureReason.ERROR_REPLY, new IllegalStateException("WRONGTYPE"));
		}), this.time);
		send(failing, LockCommand.ACQUIRE, request("a", "v1"), this.votes::add);
		this.time.advance(ms(1));
		send(failing, LockCommand.RELEASE, request("a", "v1"), this.votes::add);
		for (int i = 0; i < 2000; i++) {
			send(failing, LockCommand.EXTEND, request("a", "v1"), this.votes::add);
			this.time.advance(ms(5));
		}
		assertThat(this.recorder.events("nodeError")).hasSizeBetween(3, 12);
	}

	@Test
	void retriesReleaseAfterErrorResponse() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.failWith(new IllegalStateException("BUSY Redis is busy running a script"));
		send(LockCommand.RELEASE, "v1");
		this.time.advance(ms(450));
		this.node.failWith(null);
		this.time.advance(Duration.ofSeconds(3));
		assertThat(this.node.valueOf("a")).isNull();
	}

	@Test
	void lateConfirmationStopsReleaseRetries() {
		send(LockCommand.ACQUIRE, "v1");
		this.time.advance(ms(1));
		this.node.latency(ms(0), ms(250));
		send(LockCommand.RELEASE, "v1");
		this.time.advance(ms(400));
		this.node.latency(ms(0), ms(0));
		this.time.advance(Duration.ofSeconds(5));
		assertThat(this.node.log()).filteredOn((entry) -> entry.startsWith("release")).hasSizeLessThanOrEqualTo(2);
		assertThat(this.time.scheduled()).isZero();
	}

	@Test
	void closedNodeFailsRequestsImmediatelyWithoutSchedulingTimers() {
		this.managedNode.close();
		send(LockCommand.ACQUIRE, "v1");
		send(LockCommand.RELEASE, "v1");
		assertThat(this.votes).hasSize(2)
			.allSatisfy((vote) -> assertThat(((Vote.Failed) vote).reason()).isEqualTo(FailureReason.DOWN));
		assertThat(this.time.scheduled()).isZero();
	}

	@Test
	void startCompletesOnFirstResponse() {
		List<String> started = new ArrayList<>();
		this.node.latency(ms(300), ms(300));
		this.managedNode.start(() -> started.add("started"));
		this.time.advance(ms(599));
		assertThat(started).isEmpty();
		this.time.advance(ms(1));
		assertThat(started).hasSize(1);
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.script.VoteCall;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Pipeline}, with the production scripts on a simulated server. */
class PipelineTests {

	private static final Vote GRANTED = Vote.Granted.INSTANCE;

	private long now = 1_000_000;

	private final ScriptedRedis server = new ScriptedRedis(() -> this.now);

	private final Pipeline pipeline = new Pipeline();

	private final List<Pipeline.Outcome> outcomes = new ArrayList<>();

	private final List<Vote> votes = new ArrayList<>();

	private long token;

	@BeforeEach
	void connect() {
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
	}

	@Test
	void mergesRequestsIntoInvocationsOfLimitedSize() {
		IntStream.range(0, 40).forEach((i) -> add(LockCommand.ACQUIRE, "r" + i));
		List<Invocation> batch = nextBatch();
		assertThat(batch).map((invocation) -> invocation.calls.size()).containsExactly(32, 8);
		answer(batch);
		assertThat(this.votes).hasSize(40).containsOnly(GRANTED);
	}

	@Test
	void invalidFencingCounterFailsOnlyItsRequest() {
		this.server.set(ImmediateLockNode.fenceKey("b"), "text", 1000);
		List.of("a", "b", "c").forEach((resource) -> add(LockCommand.ACQUIRE, resource));
		answer(nextBatch());
		assertThat(this.votes.remove(1)).isInstanceOf(Vote.Failed.class);
		assertThat(this.votes).containsExactly(GRANTED, GRANTED);
		assertThat(this.server.get("b")).isNull();
	}

	@Test
	void laterBatchIsRepeatedAfterUncachedScript() {
		add(LockCommand.EXTEND, "other");
		answer(nextBatch());
		this.server.scriptFlush();
		add(LockCommand.ACQUIRE, "a");
		List<Invocation> acquisition = nextBatch();
		add(LockCommand.RELEASE, "a");
		List<Invocation> release = nextBatch();
		answer(acquisition);
		add(LockCommand.EXTEND, "a");
		assertThat(this.pipeline.canSend()).isFalse();
		Votes.ask(new ImmediateLockNode("another client", this.server), LockCommand.EXTEND, request("other"));
		answer(release);
		answer(nextBatch());
		assertThat(this.votes).containsExactly(Vote.Missing.INSTANCE, GRANTED, GRANTED, Vote.Missing.INSTANCE);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void releaseThatIsRepeatedAfterUncachedScriptKeepsOnlyItsSuccess(boolean held) {
		add(LockCommand.RELEASE, "other");
		add(LockCommand.ACQUIRE, held ? "a" : "b");
		answer(nextBatch());
		this.server.scriptFlush();
		add(LockCommand.EXTEND, "other");
		List<Invocation> uncached = nextBatch();
		add(LockCommand.RELEASE, "a");
		List<Invocation> release = nextBatch();
		answer(uncached);
		Votes.ask(new ImmediateLockNode("another client", this.server), LockCommand.EXTEND, request("other"));
		answer(release);
		answer(nextBatch());
		assertThat(this.votes).last().isEqualTo(held ? GRANTED : Vote.Missing.INSTANCE);
	}

	@Test
	void receiptGivesRepeatedReleaseTheResultOfFirstExecution() {
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
		add(LockCommand.ACQUIRE, "held");
		answer(nextBatch());
		add(LockCommand.RELEASE, "lost");
		add(LockCommand.RELEASE, "held");
		add(LockCommand.ACQUIRE, "taken");
		List<Invocation> batch = nextBatch();
		execute(batch);
		this.server.set("taken", "successor", 1000);
		this.now += 500;
		this.pipeline.replayAll();
		answer(nextBatch());
		assertThat(this.votes.remove(3)).as("repeated acquisition").isInstanceOf(Vote.Held.class);
		assertThat(this.votes).containsExactly(GRANTED, Vote.Missing.INSTANCE, GRANTED);
		assertThat(this.server.pttl(batch.get(0).receiptKey())).as("written again for WAIT").isEqualTo(5000);
	}

	@Test
	void receiptKeepsRepeatedExtensionOfReaderFromBeingDenied() {
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
		LockRequest reader = request("a").downgraded();
		for (LockCommand command : List.of(LockCommand.ACQUIRE, LockCommand.EXTEND, LockCommand.RELEASE)) {
			this.pipeline.add(new VoteCall(new LockKeys(""), new LockMessage(command, reader), this.votes::add));
			List<Invocation> batch = nextBatch();
			if (command == LockCommand.ACQUIRE) {
				answer(batch);
			}
			else {
				execute(batch);
			}
		}
		this.pipeline.replayAll();
		answer(nextBatch());
		assertThat(this.votes).containsExactly(GRANTED, GRANTED, GRANTED);
	}

	@Test
	void receiptRevealsLossIfFirstReleaseNeverArrived() {
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
		add(LockCommand.ACQUIRE, "a");
		answer(nextBatch());
		this.server.delete("a");
		add(LockCommand.RELEASE, "a");
		nextBatch();
		this.pipeline.replayAll();
		answer(nextBatch());
		assertThat(this.votes).containsExactly(GRANTED, Vote.Missing.INSTANCE);
	}

	@Test
	void repeatedReleaseKeepsTheReplyToItsFirstRun() {
		add(LockCommand.RELEASE, "other");
		add(LockCommand.ACQUIRE, "a");
		answer(nextBatch());
		add(LockCommand.RELEASE, "a");
		this.pipeline.keepRepliesToReleases(execute(nextBatch()));
		this.pipeline.replayAll();
		answer(nextBatch());
		assertThat(this.votes).last().isEqualTo(GRANTED);
	}

	@Test
	void persistedReceiptConfirmsReleaseAfterRestart() {
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
		add(LockCommand.ACQUIRE, "a");
		answer(nextBatch());
		add(LockCommand.RELEASE, "a");
		execute(nextBatch());
		this.pipeline.replayAll();
		answer(nextBatch());
		assertThat(this.votes).containsExactly(GRANTED, GRANTED);
	}

	@Test
	void firstReleaseOfEachConnectionWritesEvenIfItFindsNoKey() {
		for (int connection = 0; connection < 2; connection++) {
			connect();
			for (boolean first : List.of(true, false)) {
				add(LockCommand.RELEASE, "a");
				List<Invocation> batch = nextBatch();
				assertThat(batch.get(0).receiptKey() != null).isEqualTo(first);
				answer(batch);
			}
		}
	}

	@Test
	void replyToAnotherInvocationEndsTheConnection() {
		add(LockCommand.ACQUIRE, "a");
		List<Invocation> first = nextBatch();
		add(LockCommand.ACQUIRE, "b");
		List<Invocation> second = nextBatch();
		execute(first);
		assertThat(this.pipeline.accept(execute(second), null, this.outcomes)).hasMessageContaining("Unexpected reply");
		assertThat(this.outcomes).isEmpty();
	}

	@Test
	void releaseOvertakesOnlyRequestsForOtherKeys() {
		add(LockCommand.ACQUIRE, "held");
		answer(nextBatch());
		add(LockCommand.ACQUIRE, "a");
		add(LockCommand.RELEASE, "a");
		add(LockCommand.RELEASE, "held");
		List<Invocation> batch = this.pipeline.nextBatch(null, true, this.outcomes);
		assertThat(batch).map((invocation) -> invocation.calls.size()).containsExactly(1, 2);
		assertThat(batch).map(Invocation::requiresReplicas).containsExactly(false, true);
		answer(batch);
		assertThat(this.votes).hasSize(4).containsOnly(GRANTED);
		assertThat(this.server.get("a")).isNull();
	}

	@Test
	void repeatedCallsKeepTheirOrderOnRejectedServer() {
		List<ScriptCall> calls = new ArrayList<>();
		for (String resource : List.of("a", "b")) {
			add(LockCommand.RELEASE_LATER, resource);
			add(LockCommand.RELEASE, resource);
			calls.addAll(nextBatch().get(0).calls);
		}
		this.pipeline.replayAll();
		Vote.Failed rejection = new Vote.Failed(FailureReason.QUARANTINED, new IllegalStateException());
		assertThat(this.pipeline.nextBatch(Rejection.of(rejection), false, this.outcomes).get(0).calls)
			.isEqualTo(calls);
	}

	@Test
	void expiredRequestIsNotSent() {
		this.pipeline
			.add(new VoteCall(new LockKeys(""), new LockMessage(LockCommand.ACQUIRE, request("a")), new VoteCallback() {

				@Override
				public void accept(Vote vote) {
					PipelineTests.this.votes.add(vote);
				}

				@Override
				public boolean isExpired() {
					return true;
				}

			}));
		assertThat(nextBatch()).isEmpty();
		this.outcomes.forEach(Pipeline.Outcome::deliver);
		assertThat(this.votes).singleElement().extracting("reason").isEqualTo(FailureReason.DOWN);
	}

	@Test
	void failedWaitReplacesVotesButNotErrors() {
		add(LockCommand.ACQUIRE, "granted");
		List<Object> replies = new ArrayList<>(execute(nextBatch()));
		add(LockCommand.ACQUIRE, "moved");
		nextBatch();
		Exception moved = new IllegalStateException("MOVED 1 127.0.0.1:7000");
		replies.add(moved);
		Vote.Failed unreplicated = new Vote.Failed(FailureReason.UNREPLICATED, new IllegalStateException());
		this.pipeline.accept(replies, Rejection.of(unreplicated), this.outcomes);
		assertThat(this.outcomes).map(Pipeline.Outcome::reply).containsExactly(unreplicated, moved);
	}

	@Test
	void limitsQueuedCallsAndCallsInFlight() {
		ScriptCall call = new VoteCall(new LockKeys(""), new LockMessage(LockCommand.EXTEND, request("a")),
				this.votes::add);
		IntStream.range(0, Pipeline.MAX_QUEUED).forEach((i) -> this.pipeline.add(call));
		assertThat(this.pipeline.add(call)).isFalse();
		while (this.pipeline.canSend()) {
			nextBatch();
		}
		assertThat(this.pipeline.queueLength()).isEqualTo(Pipeline.MAX_QUEUED - Pipeline.MAX_IN_FLIGHT);
		this.pipeline.failAll(Vote.Failed.EXPIRED, this.outcomes);
		assertThat(this.pipeline.queueLength()).isZero();
		this.pipeline.add(call);
		assertThat(this.pipeline.canSend()).as("failed calls no longer count").isTrue();
	}

	/** A distant server needs enough resources in flight to stay busy. */
	@ParameterizedTest
	@CsvSource({ "1000, 0, 3, 21", "16, 65000, 3, 21", "200, 0, 13, 104" })
	void limitsBatchAndCallsInFlightByTheirWork(int resources, int length, int perBatch, int inFlight) {
		IntStream.range(0, 200).forEach((i) -> add(LockCommand.RELEASE, names(i + ":", resources, length)));
		while (this.pipeline.canSend()) {
			assertThat(nextBatch()).hasSize(perBatch);
		}
		assertThat(this.pipeline.queueLength()).isEqualTo(200 - inFlight);
		this.pipeline.failAll(Vote.Failed.EXPIRED, this.outcomes);
		assertThat(this.outcomes).hasSize(200);
		assertThat(this.pipeline.canSend()).isFalse();
	}

	@Test
	void smallCallOvertakesOnlyLargeCallsForOtherResources() {
		List<String> first = names("a", 300, 0);
		List<String> second = names("b", 300, 0);
		add(LockCommand.RELEASE, first);
		add(LockCommand.RELEASE, second);
		add(LockCommand.ACQUIRE, List.of("b7", "c"));
		add(LockCommand.RELEASE, "c");
		add(LockCommand.RELEASE, "bystander");
		assertThat(sendAll()).containsExactly(List.of("bystander"), first, second, List.of("b7", "c"), List.of("c"));
		add(LockCommand.RELEASE, first);
		add(LockCommand.RELEASE, "b7");
		assertThat(sendAll()).as("once the earlier calls have left").containsExactly(List.of("b7"), first);
	}

	@Test
	void extensionWaitsOnlyForCallsWithItsLockValue() {
		List<String> rival = names("a", 300, 0);
		add(LockCommand.ACQUIRE, rival);
		add(LockCommand.ACQUIRE, "a1");
		add(LockCommand.EXTEND, "a1");
		add(LockCommand.EXTEND, "a2");
		assertThat(sendAll()).containsExactly(List.of("a2"), rival, List.of("a1"), List.of("a1"));
	}

	@Test
	void inspectionStaysBehindLargeRelease() {
		add(LockCommand.RELEASE, names("a", 40, 0));
		this.pipeline.add(new QueryCall(LockScript.PING, List.of()));
		this.pipeline.add(new QueryCall(LockScript.INSPECT, List.of("a1")));
		assertThat(nextBatch()).map((invocation) -> invocation.script)
			.containsExactly(LockScript.PING, LockScript.LOCK, LockScript.INSPECT);
	}

	/** A request times out unless the oldest one makes progress. */
	@Test
	void largeCallsShareEachBatchWithLaterSmallCalls() {
		IntStream.range(0, 9).forEach((i) -> add(LockCommand.RELEASE, names(i + ":", 1000, 0)));
		IntStream.range(0, 4 * Pipeline.MAX_BATCH).forEach((i) -> add(LockCommand.EXTEND, "small"));
		for (int large : new int[] { 3, 3, 3, 0 }) {
			List<Invocation> batch = nextBatch();
			assertThat(batch.stream().flatMap((invocation) -> invocation.calls.stream()))
				.hasSize(Pipeline.MAX_BATCH + large)
				.filteredOn((call) -> call.resources().size() > 1)
				.hasSize(large);
			answer(batch);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void repeatedLargeCallsStayAheadOfWaitingOnes(boolean rejected) {
		IntStream.range(0, 9).forEach((i) -> add(LockCommand.RELEASE, names("a", 1000, 0)));
		List<ScriptCall> first = new ArrayList<>();
		List.of(nextBatch(), nextBatch()).forEach((batch) -> batch.forEach((each) -> first.addAll(each.calls)));
		this.pipeline.replayAll();
		Rejection rejection = rejected
				? Rejection.of(new Vote.Failed(FailureReason.QUARANTINED, new IllegalStateException())) : null;
		List<ScriptCall> sent = new ArrayList<>();
		while (this.pipeline.canSend()) {
			this.pipeline.nextBatch(rejection, false, this.outcomes).forEach((each) -> sent.addAll(each.calls));
		}
		assertThat(sent).hasSize(9).doesNotHaveDuplicates().startsWith(first.toArray(ScriptCall[]::new));
	}

	private List<List<String>> sendAll() {
		List<List<String>> sent = new ArrayList<>();
		while (this.pipeline.canSend()) {
			List<Invocation> batch = nextBatch();
			batch.forEach((invocation) -> invocation.calls.forEach((call) -> sent.add(call.resources())));
			answer(batch);
		}
		return sent;
	}

	private static List<String> names(String prefix, int count, int padding) {
		return IntStream.range(0, count).mapToObj((i) -> prefix + "x".repeat(padding) + i).toList();
	}

	private void add(LockCommand command, List<String> resources) {
		LockRequest request = new LockRequest(resources, "value", Duration.ofSeconds(1), ++this.token);
		this.pipeline.add(new VoteCall(new LockKeys(""), new LockMessage(command, request), this.votes::add));
	}

	private LockRequest request(String resource) {
		return new LockRequest(List.of(resource), "value of " + resource, Duration.ofSeconds(1), ++this.token);
	}

	private void add(LockCommand command, String resource) {
		this.pipeline.add(new VoteCall(new LockKeys(""), new LockMessage(command, request(resource)), this.votes::add));
	}

	private List<Invocation> nextBatch() {
		return this.pipeline.nextBatch(null, false, this.outcomes);
	}

	private List<Object> execute(List<Invocation> batch) {
		return batch.stream().map((invocation) -> ImmediateLockNode.execute(invocation, this.server)).toList();
	}

	private void answer(List<Invocation> batch) {
		assertThat(this.pipeline.accept(execute(batch), null, this.outcomes)).isNull();
		this.outcomes.forEach(Pipeline.Outcome::deliver);
		this.outcomes.clear();
	}

}

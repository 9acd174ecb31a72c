/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.NodeConflictPolicy;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.internal.redis.ImmediateLockNode;
import io.github.redlock.internal.redis.ScriptedRedis;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link Membership} that run the production Lua scripts in virtual time. */
class MembershipTests {

	private final VirtualTime time = new VirtualTime();

	private final Random random = new Random(1);

	private final Recorder recorder = new Recorder();

	private final List<ScriptedRedis> servers = Stream
		.generate(() -> new ScriptedRedis(() -> this.time.elapsed().toMillis()))
		.limit(5)
		.toList();

	private final Set<String> hungAddresses = new HashSet<>();

	private final Queue<Error> errors = new ArrayDeque<>();

	private CompletableFuture<?> connections = CompletableFuture.completedFuture(null);

	@Test
	void newClientContactsNoNodeBeforeItIsNeeded() {
		DefaultRedlock redlock = builder("a1 a2 a3").create().redlock();
		advanceSeconds(60);
		assertThat(this.servers.get(1).pttl("fence:{0}:nodes:redlock:instances")).isNotPositive();
		assertThat(LogCapture.during(redlock::awaitStartup)).isEmpty();
		assertThat(this.servers.get(1).pttl("fence:{0}:nodes:redlock:instances")).isPositive();
	}

	@Test
	void firstLocksWaitForCheckAndKeepTheirOrderAndWaitTime() {
		this.connections = new CompletableFuture<>();
		DefaultRedlock cold = builder("a1 a2 a3").create().redlock();
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
		List<CompletableFuture<LockHandle>> calls = List.of(cold.acquireAsync("a", options),
				cold.acquireAsync("a", options));
		advanceSeconds(10);
		assertThat(calls).noneMatch(CompletableFuture::isDone);
		this.connections.complete(null);
		advanceSeconds(1);
		assertThat(calls).map(CompletableFuture::isDone).containsExactly(true, false);
		calls.forEach((call) -> call.thenAccept(LockHandle::releaseAsync));
		advanceSeconds(1);
		assertThat(calls).allSatisfy((call) -> assertThat(call).isCompleted());
	}

	@Test
	void conflictFailsFirstLockAndThenStartup() {
		start("a1 a2 a3");
		DefaultRedlock wrong = builder("a1 a2 a4").create().redlock();
		for (int call = 0; call < 2; call++) {
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> wrong.tryAcquire("free"))
				.withCauseInstanceOf(RedlockConfigurationException.class)
				.matches((ex) -> ex.getReason() == LockNotAcquiredException.Reason.ERROR && ex.getAttempts().isEmpty());
		}
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(wrong::awaitStartup)
			.withMessageContaining("is incompatible");
		assertThatIllegalStateException().isThrownBy(() -> wrong.acquire("free")).withMessageContaining("closed");
	}

	@Test
	void forcedReleaseWaitsForCheck() {
		start("a1 a2 a3");
		DefaultRedlock wrong = builder("a1 a2 a4").create().redlock();
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(() -> wrong.forceRelease("a"));
	}

	@Test
	void cancellationAndClosingEndWaitForCheck() {
		this.connections = new CompletableFuture<>();
		DefaultRedlock cold = builder("a1 a2 a3").create().redlock();
		cold.acquireAsync("a").cancel(true);
		CompletableFuture<LockHandle> waiting = cold.acquireAsync("b");
		assertThat(cold.active().countWaiting()).isOne();
		cold.close();
		advanceSeconds(0);
		assertThat(waiting).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("closed");
	}

	@Test
	void heartbeatsContinueAfterErrorInEvaluation() {
		builder("a1").assemble();
		this.errors.add(new InternalError());
		assertThatExceptionOfType(InternalError.class).isThrownBy(() -> advanceSeconds(0));
		advanceSeconds(60);
		assertThat(this.servers.get(1).pttl("fence:{0}:nodes:redlock:instances")).isPositive();
	}

	@Test
	void pausedClientSendsHeartbeatsWhileItHoldsLockAndAfterNextUse() {
		DefaultRedlock redlock = start("a1");
		LongSupplier recordTtl = () -> this.servers.get(1).pttl("fence:{0}:nodes:redlock:instances");
		LockHandle lock = redlock.acquire("a", Duration.ofSeconds(60));
		redlock.pause();
		advanceSeconds(55);
		assertThat(recordTtl.getAsLong()).isGreaterThan(15_000);
		lock.release();
		advanceSeconds(60);
		assertThat(recordTtl.getAsLong()).isNotPositive();
		redlock.acquire("a").release();
		advanceSeconds(60);
		assertThat(recordTtl.getAsLong()).isPositive();
	}

	@Test
	void startupWaitsForConnectionsThatOpenSlowly() {
		this.connections = new CompletableFuture<>();
		DefaultRedlock cold = start("a1 a2 a3");
		advanceSeconds(14);
		assertThat(LockFixtures.startupOf(cold).isPending()).isTrue();
		this.connections.complete(null);
		assertThat(LogCapture.during(() -> advanceSeconds(0))).isEmpty();
		assertStarted(cold);
	}

	@Test
	void startupEndsWithOneWarningIfConnectionsNeverOpen() {
		this.connections = new CompletableFuture<>();
		DefaultRedlock cold = start("a1 a2 a3");
		assertThat(LogCapture.during(() -> advanceSeconds(15))).singleElement()
			.asString()
			.contains("could not verify", "ApplicationRunner");
		assertStarted(cold);
	}

	@ParameterizedTest
	@CsvSource({ "x1 x2 x3,1", "a1 x2 x3,1", "a1 a2 x3,0", "a1 a2 a3,0" })
	void startupWarnsThatListIsUnverifiedUnlessQuorumResponds(String addresses, int warnings) {
		assertThat(LogCapture.during(() -> assertStarted(start(addresses)))).hasSize(warnings)
			.allMatch((line) -> line.contains("could not verify") && !line.contains("ApplicationRunner"));
	}

	@Test
	void changeFromOneNodeToThreeFailsStartup() {
		start("a1");
		assertFailsToStart(start("a1 a2 a3"));
	}

	@Test
	void repeatedRestartsDoNotAffectStartupCheck() {
		start("a1 a2 a3");
		start("b1 b2 b3");
		for (int i = 0; i < 40; i++) {
			this.servers.get(3).wipe();
			try (DefaultRedlock same = start("a1 a2 a3")) {
				assertStarted(same);
			}
			advanceSeconds(2);
		}
		advanceSeconds(10);
		assertFailsToStart(start("a1 a2 a4"));
	}

	@Test
	void misconfiguredInstancesStartingTogetherBothFailAndLeaveNoRecord() {
		DefaultRedlock running = start("a1 a2 a3");
		assertFailsToStart(start("a1 a2 a4"), start("a1 a2 a4"));
		assertThat(this.servers.get(4).pttl("fence:{0}:nodes:redlock:instances")).isNotPositive();
		advanceSeconds(20);
		assertThat(running.statusOfNodes().membership().changeBlockedBy()).isEmpty();
	}

	@Test
	void reportsConflictOnceWrongNodeIsReachableButAllowsCorrectInstancesToStart() {
		start("a1 a2 a3");
		this.hungAddresses.add("a4");
		DefaultRedlock wrong = start("a1 a2 a4");
		advanceSeconds(1);
		assertStarted(wrong);
		advanceSeconds(60);
		assertThat(this.recorder.events("nodesConflict")).isEmpty();
		this.hungAddresses.clear();
		advanceSeconds(30);
		assertThat(this.recorder.events("nodesConflict")).hasSize(2);
		assertStarted(start("a1 a2 a3"));
	}

	@ParameterizedTest
	@CsvSource({ "a1 a2 a3,a1 a2 a4", "a1,a1 a2 a3", "a1 a2 a3,a0 a1 a2 a3 a4" })
	void eachInstanceReportsConflictPromptlyAndOnce(String first, String second) {
		DefaultRedlock one = start(first);
		DefaultRedlock other = builder(second).onConflictingNodes(NodeConflictPolicy.WARN).assemble();
		advanceSeconds(20);
		assertThat(this.recorder.events("nodesConflict")).hasSize(2);
		advanceSeconds(60);
		assertThat(this.recorder.events("nodesConflict")).hasSize(2);
		assertThat(other.statusOfNodes().membership().conflict()).isPresent();
		one.close();
		advanceSeconds(5);
		assertThat(other.statusOfNodes().membership().conflict()).isEmpty();
	}

	@Test
	void stoppedInstanceDoesNotDelayStartup() {
		try (DefaultRedlock old = start("a1 a2 a3")) {
			old.acquire("held");
		}
		assertStarted(start("a1 a2 a4"));
	}

	@Test
	void recordOfCrashedInstanceDoesNotFailStartup() {
		start("b1 b2 b3");
		this.hungAddresses.addAll(Set.of("b1", "b2", "b3"));
		DefaultRedlock next = start("a1 a2 a4");
		advanceSeconds(14);
		assertStarted(next);
	}

	@ParameterizedTest
	@CsvSource({ "held,true", "extended,true", "left,true", "released,false" })
	void crashedInstanceBlocksNodeListChangeOnlyWhileItsKeysRemain(String lock, boolean blocks) {
		DefaultRedlock old = start("b1 b2 b3");
		Duration tenMinutes = Duration.ofMinutes(10);
		switch (lock) {
			case "held" -> old.acquire("job", tenMinutes);
			case "extended" -> old.acquire("job").extend(tenMinutes);
			case "left" -> {
				old.acquire("job").releaseAfter(tenMinutes);
				old.acquire("shorter").releaseAfter(Duration.ofSeconds(1));
				advanceSeconds(5);
			}
			default -> {
				old.acquire("job", tenMinutes).release();
				advanceSeconds(5);
			}
		}
		this.hungAddresses.addAll(Set.of("b1", "b2", "b3"));
		DefaultRedlock next = start("a1 a2 a3 a4");
		advanceSeconds(590);
		assertThat(next.statusOfNodes().membership().changeBlockedBy().isPresent()).isEqualTo(blocks);
		advanceSeconds(60);
		assertThat(next.statusOfNodes().membership().changeBlockedBy()).isEmpty();
	}

	@Test
	void nodeListChangeIsBlockedUntilQuorumConfirmsTwoConsecutiveHeartbeats() {
		DefaultRedlock redlock = start("a1 a2 a3");
		this.hungAddresses.addAll(Set.of("a1", "a2"));
		advanceSeconds(6);
		this.hungAddresses.clear();
		advanceSeconds(5);
		assertThat(redlock.statusOfNodes().membership().changeBlockedBy()).isPresent();
		advanceSeconds(5);
		assertThat(redlock.statusOfNodes().membership().changeBlockedBy()).isEmpty();
	}

	/**
	 * Start an instance with the given space-separated node addresses. The digit in an
	 * address selects the server, so {@code a1} and {@code b1} refer to the same server.
	 * An address that begins with {@code x} refuses heartbeats.
	 */
	private DefaultRedlock start(String addresses) {
		DefaultRedlock redlock = builder(addresses).assemble();
		advanceSeconds(0);
		return redlock;
	}

	private DefaultRedlockBuilder builder(String addresses) {
		return TestClients.builder()
			.nodes(Stream.of(addresses.split(" ")).map(Node::new).toList())
			.time(this.time)
			.random(this.random)
			.listener(this.recorder)
			.onConflictingNodes(NodeConflictPolicy.FAIL);
	}

	private void advanceSeconds(int seconds) {
		this.time.advance(Duration.ofSeconds(seconds));
	}

	private static void assertStarted(DefaultRedlock redlock) {
		assertThat(LockFixtures.startupOf(redlock).isPending()).isFalse();
		assertThat(LockFixtures.startupOf(redlock).failure()).isEmpty();
	}

	private void assertFailsToStart(DefaultRedlock... instances) {
		advanceSeconds(12);
		assertThat(instances)
			.allSatisfy((instance) -> assertThat(LockFixtures.startupOf(instance).failure()).isPresent());
		assertThat(this.recorder.events("nodesConflict")).isEmpty();
	}

	private final class Node extends ImmediateLockNode implements MembershipStore {

		private Node(String address) {
			super(address, MembershipTests.this.servers.get(address.charAt(1) - '0'));
		}

		@Override
		public String address() {
			return name();
		}

		@Override
		public int fences() {
			return 1;
		}

		@Override
		public CompletionStage<List<String>> exchange(String group, String instance, String record, Duration lifetime,
				String marker) {
			Error error = MembershipTests.this.errors.poll();
			if (error != null) {
				throw error;
			}
			if (name().startsWith("x")) {
				return CompletableFuture.failedFuture(new IllegalStateException("refused"));
			}
			return MembershipTests.this.hungAddresses.contains(name()) ? new CompletableFuture<>()
					: MembershipTests.this.connections
						.thenCompose((open) -> super.exchange(group, instance, record, lifetime, marker));
		}

	}

}

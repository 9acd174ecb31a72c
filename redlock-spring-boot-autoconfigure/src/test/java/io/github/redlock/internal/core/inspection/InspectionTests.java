/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.inspection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.Inspectable.Page;
import io.github.redlock.internal.core.node.Inspectable.State;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests for {@link Inspection} with in-memory nodes. */
class InspectionTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final InMemoryNodes memory = new InMemoryNodes(System::nanoTime);

	private final List<LockNode> nodes = this.memory.newNodes();

	private final DefaultRedlock first = client("first:1");

	private final DefaultRedlock second = client("second:2");

	private DefaultRedlock client(String owner) {
		return this.opened.add(TestClients.builder().nodes(this.nodes).owner(owner).assemble());
	}

	@Test
	void reportsExclusiveLockAndWaiterOfOtherInstances() {
		LockHandle lock = this.first.acquire("a");
		CompletableFuture<LockHandle> waiter = this.second.acquireAsync("a",
				LockOptions.builder().waitTime(TTL).build());
		await().until(() -> this.second.inspect("a").orElseThrow().waiters() == 1);
		LockInfo info = this.second.inspect("a").orElseThrow();
		assertThat(info)
			.isEqualTo(new LockInfo("a", LockMode.EXCLUSIVE, 0, 1, List.of("first:1"), info.remainingTtl(), 1));
		assertThat(info.remainingTtl().orElseThrow()).isBetween(Duration.ofSeconds(15), TTL);
		lock.close();
		waiter.join().close();
		assertThat(this.first.inspect("a")).isEmpty();
	}

	@Test
	void reportsReadersAndPermits() {
		for (Redlock redlock : List.of(this.second, this.first)) {
			redlock.acquire("read", LockOptions.builder().mode(LockMode.READ).build());
			redlock.acquire("semaphore", LockOptions.builder().permits(5).build());
		}
		List<LockInfo> locks = this.first.findLocks("", 10);
		assertThat(locks).extracting(LockInfo::mode).containsExactly(LockMode.READ, LockMode.EXCLUSIVE);
		assertThat(locks).extracting(LockInfo::permitsInUse).containsExactly(0, 2);
		assertThat(locks).extracting(LockInfo::owners).containsOnly(List.of("first:1", "second:2"));
		assertThat(this.first.getSemaphore("read", 5).availablePermits()).isZero();
		assertThat(this.first.getSemaphore("semaphore", 1).availablePermits()).isZero();
		this.first.acquire("read", LockOptions.builder().mode(LockMode.READ).ttl(Duration.ofHours(1)).build());
		assertThat(this.first.inspect("read").orElseThrow().remainingTtl().orElseThrow()).isGreaterThan(TTL);
	}

	@Test
	void ignoresKeysPresentOnlyOnMinorityOfNodes() {
		for (int node = 0; node < 2; node++) {
			Votes
				.ask(this.nodes.get(node), LockCommand.ACQUIRE,
						new LockRequest(List.of("a"), "value" + node, TTL, LockRequest.NO_TOKEN))
				.join();
		}
		assertThat(this.first.inspect("a")).isEmpty();
		assertThat(this.first.findLocks("", 10)).isEmpty();
	}

	@Test
	void findLocksReturnsAtMostRequestedNumberOfLocks() {
		IntStream.range(0, 120).forEach((i) -> this.first.acquire("order:" + i));
		this.first.acquire("other");
		assertThat(this.second.findLocks("order:", 7)).hasSize(7);
		assertThat(this.second.findLocks("order:", 121)).hasSize(120).extracting(LockInfo::resource).isSorted();
	}

	@Test
	void inspectAndFindLocksFailDuringOutage() {
		this.memory.fail();
		assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> this.first.inspect("a"))
			.withMessageContaining("0 of 3 nodes responded");
		assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> this.first.findLocks("", 1));
	}

	@Test
	void failsInsteadOfReturningIncompleteResultWhenScanDoesNotEnd() {
		Inspectable endless = mock();
		given(endless.inspect(any())).willReturn(CompletableFuture.completedFuture(new State(List.of(), 0)));
		given(endless.scan(""))
			.willAnswer((call) -> CompletableFuture.completedFuture(new Page(List.of(), () -> endless.scan(""))));
		VirtualTime time = new VirtualTime();
		LockNode node = new FakeLockNode("node", time) {

			@Override
			public Inspectable inspector() {
				return endless;
			}

		};
		Redlock redlock = TestClients.builder().nodes(List.of(node)).time(time).assemble();
		assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> redlock.findLocks("", 1))
			.withMessageContaining("did not finish");
	}

	@Test
	void searchContinuesAfterOneNodeHasFailedAndAnotherHasFinished() {
		this.memory.hold("a", TTL);
		Inspectable source = this.nodes.get(0).inspector();
		List<CompletableFuture<Page>> firstPages = List.of(CompletableFuture.failedFuture(new TimeoutException()),
				CompletableFuture.completedFuture(new Page(List.of(), null)),
				CompletableFuture.completedFuture(new Page(List.of(), () -> source.scan(""))));
		VirtualTime time = new VirtualTime();
		List<LockNode> uneven = new ArrayList<>();
		for (CompletableFuture<Page> page : firstPages) {
			Inspectable inspector = mock();
			given(inspector.scan("")).willReturn(page);
			given(inspector.inspect("a")).willReturn(source.inspect("a"));
			uneven.add(new FakeLockNode("node" + uneven.size(), time) {
				@Override
				public Inspectable inspector() {
					return inspector;
				}
			});
		}
		assertThat(TestClients.builder().nodes(uneven).time(time).assemble().findLocks("", 10)).hasSize(1);
	}

	@Test
	void rejectsInvalidArgumentsAndClosedInstance() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.first.inspect("fence:{1}"));
		assertThatIllegalArgumentException().isThrownBy(() -> this.first.findLocks("", 0))
			.withMessageContaining("limit");
		assertThatIllegalArgumentException().isThrownBy(() -> this.first.findLocks("", 10_001));
		this.first.close();
		assertThatIllegalStateException().isThrownBy(() -> this.first.inspect("a"));
	}

	@Test
	void forcedReleaseFreesLockOfOtherInstance() {
		LockHandle lock = this.first.acquire("a");
		this.memory.fail();
		assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> this.second.forceRelease("a"))
			.withMessageContaining("may still be locked");
		this.memory.recover();
		assertThat(this.second.forceRelease("a")).isTrue();
		assertThat(this.second.forceRelease("a")).isFalse();
		assertThat(this.second.tryAcquire("a")).isPresent();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
	}

	@Test
	void forcedReleaseNeedsOnlyQuorumButNoLess() {
		InMemoryNodes failing = new InMemoryNodes(System::nanoTime);
		List<LockNode> down = failing.newNodes();
		failing.fail();
		Redlock majority = this.opened
			.add(TestClients.builder().nodes(List.of(down.get(0), this.nodes.get(1), this.nodes.get(2))).assemble());
		Redlock minority = this.opened
			.add(TestClients.builder().nodes(List.of(down.get(0), down.get(1), this.nodes.get(2))).assemble());
		this.memory.hold("a", TTL);
		assertThat(majority.forceRelease("a")).isTrue();
		assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> minority.forceRelease("a"))
			.withMessageContaining("1 of 3 nodes responded");
	}

	@Test
	void contentionExceptionNamesOwnerIfKnown() {
		this.first.acquire("a");
		this.memory.hold("foreign", TTL);
		LockOptions once = LockOptions.builder().waitTime(Duration.ZERO).build();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.second.acquire("a", once))
			.withMessageContaining("held by first:1")
			.satisfies((ex) -> assertThat(ex.getOwner()).hasValue("first:1"));
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.second.acquire("foreign", once))
			.satisfies((ex) -> assertThat(ex.getOwner()).isEmpty());
	}

}

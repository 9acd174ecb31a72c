/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.HolderState;
import io.github.redlock.RedlockStatus.WaitTarget;
import io.github.redlock.actuate.RedlockEndpoint.KeyDescription;
import io.github.redlock.actuate.RedlockEndpoint.KeyState;
import io.github.redlock.actuate.RedlockEndpoint.LockDescription;
import io.github.redlock.actuate.RedlockEndpoint.LocksDescription;
import io.github.redlock.actuate.RedlockEndpoint.SetDescription;
import io.github.redlock.actuate.RedlockEndpoint.WaiterDescription;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.node.Inspectable.Holder;
import io.github.redlock.internal.core.node.Inspectable.Kind;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.TestClients;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aop.framework.ProxyFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RedlockEndpoint}. */
class RedlockEndpointTests {

	@Test
	void forcesReleaseThroughProxy() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			Redlock proxy = (Redlock) new ProxyFactory(locks.getRedlock()).getProxy();
			locks.getRedlock().acquire("a");
			assertThat(new RedlockEndpoint.Unrestricted(() -> Map.of("redlock", proxy)).free("redlock", "a"))
				.isNotEmpty();
			assertThat(locks.isHeld("a")).isFalse();
		}
	}

	@Test
	void readsAndReleasesOnlyInSelectedNodeSet() {
		try (InMemoryLocks first = InMemoryLocks.create(); InMemoryLocks second = InMemoryLocks.create()) {
			var endpoint = new RedlockEndpoint.Unrestricted(
					() -> new TreeMap<>(Map.of("first", first.getRedlock(), "second", second.getRedlock())));
			first.getRedlock().acquire("order:1");
			List.of("order:1", "order:2", "stock:1").forEach(second.getRedlock()::acquire);
			endpoint.free("second", "order:1");
			assertThat(first.isHeld("order:1")).isTrue();
			assertThat(endpoint.locks("second", "locks", "order:").locks()).extracting("resource")
				.containsExactly("order:2");
			assertThat(endpoint.free("unknown", "order:1")).isNull();
		}
	}

	@Test
	void describesEachNodeEvenWithoutQuorum() {
		List<InMemoryNodes> servers = Stream.generate(() -> new InMemoryNodes(System::nanoTime)).limit(3).toList();
		List<LockNode> nodes = IntStream.range(0, 3).mapToObj((i) -> servers.get(i).newNodes().get(i)).toList();
		try (Redlock redlock = TestClients.builder().nodes(nodes).assemble()) {
			RedlockEndpoint endpoint = new RedlockEndpoint(() -> Map.of("redlock", redlock));
			servers.get(0).hold("a", Duration.ofHours(1));
			servers.get(2).fail();
			assertThat(endpoint.resource("redlock", "a").nodes()).extracting("state")
				.containsExactly(KeyState.HELD, KeyState.FREE, KeyState.UNKNOWN);
			servers.get(1).fail();
			LocksDescription outage = endpoint.resource("redlock", "a");
			assertThat(outage.locks()).isNull();
			assertThat(outage.error()).contains("nodes responded");
			assertThat(outage.nodes()).extracting("state")
				.containsExactly(KeyState.HELD, KeyState.UNKNOWN, KeyState.UNKNOWN);
		}
	}

	@Test
	void keyOfSeveralReadersLastsAsLongAsTheLastOne() {
		List<Holder> readers = List.of(new Holder("1", Kind.READ, 10, "shop"), new Holder("2", Kind.READ, 20, "batch"));
		assertThat(KeyDescription.of("node", readers))
			.isEqualTo(new KeyDescription("node", KeyState.HELD, "shop, batch", 20L, null));
	}

	@Test
	void describesHoldersAndWaiters() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client();
		LockHandle lock = redlock.acquire("a", LockOptions.builder().label("pay").build());
		cluster.time().advance(Duration.ofSeconds(1));
		redlock.acquireAsync("a", LockOptions.builder().label("refund").waitTime(Duration.ofHours(1)).build());
		cluster.time().advance(Duration.ofSeconds(2));
		SetDescription set = new RedlockEndpoint(() -> Map.of("redlock", redlock)).sets().get("redlock");
		String thread = Thread.currentThread().getName();
		assertThat(set.quorum()).isEqualTo(2);
		assertThat(set.availableNodes()).isEqualTo(3);
		assertThat(set.held()).containsExactly(new LockDescription(List.of("a"), "pay", 3000,
				lock.remainingValidity().toMillis(), 0, lock.fencingToken(), thread, HolderState.HELD));
		assertThat(set.waiting())
			.containsExactly(new WaiterDescription(List.of("a"), "refund", 2000, thread, WaitTarget.LOCK));
	}

	@Test
	void localViewNamesRequestsThatFindLockOfAnotherInstance() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.hold("order:1", Duration.ofHours(1));
			RedlockEndpoint endpoint = new RedlockEndpoint(() -> Map.of("billing", locks.getRedlock()));
			SetDescription set = endpoint.sets().get("billing");
			assertThat(set.held()).isEmpty();
			assertThat(set.hint()).contains("only this instance", "/billing?resource={name}", "/billing/locks");
			assertThat(endpoint.locks("billing", "locks", null).locks()).extracting("resource")
				.containsExactly("order:1");
		}
	}

	@ParameterizedTest
	@CsvSource({ "1000, false", "1001, true" })
	void listsAtMostOneThousandLocks(int count, boolean truncated) {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			IntStream.range(0, count).forEach((i) -> locks.hold("order:" + i, Duration.ofHours(1)));
			LocksDescription found = new RedlockEndpoint(() -> Map.of("redlock", locks.getRedlock())).locks("redlock",
					"locks", null);
			assertThat(found.truncated()).isEqualTo(truncated);
			assertThat(found.locks()).hasSize(1000)
				.first()
				.extracting("permitsInUse", "holders", "waiters")
				.containsExactly(0, 1, 0);
		}
	}

}

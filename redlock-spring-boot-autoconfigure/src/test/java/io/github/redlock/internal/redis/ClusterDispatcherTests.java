/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.topology.ClusterConnector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

/**
 * Tests for {@link ClusterDispatcher}.
 */
class ClusterDispatcherTests {

	private static final Address HEALTHY = new Address("host", 1);

	private static final Address FAILING = new Address("host", 2);

	private final LockKeys keys = new LockKeys("");

	private final AtomicLong clock = new AtomicLong();

	private volatile boolean down;

	private volatile boolean replaced;

	private volatile boolean topologyFails;

	private final ClusterDispatcher dispatcher = new ClusterDispatcher(connector(), this.keys,
			new ServerCheck(TestConnections.DEFAULT_POLICY, new ServerIdentities(), false),
			(name) -> new ReplicaRequirement(name, 0, Duration.ZERO, this.clock::get, () -> {
			}), this.clock::get, () -> {
			}, () -> {
			});

	@AfterEach
	void close() {
		this.dispatcher.close(Duration.ZERO);
	}

	@Test
	void shardFailsAloneAndRecoversFromEachOutage() {
		for (int outage = 0; outage < 2; outage++) {
			this.down = true;
			assertThat(succeeds(LockScript.PING, FAILING)).isFalse();
			assertThat(succeeds(LockScript.PING, HEALTHY)).isTrue();
			assertThat(succeeds(LockScript.PROBE, FAILING)).as("probe of the whole node").isTrue();
			this.down = false;
			await().pollInterval(Duration.ofMillis(5)).until(() -> {
				this.clock.addAndGet(Duration.ofMillis(200).toNanos());
				return succeeds(LockScript.PING, FAILING);
			});
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void shardsPauseOnlyIfAnotherClusterHasReplacedTheirs(boolean replaced) {
		this.replaced = replaced;
		assertThat(succeeds(LockScript.PING, HEALTHY)).isTrue();
		assertThat(this.dispatcher.restartPause(Duration.ZERO).isPresent()).isEqualTo(replaced);
		this.clock.addAndGet(TestConnections.DEFAULT_POLICY.defaultTtl().toNanos());
		assertThat(this.dispatcher.restartPause(Duration.ZERO)).isEmpty();
	}

	@Test
	void topologyIsStillLoadedAfterItsThreadHasRunOutOfMemory() {
		ScriptCall unlucky = mock(QueryCall.class);
		willThrow(new OutOfMemoryError("simulated")).given(unlucky).fail(any());
		this.topologyFails = true;
		this.dispatcher.send(unlucky);
		verify(unlucky, timeout(20_000)).fail(any());
		this.topologyFails = false;
		assertThat(succeeds(LockScript.PING, HEALTHY)).isTrue();
	}

	private boolean succeeds(LockScript script, Address shard) {
		QueryCall call = new QueryCall(script, List.of(this.keys.probeKey(slotsOf(shard).nextSetBit(0))));
		this.dispatcher.send(call);
		return !(call.result.orTimeout(20, TimeUnit.SECONDS).join() instanceof Vote.Failed);
	}

	private static BitSet slotsOf(Address shard) {
		BitSet slots = new BitSet();
		slots.set(shard.port());
		return slots;
	}

	private ClusterConnector connector() {
		ClusterConnector connector = mock();
		given(connector.node()).willReturn("node");
		given(connector.readTopology(any(), any(), any())).willAnswer((call) -> {
			if (this.replaced) {
				call.<Runnable>getArgument(2).run();
			}
			if (this.topologyFails) {
				throw new OutOfMemoryError("simulated");
			}
			return Map.of(HEALTHY, slotsOf(HEALTHY), FAILING, slotsOf(FAILING));
		});
		for (Address shard : List.of(HEALTHY, FAILING)) {
			DriverConnection connection = mock();
			given(connection.send(any(), any()))
				.willAnswer((call) -> (Supplier<List<?>>) () -> Collections.nCopies(call.<List<?>>getArgument(0).size(),
						(this.down && shard.equals(FAILING)) ? new IOException("reset") : List.of("PONG")));
			given(connector.openShard(shard)).willReturn(connection);
		}
		return connector;
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.driver.SpringDataServers;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

import org.springframework.data.redis.connection.RedisClusterConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.willCallRealMethod;
import static org.mockito.Mockito.mock;

/**
 * Tests how {@link ClusterConnector} recognizes its cluster. {@code ClusterIdentityIT}
 * uses real servers.
 */
class ClusterConnectorTests {

	private static final Address SEED = new Address("host", 1);

	private static final Address MEMBER = new Address("host", 2);

	private static final Address OTHER = new Address("host", 3);

	private final Map<Address, DriverConnection> servers = new HashMap<>();

	private ClusterConnector cluster;

	private int replacements;

	@BeforeEach
	void readFirstTopology() {
		ConnectionSource settings = mock();
		given(settings.cluster()).willReturn(SpringDataServers.from(new RedisClusterConfiguration(List.of("host:1"))));
		given(settings.forServer(any(), any(), any(), any())).willAnswer((call) -> {
			Address address = new Address("host", call.<Servers.Standalone>getArgument(0).address().port());
			DriverConnection server = Objects.requireNonNull(this.servers.get(address), "The server is down");
			return mock(ConnectionSource.class, (open) -> server);
		});
		this.cluster = new ClusterConnector(new NodeConnector("node", () -> settings, Duration.ZERO, Duration.ZERO));
		report(SEED, MEMBER, "known");
		assertThat(masters()).containsExactly(MEMBER);
	}

	@Test
	void rejectsOtherClusterAtAddressOfShard() {
		this.servers.clear();
		DriverConnection stranger = report(MEMBER, MEMBER, "other");
		assertThatThrownBy(() -> this.cluster.openShard(MEMBER)).hasMessageContaining("another cluster");
		Mockito.verify(stranger).close();
		assertThatThrownBy(this::masters).isInstanceOf(RuntimeException.class);
	}

	@Test
	void acceptsOtherClusterAtSeedOnlyIfNoKnownServerResponds() {
		report(SEED, OTHER, "other");
		report(MEMBER, MEMBER, "known");
		assertThat(LogCapture.during(() -> assertThat(masters()).containsExactly(MEMBER))).isEmpty();
		assertThat(this.replacements).isZero();
		this.servers.remove(MEMBER);
		assertThat(LogCapture.during(() -> {
			assertThat(masters()).containsExactly(OTHER);
			assertThat(masters()).containsExactly(OTHER);
		})).singleElement().asString().contains("different cluster");
		assertThat(this.replacements).isOne();
	}

	@Test
	void acceptsNewMasterThatKnowsFormerMaster() {
		DriverConnection added = report(OTHER, OTHER, "added");
		given(added.query("CLUSTER", "NODES")).willReturn("added host:3 master\nknown host:2 master,fail");
		assertThat(this.cluster.openShard(OTHER).isStale()).isFalse();
	}

	@Test
	void acceptsReplyWithoutIdsAndKeepsKnownIds() {
		report(SEED, OTHER);
		assertThat(masters()).containsExactly(OTHER);
		report(OTHER, OTHER, "other");
		assertThatThrownBy(() -> this.cluster.openShard(OTHER)).hasMessageContaining("another cluster");
	}

	@Test
	void usesServerWithoutSlotsForOnlyOneBatch() {
		DriverConnection empty = report(MEMBER, MEMBER);
		given(empty.query("CLUSTER", "SLOTS")).willReturn(List.of());
		assertThat(this.cluster.openShard(MEMBER).isStale()).isTrue();
	}

	private Set<Address> masters() {
		return this.cluster.readTopology(List.of(SEED), List.of(), () -> this.replacements++).keySet();
	}

	/** Let a server report that one master has all slots. */
	private DriverConnection report(Address server, Address master, String... id) {
		DriverConnection connection = mock();
		willCallRealMethod().given(connection).watchWith(any());
		given(connection.isStale()).willCallRealMethod();
		List<?> description = Stream.concat(Stream.of(master.host(), master.port()), Stream.of(id)).toList();
		given(connection.query("CLUSTER", "SLOTS")).willReturn(List.of(List.of(0, 16383, description)));
		this.servers.put(server, connection);
		return connection;
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the heartbeats of many instances that share one server. */
@Timeout(60)
class HeartbeatNodeIT {

	private static final String RECORDS = "redlock:fence:{0}:nodes:redlock:instances";

	private static final Duration LIFETIME = Duration.ofMinutes(1);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final Jedis jedis = this.opened.add(this.server.connect());

	private final MembershipStore store = (MembershipStore) nodes().get(0);

	@Test
	void omitsOtherRecordsOnlyIfMarkerIsCurrentAndNoInstanceListsSecondNode() {
		IntStream.range(0, 12).forEach((i) -> beat("id" + i, "a", LIFETIME, "a"));
		assertThat(beat("id1", "a", LIFETIME, "")).singleElement()
			.asString()
			.matches("\\d+\\|id1\\|RUNNING\\|1\\|1\\|a");
		assertThat(beat("id1", "a", LIFETIME, "-")).hasSize(12);
		assertThat(beat("wide", "a,b", LIFETIME, "a")).hasSize(12);
		assertThat(beat("id1", "a", LIFETIME, "")).hasSize(13);
		beat("wide", "a,b", Duration.ZERO, "");
		assertThat(beat("id1", "a", LIFETIME, "")).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a,b,d", "x,y,z", "a,b", "c", "z,a,b,c", "aa,b,c" })
	void omitsRecordsOfSeveralNodesOnlyIfMarkerIsCurrentAndAllListsAreEqual(String other) {
		IntStream.range(0, 12).forEach((i) -> beat("id" + i, "a,b,c", LIFETIME, "a,b,c"));
		assertThat(beat("id1", "a,b,c", LIFETIME, "")).singleElement().asString().contains("|id1|");
		assertThat(beat("id1", "a,b,c", LIFETIME, "-")).hasSize(12);
		assertThat(beat("other", other, LIFETIME, "a,b,c")).hasSize(12);
		assertThat(beat("id1", "a,b,c", LIFETIME, "")).hasSize(13);
		beat("other", other, Duration.ZERO, "");
		assertThat(beat("id1", "a,b,c", LIFETIME, "")).hasSize(1);
	}

	@Test
	void oneHeartbeatRemovesHundredsOfExpiredRecords() {
		IntStream.range(0, 300).forEach((i) -> beat("id" + i, "a", LIFETIME, "a"));
		beat("survivor", "a", Duration.ofHours(1), "");
		// The script derives the time from the TTL, so this lets half an hour pass.
		this.jedis.expire(RECORDS, 1800);
		beat("survivor", "a", LIFETIME, "");
		assertThat(this.jedis.zcard(RECORDS)).isOne();
		assertThat(this.jedis.ttl(RECORDS)).isBetween(30L, 60L);
	}

	@Test
	void eachOfTwelveInstancesNoticesConflictingList() {
		List<DefaultRedlock> fleet = Stream.generate(this::client).limit(12).toList();
		await().until(() -> fleet.stream().allMatch((each) -> each.status().membership().changeBlockedBy().isEmpty()));
		// Unlike a real instance, this one does not invalidate the marker.
		AtomicInteger sequence = new AtomicInteger();
		LogCapture.during(() -> await().until(() -> {
			this.store.exchange("redlock", "wide", "RUNNING|" + sequence.incrementAndGet() + "|3|a,b,c", LIFETIME, "");
			return fleet.stream().allMatch((each) -> each.status().membership().conflict().isPresent());
		}));
		beat("wide", "a,b,c", Duration.ZERO, "");
		await().until(() -> fleet.stream().allMatch((each) -> each.status().membership().conflict().isEmpty()));
	}

	/** Send a heartbeat, and return the records in the reply. */
	private List<String> beat(String id, String list, Duration lifetime, String marker) {
		List<String> reply = this.store.exchange("redlock", id, "RUNNING|1|1|" + list, lifetime, marker)
			.toCompletableFuture()
			.join();
		return reply.subList(1, reply.size());
	}

	private DefaultRedlock client() {
		return this.opened
			.add(TestClients.builder().nodes(nodes()).membershipPeriod(Duration.ofMillis(200)).assemble());
	}

	private List<LockNode> nodes() {
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add(TestConnections.named("a"), TestConnections.to(this.server.port()));
		return nodes.nodes();
	}

}

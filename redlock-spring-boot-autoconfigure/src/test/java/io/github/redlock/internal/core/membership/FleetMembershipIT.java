/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockStatus.MembershipStatus;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.event.NodeListConflictEvent;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests twelve instances on three servers, which omit the other heartbeats from their
 * replies for as long as all instances agree.
 */
@Tag("long")
@Timeout(120)
class FleetMembershipIT {

	private static final int SIZE = 12;

	private static final Duration PERIOD = Duration.ofMillis(300);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final LockOptions WAITING = LockOptions.builder()
		.waitTime(TIMEOUT)
		.ttl(Duration.ofSeconds(2))
		.build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServers servers = this.opened.add(new RedisServers(5));

	private final List<NodeListConflictEvent> conflicts = new CopyOnWriteArrayList<>();

	private final List<DefaultRedlock> fleet = start("s", 0, 1, 2);

	private List<DefaultRedlock> start(String spelling, int... servers) {
		return Stream.generate(() -> this.opened.add(TestClients.builder()
			.nodes(nodes(spelling, servers))
			.name("redlock")
			.membershipPeriod(PERIOD)
			.listener((event) -> {
				if (event instanceof NodeListConflictEvent conflict) {
					this.conflicts.add(conflict);
				}
			})
			.assemble())).limit(SIZE).toList();
	}

	private List<LockNode> nodes(String spelling, int... servers) {
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		IntStream.of(servers)
			.forEach((i) -> nodes.add(TestConnections.named(spelling + i),
					TestConnections.to(this.servers.server(i).port())));
		return nodes.nodes();
	}

	private static void awaitAll(List<DefaultRedlock> fleet, Predicate<MembershipStatus> condition) {
		await().atMost(TIMEOUT)
			.until(() -> fleet.stream().map((each) -> each.status().membership()).allMatch(condition));
	}

	private static void awaitComplete(List<DefaultRedlock> fleet) {
		awaitAll(fleet, (status) -> status.changeBlockedBy().isEmpty());
	}

	@ParameterizedTest
	@CsvSource({ "0 1 3, false", "0 3 4, false", "0 3 4, true" })
	void everyInstanceNoticesConflictingList(String list, boolean nodeIsDown) {
		awaitComplete(this.fleet);
		if (nodeIsDown) {
			this.servers.server(2).kill();
		}
		List<LockNode> nodes = nodes("s", Stream.of(list.split(" ")).mapToInt(Integer::parseInt).toArray());
		List<DefaultRedlock> unaware = new ArrayList<>(this.fleet);
		// Unlike a real instance, this one does not invalidate the markers.
		AtomicInteger sequence = new AtomicInteger();
		await().atMost(TIMEOUT).until(() -> {
			String record = "RUNNING|" + sequence.incrementAndGet() + "|3|s" + list.replace(" ", ",s");
			nodes.forEach((node) -> ((MembershipStore) node).exchange("redlock", "other", record, TIMEOUT, ""));
			unaware.removeIf((each) -> each.status().membership().conflict().isPresent());
			return unaware.isEmpty();
		});
		// After a late reply, an instance confirms and reports the conflict again.
		await().atMost(TIMEOUT).until(() -> this.conflicts.size() >= SIZE);
	}

	@Test
	void copiesCountersToNodeThatRestartsEmpty() {
		awaitComplete(this.fleet);
		long token = token(this.fleet);
		this.servers.server(0).kill();
		this.servers.server(0).start();
		await().atMost(TIMEOUT).until(() -> counter(0) == token);
		awaitComplete(this.fleet);
		assertThat(token(this.fleet)).isGreaterThan(token);
		assertThat(this.conflicts).isEmpty();
	}

	@Test
	void copiesCountersOnlyAfterLastInstanceWithFormerListHasLeft() {
		awaitComplete(this.fleet);
		List<DefaultRedlock> next = start("s", 0, 1, 2, 3);
		awaitAll(this.fleet, (status) -> status.changeBlockedBy().orElse("").contains("s3"));
		awaitAll(next, (status) -> status.changeBlockedBy().orElse("").contains("[s0, s1, s2]"));
		long token = token(this.fleet);
		this.fleet.forEach(DefaultRedlock::close);
		awaitComplete(next);
		assertThat(counter(3)).isEqualTo(token);
		assertThat(token(next)).isGreaterThan(token);
		assertThat(this.conflicts).isEmpty();
	}

	@Test
	void reportsNoConflictForAnotherSpellingOfSameAddresses() {
		awaitComplete(this.fleet);
		// Only the record of an instance with the other spelling explains its marker.
		List<DefaultRedlock> both = Stream.concat(this.fleet.stream(), start("alias", 0, 1, 2).stream()).toList();
		awaitComplete(both);
		await().during(PERIOD.multipliedBy(8))
			.atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(this.conflicts).isEmpty());
		awaitComplete(both);
	}

	private static long token(List<DefaultRedlock> fleet) {
		return fleet.get(0).using("a", WAITING, LockHandle::fencingToken);
	}

	private long counter(int server) {
		try (Jedis jedis = this.servers.server(server).connect()) {
			return jedis.keys("redlock:fence:{*}")
				.stream()
				.mapToLong((key) -> jedis.zscore(key, "t").longValue())
				.max()
				.orElse(0);
		}
	}

}

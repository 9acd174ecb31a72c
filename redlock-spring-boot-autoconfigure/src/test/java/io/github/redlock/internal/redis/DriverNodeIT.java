/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for pipelining, notifications and membership records with each driver. */
@Tag("long")
class DriverNodeIT {

	private static final int REQUESTS = 300;

	private static final AtomicLong token = new AtomicLong();

	private static RedisServer server;

	private static RedisCluster cluster;

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final String valueSuffix = UUID.randomUUID().toString();

	@BeforeAll
	static void startServers() {
		server = new RedisServer();
		cluster = new RedisCluster();
	}

	@AfterAll
	static void stopServers() {
		server.close();
		cluster.close();
	}

	private LockNode node(Driver driver) throws Exception {
		RedisConnectionFactory factory = driver.connect(driver.name().endsWith("CLUSTER")
				? new RedisClusterConfiguration(List.of("127.0.0.1:" + cluster.server(0).port()))
				: new RedisStandaloneConfiguration("127.0.0.1", server.port()));
		this.opened.add(((DisposableBean) factory)::destroy);
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add("driver", new SharedFactory(factory), null);
		return nodes.nodes().get(0);
	}

	private static List<RedisServer> servers() {
		return List.of(server, cluster.server(0), cluster.server(1), cluster.server(2));
	}

	private static void flushScripts() {
		for (RedisServer each : servers()) {
			try (Jedis jedis = each.connect()) {
				jedis.scriptFlush();
			}
		}
	}

	/** A value must be unique, because the server keeps a receipt of its release. */
	private LockRequest request(String resource) {
		return new LockRequest(List.of(resource), resource + this.valueSuffix, Duration.ofMinutes(1),
				token.incrementAndGet());
	}

	private static List<Vote> votes(List<CompletionStage<Vote>> pending) {
		return pending.stream().map((vote) -> vote.toCompletableFuture().join()).toList();
	}

	@ParameterizedTest
	@EnumSource
	void eachPipelinedRequestGetsItsVoteAfterScriptFlush(Driver driver) throws Exception {
		LockNode node = node(driver);
		flushScripts();
		List<CompletionStage<Vote>> acquired = new ArrayList<>();
		for (int i = 0; i < REQUESTS; i++) {
			acquired.add(Votes.ask(node, LockCommand.ACQUIRE, request("a" + i)));
		}
		assertThat(votes(acquired)).allMatch(Vote.Granted.class::isInstance);
		flushScripts();
		List<CompletionStage<Vote>> released = new ArrayList<>();
		List<CompletionStage<Vote>> extended = new ArrayList<>();
		for (int i = 0; i < REQUESTS; i++) {
			extended.add(Votes.ask(node, LockCommand.EXTEND, request("missing" + i)));
			released.add(Votes.ask(node, LockCommand.RELEASE, request("a" + i)));
		}
		assertThat(votes(released)).allMatch(Vote.Granted.class::isInstance);
		assertThat(votes(extended)).containsOnly(Vote.Missing.INSTANCE);
	}

	@ParameterizedTest
	@EnumSource
	void requestsForOneLockKeepTheirOrder(Driver driver) throws Exception {
		LockNode node = node(driver);
		flushScripts();
		List<CompletionStage<Vote>> all = new ArrayList<>();
		for (int i = 0; i < REQUESTS; i++) {
			all.add(Votes.ask(node, LockCommand.ACQUIRE, request("b" + i)));
			all.add(Votes.ask(node, LockCommand.RELEASE, request("b" + i)));
		}
		assertThat(votes(all)).allMatch(Vote.Granted.class::isInstance);
	}

	@ParameterizedTest
	@EnumSource
	void releaseNotifiesTheNextWaiter(Driver driver) throws Exception {
		LockNode waiting = node(driver);
		RecordingListener listener = new RecordingListener();
		Cancellable subscription = ((NotificationSource) waiting).subscribe("client", listener);
		assertThat(listener.next()).isEqualTo("subscribed");
		LockNode other = node(driver);
		for (String resource : List.of("c", "d")) {
			votes(List.of(Votes.ask(other, LockCommand.ACQUIRE, request(resource))));
			LockRequest waiter = new LockRequest(List.of(resource), "waiter", Duration.ofMinutes(1),
					LockRequest.NO_TOKEN, 1, 1, 0, new Ticket(42, "client", 1, Duration.ofMinutes(1)));
			assertThat(Votes.ask(waiting, LockCommand.ACQUIRE, waiter).join()).isInstanceOf(Vote.Held.class);
			votes(List.of(Votes.ask(other, LockCommand.RELEASE, request(resource))));
			assertThat(listener.next()).isEqualTo("ticket 42");
			Votes.ask(waiting, LockCommand.RELEASE, waiter).join();
		}
		subscription.cancel();
		await().until(() -> subscriberCount() == 0);
	}

	@ParameterizedTest
	@EnumSource
	void resubscribesAfterConnectionLoss(Driver driver) throws Exception {
		RecordingListener listener = new RecordingListener();
		((NotificationSource) node(driver)).subscribe("client", listener);
		assertThat(listener.next()).isEqualTo("subscribed");
		for (RedisServer each : servers()) {
			try (Jedis jedis = each.connect()) {
				jedis.clientKill(new ClientKillParams().type(ClientType.PUBSUB));
			}
		}
		assertThat(listener.next()).isEqualTo("subscribed");
	}

	@ParameterizedTest
	@EnumSource(names = { "JEDIS", "LETTUCE" })
	void unsubscribesAfterLongWait(Driver driver) throws Exception {
		Cancellable subscription = ((NotificationSource) node(driver)).subscribe("client", new RecordingListener());
		await().during(Duration.ofSeconds(7)).atMost(Duration.ofSeconds(20)).until(() -> subscriberCount() == 1);
		subscription.cancel();
		await().until(() -> subscriberCount() == 0);
	}

	@ParameterizedTest
	@EnumSource(names = { "JEDIS", "LETTUCE" })
	void quarantinesRestartedServerWhenUsingApplicationConnectionFactory(Driver driver) {
		RedisServer restarted = this.opened.add(new RedisServer());
		RedisConnectionFactory factory = driver
			.connect(new RedisStandaloneConfiguration("127.0.0.1", restarted.port()));
		this.opened.add(((DisposableBean) factory)::destroy);
		Duration twoSeconds = Duration.ofSeconds(2);
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:", twoSeconds));
		nodes.add("driver", new SharedFactory(factory), null);
		LockNode node = nodes.nodes().get(0);
		await().until(() -> Votes.ask(node, LockCommand.ACQUIRE, request("f").withTtl(twoSeconds))
			.join() instanceof Vote.Granted);
		restarted.kill();
		restarted.start();
		// Make the application's connection reconnect first. The lock node then sees no
		// connection error and must detect the restart without one.
		await().ignoreExceptions().until(() -> new StringRedisTemplate(factory).opsForValue().get("redlock:g") == null);
		assertThat(Votes.ask(node, LockCommand.ACQUIRE, request("g").withTtl(twoSeconds)).join())
			.isInstanceOfSatisfying(Vote.Failed.class,
					(vote) -> assertThat(vote.reason()).isEqualTo(FailureReason.QUARANTINED));
	}

	/** Heartbeats carry the fencing counters over to a server that has lost them. */
	@Test
	void quarantinedServerAcceptsHeartbeatsAndLaterLocksWithoutProbe() {
		RedisServer restarted = this.opened.add(new RedisServer());
		Duration second = Duration.ofSeconds(1);
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:", Duration.ofSeconds(3)));
		nodes.add(TestConnections.named("idle"), TestConnections.to(restarted.port()));
		LockNode node = nodes.nodes().get(0);
		MembershipStore store = (MembershipStore) node;
		assertThat(store.exchange("set", "one", "a", second, "").toCompletableFuture().join()).containsExactly("");
		assertThat(store.exchange("set", "one", "a", second, "marker").toCompletableFuture()).failsWithin(second);
		assertThat(store.raiseFence(0, 7).toCompletableFuture().join()).isEqualTo(7);
		LockRequest request = request("a").withTtl(second);
		assertThat(Votes.ask(node, LockCommand.ACQUIRE, request).join()).isInstanceOf(Vote.Failed.class);
		await().until(() -> Votes.ask(node, LockCommand.ACQUIRE, request).join() instanceof Vote.Granted);
	}

	@ParameterizedTest
	@EnumSource
	void storesHeartbeatsAndFencingCounters(Driver driver) throws Exception {
		MembershipStore one = (MembershipStore) node(driver);
		MembershipStore other = (MembershipStore) node(driver);
		Duration lifetime = Duration.ofSeconds(10);
		String group = driver.name();
		assertThat(one.exchange(group, "one", "a,b", lifetime, "marker").toCompletableFuture().join())
			.containsExactly("marker");
		assertThat(other.exchange(group, "two", "a,c", lifetime, "").toCompletableFuture().join()).hasSize(2)
			.last()
			.asString()
			.matches("\\d+\\|one\\|a,b");
		int last = one.fences() - 1;
		long before = one.raiseFence(last, 0).toCompletableFuture().join();
		assertThat(one.raiseFence(last, before + 7).toCompletableFuture()).succeedsWithin(lifetime)
			.isEqualTo(before + 7);
		assertThat(other.raiseFence(last, before).toCompletableFuture()).succeedsWithin(lifetime).isEqualTo(before + 7);
	}

	private static long subscriberCount() {
		long sum = 0;
		for (RedisServer each : servers()) {
			try (Jedis jedis = each.connect()) {
				sum += jedis.clientList(ClientType.PUBSUB).lines().count();
			}
		}
		return sum;
	}

	enum Driver {

		JEDIS, JEDIS_CLUSTER, LETTUCE, LETTUCE_CLUSTER;

		private RedisConnectionFactory connect(RedisConfiguration servers) {
			if (name().startsWith("LETTUCE")) {
				LettuceClientConfiguration client = LettuceClientConfiguration.defaultConfiguration();
				LettuceConnectionFactory factory = (servers instanceof RedisClusterConfiguration all)
						? new LettuceConnectionFactory(all, client)
						: new LettuceConnectionFactory((RedisStandaloneConfiguration) servers, client);
				factory.afterPropertiesSet();
				factory.start();
				return factory;
			}
			JedisConnectionFactory factory = (servers instanceof RedisClusterConfiguration all)
					? new JedisConnectionFactory(all)
					: new JedisConnectionFactory((RedisStandaloneConfiguration) servers);
			factory.afterPropertiesSet();
			factory.start();
			return factory;
		}

	}

	private static final class RecordingListener implements NotificationSource.Listener {

		private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

		@Override
		public void onNotification(long ticket, int index) {
			this.calls.add("ticket " + ticket);
		}

		@Override
		public void onSubscribed() {
			this.calls.add("subscribed");
		}

		private String next() throws InterruptedException {
			return this.calls.poll(20, TimeUnit.SECONDS);
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for merged, overlapping and repeated batches with each kind of connection. */
@Timeout(120)
class PipelinedNodeIT {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private RedisServer server;

	private TcpProxy proxy;

	private Jedis administrator;

	private RedisConnectionFactory start(Driver driver) {
		this.server = this.opened.add(new RedisServer());
		this.proxy = this.opened.add(new TcpProxy(this.server.port()));
		this.administrator = this.opened.add(this.server.connect());
		RedisConnectionFactory factory = driver
			.connect(new RedisStandaloneConfiguration("127.0.0.1", this.proxy.port()));
		this.opened.add(((DisposableBean) factory)::destroy);
		return factory;
	}

	private Redlock client(Driver driver) {
		Redlock.Builder builder = Redlock.builder().node("node", start(driver));
		return this.opened.add(builder.defaultOptions(LockOptions.defaults().withTtl(Duration.ofMinutes(10))).build());
	}

	private LockNode connect(Driver driver) {
		RedisConnectionFactory factory = start(driver);
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add("node", new SharedFactory(factory), null);
		LockNode node = nodes.nodes().get(0);
		assertThat(Votes.ask(node, LockCommand.RELEASE, request("unused")).join()).isEqualTo(Vote.Missing.INSTANCE);
		return node;
	}

	private LockRequest request(String resource) {
		return new LockRequest(List.of(resource), "value of " + resource, Duration.ofMinutes(5), LockRequest.NO_TOKEN);
	}

	@ParameterizedTest
	@EnumSource
	void overlappingReleasesSucceedAlthoughTheirRepliesAreLost(Driver driver) {
		Redlock redlock = client(driver);
		redlock.acquire("first").close();
		List<LockHandle> locks = Stream.of("a", "b", "c").map(redlock::acquire).toList();
		this.proxy.swallowReplies();
		List<CompletableFuture<Boolean>> releases = new ArrayList<>();
		for (LockHandle lock : locks) {
			releases.add(lock.releaseAsync());
			await().until(() -> !this.administrator.exists("redlock:" + lock.resources().get(0)));
		}
		assertThat(releases).noneMatch(CompletableFuture::isDone);
		assertThat(LogCapture.during(() -> {
			this.proxy.cut();
			assertThat(releases).map(CompletableFuture::join).containsOnly(true);
		})).asString().contains("The release of [a] is unconfirmed", "The release of [c] is unconfirmed");
	}

	@ParameterizedTest
	@EnumSource
	void releaseReportsLossAfterRestartWithoutData(Driver driver) {
		LockHandle lock = client(driver).acquire("a");
		this.proxy.restart(this.server);
		assertThat(lock.release()).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void onlyFirstReleaseOfConnectionWritesReceipt(Driver driver) {
		Redlock redlock = client(driver);
		Stream.of("a", "b", "c").forEach((resource) -> redlock.acquire(resource).close());
		assertThat(this.administrator.keys("*receipt*")).hasSize(1);
	}

	@Test
	void shortReadTimeoutOfApplicationDoesNotEndRequestDuringStall() {
		RedisServer server = this.opened.add(new RedisServer());
		JedisConnectionFactory factory = new JedisConnectionFactory(
				new RedisStandaloneConfiguration("127.0.0.1", server.port()),
				JedisClientConfiguration.builder().readTimeout(Duration.ofMillis(300)).usePooling().build());
		factory.afterPropertiesSet();
		this.opened.add(factory::destroy);
		Redlock redlock = this.opened.add(Redlock.builder().node("node", factory).build());
		redlock.acquire("first").release();
		this.opened.add(server.connect()).clientPause(700);
		assertThat(redlock.tryAcquire("a").orElseThrow().release()).isTrue();
	}

	@Test
	void closeOnInterruptedThreadSendsPendingRelease() {
		Redlock redlock = client(Driver.JEDIS);
		LockHandle lock = redlock.acquire("a", LockOptions.builder().asyncRelease(true).build());
		this.proxy.delay(Duration.ofMillis(100));
		lock.release();
		Thread.currentThread().interrupt();
		redlock.close();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.administrator.exists("redlock:a")).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void repeatedReleaseStillReportsDeletedKey(Driver driver) {
		LockNode node = connect(driver);
		Votes.ask(node, LockCommand.ACQUIRE, request("a")).join();
		this.administrator.del("redlock:a");
		this.proxy.swallow();
		CompletableFuture<Vote> vote = Votes.ask(node, LockCommand.RELEASE, request("a"));
		this.proxy.cut();
		assertThat(vote.join()).isEqualTo(Vote.Missing.INSTANCE);
	}

	@ParameterizedTest
	@EnumSource(names = { "JEDIS_SOCKET", "JEDIS" })
	void recoversFromOutageThatBreaksItsSocket(Driver driver) {
		LockNode node = connect(driver);
		this.proxy.swallowReplies();
		CompletableFuture<Vote> vote = Votes.ask(node, LockCommand.ACQUIRE, request("a"));
		await().until(() -> this.administrator.exists("redlock:a"));
		this.server.kill();
		assertThat(vote).succeedsWithin(TIMEOUT).isInstanceOf(Vote.Failed.class);
		this.server.start();
		// The restarted server grants no new lock yet.
		assertThat(Votes.ask(node, LockCommand.REPAIR, request("a"))).succeedsWithin(TIMEOUT)
			.isEqualTo(Vote.Granted.INSTANCE);
	}

	/** Reads and writes one connection concurrently, with replies that differ. */
	@ParameterizedTest
	@EnumSource
	void eachRequestReceivesItsOwnVoteFromSharedInvocations(Driver driver) {
		LockNode node = connect(driver);
		int requests = 20_000;
		// Only queued requests are merged, and a fast server could keep the queue empty.
		this.server.freeze();
		List<CompletableFuture<Vote>> votes = IntStream.range(0, requests)
			.mapToObj((i) -> Votes.ask(node, (i % 3 == 0) ? LockCommand.ACQUIRE : LockCommand.EXTEND,
					request("r" + i / 2)))
			.toList();
		this.server.thaw();
		for (int i = 0; i < requests; i++) {
			boolean held = i % 3 == 0 || i % 6 == 1;
			assertThat(votes.get(i).join()).isEqualTo(held ? Vote.Granted.INSTANCE : Vote.Missing.INSTANCE);
		}
		String calls = this.administrator.info("commandstats").replaceAll("(?s).*cmdstat_evalsha:calls=(\\d+).*", "$1");
		assertThat(Integer.parseInt(calls)).isLessThan(requests / 2);
	}

	@ParameterizedTest
	@EnumSource
	void forbiddenKeyFailsOnlyItsRequest(Driver driver) {
		LockNode node = connect(driver);
		this.server.permit("resetkeys", "~redlock:[^x]*");
		List<CompletableFuture<Vote>> votes = IntStream.range(0, 1000)
			.mapToObj((i) -> Votes.ask(node, LockCommand.ACQUIRE, request(((i % 10 == 5) ? "x" : "r") + i)))
			.toList();
		for (int i = 0; i < votes.size(); i++) {
			assertThat(votes.get(i).join()).isInstanceOf((i % 10 == 5) ? Vote.Failed.class : Vote.Granted.class);
		}
		this.administrator.aclLogReset();
	}

	enum Driver {

		/** A Jedis factory whose connections each keep one socket. */
		JEDIS_SOCKET,

		/** A Jedis factory with default settings, which pools its sockets. */
		JEDIS,

		/** A Lettuce factory that pools and reconnects, as that of Spring Boot does. */
		LETTUCE;

		RedisConnectionFactory connect(RedisStandaloneConfiguration server) {
			if (this == LETTUCE) {
				LettuceConnectionFactory factory = new LettuceConnectionFactory(server,
						LettucePoolingClientConfiguration.defaultConfiguration());
				factory.afterPropertiesSet();
				return factory;
			}
			JedisClientConfiguration client = JedisClientConfiguration.builder()
				.readTimeout(TIMEOUT)
				.usePooling()
				.build();
			if (this == JEDIS_SOCKET) {
				return TestConnections.factory(server, client);
			}
			JedisConnectionFactory factory = new JedisConnectionFactory(server, client);
			factory.afterPropertiesSet();
			return factory;
		}

	}

}

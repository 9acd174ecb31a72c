/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Tests for {@link Redlock#builder()} with real servers. */
@Timeout(60)
class BuilderIT {

	private static final RedisServers SERVERS = new RedisServers(3);

	@AfterAll
	static void stopServers() {
		SERVERS.close();
	}

	@AfterEach
	void noConnectionRemainsOpen() {
		for (RedisServer server : SERVERS.servers()) {
			try (Jedis jedis = server.connect()) {
				await().untilAsserted(() -> assertThat(jedis.clientList()).doesNotContain("name=redlock"));
			}
		}
		SERVERS.flushAll();
	}

	private static String url(int server) {
		return "redis://127.0.0.1:" + SERVERS.server(server).port();
	}

	@Test
	void instancesBuiltFromUrlsExcludeEachOther() {
		List<RedlockEvent> events = new CopyOnWriteArrayList<>();
		try (Redlock first = Redlock.builder().node(url(0)).node(url(1)).node(url(2)).build();
				Redlock second = Redlock.builder()
					.node(url(0))
					.node(url(1))
					.node(url(2))
					.name("second")
					.listener(events::add)
					.build()) {
			LockHandle lock = first.acquire("report");
			assertThat(SERVERS.holding("redlock:report")).isGreaterThanOrEqualTo(2);
			assertThat(second.tryAcquire("report")).isEmpty();
			assertThat(first.status().quorum()).isEqualTo(2);
			assertThat(first.status().held()).hasSize(1);
			assertThat(lock.release()).isTrue();
			await().untilAsserted(() -> assertThat(events)
				.anyMatch((event) -> event instanceof LockNotAcquiredEvent && event.nodeSet().equals("second")));
		}
	}

	@Test
	void connectionFactoryStaysOpenAfterClose() throws Exception {
		RedisConnectionFactory factory = TestConnections.factory(SERVERS.server(2).port());
		try {
			Redlock redlock = Redlock.builder()
				.node(url(0))
				.node(url(1))
				.node("third", factory)
				.keyPrefix("redlock:app:")
				.closeTimeout(Duration.ZERO)
				.build();
			LockHandle lock = redlock.acquire("report");
			await().until(() -> SERVERS.holding("redlock:app:report") == 3);
			redlock.close();
			assertThat(lock.isValid()).isFalse();
			assertThatIllegalStateException().isThrownBy(() -> redlock.acquire("report"));
			try (RedisConnection connection = factory.getConnection()) {
				assertThat(connection.ping()).isEqualTo("PONG");
			}
		}
		finally {
			((DisposableBean) factory).destroy();
		}
	}

	@Test
	void rejectsTwoNodesThatAreSameServer() throws Exception {
		assertRejected(() -> Redlock.builder().node(url(0)).node(url(1)).node(url(0) + "/1").build(), "twice");
		RedisConnectionFactory factory = TestConnections.factory(SERVERS.server(0).port());
		try {
			assertRejected(() -> Redlock.builder().node("a", factory).node("a", factory).build(), "name a twice");
			assertRejected(() -> Redlock.builder().node(url(0)).node(url(1)).node("alias", factory).build(),
					"same server");
		}
		finally {
			((DisposableBean) factory).destroy();
		}
	}

	@Test
	void rejectsInvalidSettingsWithoutRevealingPassword() {
		assertRejected(() -> Redlock.builder().build(), "Add at least one Redis node");
		assertRejected(() -> Redlock.builder().node("http://user:secret@host"), "nodes[0].url");
		assertRejected(() -> Redlock.builder().node("redis://user:secret@host:70000"), "70000");
		assertThatIllegalArgumentException().isThrownBy(() -> Redlock.builder().connectTimeout(Duration.ZERO))
			.withMessageContaining("connectTimeout");
	}

	/**
	 * An inconclusive check lets the client start. The second client therefore has a
	 * single node, so that no quorum can respond without the shared one. The heartbeat
	 * interval is the default, because a shorter one makes the check give up after a
	 * brief pause.
	 */
	@Test
	void buildFailsIfRunningInstanceHasIncompatibleNodeList() {
		try (Redlock running = Redlock.builder().node(url(0)).node(url(1)).node(url(2)).build();
				Jedis shared = SERVERS.server(0).connect()) {
			// The client records its state in the background.
			await().untilAsserted(() -> assertThat(shared.zrange("redlock:fence:{0}:nodes:redlock:instances", 0, -1))
				.anyMatch((heartbeat) -> heartbeat.contains("RUNNING")));
			assertRejected(() -> Redlock.builder().node(url(0)).build().close(), "incompatible");
			assertThat(running.acquire("report").release()).isTrue();
		}
	}

	private static void assertRejected(ThrowingCallable call, String message) {
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(call)
			.satisfies((ex) -> assertThat(ex.toString()).contains(message).doesNotContain("secret"));
	}

}

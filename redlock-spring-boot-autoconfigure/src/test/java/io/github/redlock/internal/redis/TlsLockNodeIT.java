/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.TlsServers;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.ssl.SslBundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the tests of {@link RedisLockNodeIT} over TLS, and adds tests for replies that
 * span multiple TLS records.
 */
@Tag("long")
class TlsLockNodeIT extends RedisLockNodeIT {

	private static int tlsPort;

	private static SslBundle trustBundle;

	@BeforeAll
	static void startServerWithTls(@TempDir Path directory) throws Exception {
		server.close();
		TlsServers tls = new TlsServers(directory);
		KeyStore keyStore = tls.certificateFor("ip:127.0.0.1");
		trustBundle = TestConnections.trustBundle(keyStore);
		tlsPort = TlsServers.freePort();
		server = tls.startWithPlaintextPort(tlsPort, keyStore);
	}

	@Override
	protected void connect(RedisLockNodes nodes, int port) {
		nodes.add(TestConnections.named("encrypted"), TestConnections.to(tlsPort, null, null, 0, trustBundle));
	}

	private static LockRequest request(String resource) {
		return new LockRequest(List.of(resource), "v1", TTL, LockRequest.NO_TOKEN);
	}

	@Test
	@Timeout(60)
	void completesRequestBurstsOnOneConnection() throws Exception {
		await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING));
		for (int round = 0; round < 5; round++) {
			server.freeze();
			List<CompletionStage<Vote>> votes = new ArrayList<>();
			for (int i = 0; i < 5000; i++) {
				votes.add(Votes.ask(node(), LockCommand.ACQUIRE, request(round + "-" + i)));
			}
			server.thaw();
			for (CompletionStage<Vote> vote : votes) {
				assertThat(vote.toCompletableFuture().get(20, TimeUnit.SECONDS)).isInstanceOf(Vote.Granted.class);
			}
		}
		assertThat(this.jedis.clientList()).containsOnlyOnce("user=default");
	}

	@Test
	@Timeout(60)
	void readsAllRepliesOfLargeBacklog() throws Exception {
		await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING));
		server.freeze();
		List<CompletionStage<Vote>> votes = new ArrayList<>();
		for (int i = 0; i < 50_000; i++) {
			votes.add(Votes.ask(node(), LockCommand.EXTEND, request("missing" + i)));
		}
		server.thaw();
		for (CompletionStage<Vote> vote : votes) {
			assertThat(vote.toCompletableFuture().get(20, TimeUnit.SECONDS)).isEqualTo(Vote.Missing.INSTANCE);
		}
	}

}

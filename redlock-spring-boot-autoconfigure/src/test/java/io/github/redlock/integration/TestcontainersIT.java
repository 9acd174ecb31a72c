/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;

import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeContainer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests Spring Boot service connections with Testcontainers. Containers whose connection
 * is named {@code redlock} become lock nodes. The remaining container provides the
 * application's own Redis connection.
 */
@DirtiesContext // Leftover threads would break tests that count threads.
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE, properties = "redlock.retry.count=0")
@Tag("long")
class TestcontainersIT {

	@ServiceConnection
	static final GenericContainer<?> own = new FakeContainer("redis:8");

	@ServiceConnection("redlock")
	static final GenericContainer<?> first = new FakeContainer("redis:8");

	@ServiceConnection("redlock")
	static final GenericContainer<?> second = new FakeContainer("valkey/valkey:9");

	@ServiceConnection(type = RedlockConnectionDetails.class)
	static final GenericContainer<?> third = new FakeContainer("redis:8");

	@Autowired
	private DefaultRedlock redlock;

	@Autowired
	private RedlockConnectionDetails nodes;

	@Autowired
	private DataRedisConnectionDetails ownRedis;

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

	@AfterAll
	static void stop() {
		own.stop();
		first.stop();
		second.stop();
		third.stop();
	}

	@Test
	void usesContainersAsNodesWithoutRestartingThem() {
		assertThat(this.nodes.getNodes()).extracting(RedlockConnectionDetails.Node::name)
			.containsExactly("redlock-1", "redlock-2", "redlock-3");
		assertThat(this.nodes.getNodes()).extracting(RedlockConnectionDetails.Node::port)
			.containsExactly(first.getMappedPort(6379), second.getMappedPort(6379), third.getMappedPort(6379));
		assertThat(this.ownRedis.getStandalone().getPort()).isEqualTo(own.getMappedPort(6379));
		assertAvailableNodes(3);
		second.stop();
		assertAvailableNodes(2);
		assertThat(second.isRunning()).as("container was restarted").isFalse();
		second.start();
		assertAvailableNodes(3);
	}

	/**
	 * Wait until the expected number of nodes is available. A node whose container was
	 * restarted would be unavailable, because a restarted container has a new port.
	 */
	private void assertAvailableNodes(int votes) {
		await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
			assertThat(this.redlock.acquire("a", Duration.ofSeconds(10)).release()).isTrue();
			assertThat(this.redlock.status().nodes()).filteredOn((node) -> node.available()).hasSize(votes);
		});
	}

}

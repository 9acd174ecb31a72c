/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.production;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Starts and uses the {@link ProductionApplication}. A deadlock in its startup ignores interrupts, so it gets its own thread. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(value = 180, threadMode = ThreadMode.SEPARATE_THREAD)
class ProductionTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void runsOnSharedConnection(boolean lockEarly, CapturedOutput output) {
		assertWorks(lockEarly, output);
	}

	@Test
	void runsOnThreeNodesOfWhichOneIsDown(CapturedOutput output) {
		try (RedisServers nodes = new RedisServers(3)) {
			nodes.server(2).close();
			assertWorks(true, output, nodes.properties());
		}
	}

	private static void assertWorks(boolean lockEarly, CapturedOutput output, String... nodes) {
		try (RedisServer redis = new RedisServer();
				ConfigurableApplicationContext context = start(redis, lockEarly, nodes)) {
			assertThat(output).doesNotContain("could not verify");
			List<CompletableFuture<String>> sales = Stream
				.generate(() -> CompletableFuture.supplyAsync(() -> get(context, "/sell"), new SimpleAsyncTaskExecutor()))
				.limit(5)
				.toList();
			assertThat(sales).map(CompletableFuture::join).containsExactlyInAnyOrder("1", "2", "3", "4", "5");
			assertThat(get(context, "/price")).isEqualTo("5");
			assertThat(get(context, "/actuator/health")).contains("UP");
			await().untilAsserted(() -> assertThat(context.getBean(StringRedisTemplate.class).keys("*"))
				.anyMatch((key) -> key.startsWith("spring:session:"))
				.anyMatch((key) -> key.startsWith("prices::")));
			await().untilAsserted(() -> assertThat(get(context, "/actuator/prometheus"))
				.containsPattern("redlock_acquire_seconds_count.*name=\"item\".*trace_id")
				.containsPattern("redlock_fencing_total.*name=\"item\",outcome=\"accepted\".*} 5")
				.containsPattern("redlock_hold_seconds_count.*name=\"report\""));
		}
	}

	private static ConfigurableApplicationContext start(RedisServer redis, boolean lockEarly, String... nodes) {
		try (Jedis admin = redis.connect()) {
			// Sessions and caches need more than the permissions of the locks.
			admin.aclSetUser("default", "allcommands", "allkeys");
		}
		return new SpringApplicationBuilder(ProductionApplication.class).properties(nodes)
			.properties("lock-early=" + lockEarly, "spring.data.redis.port=" + redis.port(), "server.port=0",
					"spring.security.user.password=secret",
					"management.endpoints.web.exposure.include=*",
					"management.tracing.sampling.probability=1")
			.registerShutdownHook(false)
			.run();
	}

	private static String get(ConfigurableApplicationContext context, String path) {
		return RestClient.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"))
			.get()
			.uri(path)
			.headers((headers) -> headers.setBasicAuth("user", "secret"))
			.header("Request-Id", UUID.randomUUID().toString())
			.header("Accept", "application/openmetrics-text;version=1.0.0, application/json")
			.retrieve()
			.body(String.class);
	}

}

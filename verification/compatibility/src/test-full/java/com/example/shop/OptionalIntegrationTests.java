/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

import com.example.shop.Shops.Driver;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the optional integrations: web requests, reactive methods and Actuator.
 */
class OptionalIntegrationTests {

	private static final Duration TTL = Duration.ofSeconds(20);

	private final HttpClient http = HttpClient.newHttpClient();

	private final Shops shops = new Shops();

	private ConfigurableApplicationContext context;

	private Redlock redlock;

	@RestController
	static class Desk {

		@DistributedLock(name = "desk", waitTime = 0)
		@GetMapping("/desk")
		public String serve() {
			return "served";
		}

		@DistributedLock(name = "mail", waitTime = 0, fenced = false)
		public Mono<String> mail(Mono<String> result) {
			return result;
		}

	}

	@BeforeEach
	void start() {
		// Disable Spring Boot's Redis health indicator, because the application's own
		// Redis connection does not point to a running server.
		this.shops.with("management.health.redis.enabled=false");
		// The timer for active observations is disabled by default.
		this.shops.with("management.metrics.observations.include-active-long-task-timer=true");
		this.context = this.shops.onServers(Driver.DEFAULT).start(Desk.class);
		this.redlock = this.context.getBean(Redlock.class);
	}

	@AfterEach
	void close() throws Exception {
		this.shops.close();
	}

	private HttpResponse<String> get(String path) throws Exception {
		URI uri = URI
			.create("http://localhost:" + this.context.getEnvironment().getProperty("local.server.port") + path);
		return this.http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
	}

	@Test
	void requestReturnsConflictWhenLockIsHeld() throws Exception {
		assertThat(get("/desk").body()).isEqualTo("served");
		LockHandle lock = this.redlock.acquire("desk", TTL);
		HttpResponse<String> rejected = get("/desk");
		assertThat(rejected.statusCode()).isEqualTo(409);
		assertThat(rejected.headers().firstValue("Content-Type"))
			.hasValueSatisfying((type) -> assertThat(type).startsWith("application/problem+json"));
		lock.release();
	}

	@Test
	void recordsMetricsAndObservationsForLockedMethod() throws Exception {
		get("/desk");
		assertThat(get("/actuator/metrics/redlock.acquire").body()).contains("acquired").contains("\"desk\"");
		assertThat(get("/actuator/metrics/redlock.nodes.available").body()).contains("3.0");
		assertThat(get("/actuator/metrics/redlock.section").statusCode()).isEqualTo(200);
		assertThat(get("/actuator/metrics/redlock.section.active").statusCode()).isEqualTo(200);
		assertThat(get("/actuator/metrics/http.server.requests").statusCode()).as("timed by Spring Boot")
			.isEqualTo(200);
	}

	@Test
	void endpointReportsHeldAndFreeLocks() throws Exception {
		LockHandle lock = this.redlock.acquire("order:1", TTL);
		assertThat(get("/actuator/redlock").body()).contains("order:1");
		assertThat(get("/actuator/redlock/redlock/locks").body()).contains("order:1");
		assertThat(get("/actuator/redlock/redlock?resource=order:1").body()).contains("HELD").doesNotContain("FREE");
		assertThat(get("/actuator/redlock/redlock?resource=order:2").body()).contains("FREE").doesNotContain("HELD");
		lock.release();
	}

	@Test
	void healthReportsAvailableNodes() throws Exception {
		assertThat(get("/actuator/health").body()).contains("\"UP\"").doesNotContain("\"DOWN\"");
		HttpResponse<String> health = get("/actuator/health/redlock");
		assertThat(health.statusCode()).isEqualTo(200);
		assertThat(health.body()).contains("\"UP\"", "\"availableNodes\":3", "\"timeInStateMillis\"");
	}

	@Test
	void healthIsDownIfOneOfTwoNodeSetsIsDown() throws Exception {
		this.context = this.shops.with("redlock.sets.billing.nodes=127.0.0.1:1").start(Desk.class);
		HttpResponse<String> health = get("/actuator/health/redlock");
		assertThat(health.statusCode()).isEqualTo(503);
		assertThat(health.body()).contains("billing", "\"availableNodes\":3", "\"availableNodes\":0");
	}

	@Test
	void reactiveMethodIsLockedUntilItCompletes() {
		Sinks.One<String> result = Sinks.one();
		Mono<String> mail = this.context.getBean(Desk.class).mail(result.asMono()).cache();
		mail.subscribe();
		await().atMost(TTL).until(() -> this.redlock.tryAcquire("mail", LockOptions.defaults().withTtl(TTL)).map(LockHandle::release).isEmpty());
		result.tryEmitValue("sent");
		assertThat(mail.block(TTL)).isEqualTo("sent");
		await().atMost(TTL).until(() -> this.redlock.tryAcquire("mail", LockOptions.defaults().withTtl(TTL)).map(LockHandle::release).isPresent());
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.management.MBeanServer;
import javax.management.ObjectName;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.QuorumLostEvent;
import io.github.redlock.event.QuorumRegainedEvent;
import io.github.redlock.support.RedisServers;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.util.function.ThrowingFunction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Integration tests for the health indicator, Actuator endpoint, metrics and events
 * against three Redis servers.
 */
@Tag("long")
class OperatorViewIT {

	private static final Duration TTL = Duration.ofSeconds(20);

	private final RedisServers servers = new RedisServers(3);

	private final HttpClient http = HttpClient.newHttpClient();

	private ConfigurableApplicationContext context;

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final List<Object> events = new ArrayList<>();

		@Bean
		MeterRegistry meterRegistry() {
			return new SimpleMeterRegistry();
		}

		@Bean
		Service service() {
			return new Service();
		}

		@EventListener({ LockAcquiredEvent.class, LockReleasedEvent.class, QuorumLostEvent.class,
				QuorumRegainedEvent.class })
		void on(Object event) {
			synchronized (this.events) {
				this.events.add(event.getClass().getSimpleName());
			}
		}

		List<Object> events() {
			synchronized (this.events) {
				return List.copyOf(this.events);
			}
		}

	}

	static class Service {

		@DistributedLock(key = "'order:' + #id")
		public long pay(int id) {
			return CurrentLock.get().fencingToken();
		}

		@DistributedLock(name = "invoice", key = "#id")
		public void bill(int id) {
		}

	}

	private void start(String... properties) {
		List<String> all = new ArrayList<>(List.of("server.port=0", "spring.application.name=shop",
				"management.endpoints.web.exposure.include=health,redlock",
				"management.endpoint.health.show-details=always", "management.health.redis.enabled=false",
				"spring.lifecycle.timeout-per-shutdown-phase=1s"));
		for (int i = 0; i < 3; i++) {
			all.add("redlock.nodes[" + i + "].host=127.0.0.1");
			all.add("redlock.nodes[" + i + "].port=" + this.servers.server(i).port());
		}
		all.addAll(List.of(properties));
		this.context = new SpringApplicationBuilder(Application.class).properties(all.toArray(String[]::new)).run();
	}

	@AfterEach
	void stop() {
		if (this.context != null) {
			this.context.close();
		}
		this.servers.close();
	}

	private HttpResponse<String> send(String method, String path) throws Exception {
		String port = this.context.getEnvironment().getProperty("local.server.port");
		return this.http.send(HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/actuator" + path))
			.method(method, HttpRequest.BodyPublishers.noBody())
			.build(), BodyHandlers.ofString());
	}

	private String get(String path) throws Exception {
		return send("GET", path).body();
	}

	/**
	 * Return the endpoint path that inspects a resource.
	 */
	private static String resourcePath(String resource) {
		return "/redlock/redlock?resource=" + URLEncoder.encode(resource, StandardCharsets.UTF_8);
	}

	private Redlock redlock() {
		return this.context.getBean("redlock", Redlock.class);
	}

	@Test
	void healthReflectsNodeFailuresAndRecovery() throws Exception {
		start();
		assertThat(get("/health/redlock"))
			.contains("\"status\":\"UP\"", "\"availableNodes\":3", "\"state\":\"HEALTHY\"", "timeInStateMillis",
					"\"quorum\":2", "Redis 7.", "roundTripMillis")
			.doesNotContain("PT");
		this.servers.server(0).kill();
		await().untilAsserted(() -> assertThat(get("/health/redlock")).contains("\"status\":\"UP\"",
				"\"availableNodes\":2", "\"state\":\"DEGRADED\"", "UNREACHABLE"));
		this.servers.server(1).kill();
		await().untilAsserted(
				() -> assertThat(get("/health/redlock")).contains("\"status\":\"DOWN\"", "\"availableNodes\":1"));
		assertThat(send("GET", "/health").statusCode()).isEqualTo(503);
		assertThat(send("GET", "/health/liveness").statusCode()).isEqualTo(200);
		assertThat(send("GET", "/health/readiness").statusCode()).isEqualTo(200);
		this.servers.server(0).start();
		this.servers.server(1).start();
		await().atMost(Duration.ofSeconds(20))
			.untilAsserted(() -> assertThat(get("/health/redlock")).contains("\"availableNodes\":3"));
		await().untilAsserted(() -> assertThat(this.context.getBean(Application.class).events())
			.containsExactly("QuorumLostEvent", "QuorumRegainedEvent"));
	}

	@Test
	void readinessGroupCanIncludeRedlockHealth() throws Exception {
		start("management.endpoint.health.group.readiness.include=readinessState,redlock");
		assertThat(get("/health/readiness")).contains("\"status\":\"UP\"", "\"availableNodes\":3");
		this.servers.server(0).kill();
		this.servers.server(1).kill();
		await().untilAsserted(() -> assertThat(send("GET", "/health/readiness").statusCode()).isEqualTo(503));
		assertThat(send("GET", "/health/liveness").statusCode()).isEqualTo(200);
	}

	@Test
	void healthAndMetricsReportQuarantinedNode() throws Exception {
		start("redlock.restart-quarantine=4s", "redlock.ttl=4s");
		await().atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(get("/health/redlock")).contains("\"state\":\"HEALTHY\""));
		this.servers.server(0).kill();
		this.servers.server(0).start();
		MeterRegistry meters = this.context.getBean(MeterRegistry.class);
		await().untilAsserted(() -> {
			redlock().acquire("a").release();
			assertThat(get("/health/redlock")).contains("\"status\":\"UP\"", "\"availableNodes\":3",
					"\"state\":\"DEGRADED\"", "\"failure\":\"QUARANTINED\"", "was restarted",
					"redlock.restart-quarantine");
			assertThat(meters.get("redlock.nodes.quarantined").gauge().value()).isEqualTo(1);
		});
		await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
			assertThat(get("/health/redlock")).contains("\"state\":\"HEALTHY\"");
			assertThat(meters.get("redlock.nodes.quarantined").gauge().value()).isZero();
		});
	}

	@Test
	void endpointShowsLocksOwnersAndWaiters() throws Exception {
		start();
		LockHandle lock = redlock().acquire(List.of("order:42"),
				LockOptions.builder().ttl(TTL).label("pay").autoExtend(true).build());
		lock.extend();
		redlock().acquireAsync(List.of("order:42"),
				LockOptions.builder().ttl(TTL).label("refund").waitTime(Duration.ofMinutes(1)).build());
		String thread = "\"thread\":\"" + Thread.currentThread().getName() + "\"";
		assertThat(get("/redlock")).contains("\"quorum\":2", "\"availableNodes\":3")
			.containsPattern("\"nextChange\":\"(READY|BLOCKED)\"")
			.containsPattern("\"held\":\\[\\{\"resources\":\\[\"order:42\"],\"name\":\"pay\",\"heldForMillis\":\\d+,"
					+ "\"remainingMillis\":1\\d{4},\"extensions\":1,\"fencingToken\":" + lock.fencingToken() + ","
					+ thread + ",\"state\":\"HELD\"}]")
			.containsPattern(
					"\"waiting\":\\[\\{\"resources\":\\[\"order:42\"],\"name\":\"refund\",\"waitingForMillis\":\\d+,"
							+ thread + ",\"target\":\"LOCK\"}]")
			.doesNotContain(lock.value());
		String holder = get(resourcePath("order:42"));
		assertThat(holder)
			.contains("\"state\":\"HELD\"", "\"owner\":\"shop", ":" + ProcessHandle.current().pid() + "\"")
			.doesNotContain(lock.value().substring(lock.value().lastIndexOf(':') + 1));
		String info = "\"locks\":[{\"resource\":\"order:42\",\"mode\":\"EXCLUSIVE\",\"permitsInUse\":0,\"holders\":1,\"owners\":[\"shop";
		assertThat(holder).contains(info);
		assertThat(get("/redlock/redlock/locks?prefix=order:")).contains(info, "\"truncated\":false");
		assertThat(get("/redlock/redlock/locks?prefix=")).contains(info);
		assertThat(get("/redlock/redlock/locks")).contains(info);
		assertThat(get("/redlock")).startsWith("{\"redlock\":{\"hint\":").contains("/redlock/locks");
		assertThat(get("/redlock/redlock/locks?prefix=other")).contains("\"locks\":[]");
		assertThat(send("GET", "/redlock/redlock/unknown?prefix=a").statusCode()).isEqualTo(404);
		assertThat(send("GET", resourcePath("fence:{1}")).statusCode()).isEqualTo(400);
		assertThat(get(resourcePath("order:43"))).contains("FREE").doesNotContain("HELD");
		assertThat(send("GET", "/redlock/unknown?resource=a").statusCode()).isEqualTo(404);
		assertThat(send("GET", "/redlock/redlock").statusCode()).isEqualTo(400);
		assertThat(send("DELETE", resourcePath("order:42")).statusCode()).isEqualTo(405);
		assertThat(lock.release()).isTrue();
	}

	@Test
	void endpointListsAllReadLockOwners() throws Exception {
		start();
		LockOptions shared = LockOptions.builder().mode(LockMode.READ).build();
		LockHandle lock = redlock().acquire(List.of("catalog"), shared.withTtl(TTL));
		LockHandle another = redlock().acquire(List.of("catalog"), shared.withTtl(TTL));
		String process = "shop[^\"]*:" + ProcessHandle.current().pid();
		assertThat(get(resourcePath("catalog"))).contains("\"state\":\"HELD\"")
			.containsPattern("\"owner\":\"" + process + ", " + process + "\"")
			.doesNotContain(lock.value().substring(lock.value().lastIndexOf(':') + 1));
		assertThat(lock.release()).isTrue();
		assertThat(another.release()).isTrue();
		assertThat(get(resourcePath("catalog"))).contains("FREE").doesNotContain("HELD");
	}

	@Test
	void holderDetectsForcedReleaseOnNextExtension() throws Exception {
		start("management.endpoint.redlock.access=unrestricted", "redlock.owner-in-values=false");
		LockHandle lock = redlock().acquire(List.of("a/b"), LockOptions.builder().ttl(TTL).autoExtend(true).build());
		assertThat(lock.value()).matches("[0-9a-f]{32}");
		HttpResponse<String> freed = send("DELETE", resourcePath("a/b"));
		assertThat(freed.statusCode()).isEqualTo(200);
		assertThat(freed.body()).contains("HELD").doesNotContain(lock.value());
		assertThat(get(resourcePath("a/b"))).contains("FREE").doesNotContain("HELD");
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> lock.extend(TTL))
			.withMessageContaining("its keys are missing");
	}

	@Test
	void forcedReleaseFailsWithoutQuorum() throws Exception {
		start("management.endpoint.redlock.access=unrestricted");
		this.servers.server(2).kill();
		assertThat(send("DELETE", resourcePath("a")).statusCode()).isEqualTo(200);
		this.servers.server(1).kill();
		assertThat(send("DELETE", resourcePath("a")).statusCode()).isEqualTo(500);
	}

	@Test
	void endpointReportsUnknownStateForStoppedNode() throws Exception {
		start();
		this.servers.server(2).kill();
		assertThat(get(resourcePath("a"))).contains("UNKNOWN", "FREE");
		this.servers.server(1).kill();
		assertThat(get(resourcePath("a"))).contains("1 of 3 nodes responded", "UNKNOWN").doesNotContain("\"locks\":[");
	}

	@Test
	void endpointReportsTimeoutForUnresponsiveNode() throws Exception {
		start();
		assertThat(get(resourcePath("a"))).doesNotContain("UNKNOWN");
		this.servers.server(2).freeze();
		assertThat(get(resourcePath("a"))).contains("UNKNOWN", "FREE", "no response in time");
		this.servers.server(2).thaw();
	}

	@ParameterizedTest
	@EnumSource(names = { "SERVLET", "REACTIVE" })
	void forcedReleaseOverHttpAffectsOnlyExactResource(WebApplicationType type) throws Exception {
		start("spring.main.web-application-type=" + type, "management.endpoint.redlock.access=unrestricted");
		assertFreedOneByOne((name) -> get(resourcePath(name)),
				(name) -> assertThat(send("DELETE", resourcePath(name)).statusCode()).isEqualTo(200));
	}

	@Test
	void forcedReleaseOverJmxAffectsOnlyExactResource() throws Exception {
		start("spring.jmx.enabled=true", "management.endpoints.jmx.exposure.include=redlock",
				"management.endpoint.redlock.access=unrestricted");
		MBeanServer beans = this.context.getBean(MBeanServer.class);
		ObjectName endpoint = new ObjectName("org.springframework.boot:type=Endpoint,name=Redlock");
		String[] types = { String.class.getName(), String.class.getName() };
		assertFreedOneByOne(
				(name) -> beans.invoke(endpoint, "resource", new Object[] { "redlock", name }, types).toString(),
				(name) -> beans.invoke(endpoint, "free", new Object[] { "redlock", name }, types));
	}

	/**
	 * Release resources whose names would collide if they were normalized as URL paths.
	 */
	private void assertFreedOneByOne(ThrowingFunction<String, String> inspect, ThrowingConsumer<String> free) {
		List<String> names = List.of("/orders/42", "orders/42", "orders/42/", "orders//42", "https://x.example/y",
				"a/../b", "b", "50%2F", "50/", "a b", "a+b", "a,b", "a;b", "a&resource=b", "ä");
		names.forEach((name) -> redlock().acquire(name, Duration.ofMinutes(10)));
		for (int i = 0; i < names.size(); i++) {
			free.accept(names.get(i));
			for (int j = 0; j < names.size(); j++) {
				assertThat(inspect.apply(names.get(j))).as("state of %s after releasing %s", names.get(j), names.get(i))
					.contains((j <= i) ? "FREE" : "HELD")
					.doesNotContain((j <= i) ? "HELD" : "FREE");
			}
		}
	}

	@Test
	void timesCriticalSectionOnceWithoutAffectingOtherObservations() {
		start();
		this.context.getBean(Service.class).bill(1);
		Observation.createNotStarted("other", this.context.getBean(ObservationRegistry.class)).observe(() -> {
		});
		MeterRegistry meters = this.context.getBean(MeterRegistry.class);
		assertThat(meters.get("redlock.section").tags("name", "invoice", "outcome", "acquired").timer().count())
			.isEqualTo(1);
		assertThat(meters.get("redlock.section.acquired").tags("name", "invoice").counter().count()).isEqualTo(1);
		assertThat(meters.get("other").timer().count()).isEqualTo(1);
	}

	@Test
	void metersAreTaggedWithLockNameInsteadOfResource() {
		start("redlock.lock-events=true");
		Service service = this.context.getBean(Service.class);
		service.pay(1);
		service.bill(2);
		MeterRegistry meters = this.context.getBean(MeterRegistry.class);
		assertThat(meters.get("redlock.acquire")
			.tags("set", "redlock", "name", "Service.pay", "outcome", "acquired")
			.timer()
			.count()).isEqualTo(1);
		assertThat(meters.get("redlock.hold").tags("name", "invoice").timer().count()).isEqualTo(1);
		assertThat(meters.get("redlock.nodes.available").gauge().value()).isEqualTo(3);
		assertThat(meters.get("redlock.quorum.margin").gauge().value()).isEqualTo(1);
		assertThat(meters.get("redlock.held").gauge().value()).isZero();
		assertThat(meters.getMeters())
			.allSatisfy((meter) -> assertThat(meter.getId().toString()).doesNotContain("order:"));
		await().untilAsserted(() -> assertThat(this.context.getBean(Application.class).events())
			.containsExactly("LockAcquiredEvent", "LockReleasedEvent", "LockAcquiredEvent", "LockReleasedEvent"));
	}

}

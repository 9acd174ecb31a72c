/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.sample.embedded.RedisServers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Integration tests for two shop instances that share the embedded servers of the first
 * instance.
 */
class TicketShopIT {

	private static final LockOptions WAIT = LockOptions.builder().waitTime(Duration.ofSeconds(30)).build();

	private final HttpClient http = HttpClient.newHttpClient();

	private static ConfigurableApplicationContext first;

	private static ConfigurableApplicationContext second;

	private static int databasePort;

	@BeforeAll
	static void startInstances() throws IOException {
		ShopPorts ports = ShopPorts.free(3);
		databasePort = ports.database();
		first = new SpringApplicationBuilder(TicketShopApplication.class)
			.run(ports.firstInstanceArguments("--server.port=0"));
		second = new SpringApplicationBuilder(TicketShopApplication.class).run(ports.additionalInstanceArguments(
				"--server.port=0", "--spring.profiles.active=nodes", "--spring.application.name=second-shop"));
	}

	@AfterAll
	static void stopInstances() {
		second.close();
		first.close();
	}

	private URI uri(ConfigurableApplicationContext context, String path) {
		return URI.create("http://localhost:" + context.getEnvironment().getProperty("local.server.port") + path);
	}

	private HttpResponse<String> post(ConfigurableApplicationContext context, String path)
			throws IOException, InterruptedException {
		return this.http.send(
				HttpRequest.newBuilder(uri(context, path)).POST(HttpRequest.BodyPublishers.noBody()).build(),
				HttpResponse.BodyHandlers.ofString());
	}

	private CompletableFuture<HttpResponse<String>> rush(ConfigurableApplicationContext context, int buyers) {
		return this.http.sendAsync(HttpRequest.newBuilder(uri(context, "/shows/concert/rush?buyers=" + buyers))
			.POST(HttpRequest.BodyPublishers.noBody())
			.build(), HttpResponse.BodyHandlers.ofString());
	}

	private Show show(String name) {
		return second.getBean(ShowRepository.class).find(name);
	}

	@Test
	void embeddedServersMatchListedNodesAndOutliveClient() {
		assertThat(first.getBean(RedisServers.class).all()).map((server) -> "127.0.0.1:" + server.port())
			.containsExactly(first.getEnvironment().getRequiredProperty("redlock.nodes", String[].class));
		assertThat(first.getBeanFactory().getDependentBeans("redisServers")).contains("redlock");
	}

	@Test
	void doesNotOversellWhenNodeFailsDuringSale() throws Exception {
		CompletableFuture<HttpResponse<String>> onFirst = rush(first, 300);
		CompletableFuture<HttpResponse<String>> onSecond = rush(second, 300);
		await().atMost(Duration.ofSeconds(60)).until(() -> show("concert").sold() > 50);
		first.getBean(RedisServers.class).all().get(0).kill();
		assertThat(onFirst.get(120, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
		assertThat(onSecond.get(120, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
		Show concert = show("concert");
		assertThat(concert.sold()).isEqualTo(500);
		assertThat(concert.available()).isZero();
		assertThat(concert.isConsistent()).isTrue();
		assertThat(post(first, "/shows/concert/tickets").statusCode()).isEqualTo(409);
	}

	@Test
	void transfersOnlyUnsoldSeats() throws Exception {
		assertThat(post(second, "/shows/matinee/tickets?buyer=ann").body()).contains("\"seat\":1");
		assertThat(post(first, "/shows/matinee/seats?to=opera&count=60").body()).contains("\"transferred\":49");
		assertThat(show("opera").capacity()).isEqualTo(149);
		assertThat(show("matinee").isConsistent()).isTrue();
		assertThat(post(first, "/shows/cinema/tickets").statusCode()).isEqualTo(404);
	}

	@Test
	void skipsSalesReportWhileAnotherInstanceHoldsLock() {
		SalesReportJob job = second.getBean(SalesReportJob.class);
		JdbcClient jdbc = second.getBean(JdbcClient.class);
		IntSupplier reports = () -> jdbc.sql("SELECT COUNT(*) FROM report").query(Integer.class).single();
		first.getBean(Redlock.class).run("sales-report", WAIT, (lock) -> {
			jdbc.sql("DELETE FROM report").update();
			job.writeReport();
			assertThat(reports.getAsInt()).isZero();
		});
		await().until(() -> {
			job.writeReport();
			return reports.getAsInt() > 0;
		});
	}

	@Test
	@Tag("long")
	void eachScheduledTimeGivesOneReport() {
		JdbcClient jdbc = first.getBean(JdbcClient.class);
		jdbc.sql("DELETE FROM report").update();
		// A duplicate of the first or second report would precede the third one.
		List<LocalDateTime> times = await().atMost(Duration.ofMinutes(1))
			.until(() -> jdbc.sql("SELECT written_at FROM report").query(LocalDateTime.class).list(),
					(written) -> written.size() >= 3);
		assertThat(times).map((time) -> time.toEpochSecond(ZoneOffset.UTC) / 10).doesNotHaveDuplicates();
	}

	@Test
	void servesDemoPage() throws Exception {
		HttpResponse<String> response = this.http.send(HttpRequest.newBuilder(uri(first, "/")).build(),
				HttpResponse.BodyHandlers.ofString());
		assertThat(response.statusCode()).isEqualTo(200);
		assertThat(response.headers().firstValue("Content-Security-Policy")).isPresent();
		assertThat(response.body()).contains("demo.js");
	}

	@Test
	void demoStateListsLockHeldByAnotherInstance() {
		HttpRequest request = HttpRequest.newBuilder(uri(first, "/demo/state")).build();
		try (LockHandle lock = second.getBean(Redlock.class).acquire("order:7", WAIT.withTtl(Duration.ofMinutes(1)))) {
			JsonNode listed = await().atMost(Duration.ofSeconds(60))
				.until(() -> JsonMapper.shared()
					.readTree(this.http.send(request, HttpResponse.BodyHandlers.ofString()).body())
					.at("/locks/held")
					.valueStream()
					.filter((held) -> lock.resources().contains(held.path("resource").asString()))
					.findFirst(), Optional::isPresent)
				.orElseThrow();
			assertThat(listed.path("owners").valueStream().map(JsonNode::asString)).singleElement()
				.asString()
				.startsWith("second-shop");
			assertThat(listed.path("remainingMillis").asLong()).isBetween(1L, 60_000L);
		}
	}

	@Test
	void limitsLengthOfBuyerName() throws Exception {
		assertThat(post(first, "/shows/musical/tickets?buyer=" + "a".repeat(100)).statusCode()).isEqualTo(200);
		HttpResponse<String> response = post(first, "/shows/musical/tickets?buyer=" + "a".repeat(101));
		assertThat(response.statusCode()).isEqualTo(400);
		assertThat(response.body()).contains("'buyer' must have at most 100 characters");
	}

	@Test
	void rejectsInvalidSeatTransfer() throws Exception {
		assertThat(post(first, "/shows/opera/seats?to=opera&count=1").statusCode()).isEqualTo(400);
		assertThat(post(first, "/shows/opera/seats?to=musical&count=-1").statusCode()).isEqualTo(400);
	}

	/**
	 * Relies on the fact that, on Linux, a server that listens on all interfaces also
	 * accepts connections to 127.0.0.2. A system without that address reports it as
	 * unreachable instead of refusing the connection.
	 */
	@Test
	@EnabledOnOs(OS.LINUX)
	void listensOnlyOnLoopbackAddress() {
		for (int port : List.of(uri(first, "/").getPort(), uri(second, "/").getPort(), databasePort)) {
			assertThatExceptionOfType(SocketException.class).isThrownBy(() -> new Socket("127.0.0.2", port).close());
		}
	}

}

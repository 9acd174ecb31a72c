/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import io.github.redlock.sample.embedded.RedisProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Integration tests for the HTTP endpoints of the demo.
 */
@Tag("long")
class DemoEndpointsIT {

	private static ShopInstances shops;

	private final HttpClient http = HttpClient.newHttpClient();

	@BeforeAll
	static void start() throws IOException {
		shops = new ShopInstances();
	}

	@AfterAll
	static void stop() {
		shops.close();
	}

	private HttpResponse<String> post(ConfigurableApplicationContext shop, String path, String... headers)
			throws IOException, InterruptedException {
		return send(shop, "POST", "demo/" + path, headers);
	}

	private HttpResponse<String> send(ConfigurableApplicationContext shop, String method, String path,
			String... headers) throws IOException, InterruptedException {
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(ShopInstances.address(shop) + path))
			.method(method, HttpRequest.BodyPublishers.noBody());
		if (headers.length > 0) {
			request.headers(headers);
		}
		return this.http.send(request.build(), HttpResponse.BodyHandlers.ofString());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			sales?buyers=0       | 'buyers'   | '0'
			sales?buyers=401     | 'buyers'   | '401'
			sales?buyers=many    | 'buyers'   | 'many'
			sales?locked=perhaps | 'locked'   | 'perhaps'
			locks?seconds=-1     | 'seconds'  | '-1'
			locks?resource=%20   | 'resource' | ' '
			locks?resource=a%0Ab | 'resource' | 'a\\nb'
			nodes/unknown:1/kill | node       | 'unknown:1'
			""")
	void rejectsInvalidParameter(String path, String name, String value) throws Exception {
		HttpResponse<String> response = post(shops.first(), path);
		assertThat(response.statusCode()).isEqualTo(400);
		assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
		assertThat(response.body()).contains(name, value);
	}

	@ParameterizedTest
	@CsvSource({ "0, 400", "1, 200", "1001, 400" })
	void limitsBuyersOfRush(int buyers, int status) throws Exception {
		HttpRequest request = HttpRequest
			.newBuilder(URI.create(ShopInstances.address(shops.first()) + "shows/concert/rush?buyers=" + buyers))
			.POST(HttpRequest.BodyPublishers.noBody())
			.build();
		assertThat(this.http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(status);
	}

	@Test
	void restApiCannotChangeShowsOfDemoPage() throws Exception {
		SaleRepository sales = shops.first().getBean(SaleRepository.class);
		assertThat(post(shops.first(), "sales?buyers=2").statusCode()).isEqualTo(202);
		await().atMost(Duration.ofSeconds(60)).until(() -> sales.findRunning().isEmpty());
		List<SaleView> before = sales.findViews();
		for (String show : List.of(before.get(0).show().name(), FencingScenario.SHOW)) {
			for (String path : List.of(show + "/tickets", show + "/rush?buyers=1", show + "/seats?to=opera&count=1",
					"opera/seats?count=1&to=" + show)) {
				HttpResponse<String> response = send(shops.second(), "POST", "shows/" + path);
				assertThat(response.statusCode()).as(path).isEqualTo(400);
				assertThat(response.body()).contains("'" + show + "' belongs to the demo page");
			}
			assertThat(send(shops.second(), "GET", "shows/" + show).statusCode()).isEqualTo(200);
		}
		assertThat(sales.findViews()).isEqualTo(before);
		assertThat(send(shops.second(), "POST", "shows/matinee/seats?to=opera&count=1").statusCode()).isEqualTo(200);
	}

	@Test
	void rejectsUnknownOrInapplicableNodeAction() throws Exception {
		RedisProcess server = shops.servers().get(0);
		HttpResponse<String> unknown = post(shops.first(), "nodes/" + server.name() + "/explode");
		assertThat(unknown.statusCode()).isEqualTo(400);
		assertThat(unknown.body()).contains("flush, kill, pause, restart, resume");
		HttpResponse<String> resumed = post(shops.first(), "nodes/" + server.name() + "/resume");
		assertThat(resumed.statusCode()).isEqualTo(409);
		assertThat(resumed.body()).contains("is running");
		assertThat(server.state()).isEqualTo(RedisProcess.State.RUNNING);
	}

	@Test
	void rejectsCrossOriginRequests() throws Exception {
		String kill = "nodes/" + shops.servers().get(1).name() + "/kill";
		assertThat(post(shops.first(), kill, "Origin", "http://evil.example").statusCode()).isEqualTo(403);
		assertThat(post(shops.first(), kill, "Origin", "null").statusCode()).isEqualTo(403);
		assertThat(post(shops.first(), kill, "Origin", "http://localhost:1").statusCode()).isEqualTo(403);
		assertThat(post(shops.first(), kill, "Sec-Fetch-Site", "cross-site").statusCode()).isEqualTo(403);
		assertThat(post(shops.first(), kill, "Sec-Fetch-Site", "same-site").statusCode()).isEqualTo(403);
		assertThat(shops.servers().get(1).state()).isEqualTo(RedisProcess.State.RUNNING);
		String origin = ShopInstances.address(shops.first());
		for (String action : new String[] { "tickets", "rush", "seats" }) {
			HttpRequest request = HttpRequest.newBuilder(URI.create(origin + "shows/any/" + action))
				.header("Origin", "http://other.example")
				.POST(HttpRequest.BodyPublishers.noBody())
				.build();
			assertThat(this.http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(403);
		}
		HttpResponse<String> allowed = post(shops.first(), "locks?seconds=1", "Origin",
				origin.substring(0, origin.length() - 1), "Sec-Fetch-Site", "same-origin");
		assertThat(allowed.statusCode()).isEqualTo(202);
	}

	@ParameterizedTest
	@ValueSource(strings = { "/", "/shows", "/actuator/redlock", "/demo/state" })
	void acceptsOnlyLocalHostNames(String path) throws IOException {
		assertThat(statusLine("shop.example", path)).contains("403");
		for (String host : List.of("localhost", "127.0.0.1", "[::1]")) {
			assertThat(statusLine(host, path)).contains("200");
		}
	}

	/** The JDK's HTTP client does not let a request set its host header. */
	private static String statusLine(String host, String path) throws IOException {
		try (Socket socket = new Socket("127.0.0.1", URI.create(ShopInstances.address(shops.first())).getPort())) {
			socket.getOutputStream()
				.write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
			return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
				.readLine();
		}
	}

	@Test
	void nodeActionsAreUnavailableWithJoinProfile() throws Exception {
		RedisProcess server = shops.servers().get(2);
		assertThat(post(shops.second(), "nodes/" + server.name() + "/kill").statusCode()).isEqualTo(404);
		assertThat(server.state()).isEqualTo(RedisProcess.State.RUNNING);
		assertThat(post(shops.second(), "locks?seconds=1").statusCode()).isEqualTo(202);
	}

	@Test
	void demoIsDisabledWithNodesProfile() throws Exception {
		try (ConfigurableApplicationContext instance = shops.startInstance("nodes")) {
			assertThat(post(instance, "sales").statusCode()).isEqualTo(404);
			assertThat(post(instance, "fencing").statusCode()).isEqualTo(404);
			assertThat(post(instance, "locks").statusCode()).isEqualTo(404);
			assertThat(instance.getBeanNamesForType(DemoState.class)).isEmpty();
			HttpRequest shows = HttpRequest.newBuilder(URI.create(ShopInstances.address(instance) + "shows")).build();
			assertThat(this.http.send(shows, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);
		}
	}

	@Test
	void openPageAndHeldLockDoNotDelayShutdown() throws Exception {
		ConfigurableApplicationContext third = shops.startInstance("join");
		assertThat(send(third, "GET", "demo/state").statusCode()).isEqualTo(200);
		assertThat(post(third, "locks?seconds=60").statusCode()).isEqualTo(202);
		long start = System.nanoTime();
		third.close();
		assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
		await().atMost(Duration.ofSeconds(10))
			.until(() -> shops.first().getBean(DemoState.class).snapshot().instances().size() == 2);
	}

}

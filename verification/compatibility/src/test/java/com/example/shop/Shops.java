/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TlsServers;
import redis.clients.jedis.Jedis;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Starts real Redis servers and application instances that use them.
 */
final class Shops implements AutoCloseable {

	enum Driver {

		DEFAULT, LETTUCE

	}

	private final List<AutoCloseable> opened = new ArrayList<>();

	private final List<String> properties = new ArrayList<>(List.of("server.port=0",
			"management.endpoint.health.show-details=always", "management.endpoints.web.exposure.include=*"));

	private RedisServers servers;

	static boolean hasLettuce() {
		return ClassUtils.isPresent("io.lettuce.core.RedisClient", null);
	}

	/** Use three servers with plaintext connections. */
	Shops onServers(Driver driver) {
		this.servers = opened(new RedisServers(3));
		return with(driver).with(this.servers.properties());
	}

	/** Count the subscribed channels that match the pattern on all servers. */
	long subscribers(String channelPattern) {
		return this.servers.servers().stream().mapToLong((server) -> {
			try (Jedis jedis = server.connect()) {
				return jedis.pubsubChannels(channelPattern).size();
			}
		}).sum();
	}

	/** Use three servers that accept only TLS connections. */
	Shops onTlsServers(Driver driver, Path directory) throws Exception {
		TlsServers tls = new TlsServers(directory);
		KeyStore keyStore = tls.certificateFor("ip:127.0.0.1");
		with("spring.ssl.bundle.pem.nodes.truststore.certificate=file:" + tls.certificateFile(keyStore));
		for (int i : IntStream.range(0, 3).toArray()) {
			RedisServer server = opened(tls.start(keyStore));
			with("redlock.nodes[" + i + "].host=127.0.0.1", "redlock.nodes[" + i + "].port=" + server.port(),
					"redlock.nodes[" + i + "].ssl.bundle=nodes");
		}
		return with(driver);
	}

	/** Use the application's own {@code spring.data.redis} connection. */
	Shops onApplicationConnection(String clientType) {
		return with("spring.data.redis.port=" + opened(new RedisServer()).port(),
				"spring.data.redis.client-type=" + clientType);
	}

	Shops with(String... properties) {
		this.properties.addAll(Arrays.asList(properties));
		return this;
	}

	private Shops with(Driver driver) {
		return (driver == Driver.LETTUCE) ? with("redlock.client-type=lettuce") : this;
	}

	/** Start an application instance with optional additional sources. */
	ConfigurableApplicationContext start(Class<?>... sources) {
		return opened(new SpringApplicationBuilder(ShopApplication.class).sources(sources)
			.properties("spring.main.banner-mode=off")
			.run(this.properties.stream().map((property) -> "--" + property).toArray(String[]::new)));
	}

	private <T extends AutoCloseable> T opened(T resource) {
		this.opened.add(0, resource);
		return resource;
	}

	@Override
	public void close() throws Exception {
		for (AutoCloseable resource : this.opened) {
			resource.close();
		}
	}

}

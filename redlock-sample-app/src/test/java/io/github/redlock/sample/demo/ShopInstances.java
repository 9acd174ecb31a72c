/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.sample.ShopPorts;
import io.github.redlock.sample.TicketShopApplication;
import io.github.redlock.sample.embedded.RedisProcess;
import io.github.redlock.sample.embedded.RedisServers;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Test fixture that runs one instance with the embedded servers and a second instance
 * with the {@code join} profile.
 */
final class ShopInstances implements AutoCloseable {

	static final String SECOND_NAME = "ticket-shop-8081";

	/**
	 * An argument that overrides the host name so that the name of the build machine does
	 * not appear in screenshots.
	 */
	private static final String HOST_NAME = "--HOSTNAME=localhost";

	private static final int NODES = 3;

	/**
	 * Whether the tests take screenshots. If so, the instances use the default ports so
	 * that the screenshots match the documentation.
	 */
	private static final boolean SCREENSHOTS = Boolean.getBoolean("screenshots");

	private final ShopPorts ports;

	private final TransactionGate gate = new TransactionGate();

	private ConfigurableApplicationContext first;

	private ConfigurableApplicationContext second;

	private String firstPort = SCREENSHOTS ? "8080" : "0";

	ShopInstances() throws IOException {
		this.ports = SCREENSHOTS ? new ShopPorts(List.of(7101, 7102, 7103), 7100) : ShopPorts.free(NODES);
		startMissingInstances();
	}

	/**
	 * Start the instances that are not running. The first instance keeps its port, so
	 * that an open page can reconnect.
	 */
	void startMissingInstances() {
		if (this.first == null || !this.first.isActive()) {
			this.first = new SpringApplicationBuilder(TicketShopApplication.class)
				.run(this.ports.firstInstanceArguments("--server.port=" + this.firstPort, HOST_NAME));
			this.firstPort = port(this.first);
			this.gate.install(this.first);
		}
		if (this.second == null || !this.second.isActive()) {
			this.second = startInstance("join");
			this.gate.install(this.second);
		}
	}

	/**
	 * Stop the first instance and discard its database, as the end of its process would.
	 */
	void stopFirst() {
		this.first.close();
		new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:shop", "sa", "")).execute("SHUTDOWN");
	}

	TransactionGate gate() {
		return this.gate;
	}

	/**
	 * Start an additional instance that uses the embedded servers of the first instance.
	 */
	ConfigurableApplicationContext startInstance(String profile, String... properties) {
		return run(new SpringApplicationBuilder(TicketShopApplication.class).properties(properties), profile);
	}

	/**
	 * Start a joining instance, and run a callback when the instance serves its page but
	 * has not started its background tasks.
	 */
	ConfigurableApplicationContext startJoiningInstance(Consumer<ConfigurableApplicationContext> beforeReady) {
		return run(new SpringApplicationBuilder(TicketShopApplication.class).listeners((event) -> {
			if (event instanceof ApplicationStartedEvent started) {
				beforeReady.accept(started.getApplicationContext());
			}
		}), "join");
	}

	private ConfigurableApplicationContext run(SpringApplicationBuilder builder, String profile) {
		return builder.run(this.ports.additionalInstanceArguments("--server.port=" + (SCREENSHOTS ? 8081 : 0),
				HOST_NAME, "--spring.application.name=" + SECOND_NAME, "--spring.profiles.active=" + profile));
	}

	static String address(ConfigurableApplicationContext instance) {
		return "http://localhost:" + port(instance) + "/";
	}

	static String port(ConfigurableApplicationContext instance) {
		return instance.getEnvironment().getRequiredProperty("local.server.port");
	}

	ConfigurableApplicationContext first() {
		return this.first;
	}

	ConfigurableApplicationContext second() {
		return this.second;
	}

	List<RedisProcess> servers() {
		return this.first.getBean(RedisServers.class).all();
	}

	/**
	 * Resume or start any server that is not running.
	 */
	void restoreServers() {
		for (RedisProcess server : servers()) {
			switch (server.state()) {
				case PAUSED -> server.resume();
				case STOPPED -> server.start();
				case RUNNING -> {
				}
			}
		}
	}

	@Override
	public void close() {
		this.second.close();
		stopFirst();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.modulith;

import java.time.Duration;
import java.util.UUID;
import java.util.stream.LongStream;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.modulith.Shop.OrderPlaced;
import io.github.redlock.modulith.Shop.Stock;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs instances of a {@link Shop} that share a Redis server, a database and Spring
 * Modulith's JDBC event publication registry.
 */
class EventRegistryIT {

	private static final String RESOURCE = "product:1";

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	/** Longer than the default wait of a synchronous call. */
	private static final Duration SLOW = Duration.ofMillis(1500);

	@RegisterExtension
	final AutoCloseExtension resources = new AutoCloseExtension();

	private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

	private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url, "sa", ""));

	private RedisServer redis;

	@BeforeEach
	void createShop() {
		this.redis = this.resources.add(new RedisServer());
		this.jdbc.execute("CREATE TABLE reservation (order_id BIGINT)");
		this.jdbc.execute("CREATE TABLE product (id BIGINT PRIMARY KEY, reserved INT)");
		this.jdbc.update("INSERT INTO product VALUES (1, 0)");
	}

	@Test
	void burstOnTwoInstancesOutwaitsSlowHolder() {
		ConfigurableApplicationContext first = start();
		ConfigurableApplicationContext second = start();
		try (LockHandle _ = first.getBean(Redlock.class).acquire(RESOURCE)) {
			placeOrders(first, 0, 50);
			placeOrders(second, 50, 100);
			awaitWaiter(first, SLOW);
			awaitWaiter(second, SLOW);
		}
		assertAllReserved(100);
	}

	@Test
	void restartRepublishesWaitingEvents() {
		Redlock holder = this.resources.add(Redlock.builder().node("redis://127.0.0.1:" + this.redis.port()).build());
		try (LockHandle _ = holder.acquire(RESOURCE)) {
			try (ConfigurableApplicationContext stopped = start()) {
				placeOrders(stopped, 0, 20);
				awaitWaiter(stopped, Duration.ZERO);
			}
			assertThat(outstanding()).isEqualTo(20);
		}
		start();
		assertAllReserved(20);
	}

	/** The starting instance also republishes the events that the running one handles. */
	@Test
	void republishedEventsOutwaitSlowHolderAndCountOnce() {
		ConfigurableApplicationContext running = start();
		try (LockHandle _ = running.getBean(Redlock.class).acquire(RESOURCE)) {
			placeOrders(running, 0, 20);
			awaitWaiter(start(), SLOW);
		}
		assertAllReserved(20);
	}

	private ConfigurableApplicationContext start() {
		return this.resources.add(new SpringApplicationBuilder(Shop.class).registerShutdownHook(false)
			.properties("redlock.nodes=127.0.0.1:" + this.redis.port(), "spring.datasource.url=" + this.url,
					"spring.datasource.username=sa", "spring.modulith.events.jdbc.schema-initialization.enabled=true",
					"spring.modulith.events.republish-outstanding-events-on-restart=true",
					// A shutdown would otherwise wait 30 seconds for blocked listeners.
					"spring.lifecycle.timeout-per-shutdown-phase=100ms")
			.run());
	}

	private static void placeOrders(ConfigurableApplicationContext instance, long from, long to) {
		LongStream.range(from, to)
			.forEach((order) -> instance.getBean(TransactionTemplate.class)
				.executeWithoutResult((_) -> instance.publishEvent(new OrderPlaced(order, 1))));
	}

	private static void awaitWaiter(ConfigurableApplicationContext instance, Duration time) {
		Redlock redlock = instance.getBean(Redlock.class);
		await().atMost(TIMEOUT)
			.until(() -> redlock.status()
				.waiting()
				.stream()
				.anyMatch((waiter) -> waiter.waitingFor().compareTo(time) >= 0));
	}

	private int outstanding() {
		return this.jdbc.queryForList("SELECT id FROM event_publication WHERE completion_date IS NULL").size();
	}

	private void assertAllReserved(int orders) {
		await().atMost(TIMEOUT).untilAsserted(() -> assertThat(outstanding()).isZero());
		assertThat(new Stock(this.jdbc).reserved(1)).isEqualTo(orders);
	}

}

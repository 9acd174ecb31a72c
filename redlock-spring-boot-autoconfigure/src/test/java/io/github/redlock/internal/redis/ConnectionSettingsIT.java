/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.redis.PipelinedNodeIT.Driver;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.core.StringRedisTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the library's own connections reach the same user and database as a Spring
 * Data Redis factory with the same settings.
 */
class ConnectionSettingsIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final Jedis administrator = this.opened.add(this.server.connect());

	@ParameterizedTest
	@CsvSource({ "jedis, '', secret, 0", "lettuce, '', secret, 0", "jedis, '', '', 3", "lettuce, '', '', 3",
			"jedis, app, p@:+, 3", "lettuce, app, p@:+, 3" })
	void connectsAsSpringDataRedisDoes(String driver, String username, String password, int database) {
		if (!username.isEmpty()) {
			this.administrator.aclSetUser(username, "on", "~*", "&*", "+@all", ">" + password);
		}
		else if (!password.isEmpty()) {
			this.server.permit(">" + password);
		}
		RedisStandaloneConfiguration settings = new RedisStandaloneConfiguration("127.0.0.1", this.server.port());
		settings.setUsername(username);
		settings.setPassword(password);
		settings.setDatabase(database);
		RedisConnectionFactory factory = (driver.equals("jedis") ? Driver.JEDIS : Driver.LETTUCE).connect(settings);
		this.opened.add(((DisposableBean) factory)::destroy);
		runner(driver)
			.withPropertyValues("redlock.nodes[0].host=127.0.0.1", "redlock.nodes[0].port=" + this.server.port(),
					"redlock.nodes[0].username=" + username, "redlock.nodes[0].password=" + password,
					"redlock.nodes[0].database=" + database)
			.run((context) -> context.getBean(Redlock.class).run("a", (lock) -> {
				assertThat(new StringRedisTemplate(factory).opsForValue().get("redlock:a")).isEqualTo(lock.value());
				assertThat(this.administrator.clientList().lines())
					.filteredOn((client) -> !client.contains("user=administrator"))
					.allMatch((client) -> client.contains("user=" + (username.isEmpty() ? "default" : username)));
			}));
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void ignoresEmptyUsernamesOfSentinelAndItsMaster(String driver) {
		this.server.permit(">secret");
		SentinelProcess sentinel = this.opened.add(new SentinelProcess(this.server.port()));
		this.opened.add(sentinel.connect()).aclSetUser("default", ">watch");
		runner(driver)
			.withPropertyValues("redlock.nodes[0].sentinel.master=" + RedisSentinel.MASTER,
					"redlock.nodes[0].sentinel.nodes=127.0.0.1:" + sentinel.port(),
					"redlock.nodes[0].sentinel.username=", "redlock.nodes[0].sentinel.password=watch",
					"redlock.nodes[0].username=", "redlock.nodes[0].password=secret")
			.run((context) -> assertThat(context.getBean(Redlock.class).acquire("a").release()).isTrue());
	}

	private static ApplicationContextRunner runner(String driver) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + driver);
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.util.List;
import java.util.Set;

import ch.qos.logback.classic.Level;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the message with which each node set shows where it locks. */
class StartupLogTests {

	private static final String SECRET = "s3cret";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class));

	@Test
	void showsSortedNodesWithPrefixAndFencingTableForEachSet() {
		assertThat(log(this.runner.withPropertyValues(
				"redlock.nodes=127.0.0.1:3,redis://ann:" + SECRET + "@127.0.0.1:1/7,127.0.0.1:2",
				"redlock.key-prefix=shop:", "redlock.fencing.jdbc.enabled=on",
				"redlock.sets.warehouse.nodes=127.0.0.1:4", "redlock.sets.warehouse.key-prefix=")))
			.containsExactlyInAnyOrder(
					"The node set 'redlock' locks on [127.0.0.1:1 (database 7), 127.0.0.1:2 (database 0), 127.0.0.1:3 (database 0)]"
							+ " with the key prefix 'shop:', and the fencing table is enabled (redlock_fence)",
					"The node set 'warehouse' locks on [127.0.0.1:4 (database 0)] with the key prefix '', and the fencing"
							+ " table is enabled (redlock_fence)");
	}

	@Test
	void showsAllAddressesOfSentinelAndCluster() {
		assertThat(log(this.runner.withPropertyValues("redlock.nodes[0].sentinel.master=locks",
				"redlock.nodes[0].sentinel.nodes=127.0.0.1:2,127.0.0.1:1", "redlock.nodes[0].database=5",
				"redlock.nodes[0].sentinel.password=" + SECRET,
				"redlock.nodes[1].cluster.nodes=127.0.0.1:4,127.0.0.1:3", "redlock.nodes[1].password=" + SECRET)))
			.singleElement()
			.asString()
			.contains("[cluster [127.0.0.1:3, 127.0.0.1:4], master 'locks' of the Sentinels [127.0.0.1:1, 127.0.0.1:2]"
					+ " (database 5)]");
	}

	@Test
	void showsChangesOfCustomizer() {
		assertThat(log(this.runner.withBean(RedlockBuilderCustomizer.class,
				() -> (set, builder) -> builder.keyPrefix("custom:").node("redis://127.0.0.1:1/2"))))
			.containsExactly("The node set 'redlock' locks on [127.0.0.1:1 (database 2)] with the key prefix 'custom:',"
					+ " and the fencing table is automatic (redlock_fence)");
	}

	@Test
	void showsNoAddressForInMemoryLocks() {
		assertThat(log(this.runner.withPropertyValues("redlock.mode=in-memory", "redlock.nodes=127.0.0.1:1")))
			.singleElement()
			.asString()
			.contains("locks in memory with");
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void showsAddressOfApplicationsConnectionWithoutCredentials(String driver) {
		assertThat(log(this.runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
			.withPropertyValues("spring.data.redis.client-type=" + driver,
					"spring.data.redis.url=redis://ann:" + SECRET + "@127.0.0.1:1/13")))
			.containsExactly(
					"The node set 'redlock' locks on [127.0.0.1:1 (database 13)] with the key prefix 'redlock:', and the"
							+ " fencing table is automatic (redlock_fence). redlock.nodes is empty, so the only node is the application's Redis connection");
	}

	@Test
	void showsSentinelsOfApplicationsConnection() {
		RedisSentinelConfiguration sentinels = new RedisSentinelConfiguration("main", Set.of("127.0.0.1:1"));
		sentinels.setDatabase(2);
		sentinels.setSentinelPassword(SECRET);
		assertThat(List.of(logWith(new LettuceConnectionFactory(sentinels)),
				logWith(unstarted(new JedisConnectionFactory(sentinels)))))
			.allMatch((message) -> message.contains("[master 'main' of the Sentinels [127.0.0.1:1] (database 2)]"));
	}

	@Test
	void showsClusterOfApplicationsConnection() {
		RedisClusterConfiguration cluster = new RedisClusterConfiguration(List.of("127.0.0.1:1"));
		assertThat(List.of(logWith(new LettuceConnectionFactory(cluster)),
				logWith(unstarted(new JedisConnectionFactory(cluster)))))
			.allMatch((message) -> message.contains("[cluster [127.0.0.1:1]]"));
	}

	/** Jedis would connect to the Sentinels or the cluster when its factory starts. */
	private static JedisConnectionFactory unstarted(JedisConnectionFactory factory) {
		factory.setEarlyStartup(false);
		factory.setAutoStartup(false);
		return factory;
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis://ann:s3cret@redis", "redis:6380,password=s3cret" })
	void hidesHostThatCanContainPassword(String host) {
		assertThat(logWith(new JedisConnectionFactory(new RedisStandaloneConfiguration(host, 1))))
			.contains("[<invalid host>:1 (database 0)]");
	}

	@Test
	void otherMessagesAboutServerHideSuchHostToo() {
		assertThat(new Address("redis://ann:" + SECRET + "@127.0.0.1", 1)).hasToString("<invalid host>:1");
	}

	@Test
	void showsUnixSocket() {
		assertThat(logWith(new LettuceConnectionFactory(new RedisSocketConfiguration("/run/redis.sock"))))
			.contains("[socket /run/redis.sock (database 0)]");
	}

	@Test
	void startsIfFactoryCannotAnswer() {
		LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", 1) {

			@Override
			public String getHostName() {
				throw new IllegalStateException("There is no current tenant");
			}

		};
		factory.setEarlyStartup(false);
		factory.setAutoStartup(false);
		assertThat(logWith(factory)).contains("does not reveal");
	}

	private String logWith(RedisConnectionFactory factory) {
		return String.join("\n", log(this.runner.withBean(RedisConnectionFactory.class, () -> factory)));
	}

	private static List<String> log(ApplicationContextRunner runner) {
		List<String> messages = LogCapture.during(RedlockFactory.class.getName(), Level.INFO,
				() -> runner.run((context) -> assertThat(context).hasNotFailed().hasBean("redlock")));
		assertThat(messages).noneMatch((message) -> message.contains(SECRET) || message.contains("ann:"));
		return messages;
	}

}

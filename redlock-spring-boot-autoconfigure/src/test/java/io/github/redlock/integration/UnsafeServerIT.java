/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.actuate.RedlockHealth;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.ClientKillParams;

import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Tests that the startup fails if a server can lose locks. */
@Timeout(60)
class UnsafeServerIT {

	private static final String[] EVICTING = { "--maxmemory", "50mb", "--maxmemory-policy", "volatile-lru" };

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class));

	@ParameterizedTest
	@EnumSource
	void evictionFailsStartupUnlessAllowed(ClientType driver) {
		ApplicationContextRunner runner = listing(this.opened.add(new RedisServer(EVICTING)))
			.withPropertyValues("redlock.client-type=" + driver);
		assertFails(runner, "volatile-lru", "noeviction", "redlock.allow-eviction=true");
		assertThat(LogCapture.during(() -> assertLocks(runner.withPropertyValues("redlock.allow-eviction=true"))))
			.noneMatch((warning) -> warning.contains("volatile-lru"));
	}

	@Test
	void evictionFailsBuilderUnlessAllowed() {
		String url = "redis://127.0.0.1:" + this.opened.add(new RedisServer(EVICTING)).port();
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(Redlock.builder().node(url)::build)
			.withMessageContaining("volatile-lru");
		Redlock redlock = this.opened.add(Redlock.builder().node(url).allowEviction(true).build());
		assertThat(redlock.acquire("a").release()).isTrue();
	}

	@Test
	void evictionFailsCreationOfLazyClient() {
		listing(this.opened.add(new RedisServer(EVICTING)))
			.withInitializer(
					(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
			.run((context) -> assertThat(catchThrowable(() -> context.getBean(Redlock.class)))
				.hasStackTraceContaining("volatile-lru"));
	}

	@ParameterizedTest
	@CsvSource({ "0, volatile-lru", "50mb, noeviction" })
	void serverThatCannotEvictStarts(String limit, String policy) {
		assertLocks(listing(this.opened.add(new RedisServer("--maxmemory", limit, "--maxmemory-policy", policy))));
	}

	@Test
	void runningClientOnlyWarnsAboutEviction() {
		RedisServer server = this.opened.add(new RedisServer("--maxmemory", "50mb"));
		listing(server).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			Jedis jedis = this.opened.add(server.connect());
			jedis.configSet("maxmemory-policy", "volatile-lru");
			jedis.clientKill(new ClientKillParams().user("default"));
			await().until(() -> RedlockHealth.of(redlock).details().toString().contains("volatile-lru"));
			context.stop();
			context.start();
			assertThat(redlock.acquire("a").release()).isTrue();
		});
	}

	@Test
	@Tag("long")
	void evictionOnAnyShardFailsStartup() {
		RedisCluster cluster = this.opened.add(new RedisCluster());
		ApplicationContextRunner runner = this.runner
			.withPropertyValues("redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port());
		for (int shard = 0; shard < 2; shard++) {
			Jedis jedis = this.opened.add(cluster.server(shard).connect());
			jedis.configSet("maxmemory", "50mb");
			jedis.configSet("maxmemory-policy", "allkeys-lru");
			assertFails(runner, "allkeys-lru");
			jedis.configSet("maxmemory", "0");
		}
		assertLocks(runner);
	}

	@ParameterizedTest
	@EnumSource
	void replicaThatCannotBeAwaitedFailsStartupUnlessAccepted(ClientType driver) {
		RedisServer master = this.opened.add(new RedisServer()).permit("-wait");
		ApplicationContextRunner runner = listing(master).withPropertyValues("redlock.client-type=" + driver);
		assertLocks(runner);
		this.opened.add(new RedisReplica(master));
		assertFails(runner, "Grant +wait", "redlock.wait-for-replicas=0");
		assertFails(runner.withPropertyValues("redlock.wait-for-replicas=1"), "Grant +wait");
		assertLocks(runner.withPropertyValues("redlock.wait-for-replicas=0"));
		master.permit("+wait");
		assertLocks(runner);
	}

	private ApplicationContextRunner listing(RedisServer server) {
		return this.runner.withPropertyValues("redlock.nodes=127.0.0.1:" + server.port());
	}

	private static void assertFails(ApplicationContextRunner runner, String... parts) {
		runner.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.isInstanceOfSatisfying(RedlockConfigurationException.class,
					(error) -> assertThat(error.getLocalizedMessage()).containsSubsequence(parts)));
	}

	private static void assertLocks(ApplicationContextRunner runner) {
		runner.run((context) -> assertThat(context.getBean(Redlock.class).acquire("a").release()).isTrue());
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import io.github.redlock.support.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.ClientKillParams;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for Sentinel failovers, both with explicitly configured nodes and with the
 * application's own connection factory.
 */
class SentinelNodeIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void leavesWritableMasterAlthoughFirstSentinelStillNamesIt(String driver) {
		RedisServer former = this.opened.add(new RedisServer());
		RedisReplica promoted = this.opened.add(new RedisReplica(former));
		promoted.promote();
		RedisServer next = promoted.server();
		Jedis administrator = this.opened.add(former.connect());
		await().until(() -> administrator.info("replication").contains("connected_slaves:0"));
		List<SentinelProcess> sentinels = sentinels(former, former, former);
		// The next master would pause, because it lacks the locks of the former one.
		runner(driver, ports(sentinels)).withPropertyValues("redlock.restart-quarantine=0").run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			awaitLockOn(former, redlock, Duration.ofSeconds(10));
			sentinels.subList(1, 3).forEach((sentinel) -> sentinel.name(next.port()));
			awaitLockOn(next, redlock, Duration.ofSeconds(10));
		});
	}

	@Test
	void ignoresFirstSentinelThatNamesPlaceholder() {
		RedisServer master = this.opened.add(new RedisServer());
		List<SentinelProcess> sentinels = sentinels(master, master, master);
		sentinels.get(0).name(1);
		runner("jedis", ports(sentinels))
			.run((context) -> awaitLockOn(master, context.getBean(Redlock.class), Duration.ofSeconds(10)));
	}

	@Test
	void keepsConnectionButOpensNoNewOneWhileTooFewSentinelsAgree() {
		RedisServer master = this.opened.add(new RedisServer());
		List<SentinelProcess> sentinels = sentinels(master, master, master);
		runner("jedis", ports(sentinels)).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			awaitLockOn(master, redlock, Duration.ofSeconds(10));
			sentinels.get(0).close();
			sentinels.get(1).name(1);
			Jedis third = this.opened.add(sentinels.get(2).connect());
			await("a poll of all Sentinels").until(() -> third.clientList().contains("name=redlock"));
			runner("jedis", ports(sentinels)).run((starting) -> assertThatExceptionOfType(NoQuorumException.class)
				.isThrownBy(() -> starting.getBean(Redlock.class).tryAcquire("a"))
				.withMessageContainingAll(sentinels.get(0).port() + ": cannot connect",
						sentinels.get(1).port() + " names 127.0.0.1:1",
						sentinels.get(2).port() + " names 127.0.0.1:" + master.port()));
			assertThat(redlock.tryAcquire("a").orElseThrow().release()).isTrue();
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void missingSentinelPasswordNamesItsProperty(String driver) {
		SentinelProcess sentinel = this.opened.add(new SentinelProcess(1));
		this.opened.add(sentinel.connect()).aclSetUser("default", "resetpass", ">secret");
		runner(driver, List.of(sentinel.port())).run((context) -> assertThatExceptionOfType(NoQuorumException.class)
			.isThrownBy(() -> context.getBean(Redlock.class).tryAcquire("a"))
			.withMessageContaining("check sentinel.password"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void refusedConnectionNamesTheMaster(String driver) {
		SentinelProcess sentinel = this.opened.add(new SentinelProcess(1));
		runner(driver, List.of(sentinel.port())).run((context) -> assertThatExceptionOfType(NoQuorumException.class)
			.isThrownBy(() -> context.getBean(Redlock.class).tryAcquire("a"))
			.withMessageContaining("server 127.0.0.1:1: cannot connect"));
	}

	private List<SentinelProcess> sentinels(RedisServer... named) {
		return Stream.of(named).map((master) -> this.opened.add(new SentinelProcess(master.port()))).toList();
	}

	private static List<Integer> ports(List<SentinelProcess> sentinels) {
		return sentinels.stream().map(SentinelProcess::port).toList();
	}

	@ParameterizedTest(name = "{0} with {1}")
	@CsvSource(textBlock = """
			# case,                                  driver,  application's factory, planned
			planned failover,                        jedis,   false, true
			planned failover on a shared factory,    jedis,   true,  true
			frozen master on a shared factory,       jedis,   true,  false
			planned failover,                        lettuce, false, true
			frozen master,                           lettuce, false, false
			planned failover on a shared factory,    lettuce, true,  true
			frozen master on a shared factory,       lettuce, true,  false
			""")
	@Tag("long")
	void locksOnNewMasterAfterFailover(String name, String driver, boolean applicationFactory, boolean planned) {
		RedisSentinel sentinel = this.opened.add(new RedisSentinel());
		runner(sentinel, driver, applicationFactory).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			await().ignoreExceptions().until(() -> redlock.acquire("before").release());
			if (planned) {
				sentinel.failOver();
			}
			else {
				sentinel.first().freeze();
			}
			awaitLockOnNewMaster(sentinel, redlock, planned);
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	@Tag("long")
	void outageOfMasterLeavesNoThreadsOrSentinelConnections(String driver) {
		RedisSentinel sentinel = this.opened.add(new RedisSentinel());
		Jedis administrator = this.opened.add(new Jedis("127.0.0.1", sentinel.port()));
		administrator.sentinelSet(RedisSentinel.MASTER, Map.of("down-after-milliseconds", "60000"));
		runner(sentinel, driver, false).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			await().ignoreExceptions().until(() -> redlock.acquire("before").release());
			sentinel.first().kill();
			assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.acquire("during"));
			sentinel.first().start();
			await().atMost(Duration.ofSeconds(30))
				.untilAsserted(
						() -> assertThat(redlock.status().nodes().get(0).reason()).contains(FailureReason.RESTARTED));
			await().untilAsserted(() -> {
				assertThat(administrator.clientList().lines()).filteredOn((client) -> client.contains("name=redlock"))
					.hasSize(1);
				assertThat(Thread.getAllStackTraces().keySet()).map(Thread::getName)
					.filteredOn((name) -> name.matches("redlock-sentinel.*|MasterListener.*"))
					.hasSize(1);
			});
		});
	}

	@Test
	@Tag("long")
	void hungSentinelDelaysSharedJedisFactoryOnlyByTheConnectTimeout() {
		RedisSentinel sentinel = this.opened.add(new RedisSentinel());
		TcpProxy hung = this.opened.add(new TcpProxy(sentinel.port()));
		hung.blackHole(true);
		RedisSentinelConfiguration servers = new RedisSentinelConfiguration().master(RedisSentinel.MASTER)
			.sentinel("127.0.0.1", hung.port())
			.sentinel("127.0.0.1", sentinel.port());
		JedisConnectionFactory shared = new JedisConnectionFactory(servers,
				JedisClientConfiguration.builder().readTimeout(Duration.ofMinutes(1)).build());
		Redlock redlock = this.opened.add(Redlock.builder().node("shared", shared).build());
		assertThat(redlock.acquire("a", LockOptions.builder().waitTime(Duration.ofSeconds(10)).build()).release())
			.isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	@Tag("long")
	void followsFailoverAfterSentinelPasswordRotation(String driver) {
		RedisSentinel sentinel = this.opened.add(new RedisSentinel());
		Jedis administrator = this.opened.add(new Jedis("127.0.0.1", sentinel.port()));
		administrator.aclSetUser("app", "on", ">one", "+@all");
		runner(sentinel, driver, false)
			.withPropertyValues("redlock.nodes[0].sentinel.username=app", "redlock.nodes[0].sentinel.password=one")
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				await().ignoreExceptions().until(() -> redlock.acquire("before").release());
				TestPropertyValues.of("redlock.nodes[0].sentinel.password=two").applyTo(context.getEnvironment());
				administrator.aclSetUser("app", "resetpass", ">two");
				administrator.clientKill(new ClientKillParams().user("app"));
				sentinel.failOver();
				awaitLockOnNewMaster(sentinel, redlock, true);
			});
	}

	private void awaitLockOnNewMaster(RedisSentinel sentinel, Redlock redlock, boolean planned) {
		sentinel.awaitPromotion();
		// After a planned failover, Sentinel takes about ten seconds to demote the
		// former master. The shorter timeout verifies that the client switches before
		// then.
		awaitLockOn(sentinel.second(), redlock, Duration.ofSeconds(planned ? 4 : 10));
	}

	private void awaitLockOn(RedisServer server, Redlock redlock, Duration timeout) {
		Jedis master = this.opened.add(server.connect());
		await().atMost(timeout).ignoreExceptions().until(() -> {
			try (LockHandle lock = redlock.acquire("after")) {
				return lock.value().equals(master.get("redlock:after"));
			}
		});
	}

	private static ApplicationContextRunner runner(String driver, List<Integer> sentinels) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + driver,
					"redlock.nodes[0].sentinel.master=" + RedisSentinel.MASTER, "redlock.nodes[0].sentinel.nodes="
							+ sentinels.stream().map((port) -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
	}

	private static ApplicationContextRunner runner(RedisSentinel sentinel, String driver, boolean applicationFactory) {
		if (!applicationFactory) {
			return runner(driver, List.of(sentinel.port()));
		}
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class));
		String address = "127.0.0.1:" + sentinel.port();
		RedisSentinelConfiguration servers = new RedisSentinelConfiguration(RedisSentinel.MASTER, Set.of(address));
		return runner.withBean(RedisConnectionFactory.class, () -> driver.equals("jedis")
				? new JedisConnectionFactory(servers) : new LettuceConnectionFactory(servers));
	}

}

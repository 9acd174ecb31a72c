/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests the first five rows of the table in {@code managed-redis.md} with each driver,
 * first with the default settings and then with the settings that the row itself advises.
 */
@Timeout(120)
class RestrictedCommandsIT {

	private static final Pattern SETTING = Pattern.compile("`(redlock\\.[a-z.-]+=[^`]+)`");

	private static final LockOptions WAITING = LockOptions.builder().waitTime(Duration.ofSeconds(30)).build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			INFO    | warning     | warning     | support the WAIT command
			TIME    | permit read | permit read | require the TIME command
			PUBLISH | ''          | ''          | ''
			""")
	void serverWithoutCommand(String command, String before, String after, String message) throws IOException {
		check(command, replicatedMasterWithout(command), before, after, message);
	}

	@ParameterizedTest
	@EnumSource
	void serverWithoutWaitStartsWithAdvisedSetting(ClientType driver) throws IOException {
		ApplicationContextRunner runner = runner(replicatedMasterWithout("WAIT"), driver);
		// The library needs WAIT only after it has counted the new replica.
		await().untilAsserted(() -> runner
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("redlock.wait-for-replicas=0")));
		assertProblems(runner.withPropertyValues(advice("WAIT")), "", "");
	}

	/** Start a master and its replica, and return the property that lists the master. */
	private String replicatedMasterWithout(String command) {
		RedisServer master = this.opened
			.add(new RedisServer("--rename-command", command, "", "--repl-diskless-sync-delay", "0"));
		RedisServer replica = this.opened.add(new RedisServer("--replicaof", "127.0.0.1", "" + master.port()));
		Jedis jedis = this.opened.add(replica.connect());
		await().until(() -> jedis.info("replication").contains("master_link_status:up"));
		this.opened.add(master.connect()).set("replicated", "");
		await().until(() -> jedis.exists("replicated"));
		return "redlock.nodes=127.0.0.1:" + master.port();
	}

	@ParameterizedTest
	@CsvSource({ "WAIT, redlock.wait-for-replicas=1", "INFO, redlock.restart-quarantine=30s" })
	void settingThatRowWarnsAgainstFailsLocks(String command, String setting) {
		RedisServer server = this.opened.add(new RedisServer("--rename-command", command, ""));
		for (ClientType driver : ClientType.values()) {
			runner("redlock.nodes=127.0.0.1:" + server.port(), driver).withPropertyValues(setting)
				.run((context) -> assertThatExceptionOfType(NoQuorumException.class)
					.isThrownBy(() -> context.getBean(Redlock.class).tryAcquire("a"))
					.withMessageContaining(command));
		}
	}

	/** Redis cannot rename a subcommand, so only the other ones are permitted. */
	@Tag("long")
	@ParameterizedTest
	@ValueSource(strings = { "+cluster|nodes", "+cluster|myid" })
	void clusterWithoutSubcommand(String remaining) throws IOException {
		RedisCluster cluster = this.opened.add(new RedisCluster());
		for (int i = 0; i < 3; i++) {
			cluster.server(i).permit("-cluster", "+cluster|slots", remaining, "~{redlock}:*", "&{redlock}:waiters:*");
		}
		check("CLUSTER MYID", "redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port(), "findLocks", "",
				"redlock.key-prefix={redlock}:");
		// The servers would otherwise report the intended denials when they stop.
		for (int i = 0; i < 3; i++) {
			this.opened.add(cluster.server(i).connect()).aclLogReset();
		}
	}

	/**
	 * Check one row.
	 * @param before the sorted names of the problems with the default settings
	 * @param after the problems that remain with the advised settings
	 * @param message a part of the text of each problem
	 */
	private static void check(String command, String node, String before, String after, String message)
			throws IOException {
		for (ClientType driver : ClientType.values()) {
			ApplicationContextRunner runner = runner(node, driver);
			assertProblems(runner, before, message);
			assertProblems(runner.withPropertyValues(advice(command)), after, message);
		}
	}

	private static ApplicationContextRunner runner(String node, ClientType driver) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues(node, "redlock.client-type=" + driver);
	}

	private static String[] advice(String command) throws IOException {
		String row = Files.readAllLines(Path.of("../docs/operations/managed-redis.md"))
			.stream()
			.filter((line) -> line.startsWith("| `" + command + "` |"))
			.findFirst()
			.orElseThrow();
		String[] settings = SETTING.matcher(row).results().map((setting) -> setting.group(1)).toArray(String[]::new);
		assertThat(settings.length == 0).as(row).isEqualTo(row.contains("No setting helps"));
		return settings;
	}

	private static void assertProblems(ApplicationContextRunner runner, String names, String message) {
		runner.run((one) -> runner.run((two) -> {
			DefaultRedlock redlock = one.getBean(DefaultRedlock.class);
			LockHandle lock = redlock.acquire("a", WAITING).extend();
			CompletableFuture<LockHandle> waiter = two.getBean(Redlock.class).acquireAsync("a", WAITING);
			await().until(() -> redlock.inspect("a").orElseThrow().waiters() == 1);
			await().untilAsserted(() -> {
				Map<String, String> problems = findProblems(redlock);
				assertThat(String.join(" ", problems.keySet())).as("%s", problems).isEqualTo(names);
				assertThat(problems.values())
					.allMatch((text) -> text.contains(message) && !text.contains("Check the Redis servers"));
			});
			assertThat(lock.release()).isTrue();
			assertThat(waiter.join().release()).isTrue();
		}));
	}

	private static Map<String, String> findProblems(DefaultRedlock redlock) {
		Map<String, Runnable> features = new HashMap<>();
		features.put("read",
				() -> redlock.tryAcquire("b", LockOptions.builder().mode(LockMode.READ).build()).orElseThrow().close());
		features.put("permit",
				() -> redlock.tryAcquire("c", LockOptions.builder().permits(2).build()).orElseThrow().close());
		features.put("findLocks", () -> assertThat(redlock.findLocks("a", 10)).hasSize(1));
		Map<String, String> problems = new TreeMap<>();
		features.forEach((name, feature) -> Optional.ofNullable(catchThrowable(feature::run))
			.ifPresent((error) -> problems.put(name, error.toString())));
		redlock.probe()
			.join()
			.nodes()
			.get(0)
			.warnings()
			.stream()
			.filter((warning) -> warning.contains("wait-for-replicas"))
			.forEach((warning) -> problems.merge("warning", warning, String::concat));
		return problems;
	}

}

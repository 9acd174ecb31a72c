/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.actuate.RedlockHealth;
import io.github.redlock.adapter.RedlockLockProvider;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.ShortShutdown;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests for the handling of unsafe or restricted deployments. */
class DeploymentChecksIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.nodes=127.0.0.1:" + this.server.port());

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void reportsUnsafeSettingsInHealthDetails(String driver) {
		this.runner.withPropertyValues("redlock.client-type=" + driver).run((context) -> {
			RedlockHealth health = RedlockHealth.of(context.getBean(DefaultRedlock.class));
			assertThat(health.up()).isTrue();
			assertThat(health.details().toString()).contains("appendonly").doesNotContain("run_id");
		});
	}

	@Test
	void requestSpecificErrorsDoNotMarkNodeUnavailable() {
		this.opened.add(this.server.connect()).aclSetUser("app", "on", ">secret", "+@all", "-time", "~redlock:[^x]*");
		this.runner.withPropertyValues("redlock.nodes=redis://app:secret@127.0.0.1:" + this.server.port())
			.run((context) -> {
				DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
				for (int i = 0; i < 5; i++) {
					assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> redlock.tryAcquire("x"));
					assertThat(redlock.statusOfNodes().availableNodes()).isOne();
					assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(
							() -> redlock.tryAcquire(List.of("pool"), LockOptions.builder().permits(2).build()));
					assertThat(redlock.tryAcquire("other").orElseThrow().release()).isTrue();
				}
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "ttl=30", "max-hold=600", "restart-quarantine=20", "wait-time=10", "connect-timeout=5",
			"command-timeout=2", "retry.delay=1", "retry.jitter=1" })
	void rejectsSmallDurationWithoutUnit(String property) {
		this.runner.withPropertyValues("redlock." + property)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(property.replace("=", " = ") + " has no unit"));
	}

	@Test
	void lockReleasedLateInShutdownLeavesNoKey() {
		this.runner.run((context) -> {
			DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
			SimpleLock lock = new RedlockLockProvider(redlock)
				.lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO))
				.orElseThrow();
			Thread closing = new Thread(redlock::close);
			closing.start();
			await().until(() -> closing.getState() != Thread.State.RUNNABLE);
			lock.unlock();
			closing.join();
			assertThat(this.opened.add(this.server.connect()).exists("redlock:job")).isFalse();
		});
	}

	@Test
	void lockSurvivesRestartWithDocumentedDefaultUser(@TempDir Path data) throws IOException {
		String rules = Files.readString(Path.of("..", "docs", "operations", "redis-nodes.md"))
			.replaceAll("(?s).*\\nuser default ([^\\r\\n]*).*", "$1");
		RedisServer persistent = this.opened
			.add(new RedisServer("--appendonly", "yes", "--appendfsync", "always", "--dir", data.toString()));
		this.runner.with(ShortShutdown::apply)
			.withPropertyValues("redlock.nodes=127.0.0.1:" + persistent.port())
			.run((context) -> context.getBean(Redlock.class).acquire("a").extend(Duration.ofMinutes(10)));
		persistent.restartWithDefaultUser(rules.split(" "));
		assertThat(this.opened.add(persistent.connect()).ttl("redlock:a")).isGreaterThan(300);
	}

}

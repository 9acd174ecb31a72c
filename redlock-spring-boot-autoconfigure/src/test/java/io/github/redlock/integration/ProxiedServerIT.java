/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.function.Consumer;

import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests for a single server behind a proxy or a gateway, with the default timeouts. */
@Timeout(60)
class ProxiedServerIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final TcpProxy proxy = this.opened.add(new TcpProxy(this.server.port()));

	@Tag("long")
	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void lockWithTtlOfFiveSecondsSurvivesDroppedConnection(String driver) {
		withClient(driver, (redlock) -> redlock.run("a", Duration.ofSeconds(5), (lock) -> {
			lock.extend();
			this.proxy.swallow();
			await().until(() -> lock.remainingValidity().toMillis() < 3400);
			assertThat(lock.extend().isValid()).isTrue();
		}));
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void locksIfProxyRejectsClientName(String driver) {
		this.proxy.reject("CLIENT", "ERR command is not allowed");
		withClient(driver, (redlock) -> assertThat(redlock.acquire("a").release()).isTrue());
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void reportsMissingPassword(String driver) {
		this.server.permit(">secret");
		withClient(driver,
				(redlock) -> assertThatExceptionOfType(NoQuorumException.class)
					.isThrownBy(() -> redlock.tryAcquire("a"))
					.withMessageContaining("authentication is required"));
	}

	private void withClient(String driver, Consumer<Redlock> test) {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + driver, "redlock.nodes=127.0.0.1:" + this.proxy.port())
			.run((context) -> test.accept(context.getBean(Redlock.class)));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a single server that stops responding, with the default timeouts. */
@Tag("long")
@Timeout(60)
class StalledServerIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	@ParameterizedTest
	@CsvSource({ "jedis, false, PT1.4S", "jedis, true, PT2.6S", "lettuce, false, PT1.4S", "lettuce, true, PT2.6S" })
	void stallWithinLimitFailsNoCall(String driver, boolean replica, Duration stall) {
		duringStall(driver, replica, (call) -> {
			assertThat(call).failsWithin(stall).withThrowableOfType(TimeoutException.class);
			this.server.thaw();
			assertThat(call).succeedsWithin(Duration.ofSeconds(10));
		});
	}

	/** The message tells the command timeout from the timeout of a new connection. */
	@ParameterizedTest
	@CsvSource({ "jedis, false, within 2000ms", "jedis, true, in time", "lettuce, false, within 2000ms",
			"lettuce, true, in time" })
	void longerStallFailsCall(String driver, boolean replica, String limit) {
		duringStall(driver, replica,
				(call) -> assertThat(call).failsWithin(Duration.ofSeconds(10))
					.withThrowableThat()
					.withCauseInstanceOf(NoQuorumException.class)
					.withMessageContaining("no response " + limit));
	}

	private void duringStall(String driver, boolean replica, Consumer<CompletableFuture<LockHandle>> test) {
		if (replica) {
			this.opened.add(new RedisReplica(this.server));
		}
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + driver, "redlock.nodes=127.0.0.1:" + this.server.port(),
					"redlock.wait-for-replicas=" + (replica ? 1 : 0))
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				redlock.run("a", LockHandle::ensureValid);
				this.server.freeze();
				try {
					test.accept(redlock.usingAsync("b", LockOptions.builder().waitTime(Duration.ZERO).build(),
							CompletableFuture::completedFuture));
				}
				finally {
					this.server.thaw();
				}
			});
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the default settings with more large calls than a server handles in seconds. */
@Tag("long")
@Timeout(300)
class LargeCallsIT {

	private static final int CALLS = 400;

	@ParameterizedTest
	@CsvSource({ "jedis, 3", "lettuce, 1" })
	void largeCallsHarmNoOtherCallAndNoNode(String driver, int nodes) {
		FakeCluster.Recorder events = new FakeCluster.Recorder();
		try (RedisServers servers = new RedisServers(nodes)) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
				.withBean(RedlockListener.class, () -> events)
				.withPropertyValues(servers.properties())
				.withPropertyValues("redlock.client-type=" + driver)
				.run((context) -> {
					Redlock redlock = context.getBean(Redlock.class);
					try (LockHandle held = redlock.acquire("held")) {
						List<CompletableFuture<Boolean>> calls = IntStream.range(0, CALLS)
							.mapToObj((call) -> lockIds(redlock, call))
							.toList();
						while (!calls.stream().allMatch(CompletableFuture::isDone)) {
							redlock.run("small", LockHandle::ensureValid);
							held.extend();
						}
						assertThat(calls).map(CompletableFuture::join).contains(true);
					}
					assertThat(events.events("nodeDown")).isEmpty();
				});
		}
	}

	/** Return whether the call has run. It may fail only by naming the overload. */
	private static CompletableFuture<Boolean> lockIds(Redlock redlock, int call) {
		List<String> ids = IntStream.range(0, 1000).mapToObj((id) -> "order:" + call + ":" + id).toList();
		return redlock.usingAsync(ids, LockOptions.defaults(), (lock) -> CompletableFuture.completedFuture(true))
			.exceptionally((ex) -> {
				assertThat(ex).hasMessageContaining("overloaded with requests from this instance");
				return false;
			});
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster.Recorder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a large number of waiters in one process on real servers. */
@Tag("long")
@Timeout(120)
class HighConcurrencyIT extends AbstractQuorumIT {

	private static final int MANY = 10_000;

	private static final Duration TTL = Duration.ofSeconds(3);

	private static final LockOptions EXTENDED = LockOptions.builder().autoExtend(true).build();

	private final Recorder recorder = new Recorder();

	@Test
	void heldLocksStayValidWhenManyWaitersTimeOut() {
		start(3);
		DefaultRedlock redlock = client((builder) -> builder.listener(this.recorder));
		LockHandle other = redlock.acquire(List.of("other"), EXTENDED.withTtl(TTL));
		LockHandle wanted = redlock.acquire(List.of("wanted"), EXTENDED.withTtl(TTL));
		LockOptions waiting = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
		List<CompletableFuture<LockHandle>> waiters = IntStream.range(0, MANY)
			.mapToObj((i) -> redlock.acquireAsync(List.of("wanted"), waiting.withTtl(TTL)))
			.toList();
		await().atMost(Duration.ofSeconds(60))
			.until(() -> waiters.stream().allMatch(CompletableFuture::isCompletedExceptionally));
		await().during(TTL).atMost(TTL.multipliedBy(3)).until(() -> other.isValid() && wanted.isValid());
		assertThat(other.release()).isTrue();
		assertThat(wanted.release()).isTrue();
		assertThat(this.recorder.events("lost")).isEmpty();
	}

}

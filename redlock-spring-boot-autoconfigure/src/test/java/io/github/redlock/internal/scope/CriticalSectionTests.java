/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.event.LockObservation;
import io.github.redlock.support.FakeCluster;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link CriticalSection}.
 */
class CriticalSectionTests {

	@ParameterizedTest
	@CsvSource({ "5, 30", "30, 5" })
	void canceledWorkLosesBothLocksAfterShorterTtl(int first, int second) {
		FakeCluster cluster = new FakeCluster(1);
		DefaultRedlock redlock = cluster.client();
		CriticalSection section = new CriticalSection(List.of(claim(redlock, "a", first), claim(redlock, "b", second)),
				Map.of(), LockObservation.start(ObservationRegistry.NOOP, LockOptions.defaults(), null));
		CompletableFuture<String> result = new FutureSection<String>(section).run(CompletableFuture::new,
				CompletableFuture::failedFuture, Supplier::get);
		cluster.time().advance(Duration.ZERO);
		List<LockHandle> locks = redlock.held();
		result.cancel(true);
		cluster.time().advance(Duration.ofSeconds(5));
		assertThat(locks).hasSize(2).allSatisfy((lock) -> assertThat(lock.lost()).isCompleted());
	}

	private static LockClaim claim(DefaultRedlock redlock, String resource, int ttl) {
		return LockClaim.of(redlock, redlock.scopeContext(), List.of(resource),
				LockOptions.defaults().withTtl(Duration.ofSeconds(ttl)));
	}

}

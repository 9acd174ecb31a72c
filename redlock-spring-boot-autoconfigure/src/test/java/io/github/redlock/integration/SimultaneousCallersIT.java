/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests instances that request the same free resource at the same time. */
@Tag("long")
class SimultaneousCallersIT extends AbstractQuorumIT {

	@ParameterizedTest
	@CsvSource({ "5, 1, 500", "3, 3, 200", "10, 3, 50" })
	void simultaneousCallersAcquireAllPermits(int clients, int permits, int jobs) throws Exception {
		start(3);
		LockOptions options = LockOptions.builder().permits(permits).build();
		CyclicBarrier together = new CyclicBarrier(clients);
		List<AtomicInteger> winners = new ArrayList<>();
		for (int i = 0; i < jobs; i++) {
			winners.add(new AtomicInteger());
		}
		ExecutorService threads = Executors.newFixedThreadPool(clients);
		try {
			List<Future<?>> futures = new ArrayList<>();
			for (int i = 0; i < clients; i++) {
				Redlock client = client();
				assertThat(client.acquire("warm-up:" + i).release()).isTrue();
				futures.add(threads.submit(() -> {
					for (int job = 0; job < jobs; job++) {
						together.await();
						Optional<LockHandle> lock = client.tryAcquire(List.of("job:" + job),
								options.withTtl(Duration.ofSeconds(30)));
						if (lock.isPresent()) {
							winners.get(job).incrementAndGet();
						}
						together.await();
						lock.ifPresent(LockHandle::release);
					}
					return null;
				}));
			}
			for (Future<?> future : futures) {
				future.get(60, TimeUnit.SECONDS);
			}
		}
		finally {
			threads.shutdownNow();
		}
		assertThat(winners).extracting(AtomicInteger::get).containsOnly(permits);
	}

}

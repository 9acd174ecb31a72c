/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class DefaultSemaphoreTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private final DistributedSemaphore semaphore = this.redlock.getSemaphore("partner", 2);

	@Test
	void eachAcquisitionTakesSeparatePermit() {
		LockHandle first = this.semaphore.acquire();
		assertThat(this.semaphore.tryAcquire()).isPresent();
		assertThat(this.semaphore.tryAcquire()).isEmpty();
		assertThat(this.semaphore.tryAcquire(Duration.ofSeconds(2))).isEmpty();
		assertThat(this.cluster.time().elapsed()).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(3));
		first.close();
		assertThat(this.semaphore.tryAcquire()).isPresent();
	}

	@Test
	void singleAttemptIgnoresInterrupt() {
		Thread.currentThread().interrupt();
		try {
			assertThat(this.semaphore.tryAcquire()).isPresent();
		}
		finally {
			assertThat(Thread.interrupted()).isTrue();
		}
	}

	@Test
	void callbacksHoldOnePermitWhileTheyRun() {
		LockHandle other = this.semaphore.acquire();
		this.semaphore.run((permit) -> {
			assertThat(this.semaphore.tryAcquire()).isEmpty();
			assertThat(this.semaphore.<LockHandle>using((nested) -> nested)).isEqualTo(permit);
		});
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.semaphore.usingAsync((permit) -> work);
		this.cluster.time().advance(Duration.ofSeconds(1));
		CompletableFuture<String> waiting = this.semaphore.usingAsync((permit) -> work);
		assertThat(this.semaphore.tryAcquire(Duration.ofSeconds(1))).isEmpty();
		work.complete("done");
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(result).isCompletedWithValue("done");
		assertThat(waiting).isCompletedWithValue("done");
		other.close();
	}

	@Test
	void acquireKeepsWaitingWhileHoldersRenewAllPermits() {
		LockHandle first = this.semaphore.acquire();
		this.semaphore.acquire();
		CompletableFuture<LockHandle> third = this.cluster.client()
			.getSemaphore("partner", 2)
			.usingAsync(CompletableFuture::completedFuture);
		this.cluster.time().advance(Duration.ofMinutes(5));
		assertThat(third).isNotDone();
		first.close();
		this.cluster.time().advance(Duration.ofSeconds(10));
		assertThat(third).isCompleted();
	}

	@Test
	void noFutureOwnsPermit() {
		assertThat(DistributedSemaphore.class.getMethods())
			.filteredOn((method) -> method.getReturnType() == CompletableFuture.class)
			.extracting(Method::getName)
			.containsExactly("usingAsync");
	}

	@Test
	void acquireFailsAfterConfiguredWaitTime() {
		this.redlock.acquire("partner");
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(this.redlock.getSemaphore("partner", 2, options)::acquire);
	}

	@Test
	void holdAtLeastLimitsRateOfAcquisitions() {
		DistributedSemaphore limiter = this.redlock.getSemaphore("search", 2,
				LockOptions.builder().holdAtLeast(Duration.ofSeconds(1)).build());
		for (int i = 0; i < 6; i++) {
			limiter.acquire().close();
		}
		assertThat(this.cluster.time().elapsed()).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(3));
	}

	@Test
	void rejectsInvalidArgumentsImmediately() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.redlock.getSemaphore("a", 0))
			.withMessageContaining("permits = 0");
		assertThatIllegalArgumentException().isThrownBy(() -> this.redlock.getSemaphore(" ", 2));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.redlock.getSemaphore("a", 2, LockOptions.builder().permits(3).build()));
	}

}

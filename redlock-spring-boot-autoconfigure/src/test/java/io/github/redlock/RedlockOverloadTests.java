/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class RedlockOverloadTests {

	private static final Duration TTL = Duration.ofSeconds(7);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	@ParameterizedTest
	@ValueSource(strings = { "acquire", "tryAcquire", "acquireAsync", "tryAcquireAsync", "run", "using", "usingAsync" })
	void everyOperationHasSameOverloads(String name) {
		List<List<Class<?>>> expected = new ArrayList<>(List.of(List.of(String.class),
				List.of(String.class, LockOptions.class), List.of(Collection.class, LockOptions.class)));
		if (!name.startsWith("try")) {
			expected.add(List.of(String.class, Duration.class));
		}
		assertThat(Stream.of(Redlock.class.getMethods()).filter((method) -> method.getName().equals(name)))
			.map(RedlockOverloadTests::parametersWithoutCallback)
			.containsExactlyInAnyOrderElementsOf(expected);
	}

	private static List<Class<?>> parametersWithoutCallback(Method method) {
		return Stream.of(method.getParameterTypes())
			.filter((type) -> !type.isAnnotationPresent(FunctionalInterface.class))
			.toList();
	}

	@Test
	void usesTtlFromArgumentOrOptionsOrFallsBackToDefault() {
		LockOptions options = LockOptions.builder().ttl(TTL).build();
		this.redlock.run("report", (lock) -> assertThat(lock.ttl()).hasSeconds(30));
		this.redlock.run("report", TTL, (lock) -> assertThat(lock.ttl()).isEqualTo(TTL));
		int count = this.redlock.using("report", options, (lock) -> lock.ttl().toSecondsPart());
		assertThat(count).isEqualTo(7);
		CompletableFuture<Duration> later = this.redlock.usingAsync("later", options,
				(lock) -> CompletableFuture.completedFuture(lock.ttl()));
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(later).isCompletedWithValue(TTL);
		assertThat(this.redlock.tryAcquire("report", options)).map(LockHandle::ttl).contains(TTL);
		this.redlock.run(List.of("a", "b"), options, (lock) -> assertThat(lock.ttl()).isEqualTo(TTL));
		assertThat(this.redlock.using(List.of("a", "b"), options, LockHandle::ttl)).isEqualTo(TTL);
		assertThat(this.redlock.using("a", TTL, LockHandle::ttl)).isEqualTo(TTL);
		assertThat(this.redlock.getSemaphore("pool", 2, options).tryAcquire()).map(LockHandle::ttl).contains(TTL);
		DistributedReadWriteLock pair = this.redlock.getReadWriteLock("a", options);
		for (Lock lock : List.of(pair.readLock(), pair.writeLock())) {
			lock.lock();
			Duration ttl = CurrentLock.get().ttl();
			lock.unlock();
			assertThat(ttl).isEqualTo(TTL);
		}
	}

	@Test
	void defaultOptionsAcceptTtlButNotModeOrPermits() {
		Redlock client = this.cluster.client((builder) -> builder.defaultOptions(LockOptions.defaults().withTtl(TTL)));
		assertThat(client.acquire("report").ttl()).isEqualTo(TTL);
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.cluster
				.client((builder) -> builder.defaultOptions(LockOptions.builder().permits(2).build())))
			.withMessageContaining("set them per lock");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link DisabledLockAutoConfiguration}.
 */
class DisabledLockAutoConfigurationTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				DisabledLockAutoConfiguration.class))
		.withPropertyValues("redlock.enabled=false")
		.withBean(Service.class);

	@Test
	void annotatedMethodsReceiveAUsableHandle() {
		this.runner.run((context) -> {
			assertThat(context).doesNotHaveBean(Redlock.class);
			Service service = context.getBean(Service.class);
			LockHandle lock = service.value(1, CurrentLock::get);
			lock.extend().ensureValid();
			assertThat(lock.resources()).containsExactly("order:1");
			assertThat(lock.lost().toCompletableFuture()).isNotDone();
			assertThat(service.future(1).getNow(null)).isGreaterThan(lock.fencingToken());
			assertThat(service.mono(1).block()).isGreaterThan(lock.fencingToken());
			assertThat(CurrentLock.find()).isEmpty();
		});
	}

	@Test
	void callersRunConcurrentlyWhenLockingIsDisabled() {
		this.runner.run((context) -> {
			Service service = context.getBean(Service.class);
			LockHandle other = service.value(1,
					() -> CompletableFuture.supplyAsync(() -> service.value(1, CurrentLock::get)).join());
			assertThat(other.isValid()).isTrue();
		});
	}

	@Test
	void backsOffIfTheApplicationDefinesARedlock() {
		FakeCluster cluster = new FakeCluster(3);
		this.runner.withBean(Redlock.class, cluster::client)
			.run((context) -> context.getBean(Service.class).value(1, () -> {
				assertThat(cluster.holding("order:1")).isGreaterThanOrEqualTo(2);
				return CurrentLock.get();
			}));
	}

	@DistributedLock(name = "order", key = "#id")
	static class Service {

		public LockHandle value(int id, Supplier<LockHandle> body) {
			CurrentLock.assertLocked("order:" + id);
			return body.get();
		}

		public CompletableFuture<Long> future(int id) {
			return CompletableFuture.completedFuture(CurrentLock.get().fencingToken());
		}

		public Mono<Long> mono(int id) {
			return ReactiveCurrentLock.assertLocked("order:" + id)
				.then(ReactiveCurrentLock.get())
				.map(LockHandle::fencingToken);
		}

	}

}

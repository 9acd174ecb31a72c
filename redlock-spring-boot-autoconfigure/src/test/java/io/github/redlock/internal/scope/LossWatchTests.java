/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that reentering a long-lived lock does not accumulate callbacks on the lock's
 * {@code lost()} stage.
 */
class LossWatchTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, new FakeCluster(3)::client)
		.withBean(Job.class)
		.withBean(Items.class);

	static class Job {

		@DistributedLock(key = "'job'")
		public void run(Runnable items) {
			CompletableFuture<?> lost = CurrentLock.get().lost().toCompletableFuture();
			for (int i = 0; i < 10; i++) {
				items.run();
			}
			await().untilAsserted(() -> assertThat(lost.getNumberOfDependents()).isZero());
		}

	}

	@DistributedLock(key = "'job'", onLost = LockLossPolicy.INTERRUPT)
	static class Items {

		public void blocking() {
		}

		public Mono<String> publisher() {
			return Mono.just("done");
		}

	}

	@Test
	void removesLossCallbackWhenReenteringCallEnds() {
		this.runner.run((context) -> {
			Job job = context.getBean(Job.class);
			Items items = context.getBean(Items.class);
			job.run(items::blocking);
			// A publisher can only reenter locks that are in its Reactor context, so add
			// the current lock to that context.
			job.run(() -> items.publisher()
				.contextWrite(Context.of(ScopeStack.class, ThreadScopes.get().stack()))
				.block());
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "b" })
	void reactsToLossOfEitherLock(String lost) {
		FakeCluster cluster = new FakeCluster(1);
		Redlock redlock = cluster.client();
		AtomicInteger losses = new AtomicInteger();
		new LossWatch(List.of(redlock.acquire("a"), redlock.acquire("b")), losses::incrementAndGet);
		cluster.node(0).delete(lost);
		cluster.time().advance(Duration.ofSeconds(10));
		assertThat(losses).hasValue(1);
	}

}

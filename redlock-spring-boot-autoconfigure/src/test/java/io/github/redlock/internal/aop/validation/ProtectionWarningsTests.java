/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests the startup warnings about locks that protect less than they seem to. */
class ProtectionWarningsTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> new FakeCluster(3).client());

	@Test
	void warnsOnceAboutReactiveMethodIfTransactionsBlock() {
		assertThat(warnings(withBlockingManager(this.runner).withBean(Reactive.class))).singleElement()
			.asString()
			.contains("Reactive.withdraw()", "not fenced", "blocking method of another bean", "fenced = false");
	}

	@Test
	void findsTransactionManagerOfParentContext() {
		withBlockingManager(new ApplicationContextRunner())
			.run((parent) -> assertThat(warnings(this.runner.withParent(parent).withBean(Reactive.class))).hasSize(1));
	}

	@Test
	void acceptsReactiveMethodIfAllTransactionsAreReactive() {
		assertThat(warnings(this.runner.withBean(Reactive.class)
			.withBean(ReactiveTransactionManager.class, () -> mock(ReactiveTransactionManager.class)))).isEmpty();
	}

	@Test
	void acceptsLocksThatAreNotBothReactiveAndFenced() {
		assertThat(warnings(withBlockingManager(this.runner).withBean(Harmless.class))).isEmpty();
	}

	@Test
	void startsWithReactiveMethodIfRedlockIsMock() {
		assertThat(warnings(withBlockingManager(this.runner).withBean(Reactive.class)
			.withBean("mock", Redlock.class, () -> mock(Redlock.class), (definition) -> definition.setPrimary(true))))
			.allMatch((warning) -> warning.contains("is a mock"));
	}

	private static ApplicationContextRunner withBlockingManager(ApplicationContextRunner runner) {
		return runner.withBean(PlatformTransactionManager.class,
				() -> new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
	}

	private static List<String> warnings(ApplicationContextRunner runner) {
		return LogCapture.during(() -> runner.run((context) -> assertThat(context).hasNotFailed()));
	}

	static class Reactive {

		@DistributedLock(name = "partner", permits = 5)
		@DistributedLock("account")
		@DistributedLock("ledger")
		public Mono<Void> withdraw() {
			return Mono.empty();
		}

	}

	static class Harmless {

		@DistributedLock
		public void blocking() {
		}

		@DistributedLock
		public CompletableFuture<Void> future() {
			return CompletableFuture.completedFuture(null);
		}

		@DistributedLock(name = "exempt", fenced = false)
		@DistributedLock(name = "read", mode = LockMode.READ)
		@DistributedLock(name = "permit", permits = 5)
		@DistributedLock(name = "tolerant", onLost = LockLossPolicy.LOG)
		public Mono<Void> unfenced() {
			return Mono.empty();
		}

	}

}

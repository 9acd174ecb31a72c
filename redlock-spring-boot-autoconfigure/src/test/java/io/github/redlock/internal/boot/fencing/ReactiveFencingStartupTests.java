/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests the startup check of reactive locks whose transactions would not be fenced. */
class ReactiveFencingStartupTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> InMemoryLocks.create().getRedlock());

	@Test
	void refusesReactiveMethodIfTransactionsAreFenced() {
		assertRefused(withBlockingManager(this.runner).withBean(Reactive.class));
	}

	@Test
	void findsTransactionManagerOfParentContext() {
		withBlockingManager(new ApplicationContextRunner())
			.run((parent) -> assertRefused(this.runner.withParent(parent).withBean(Reactive.class)));
	}

	private static void assertRefused(ApplicationContextRunner runner) {
		runner.run((context) -> assertThat(context.getStartupFailure().getLocalizedMessage()).containsSubsequence(
				"Reactive.withdraw()", "not be fenced", "blocking method of another bean", "fenced = false"));
	}

	@Test
	void acceptsReactiveMethodIfNoTransactionWouldBeFenced() {
		ApplicationContextRunner reactive = this.runner.withBean(Reactive.class);
		assertThat(warnings(withBlockingManager(reactive).withPropertyValues("redlock.fencing.jdbc.enabled=false")))
			.isEmpty();
		assertThat(warnings(
				reactive.withBean(PlatformTransactionManager.class, () -> mock(PlatformTransactionManager.class))))
			.isEmpty();
		assertThat(warnings(reactive.withBean(DataSourceTransactionManager.class, mock(DataSource.class)))).isEmpty();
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
		return runner.withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(
				new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build()));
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

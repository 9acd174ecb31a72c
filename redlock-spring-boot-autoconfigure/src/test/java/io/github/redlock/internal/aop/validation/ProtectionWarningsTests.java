/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.InMemoryLocks;
import kotlin.jvm.functions.Function1;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests the startup checks of locks that protect less than they seem to. */
class ProtectionWarningsTests {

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

	@Test
	void warnsAboutBeanMethodsThatReturnRunnerOrFunction() {
		assertThat(warnings(this.runner.withUserConfiguration(Functions.class)))
			.map((warning) -> warning.replaceAll(".*\\.(\\w+)\\(\\) locks only the creation of its bean.*", "$1"))
			.containsExactlyInAnyOrder("runner", "seeder", "consumer", "kotlinFunction");
	}

	@Test
	void acceptsLockedCreationOfOtherObjects() {
		assertThat(warnings(this.runner.withUserConfiguration(LockedCreation.class))).isEmpty();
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

	@DistributedLock
	static class Functions {

		@Bean
		public ApplicationRunner runner() {
			return ApplicationArguments::getSourceArgs;
		}

		@Bean
		public Seeder seeder() {
			return new Seeder();
		}

		@Bean
		public Consumer<String> consumer() {
			return String::length;
		}

		@Bean
		public Function1<String, Integer> kotlinFunction() {
			return String::length;
		}

	}

	static class Seeder implements CommandLineRunner {

		@Override
		public void run(String... args) {
		}

	}

	@DistributedLock
	static class LockedCreation {

		@Bean
		public String schema() {
			return "migrated";
		}

		public Consumer<String> notBean() {
			return String::length;
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Runs the wrong and the right code for common cases of the documented limits. The
 * transaction guide shows some of this code.
 */
@SpringJUnitConfig
@AutoConfigureRedlock
@TestPropertySource(properties = "redlock.locks.account.wait-time=0")
class LimitsPageTests {

	private static final String PROTECTED = "[account:42] in a transaction";

	private static final String UNPROTECTED = "[]";

	@Autowired
	private Bank bank;

	@Autowired
	private Shop shop;

	@Autowired
	private Accounts accounts;

	@Autowired
	private InMemoryLocks locks;

	private Executor executor;

	@BeforeEach
	void reset() {
		this.accounts.reads.clear();
	}

	@Test
	void lockInsideTransactionFollowsFirstQuery() {
		this.shop.chargeFee(42);
		this.shop.chargeFeeUnderLock(42);
		assertThat(this.accounts.reads).containsExactly("[] in a transaction", PROTECTED, PROTECTED, PROTECTED);
	}

	@Test
	void argumentIsReadWithoutLock() {
		long id = 42;
		// Wrong, although setBalance is locked
		this.bank.setBalance(id, this.accounts.getBalance(id) - 10);

		// Right: the locked method reads the balance itself
		this.bank.withdraw(id, 10);
		assertThat(this.accounts.reads).containsExactly(UNPROTECTED, PROTECTED);
	}

	@Test
	void lockAloneBeginsNoTransaction() {
		this.bank.withdrawInTwoSteps(42, 10);
		assertThat(this.accounts.reads).containsExactly("[account:42]");
	}

	@Test
	void selfInvocationFailsStartup() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class))
			.withBean(Redlock.class, () -> InMemoryLocks.create().getRedlock())
			.withBean(SelfInvoking.class, this.bank)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("SelfInvoking.withdrawTwice", "SelfInvoking.withdraw(long, long)"));
		new SelfInvoking(this.bank).withdrawTwice(42);
		assertThat(this.accounts.reads).containsExactly(PROTECTED);
	}

	@Test
	void onlyInjectedStrategyTakesLock(@Autowired PaymentRegistry registry, @Autowired PaymentStrategy strategy) {
		strategy.registerWith(registry);
		registry.strategies.forEach((each) -> each.pay(42));
		assertThat(this.accounts.reads).containsExactly("[account:42]", UNPROTECTED);
	}

	@ParameterizedTest
	@ValueSource(strings = { "José", "jose" })
	void onlyIdGivesSameResourceForEachSpelling(String name) {
		// Wrong: the method has key = "#name"
		this.bank.withdrawByName(name, 10);

		// Right: look up the ID outside any transaction, and lock on a long or a UUID
		this.bank.withdraw(this.accounts.findId(name), 10);
		assertThat(this.accounts.reads).containsExactly("[account:" + name + "] in a transaction", PROTECTED);
	}

	@Test
	void onlyAwaitedWorkRunsUnderLock() {
		List<Boolean> locked = new ArrayList<>();
		Runnable export = () -> locked.add(this.locks.isHeld("export"));
		// The executor is slow to start its first task.
		List<Runnable> delayed = new ArrayList<>();
		this.executor = (task) -> {
			if (delayed.isEmpty()) {
				delayed.add(task);
			}
			else {
				new Thread(task).start();
			}
		};
		this.locks.getRedlock().run("export", (lock) -> {
			// Wrong inside a locked method
			CompletableFuture.runAsync(export, this.executor);

			// Right: wait for the work, or return its future
			CompletableFuture.runAsync(export, this.executor).join();
		});
		delayed.forEach(Runnable::run);
		assertThat(locked).containsExactly(true, false);
	}

	@Test
	void retriesAfterRollback() {
		long id = 42;
		this.accounts.onWrite.add(() -> this.locks.lose("account:42"));
		try {
			this.bank.withdraw(id, 10);
		}
		catch (LockLostException ex) {
			// Wrong without this check
			if (!ex.isRolledBack()) {
				throw ex;
			}
			this.bank.withdraw(id, 10);
		}
		assertThat(this.accounts.reads).containsExactly(PROTECTED, PROTECTED);
	}

	@Test
	void skipHidesUnprocessedMessage() {
		this.locks.hold("account:42", Duration.ofMinutes(1));
		this.shop.onMessageOrSkip(42);
		assertThatExceptionOfType(LockContentionException.class).isThrownBy(() -> this.shop.onMessage(42));
		assertThat(this.accounts.reads).isEmpty();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement(proxyTargetClass = true)
	@Import({ Accounts.class, Bank.class, Shop.class, PaymentStrategy.class, PaymentRegistry.class })
	static class Application {

		@Bean
		DataSourceTransactionManager transactionManager() {
			return new DataSourceTransactionManager(
					new DriverManagerDataSource("jdbc:h2:mem:limits;DB_CLOSE_DELAY=-1"));
		}

	}

	/** Records the lock and the transaction of each read. */
	static class Accounts {

		private final List<String> reads = new ArrayList<>();

		private final Queue<Runnable> onWrite = new ArrayDeque<>();

		long findId(String name) {
			return 42;
		}

		long getFee() {
			return getBalance(0);
		}

		long getBalance(long id) {
			this.reads.add(CurrentLock.find().map(LockHandle::resources).orElse(List.of())
					+ (TransactionSynchronizationManager.isActualTransactionActive() ? " in a transaction" : ""));
			return 100;
		}

		void setBalance(long id, long balance) {
			Optional.ofNullable(this.onWrite.poll()).ifPresent(Runnable::run);
		}

	}

	static class Bank {

		@Autowired
		private Accounts accounts;

		@DistributedLock(name = "account", key = "#id", waitTimeString = "5s")
		@Transactional
		public void withdraw(long id, long amount) {
			this.accounts.setBalance(id, this.accounts.getBalance(id) - amount);
		}

		// Wrong: unlike withdraw, it has no @Transactional
		@DistributedLock(name = "account", key = "#id")
		public void withdrawInTwoSteps(long id, long amount) {
			this.accounts.setBalance(id, this.accounts.getBalance(id) - amount);
		}

		@DistributedLock(name = "account", key = "#id")
		@Transactional
		public void setBalance(long id, long balance) {
			this.accounts.setBalance(id, balance);
		}

		@DistributedLock(name = "account", key = "#name")
		@Transactional
		public void withdrawByName(String name, long amount) {
			long id = this.accounts.findId(name);
			this.accounts.setBalance(id, this.accounts.getBalance(id) - amount);
		}

	}

	static class PaymentStrategy {

		@Autowired
		private Accounts accounts;

		public void registerWith(PaymentRegistry registry) {
			registry.register(this);
		}

		@DistributedLock(name = "account", key = "#id")
		public void pay(long id) {
			this.accounts.getBalance(id);
		}

	}

	static class PaymentRegistry {

		private final List<PaymentStrategy> strategies = new ArrayList<>();

		PaymentRegistry(List<PaymentStrategy> strategies) {
			strategies.forEach(this::register);
		}

		private void register(PaymentStrategy strategy) {
			this.strategies.add(strategy);
		}

	}

	static class Shop {

		@Autowired
		private Accounts accounts;

		@Autowired
		private Bank bank;

		// Wrong
		@Transactional
		public void chargeFee(long id) {
			this.bank.withdraw(id, this.accounts.getFee());
		}

		// Right: the lock is on the method that begins the transaction
		@DistributedLock(name = "account", key = "#id", waitTimeString = "5s")
		@Transactional
		public void chargeFeeUnderLock(long id) {
			this.bank.withdraw(id, this.accounts.getFee());
		}

		// Wrong
		@DistributedLock(name = "account", key = "#id", onContention = LockFailurePolicy.SKIP)
		public void onMessageOrSkip(long id) {
			this.bank.withdraw(id, 10);
		}

		// Right: wait, and let an exception reach the container or the publisher
		@DistributedLock(name = "account", key = "#id", waitTimeString = "5s")
		public void onMessage(long id) {
			this.bank.withdraw(id, 10);
		}

	}

	static class SelfInvoking {

		private final Bank bank;

		SelfInvoking(Bank bank) {
			this.bank = bank;
		}

		@DistributedLock(name = "account", key = "#id", waitTimeString = "5s")
		public void withdraw(long id, long amount) {
		}

		public void withdrawTwice(long id) {
			// Wrong
			this.withdraw(id, 10);

			// Right: the call comes from another bean
			this.bank.withdraw(id, 10);
		}

	}

}

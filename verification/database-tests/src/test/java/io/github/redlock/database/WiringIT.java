/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

/**
 * Starts an application for each way to wire a transaction manager, and compares what the
 * startup reports with what happens to its locked transactions. {@link Wirings} contains
 * the configurations.
 */
class WiringIT {

	private static final String DISABLED = "redlock.fencing.jdbc.enabled=false";

	private static final String MANAGER = "transactionManager";

	static Stream<Wiring> wirings() {
		return Stream.of(new Wiring(Wirings.Plain.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.Configurer.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.TransactionAdvisor.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.EarlyManagerAndCall.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.Parent.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.ManagerOfTemplate.class, Outcome.FENCED,
						"the transaction manager of 'template', transactionManager"),
				new Wiring(Wirings.ManagerOfInterceptor.class, Outcome.FENCED,
						"the transaction manager of 'shop', transactionManager"),
				new Wiring(Wirings.TwoNames.class, Outcome.FENCED, "other, transactionManager"),
				new Wiring(Wirings.ReplacedListeners.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.DecoratedByPostProcessor.class, Outcome.FENCED, "other, transactionManager"),
				new Wiring(Wirings.PreparingListener.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.EarlyManagerWithPreparingListener.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.UnusedManagers.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.ProxyThatHidesListeners.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.ProxyOfHiddenBean.class, Outcome.FENCED, "target, transactionManager"),
				new Wiring(Wirings.InsideOtherManager.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.InsideSupports.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.OtherManagerInside.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.SecondPool.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.SecondPoolAfterCommit.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.CopiedListeners.class, Outcome.FENCED, MANAGER),
				new Wiring(Wirings.EarlyClient.class, Outcome.WARNED, MANAGER),
				new Wiring(Wirings.ReplacedClient.class, Outcome.WARNED, MANAGER),
				new Wiring(Wirings.ProxiedClient.class, Outcome.WARNED, MANAGER),
				new Wiring(Wirings.UnsynchronizedSecondManager.class, Outcome.WARNED, MANAGER));
	}

	@ParameterizedTest
	@MethodSource("wirings")
	void startupNamesExactlyTheManagersThatAreFenced(Wiring wiring) {
		List<String> log = run(wiring.configuration, runner(), (context) -> {
			Shop shop = context.getBean(Shop.class);
			Consumer<Runnable> call = context.getBeanProvider(Call.class).getIfAvailable(() -> shop::book);
			assertThat(isFenced(context, call)).isEqualTo(wiring.outcome == Outcome.FENCED);
		});
		assertThat(log).filteredOn((line) -> line.contains("are fenced"))
			.singleElement()
			.asString()
			.contains("of [" + wiring.fenced + "] are fenced");
		if (wiring.outcome == Outcome.WARNED) {
			assertThat(log).anyMatch((line) -> line.contains("[other] are not fenced"))
				.anyMatch((line) -> line.matches(".*'other' runs under the lock .* but is not fenced.*"));
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { Wirings.Configurer.class, Wirings.Parent.class, Wirings.ReplacedListeners.class })
	void rollsBackAfterKnownLossWithoutTable(Class<?> configuration) {
		run(configuration, runner(DISABLED), (context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
			JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
			jdbc.execute("CREATE TABLE booking (id INT)");
			assertThatThrownBy(() -> redlock.run("seat", (lock) -> Wirings.inTransaction(manager, () -> {
				jdbc.update("INSERT INTO booking VALUES (1)");
				redlock.forceRelease("seat");
				assertThatThrownBy(lock::extend).isInstanceOf(LockLostException.class);
			}))).isInstanceOf(LockLostException.class);
			assertThat(jdbc.queryForList("SELECT * FROM booking")).isEmpty();
		});
	}

	@ParameterizedTest
	@CsvSource({ "'', A lazy or scoped manager opens its fencing table", "true, [transactionManager] are fenced" })
	void fencesScopedManagerButChecksItAtStartupOnlyIfRequired(String enabled, String report) {
		assertThat(run(Wirings.ScopedManager.class, runner("redlock.fencing.jdbc.enabled=" + enabled), (context) -> {
			Shop shop = context.getBean(Shop.class);
			assertThat(isFenced(context, shop::book)).isTrue();
		})).anyMatch((line) -> line.contains(report));
	}

	@Test
	void doesNotMistakeManagerOfParentForOneOfSameName() {
		new ApplicationContextRunner().withUserConfiguration(Wirings.Parent.class)
			.run((parent) -> runner().withParent(parent)
				.withBean("dataSource", EmbeddedDatabase.class, new Wirings.Parent()::dataSource)
				.withUserConfiguration(Wirings.ScopedManager.class)
				.run((context) -> assertThat(isFenced(context, context.getBean(Shop.class)::book)).isTrue()));
	}

	@ParameterizedTest
	@ValueSource(classes = { TransactionTemplate.class, JdbcTransactionManager.class })
	void callsNoMethodOfMock(Class<?> type) {
		Object mock = mock(type);
		runner(DISABLED).withInitializer((context) -> context.getBeanFactory().registerSingleton("mock", mock))
			.run((context) -> assertThat(context).hasNotFailed());
		verifyNoInteractions(mock);
	}

	@ParameterizedTest
	@MethodSource("unfenceableManagers")
	void failsToStartIfNoManagerIsFenced(Class<?> configuration, String remedy) {
		run(configuration, runner("redlock.fencing.jdbc.enabled=true"),
				(context) -> assertThat(context).getFailure()
					.isInstanceOf(RedlockConfigurationException.class)
					.extracting(Throwable::getLocalizedMessage)
					.asString()
					.contains(remedy));
	}

	static Stream<Arguments> unfenceableManagers() {
		return Stream.of(Arguments.of(Wirings.Unsynchronized.class, "SYNCHRONIZATION_NEVER"),
				Arguments.of(Wirings.JpaWithoutVendorAdapter.class, "JpaVendorAdapter"));
	}

	private static ApplicationContextRunner runner(String... properties) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, DataSourceAutoConfiguration.class,
					DataSourceTransactionManagerAutoConfiguration.class, TransactionAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withPropertyValues(properties)
			.withBean("shop", Shop.class);
	}

	/** Run an application, and return the library's log. */
	private static List<String> run(Class<?> configuration, ApplicationContextRunner runner,
			ContextConsumer<AssertableApplicationContext> test) {
		return LogCapture.during(Level.INFO, () -> {
			if (configuration == Wirings.Parent.class) {
				new ApplicationContextRunner().withUserConfiguration(configuration)
					.run((parent) -> runner.withParent(parent).run(test));
			}
			else {
				runner.withUserConfiguration(configuration).run(test);
			}
		});
	}

	/** Return whether the call stores its token before its work, and then commits it. */
	static boolean isFenced(BeanFactory beans, Consumer<Runnable> call) {
		JdbcTemplate jdbc = new JdbcTemplate(beans.getBean(DataSource.class));
		AtomicBoolean stored = new AtomicBoolean();
		call.accept(() -> stored.set(TransactionSynchronizationManager.getResourceMap()
			.keySet()
			.stream()
			.anyMatch((resource) -> resource instanceof DataSource bound && hasToken(new JdbcTemplate(bound)))));
		return jdbc.update("DELETE FROM redlock_fence") == 1 && stored.get();
	}

	static boolean hasToken(JdbcTemplate jdbc) {
		return !jdbc.queryForList("SELECT * FROM redlock_fence").isEmpty();
	}

	/**
	 * An application with its expected behavior.
	 *
	 * @param fenced the managers that the log must name as fenced
	 */
	record Wiring(Class<?> configuration, Outcome outcome, String fenced) {

	}

	enum Outcome {

		FENCED,

		/** The call uses the manager {@code other}, and commits with a warning. */
		WARNED

	}

	/** A bean that runs work in a locked transaction, instead of {@link Shop#book}. */
	interface Call extends Consumer<Runnable> {

	}

	static class Shop {

		@DistributedLock(name = "seat")
		@Transactional
		public void book(Runnable work) {
			work.run();
		}

		@DistributedLock(name = "seat")
		public void locked(Runnable work) {
			work.run();
		}

	}

}

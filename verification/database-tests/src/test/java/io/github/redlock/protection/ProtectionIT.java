/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.protection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.explorer.Database;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.ResultKind;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.CoroutineBank;
import io.github.redlock.support.CoroutineTeller;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.KotlinAccountService;
import io.github.redlock.support.LockedCoroutines;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisServers;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.ConnectionFactoryOptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Checks each cell of the table "Which transactions are protected" in the transactions
 * guide, and the recipes for reactive code. The expected results are read from the guide.
 * <p>
 * Each case withdraws 1 from an empty account three times. The first call is undisturbed.
 * In the others, Redis loses the key between the read and the write: once with the
 * holder's knowledge, and once unnoticed, while a successor deposits 100.
 */
class ProtectionIT {

	private static final String FENCED = "Fenced";

	private static final String REFUSED = "The startup fails";

	@Test
	void eachRowHasHolder() throws IOException {
		List<List<String>> table = table();
		assertThat(Holder.values()).extracting((holder) -> rowOf(holder, table)).hasSameElementsAs(table);
	}

	@Test
	void eachResultKindHasRow() {
		List<String> covered = Stream.of(Holder.values()).map((holder) -> holder.method).toList();
		library().withPropertyValues("redlock.mode=in-memory").run((context) -> {
			DistributedLockAdvisor advisor = context.getBean(DistributedLockAdvisor.class);
			assertThat(Stream.of(Holder.Methods.class, Holder.ReactiveMethods.class)
				.flatMap((type) -> Stream.of(type.getDeclaredMethods())))
				.filteredOn((method) -> covered.contains(method.getName()))
				.extracting((method) -> advisor.attributes(method, method.getDeclaringClass()).get(0).kind())
				.contains(ResultKind.values());
		});
	}

	private static List<String> rowOf(Holder holder, List<List<String>> table) {
		List<List<String>> rows = table.stream().filter((row) -> row.get(0).contains(holder.phrase)).toList();
		assertThat(rows).as("the rows that name %s", holder).hasSize(1);
		return rows.get(0);
	}

	private static List<List<String>> table() throws IOException {
		return Files.readAllLines(Path.of("../../docs/guide/transactions.md"))
			.stream()
			.dropWhile((line) -> !line.startsWith("| Way to hold the lock"))
			.takeWhile((line) -> line.startsWith("|"))
			.skip(2)
			.map((line) -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList())
			.toList();
	}

	private static ApplicationContextRunner library() {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class,
				RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class));
	}

	@EnableAsync
	@EnableTransactionManagement
	@Import({ Accounts.class, Holder.Methods.class, Recipes.AccountService.class, Recipes.Teller.class,
			KotlinAccountService.class, CoroutineTeller.class, CoroutineBank.class })
	static class Application {

	}

	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	@Timeout(120)
	abstract static class Contract {

		private final Database product;

		private final List<Store> stores;

		@AutoClose
		private DatabaseServer database;

		@AutoClose
		private RedisServers redis;

		@AutoClose
		private Redlock successor;

		private DataSource dataSource;

		Contract(Database product, Store... stores) {
			this.product = product;
			this.stores = List.of(stores);
		}

		@BeforeAll
		void startServers() {
			this.database = this.product.start();
			this.database.jdbc()
				.batchUpdate("CREATE TABLE account (id BIGINT PRIMARY KEY, balance BIGINT)",
						"INSERT INTO account VALUES (1, 0)");
			this.dataSource = this.database.jdbc().getDataSource();
			this.redis = new RedisServers(1);
			this.successor = Redlock.builder().node("redis://127.0.0.1:" + this.redis.server(0).port()).build();
		}

		Stream<Arguments> cells() {
			return this.stores.stream()
				.flatMap((store) -> Stream.of(Holder.values()).map((holder) -> Arguments.of(holder, store)));
		}

		@ParameterizedTest
		@MethodSource("cells")
		void cellMatchesStoredData(Holder holder, Store store) throws IOException {
			StringJoiner cell = new StringJoiner(", ");
			LogCapture.during(() -> application(holder, store).run((context) -> {
				if (context.getStartupFailure() != null) {
					assertThat(context).getFailure().hasMessageContaining("is reactive or suspending");
					cell.add(REFUSED);
					return;
				}
				Accounts accounts = context.getBean(Accounts.class);
				Mono<Long> work = (store == Store.R2DBC) ? Mono.defer(accounts::withdrawOneReactively)
						: Mono.fromCallable(accounts::withdrawOne);
				cell.add(protectionOf(() -> holder.run(context, work), context));
			}));
			assertThat(cell).hasToString(rowOf(holder, table()).get(store.column));
		}

		@ParameterizedTest
		@EnumSource(names = { "JDBC", "JPA" })
		void recipesAreFencedWithoutWarning(Store store) {
			List<String> log = LogCapture.during(() -> application(store).run((context) -> {
				Recipes.Teller java = context.getBean(Recipes.Teller.class);
				CoroutineBank kotlin = context.getBean(CoroutineBank.class);
				List<Runnable> recipes = List.of(() -> java.withdraw(1, 1).block(), () -> java.chargeFee(1).block(),
						() -> kotlin.withdraw(1, 1), () -> kotlin.chargeFee(1));
				assertThat(recipes).map((recipe) -> protectionOf(recipe, context)).containsOnly(FENCED);
			}));
			assertThat(log).noneMatch((line) -> line.matches(".*(Teller|AccountService|but is).*not fenced.*"));
		}

		private String protectionOf(Runnable withdrawal, BeanFactory beans) {
			call(withdrawal, beans, () -> {
			});
			assertThat(balance()).as("the balance after an undisturbed call").isEqualTo(-1);
			boolean rollsBack = rollsBackAfterKnownLoss(withdrawal, beans);
			if (keepsUpdateOfSuccessor(withdrawal, beans)) {
				return FENCED;
			}
			return rollsBack ? "Only rolled back" : "Unprotected";
		}

		private boolean rollsBackAfterKnownLoss(Runnable withdrawal, BeanFactory beans) {
			call(withdrawal, beans, () -> {
				LockHandle lock = beans.getBean(DefaultRedlock.class).held().get(0);
				this.redis.flushAll();
				assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
			});
			return balance() == 0;
		}

		private boolean keepsUpdateOfSuccessor(Runnable withdrawal, BeanFactory beans) {
			TransactionTemplate transaction = new TransactionTemplate(beans.getBean(PlatformTransactionManager.class));
			JdbcTemplate jdbc = new JdbcTemplate(this.dataSource);
			FutureTask<Integer> deposit = new FutureTask<>(
					() -> this.successor.using(Holder.RESOURCE, (lock) -> transaction
						.execute((status) -> jdbc.update("UPDATE account SET balance = balance + 100"))));
			call(withdrawal, beans, () -> {
				this.redis.flushAll();
				Thread thread = new Thread(deposit);
				thread.start();
				await().pollInterval(Duration.ofMillis(5))
					.until(() -> deposit.isDone()
							|| this.product.countRowWaits(this.database.jdbc(), List.of(thread)) > 0);
			});
			assertThat(deposit).succeedsWithin(Duration.ofSeconds(30));
			return balance() >= 99;
		}

		/**
		 * Withdraw from an empty account. The only acceptable failure is the lost lock.
		 */
		private void call(Runnable withdrawal, BeanFactory beans, Runnable afterRead) {
			await().pollInterval(Duration.ofMillis(5))
				.until(() -> this.redis.holding("redlock:" + Holder.RESOURCE) == 0);
			this.database.jdbc().update("UPDATE account SET balance = 0");
			// Use another thread, because a leader is interrupted when it loses its lock.
			beans.getBean(Accounts.class).afterRead(() -> CompletableFuture.runAsync(afterRead).join());
			try {
				withdrawal.run();
			}
			catch (RuntimeException ex) {
				assertThat(Stream.<Throwable>iterate(ex, Objects::nonNull, Throwable::getCause))
					.hasAtLeastOneElementOfType(LockLostException.class);
			}
		}

		private long balance() {
			return this.database.jdbc().queryForObject("SELECT balance FROM account", Long.class);
		}

		/**
		 * With R2DBC, the JDBC manager only serves the successor, so it needs no fencing.
		 */
		private ApplicationContextRunner application(Holder holder, Store store) {
			ApplicationContextRunner runner = (store == Store.R2DBC)
					? application(store).withPropertyValues("redlock.fencing.jdbc.enabled=false") : application(store);
			return holder.isReactive()
					? runner.withUserConfiguration(Holder.ReactiveMethods.class, LockedCoroutines.class) : runner;
		}

		private ApplicationContextRunner application(Store store) {
			ApplicationContextRunner runner = library().withUserConfiguration(Application.class)
				.withPropertyValues(this.redis.properties())
				.withBean(Store.class, () -> store)
				.withBean(DataSource.class, () -> this.dataSource)
				.withBean(PlatformTransactionManager.class,
						() -> (store == Store.JPA) ? new JpaTransactionManager()
								: new DataSourceTransactionManager(this.dataSource),
						(definition) -> definition.setPrimary(true));
			return switch (store) {
				case JDBC -> runner;
				case JPA -> runner.withBean(LocalContainerEntityManagerFactoryBean.class, this::entityManagerFactory);
				case R2DBC -> runner.withBean(ConnectionFactory.class, this::connectionFactory)
					.withUserConfiguration(ReactiveTransactions.class);
			};
		}

		private LocalContainerEntityManagerFactoryBean entityManagerFactory() {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(this.dataSource);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Accounts.Account.class.getName()));
			return factory;
		}

		private ConnectionFactory connectionFactory() {
			String url = this.database.url().replace("jdbc:", "r2dbc:").replaceAll("mem:([^;]*).*", "mem:///$1");
			return ConnectionFactories.get(ConnectionFactoryOptions.parse(url)
				.mutate()
				.option(ConnectionFactoryOptions.USER, DatabaseServer.USER)
				.build());
		}

	}

	static class ReactiveTransactions {

		@Bean
		R2dbcTransactionManager r2dbc(ConnectionFactory connections) {
			return new R2dbcTransactionManager(connections);
		}

	}

	@Nested
	class H2 extends Contract {

		H2() {
			super(Database.H2, Store.JDBC, Store.R2DBC);
		}

	}

	@Nested
	@Tag("long")
	class MySql extends Contract {

		MySql() {
			super(Database.MYSQL, Store.JDBC, Store.JPA);
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract {

		PostgreSql() {
			super(Database.POSTGRESQL, Store.R2DBC);
		}

	}

}

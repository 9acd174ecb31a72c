/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import org.hibernate.Session;
import org.hibernate.stat.Statistics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.FilterType;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.transaction.TransactionDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests the protection of what a holder reads before its first fenced transaction. A
 * former holder, which has lost its key, sells an item directly after that read.
 */
class WitnessIT {

	interface SoldItems extends JpaRepository<AbstractItemContract.Item, Long> {

		AbstractItemContract.Item findByIdEquals(long id);

	}

	@EnableJpaRepositories(considerNestedRepositories = true,
			includeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = SoldItems.class))
	static class Repositories {

	}

	abstract static class Contract extends AbstractItemContract {

		@Override
		SpringApplicationBuilder application() {
			return super.application().sources(Repositories.class);
		}

		SoldItems items() {
			return this.context.getBean(SoldItems.class);
		}

		private void queryAndSave(Runnable between) {
			stock().lockedWithoutTransaction(() -> {
				Item item = items().findByIdEquals(1);
				between.run();
				item.sold++;
				items().save(item);
			});
		}

		void withPropagation(int propagation, Runnable work) {
			transaction((template) -> template.setPropagationBehavior(propagation), work);
		}

		/**
		 * Run a request whose lock has a former holder.
		 * @param request receives the sale of that holder
		 * @return what the request has thrown
		 */
		@Nullable Throwable besideFormerHolder(Consumer<Runnable> request) {
			try (Redlock rival = newRival()) {
				LockHandle former = rival.acquire("item");
				this.redis.flushAll();
				Runnable sale = () -> inBackground(() -> stock().transaction(() -> {
					former.fenceTransaction();
					stock().sell();
				})).join();
				Throwable failure = catchThrowable(() -> request.accept(sale));
				// Closing the client would wait for a lock that is still held.
				assertThat(former.release()).isFalse();
				return failure;
			}
		}

		/** Read and save as {@code findById} and {@code save} do. */
		void findAndSave(Runnable between) {
			stock().lockedWithoutTransaction(() -> {
				List<Item> found = new ArrayList<>();
				readOnly(() -> found.add(item()));
				between.run();
				found.get(0).sold++;
				stock().transaction(() -> entities().merge(found.get(0)));
			});
		}

		/** Read through a reference, and write with SQL, which no listener sees. */
		private void sellFromOlderEntity(Runnable between) {
			inView(() -> {
				Item item = item();
				stock().lockedWithoutTransaction(() -> {
					between.run();
					stock().transaction(() -> stock().write(item.sold + 1));
				});
			});
		}

		Stream<Named<Consumer<Runnable>>> forms() {
			return Stream.of(named("find and save", this::findAndSave),
					named("find and save in a view", (between) -> inView(() -> findAndSave(between))),
					named("derived query and save", this::queryAndSave),
					named("derived query and save in a view", (between) -> inView(() -> queryAndSave(between))),
					named("entity from before the lock", this::sellFromOlderEntity));
		}

		@ParameterizedTest
		@MethodSource("forms")
		void rejectsCallOnlyIfFormerHolderHasCommittedSinceItsRead(Consumer<Runnable> form) {
			this.admin.execute("DELETE FROM redlock_fence");
			assertRejected(form);
			form.accept(() -> assertThat(sold()).isOne());
			assertRejected(form);
			assertThat(sold()).isEqualTo(3);
		}

		void assertRejected(Consumer<Runnable> form) {
			assertThat(besideFormerHolder(form))
				.isInstanceOfSatisfying(LockLostException.class, (loss) -> assertThat(loss.isRolledBack()).isTrue())
				.hasMessageContainingAll("an earlier holder has committed", "released it before its commit", "replica");
		}

		@Test
		void rejectsEntityThatWasLoadedUnderLockWithoutWitness() {
			assertThat(besideFormerHolder((sale) -> inView(() -> stock().lockedWithoutTransaction(() -> {
				Item item = item();
				sale.run();
				stock().transaction(() -> stock().write(item.sold + 1));
			})))).isInstanceOf(OptimisticLockingFailureException.class);
			assertThat(sold()).isOne();
		}

		@Test
		void comparesEntitiesAgainIfDataSourceMayRoute() {
			with(application().properties("redlock.fencing.jdbc.routed-before-transaction=true"), () -> {
				assertThat(besideFormerHolder(this::sellFromOlderEntity))
					.isInstanceOf(OptimisticLockingFailureException.class);
				sellFromOlderEntity(() -> assertThat(sold()).isOne());
			});
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void acceptsCleanupAndOwnTransactionsAfterRead() {
			findAndSave(() -> stock().transaction(stock()::read));
			findAndSave(() -> this.admin.execute("DELETE FROM redlock_fence"));
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void holderAndItsWorkersTakeTurnsAfterRead() {
			for (int i = 0; i < 20; i++) {
				this.redlock.run("item", (lock) -> {
					readOnly(stock()::read);
					CompletableFuture<Void> worker = inBackground(() -> stock().transaction(() -> {
						lock.fenceTransaction();
						stock().sell();
					}));
					stock().transaction(stock()::sell);
					worker.join();
				});
			}
			assertThat(sold()).isEqualTo(40);
		}

		@Test
		void lockedReadWorksWithoutTable() {
			this.admin.execute("ALTER TABLE redlock_fence RENAME TO hidden");
			try {
				stock().readOnly(() -> assertThat(stock().read()).isZero());
			}
			finally {
				this.admin.execute("ALTER TABLE hidden RENAME TO redlock_fence");
			}
		}

		@Test
		void derivedQueryWorksWithoutTable() {
			this.admin.execute("ALTER TABLE redlock_fence RENAME TO hidden");
			try {
				stock().lockedWithoutTransaction(() -> assertThat(items().findByIdEquals(1).sold).isZero());
			}
			finally {
				this.admin.execute("ALTER TABLE hidden RENAME TO redlock_fence");
			}
		}

		@ParameterizedTest
		@ValueSource(
				ints = { TransactionDefinition.PROPAGATION_SUPPORTS, TransactionDefinition.PROPAGATION_NOT_SUPPORTED })
		void protectsDerivedQueryInScopeWithoutTransaction(int propagation) {
			assertRejected((sale) -> stock().lockedWithoutTransaction(() -> {
				withPropagation(propagation, () -> {
					assertThat(stock().read()).isZero();
					assertThat(items().findByIdEquals(1).sold).isZero();
				});
				sale.run();
				stock().transaction(stock()::sell);
			}));
		}

		@Test
		void derivedQueryDoesNotCommitPendingWriteOfScopeWithoutTransaction() {
			Runnable work = () -> withPropagation(TransactionDefinition.PROPAGATION_SUPPORTS, () -> {
				jdbc().update("INSERT INTO audit VALUES ('pending')");
				assertThat(items().findByIdEquals(1).sold).isZero();
				assertThat(audit()).isEmpty();
			});
			with(application().properties("spring.datasource.hikari.auto-commit=false"), () -> {
				work.run();
				stock().lockedWithoutTransaction(work);
			});
		}

		@Test
		void protectsDerivedQueryOfRequestThatHasLastConnection() {
			with(application().properties("spring.datasource.hikari.maximum-pool-size=2"),
					() -> assertRejected((sale) -> inView(() -> {
						entities().createNativeQuery("SELECT 1").getResultList();
						stock().lockedWithoutTransaction(() -> {
							jdbc().execute((Connection _) -> items().findByIdEquals(1));
							sale.run();
							stock().transaction(stock()::sell);
						});
					})));
		}

		@Test
		void takesWitnessOnConnectionThatRequestAlreadyHas() {
			with(application().properties("spring.datasource.hikari.maximum-pool-size=2"),
					() -> assertRejected((sale) -> inView(() -> {
						entities().createNativeQuery("SELECT 1").getResultList();
						stock().lockedWithoutTransaction(() -> {
							jdbc().execute((Connection lastOfPool) -> {
								readOnly(this::item);
								return lastOfPool;
							});
							sale.run();
							stock().transaction(stock()::sell);
						});
					})));
		}

	}

	abstract static class ServerContract extends Contract {

		@Test
		void rejectsCallBehindWallFilterAndWithoutAutoCommit() {
			Stream.of(behindWall(), application().properties("spring.datasource.hikari.auto-commit=false"))
				.forEach((application) -> with(application,
						() -> forms().forEach((form) -> assertRejected(form.getPayload()))));
			assertThat(sold()).isEqualTo(10);
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

		/** {@code SnapshotIT} shows the effect on real servers. */
		@Test
		void lateLockComparesEntitiesFromBeforeTransactionAtOnceWithDialectOfMySql() {
			with(application().properties("spring.jpa.database-platform=org.hibernate.dialect.MySQLDialect",
					"spring.jpa.properties.hibernate.generate_statistics=true"), () -> inView(() -> {
						item();
						Statistics statistics = entities().unwrap(Session.class).getSessionFactory().getStatistics();
						statistics.clear();
						stock().transaction(() -> stock().locked(() -> {
							assertThat(statistics.getPrepareStatementCount()).isOne();
							item();
							assertThat(statistics.getPrepareStatementCount()).isOne();
						}));
					}));
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends ServerContract implements OnDatabase.PostgreSql {

		@Test
		void protectsReadOnlyTransactionThatSetsItsOwnIsolationLevel() {
			assertRejected((sale) -> stock().lockedWithoutTransaction(() -> {
				readOnly(() -> jdbc().execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"));
				sale.run();
				stock().transaction(stock()::sell);
			}));
		}

		@Test
		void leavesCursorOfRequestOpenWithoutAutoCommit() {
			this.admin.execute("INSERT INTO item VALUES (2, 0), (3, 0), (4, 0)");
			with(application().properties("spring.datasource.hikari.auto-commit=false"), () -> inView(() -> {
				Session session = entities().unwrap(Session.class);
				try (Stream<Item> items = session.createQuery("FROM sold_item", Item.class).setFetchSize(1).stream()) {
					assertThat(items.map((item) -> this.redlock.using("item", (lock) -> item.id))).hasSize(4);
				}
			}));
		}

		@Test
		void derivedQueryLeavesCursorOfScopeWithoutTransactionOpen() {
			this.admin.execute("INSERT INTO item VALUES (2, 0), (3, 0), (4, 0)");
			Consumer<LongFunction<Item>> export = (query) -> withPropagation(TransactionDefinition.PROPAGATION_SUPPORTS,
					() -> assertThat(jdbc().query("SELECT id FROM item", (row, _) -> query.apply(row.getLong(1))))
						.hasSize(4));
			with(application().properties("spring.datasource.hikari.auto-commit=false",
					"spring.jdbc.template.fetch-size=1"), () -> {
						export.accept(items()::findByIdEquals);
						export.accept((id) -> this.redlock.using("item", (_) -> items().findByIdEquals(id)));
					});
		}

		@Test
		void lockedReadDoesNotWaitForExclusiveLockOnTable() throws SQLException {
			try (Connection other = Objects.requireNonNull(this.admin.getDataSource()).getConnection();
					Statement statement = other.createStatement()) {
				other.setAutoCommit(false);
				statement.execute("LOCK TABLE redlock_fence");
				stock().readOnly(() -> assertThat(stock().read()).isZero());
			}
		}

	}

	@Nested
	@Tag("long")
	class MySql extends ServerContract implements OnDatabase.MySql {

		@Test
		void takesNoWitnessFromReadOnlyServer() {
			assertThat(besideFormerHolder((sale) -> stock().lockedWithoutTransaction(() -> {
				this.admin.execute("SET GLOBAL read_only = ON");
				readOnly(stock()::read);
				this.admin.execute("SET GLOBAL read_only = OFF");
				sale.run();
				stock().transaction(stock()::sell);
			}))).isNull();
			assertThat(sold()).isEqualTo(2);
		}

	}

	@Nested
	@Tag("long")
	class MariaDb extends ServerContract implements OnDatabase.MariaDb {

	}

}

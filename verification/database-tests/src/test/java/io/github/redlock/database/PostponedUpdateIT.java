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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.WaitTarget;
import io.github.redlock.annotation.DistributedLock;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.transaction.spi.TransactionObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.Advised;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;

/**
 * Tests the update of a view's entities by a method with both annotations, which happens
 * inside its transaction unless the application could notice that, as on PostgreSQL.
 * {@link FencingCostIT} shows the statements that this saves.
 */
class PostponedUpdateIT {

	abstract static class Contract extends AbstractItemContract {

		/** Run a request that has loaded the item, before another caller has sold one. */
		void withOutdatedItem(Consumer<Item> request) {
			inView(() -> {
				Item item = item();
				inBackground(() -> stock().locked(stock()::sell)).join();
				request.accept(item);
			});
		}

		@Override
		SpringApplicationBuilder application() {
			return super.application().sources(Shop.class);
		}

		void sellUnderLock(Item item) {
			stock().locked(() -> item.sold++);
		}

		/** Let a holder that has lost its key commit while the call waits for its row. */
		@Nullable Throwable behindFormerHolder(Runnable request) {
			try (Redlock rival = newRival()) {
				LockHandle former = rival.acquire("item");
				CompletableFuture<Void> written = new CompletableFuture<>();
				CompletableFuture<Void> sale = inBackground(() -> stock().transaction(() -> {
					former.fenceTransaction();
					stock().sell();
					this.redis.flushAll();
					written.complete(null);
					await().until(() -> this.redlock.status()
						.waiting()
						.stream()
						.anyMatch((waiter) -> waiter.target() == WaitTarget.FENCING_ROW));
				}));
				written.join();
				Throwable failure = catchThrowable(() -> inView(request));
				sale.join();
				assertThat(former.release()).isFalse();
				return failure;
			}
		}

		@Test
		void methodSeesCommittedValueThroughItsReference() {
			withOutdatedItem(this::sellUnderLock);
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void rejectsCallIfFormerHolderOfOuterLockCommitsAfterRead() {
			assertThat(behindFormerHolder(() -> stock().lockedWithoutTransaction(() -> {
				long seen = item().sold;
				this.context.getBean(Shop.class).lockedReport(() -> item().sold = seen + 1);
			}))).isInstanceOf(LockLostException.class);
			assertThat(sold()).isOne();
		}

		@Test
		void conflictFailsCallBeforeMethodAndRetrySucceeds() {
			withOutdatedItem((item) -> {
				item.sold = 10;
				assertThatExceptionOfType(OptimisticLockingFailureException.class)
					.isThrownBy(() -> stock().locked(() -> stock().audit("ran")));
				stock().locked(() -> item().sold++);
			});
			assertThat(audit()).isEmpty();
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void adviceBetweenLockAndTransactionSeesCommittedValue() {
			Advised proxy = (Advised) stock();
			int position = Stream.of(proxy.getAdvisors())
				.map((advisor) -> advisor.getAdvice() instanceof TransactionInterceptor)
				.toList()
				.indexOf(true);
			withOutdatedItem((item) -> {
				List<Long> seen = new ArrayList<>();
				proxy.addAdvice(position, (MethodInterceptor) (call) -> {
					seen.add(item.sold);
					return call.proceed();
				});
				try {
					sellUnderLock(item);
				}
				finally {
					proxy.removeAdvisor(position);
				}
				assertThat(seen).containsExactly(1L);
			});
		}

		@Test
		void updatesSessionThatTransactionSuspends() {
			transaction((template) -> template.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS),
					() -> {
						Item item = item();
						inBackground(() -> stock().locked(stock()::sell)).join();
						stock().locked(() -> stock().write(item.sold + 1));
					});
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void updatesSessionOfAnotherPersistenceUnitBeforeTransaction() {
			try (ConfigurableApplicationContext other = run(application())) {
				EntityManagerFactory factory = other.getBean(EntityManagerFactory.class);
				try (EntityManager session = factory.createEntityManager()) {
					TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
					Item foreign = session.find(Item.class, 1L);
					withOutdatedItem((item) -> stock().locked(() -> item.sold += foreign.sold));
				}
				finally {
					TransactionSynchronizationManager.unbindResource(factory);
				}
			}
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void failureOfMethodRollsBackWorkOfEarlierListener() {
			JpaTransactionManager manager = this.context.getBean(JpaTransactionManager.class);
			List<TransactionExecutionListener> usual = List.copyOf(manager.getTransactionExecutionListeners());
			withOutdatedItem((item) -> {
				manager.setTransactionExecutionListeners(List.of(new TransactionExecutionListener() {

					@Override
					public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
						jdbc().update("INSERT INTO audit VALUES ('begun')");
					}

				}, usual.getFirst()));
				try {
					assertRollsBack(item);
				}
				finally {
					manager.setTransactionExecutionListeners(usual);
				}
			});
		}

		@Test
		void failureOfMethodRollsBackWorkOfDialect() {
			JpaTransactionManager manager = this.context.getBean(JpaTransactionManager.class);
			JpaDialect usual = manager.getJpaDialect();
			withOutdatedItem((item) -> {
				manager.setJpaDialect(new HibernateJpaDialect() {

					@Override
					public Object beginTransaction(EntityManager session, TransactionDefinition definition)
							throws SQLException {
						Object data = super.beginTransaction(session, definition);
						session.createNativeQuery("INSERT INTO audit VALUES ('begun')").executeUpdate();
						return data;
					}

				});
				try {
					assertRollsBack(item);
				}
				finally {
					manager.setJpaDialect(usual);
				}
			});
		}

		private void assertRollsBack(Item item) {
			assertThatIllegalStateException().isThrownBy(() -> stock().locked(() -> {
				throw new IllegalStateException("Sold: " + item.sold);
			})).withMessage("Sold: 1");
			assertThat(audit()).isEmpty();
		}

		@Test
		void failureOfMethodRollsBackPendingChangeAlthoughConverterQueries() {
			this.admin.execute("CREATE TABLE decoded_note (id BIGINT PRIMARY KEY, text VARCHAR(9))");
			this.admin.execute("INSERT INTO decoded_note VALUES (1, 'text')");
			with(application().initializers(
					(GenericApplicationContext context) -> context.registerBean("notes", PersistenceManagedTypes.class,
							() -> PersistenceManagedTypes.of(Item.class.getName(), Note.class.getName()),
							(bean) -> bean.setPrimary(true))),
					() -> inView(() -> {
						entities().find(Note.class, 1L);
						Item item = item();
						item.sold = 1;
						ScopedValue.where(Decoder.KEYS, entities()).run(() -> assertRollsBack(item));
					}));
			assertThat(sold()).isZero();
		}

		@Test
		void updateIgnoresUncommittedValueWhateverLevelMethodDeclares() throws SQLException {
			try (Connection other = this.admin.getDataSource().getConnection();
					Statement statement = other.createStatement()) {
				other.setAutoCommit(false);
				statement.execute("UPDATE item SET sold = 999");
				inView(() -> {
					Item item = item();
					this.context.getBean(Shop.class).readingUncommitted(() -> assertThat(item.sold).isZero());
				});
				other.rollback();
			}
		}

		@Test
		void firstQueryOfMethodSeesLaterCommit() {
			withOutdatedItem((_) -> stock().locked(() -> {
				this.admin.update("UPDATE item SET sold = 5");
				assertThat(stock().read()).isEqualTo(5);
			}));
		}

		@Test
		void methodCanWaitForExclusiveLockOnTableOfLoadedEntity() {
			JdbcTemplate other = new JdbcTemplate(this.admin.getDataSource());
			other.setQueryTimeout(10);
			withOutdatedItem((_) -> stock().locked(() -> other.execute("TRUNCATE TABLE item")));
			assertThat(other.queryForList("SELECT id FROM item")).isEmpty();
		}

	}

	abstract static class PostponingContract extends Contract {

		@Test
		void updatePrecedesTransactionWithTimeout() {
			withOutdatedItem((item) -> assertThat(soldAtBegin(item, this.context.getBean(Shop.class)::timed)).isOne());
			JpaTransactionManager manager = this.context.getBean(JpaTransactionManager.class);
			manager.setDefaultTimeout(60);
			try {
				withOutdatedItem((item) -> assertThat(soldAtBegin(item, stock()::locked)).isEqualTo(2));
			}
			finally {
				manager.setDefaultTimeout(TransactionDefinition.TIMEOUT_DEFAULT);
			}
			withOutdatedItem((item) -> assertThat(soldAtBegin(item, stock()::locked)).isEqualTo(2));
		}

		/**
		 * Return the value that an item has when Hibernate begins a method's transaction.
		 */
		long soldAtBegin(Item item, Consumer<Runnable> method) {
			AtomicLong seen = new AtomicLong();
			TransactionObserver observer = mock();
			willAnswer((_) -> seen.getAndSet(item.sold)).given(observer).afterBegin();
			entities().unwrap(SessionImplementor.class).getTransactionCoordinator().addObserver(observer);
			method.accept(stock()::read);
			return seen.get();
		}

	}

	abstract static class SnapshotContract extends PostponingContract {

		@Test
		void rejectsCallIfFormerHolderCommitsAfterUpdate() {
			assertThat(behindFormerHolder(() -> sellUnderLock(item()))).isInstanceOf(LockLostException.class);
			assertThat(sold()).isOne();
		}

		/** Its witness would lock a gap of the fencing table while the update waits. */
		@Test
		void updatePrecedesTransactionInSerializablePool() {
			with(application().properties("spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE"),
					() -> withOutdatedItem((item) -> assertThat(soldAtBegin(item, stock()::locked)).isOne()));
		}

		@Test
		void discardsSnapshotOfRequestWithoutAutoCommit() {
			with(application().properties("spring.datasource.hikari.auto-commit=false"),
					() -> withOutdatedItem(this::sellUnderLock));
			assertThat(sold()).isEqualTo(2);
		}

	}

	static class Shop {

		@DistributedLock("report")
		@Transactional
		public void lockedReport(Runnable work) {
			work.run();
		}

		@DistributedLock("item")
		@Transactional(isolation = Isolation.READ_UNCOMMITTED)
		public void readingUncommitted(Runnable work) {
			work.run();
		}

		@DistributedLock("item")
		@Transactional(timeout = 60)
		public void timed(Runnable work) {
			work.run();
		}

	}

	@Entity(name = "decoded_note")
	static class Note {

		@Id
		long id;

		@Convert(converter = Decoder.class)
		String text;

	}

	/** Looks something up in the application's session, such as a key. */
	public static class Decoder implements AttributeConverter<String, String> {

		static final ScopedValue<EntityManager> KEYS = ScopedValue.newInstance();

		@Override
		public String convertToDatabaseColumn(String text) {
			return text;
		}

		@Override
		public String convertToEntityAttribute(String column) {
			if (KEYS.isBound()) {
				KEYS.get().createNativeQuery("SELECT 1").getResultList();
			}
			return column;
		}

	}

	@Nested
	class H2 extends PostponingContract implements OnDatabase.H2 {

		@Test
		void waitsForFormerHolderAndSeesItsCommit() {
			assertThat(behindFormerHolder(() -> sellUnderLock(item()))).isNull();
			assertThat(sold()).isEqualTo(2);
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

		@Test
		void rejectsCallIfFormerHolderCommitsAfterUpdate() {
			assertThat(behindFormerHolder(() -> sellUnderLock(item()))).isInstanceOf(LockLostException.class);
			assertThat(sold()).isOne();
		}

		/**
		 * Another transaction changes the loaded row, and reads what the method writes.
		 */
		@Test
		void causesNoConflictInSerializablePool() {
			this.admin.execute("INSERT INTO item VALUES (2, 0)");
			with(application().properties("spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE"),
					() -> inView(() -> {
						entities().find(Item.class, 2L);
						stock().locked(() -> {
							inBackground(() -> stock().transaction(() -> jdbc()
								.update("UPDATE item SET sold = (SELECT COUNT(*) + 1 FROM audit) WHERE id = 2")))
								.join();
							jdbc().update("INSERT INTO audit VALUES ('sold')");
						});
					}));
			assertThat(audit()).containsExactly("sold");
		}

	}

	@Nested
	@Tag("long")
	class MySql extends SnapshotContract implements OnDatabase.MySql {

	}

}

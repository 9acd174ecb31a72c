/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.audited.Offers.Note;
import io.github.redlock.audited.Offers.Offer;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.EntityManager;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.TransactionCompletionCallbacks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.isNull;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/** Tests that a locked transaction flushes exactly as one without a lock does. */
class CommitFlushIT {

	static class Entities {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes.of(Offer.class.getName(), Note.class.getName());
		}

	}

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

	}

	abstract static class Contract extends AbstractDatabaseContract {

		private final AtomicInteger status = new AtomicInteger();

		Class<?> source() {
			return Application.class;
		}

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(source(), Entities.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=update");
		}

		@BeforeEach
		void resetEntities() {
			this.admin.batchUpdate("DELETE FROM offer", "DELETE FROM note", "DELETE FROM note_aud",
					"INSERT INTO offer (id, version, price, updates, tags) VALUES (1, 0, 0, 0, 'new')",
					"INSERT INTO note (id, words) VALUES (1, 0)");
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private Offer offer() {
			return this.context.getBean(EntityManager.class).find(Offer.class, 1L);
		}

		private Note note() {
			return this.context.getBean(EntityManager.class).find(Note.class, 1L);
		}

		private long number(String query) {
			return this.admin.queryForObject(query, Long.class);
		}

		private void recordStatus() {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCompletion(int status) {
					Contract.this.status.set(status);
				}

			});
		}

		private List<Object> outcome(Consumer<Runnable> transaction, Runnable work) {
			resetEntities();
			Throwable failure = catchThrowable(() -> transaction.accept(() -> {
				recordStatus();
				work.run();
			}));
			return List.of((failure != null) ? failure.getClass() : "returned", this.status.get(),
					this.admin.queryForList("SELECT * FROM offer"), this.admin.queryForList("SELECT * FROM note"),
					number("SELECT COUNT(*) FROM note_aud"));
		}

		private void assertSameWithLock(Runnable work) {
			List<Object> expected = outcome(stock()::transaction, work);
			assertThat(outcome(stock()::locked, work)).isEqualTo(expected);
		}

		@Test
		void writesEntityOnceThatAlwaysLooksChanged() {
			assertSameWithLock(() -> offer().price++);
			assertThat(number("SELECT version FROM offer")).isOne();
			assertThat(number("SELECT updates FROM offer")).isOne();
		}

		/** Envers flushes the session once more, unless its flush mode is manual. */
		@Test
		void leavesFlushOfEnversAsItIs() {
			assertSameWithLock(() -> {
				offer().price++;
				note().words++;
			});
			assertThat(number("SELECT words FROM note_aud")).isOne();
		}

		private void withListener(TransactionExecutionListener listener, Runnable test) {
			ConfigurableTransactionManager manager = this.context.getBean(ConfigurableTransactionManager.class);
			List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
			manager.addListener(listener);
			try {
				test.run();
			}
			finally {
				manager.setTransactionExecutionListeners(listeners);
			}
		}

		@Test
		void includesChangeOfLaterTransactionListener() {
			AtomicReference<Offer> loaded = new AtomicReference<>();
			withListener(new TransactionExecutionListener() {

				@Override
				public void beforeCommit(TransactionExecution transaction) {
					loaded.get().price = 7;
				}

			}, () -> assertSameWithLock(() -> loaded.set(offer())));
			assertThat(number("SELECT price FROM offer")).isEqualTo(7);
		}

		@Test
		void tellsLaterTransactionListenerOfRollback() {
			TransactionExecutionListener listener = mock();
			withListener(listener, this::rollsBackIfLockIsLostInCallbackThatFlushHasRegistered);
			then(listener).should().afterRollback(any(), isNull());
		}

		@Test
		void reportsFailureOfEntityCallbackAsWithoutLock() {
			for (RuntimeException failure : List.of(new ArithmeticException(),
					new CannotCreateTransactionException("The pool is exhausted"))) {
				LogCapture.during(() -> assertSameWithLock(() -> {
					this.context.getBean(JdbcTemplate.class).update("UPDATE note SET words = 5");
					offer().beforeUpdate = () -> {
						throw failure;
					};
				}));
				assertThat(number("SELECT words FROM note")).isZero();
			}
		}

		/** Envers writes its history in such a callback. */
		@Test
		void rollsBackIfLockIsLostInCallbackThatFlushHasRegistered() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().locked(() -> {
				LockHandle lock = CurrentLock.get();
				recordStatus();
				note().words++;
				TransactionCompletionCallbacks callbacks = this.context.getBean(EntityManager.class)
					.unwrap(SessionImplementor.class)
					.getTransactionCompletionCallbacks();
				offer().beforeUpdate = () -> callbacks.registerCallback((_) -> lose(lock));
			})).matches(LockLostException::isRolledBack);
			assertThat(this.status).hasValue(TransactionSynchronization.STATUS_ROLLED_BACK);
			assertThat(number("SELECT words FROM note")).isZero();
		}

		@Test
		void rollsBackIfCommitWouldWriteOutdatedEntity() {
			LogCapture.during(() -> assertThatExceptionOfType(ObjectOptimisticLockingFailureException.class)
				.isThrownBy(() -> stock().transaction(() -> {
					recordStatus();
					Note note = note();
					this.admin.update("UPDATE note SET words = 10");
					stock().locked(() -> note.words++);
				}))
				.withMessageContaining("'words' now differs"));
			assertThat(this.status).hasValue(TransactionSynchronization.STATUS_ROLLED_BACK);
			assertThat(number("SELECT words FROM note")).isEqualTo(10);
		}

		@Test
		void commitWritesOlderEntityThatIsCurrent() {
			LogCapture.during(() -> stock().transaction(() -> {
				Note note = note();
				stock().locked(() -> note.words++);
			}));
			assertThat(number("SELECT words FROM note")).isOne();
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	class JtaOnH2 extends Contract implements OnDatabase.H2 {

		@Override
		Class<?> source() {
			return JtaIT.Application.class;
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

}

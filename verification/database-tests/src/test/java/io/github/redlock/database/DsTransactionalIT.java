/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationAdvisor;
import com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor;
import com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource;
import com.baomidou.dynamic.datasource.tx.DsPropagation;
import com.baomidou.dynamic.datasource.tx.TransactionContext;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.aop.Advisor;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

/** Tests locks together with the transactions of dynamic-datasource. */
class DsTransactionalIT {

	private final DataSource database = DefaultApplications.embeddedDatabase();

	private final DataSource router = new AbstractRoutingDataSource() {

		@Override
		protected DataSource determineDataSource() {
			return DsTransactionalIT.this.database;
		}

		@Override
		protected String getPrimary() {
			return "primary";
		}

	};

	private void run(Consumer<Application> test) {
		new JdbcTemplate(this.database).execute("CREATE TABLE sale (id INT)");
		DefaultApplications.withoutLocks(this.router)
			.withPropertyValues("redlock.fencing.jdbc.routed-before-transaction=true")
			.withBean(Methods.class)
			.withBean(Advisor.class,
					() -> new DynamicDataSourceAnnotationAdvisor(new DynamicLocalTransactionInterceptor(true),
							DSTransactional.class),
					(definition) -> definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE))
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				test.accept(new Application(context.getBean(Methods.class), redlock));
				await().untilAsserted(() -> assertThat(redlock.status().held()).isEmpty());
			});
	}

	private void sell() {
		new JdbcTemplate(this.router).update("INSERT INTO sale VALUES (1)");
	}

	private List<Integer> committedSales() {
		return new JdbcTemplate(this.database).queryForList("SELECT id FROM sale", Integer.class);
	}

	static Stream<Named<BiConsumer<Application, Runnable>>> locks() {
		return Stream.of(named("annotation", (application, work) -> application.methods.locked(work)),
				named("callback", (application, work) -> application.redlock.run("item", (_) -> work.run())),
				named("Lock", (application, work) -> {
					Lock lock = application.redlock.getLock("item");
					lock.lock();
					try {
						work.run();
					}
					finally {
						lock.unlock();
					}
				}), named("handle", (application, work) -> {
					try (LockHandle _ = application.redlock.acquire("item")) {
						work.run();
					}
				}));
	}

	private void assertRejected(Application application, Runnable work) {
		assertThatIllegalStateException().isThrownBy(() -> application.methods.dynamic(work))
			.withMessageContainingAll("[item]", "around the outermost @DSTransactional method");
		assertThat(committedSales()).isEmpty();
	}

	@ParameterizedTest
	@MethodSource("locks")
	void rejectsLockInsideTransactionThatCommitsWithoutIt(BiConsumer<Application, Runnable> lock) {
		run((application) -> {
			assertRejected(application, () -> lock.accept(application, this::sell));
			application.methods.dynamic(this::sell);
			assertThat(committedSales()).hasSize(1);
		});
	}

	@Test
	void rejectsLockInsideInnerSpringTransactionWhoseCommitHasNoEffect() {
		run((application) -> assertRejected(application,
				() -> application.methods.spring(() -> application.methods.locked(this::sell))));
	}

	@ParameterizedTest
	@MethodSource("locks")
	void acceptsLockAroundTransaction(BiConsumer<Application, Runnable> lock) {
		run((application) -> lock.accept(application, () -> {
			application.methods.dynamic(this::sell);
			assertThat(committedSales()).hasSize(1);
		}));
	}

	@Test
	void acceptsBothAnnotationsOnOneMethodAndReentryInsideIt() {
		run((application) -> application.methods.lockedDynamic(() -> {
			application.methods.locked(this::sell);
			assertThat(committedSales()).isEmpty();
		}));
		assertThat(committedSales()).hasSize(1);
	}

	@Test
	void acceptsLockThatOuterSpringTransactionKeeps() {
		run((application) -> application.methods.spring(() -> {
			application.methods.dynamic(() -> application.methods.locked(this::sell));
			assertThat(application.redlock.status().held()).hasSize(1);
		}));
		assertThat(committedSales()).hasSize(1);
	}

	@Test
	void acceptsLocksThatNoTransactionWouldKeep() {
		run((application) -> application.methods.dynamic(() -> {
			for (LockOptions options : List.of(LockOptions.builder().permits(2).build(),
					LockOptions.builder().fenced(false).releaseAfterTransaction(false).build())) {
				application.redlock.run("printer", options, (_) -> sell());
				application.redlock.acquire("printer", options).close();
			}
		}));
		assertThat(committedSales()).hasSize(2);
	}

	@Test
	void acceptsLockAroundInnerTransactionAsMessageAdvises() {
		run((application) -> application.methods.dynamic(() -> {
			application.methods.lockedInNewTransaction(this::sell);
			assertThat(committedSales()).hasSize(1);
		}));
	}

	@Test
	void nativeImageCanFindTransaction() {
		RuntimeHints hints = new RuntimeHints();
		AotServices.factories()
			.load(RuntimeHintsRegistrar.class)
			.stream()
			.filter((registrar) -> registrar.getClass().getName().startsWith("io.github.redlock."))
			.forEach((registrar) -> registrar.registerHints(hints, getClass().getClassLoader()));
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(TransactionContext.class, "getXID"))
			.accepts(hints);
	}

	record Application(Methods methods, Redlock redlock) {
	}

	static class Methods {

		@DSTransactional
		public void dynamic(Runnable work) {
			work.run();
		}

		@Transactional
		public void spring(Runnable work) {
			work.run();
		}

		@DistributedLock(name = "item")
		public void locked(Runnable work) {
			work.run();
		}

		@DistributedLock(name = "item")
		@DSTransactional
		public void lockedDynamic(Runnable work) {
			work.run();
		}

		@DistributedLock(name = "item", releaseAfterTransaction = false)
		@DSTransactional(propagation = DsPropagation.REQUIRES_NEW)
		public void lockedInNewTransaction(Runnable work) {
			work.run();
		}

	}

}

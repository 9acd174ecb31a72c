/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.test.InMemoryLocks;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests tasks that a {@link ForkJoinPool} runs on the thread of a waiting holder. Each
 * lock would wait for an hour, so a call that waits makes its test time out.
 */
@Timeout(30)
class PoolTaskTests {

	private static final LockOptions WAIT = LockOptions.builder().waitTime(Duration.ofHours(1)).build();

	private static final LockOptions READ = WAIT.toBuilder().mode(LockMode.READ).build();

	private final ForkJoinPool pool = new ForkJoinPool(1);

	private final Redlock redlock = InMemoryLocks.create().getRedlock();

	private final DistributedReentrantLock lock = this.redlock.getLock("a");

	private final Service service = proxy();

	private final List<String> calls = new ArrayList<>();

	private Service proxy() {
		ProxyFactory factory = new ProxyFactory(new Service());
		factory.addAdvisor(new DistributedLockAdvisor(() -> this.redlock, new DefaultListableBeanFactory(), List::of));
		return (Service) factory.getProxy();
	}

	@AfterEach
	void close() {
		this.pool.shutdownNow();
		this.redlock.close();
	}

	/** Run work on the pool, without letting the test's thread help. */
	private void onPool(Runnable work) throws Exception {
		CompletableFuture.runAsync(work, this.pool).get();
	}

	/** Wait for a task, which the pool's only worker therefore runs itself. */
	private void inOtherTask(ThrowingCallable work) {
		Thread worker = Thread.currentThread();
		ForkJoinTask.adapt(() -> {
			assertThat(Thread.currentThread()).isSameAs(worker);
			assertThatCode(work).doesNotThrowAnyException();
		}).fork().join();
	}

	private void assertRefused(ThrowingCallable call) {
		assertThatExceptionOfType(LockContentionException.class).isThrownBy(call)
			.withMessageContainingAll("[a]", "ForkJoinPool", "executor of your own");
	}

	private void within(Form form, Runnable work) {
		switch (form) {
			case ANNOTATION -> this.service.run(work);
			case CALLBACK -> this.redlock.run("a", WAIT, (handle) -> work.run());
			case LOCK -> locked(this.lock, work);
		}
	}

	private static void locked(Lock lock, Runnable work) {
		lock.lock();
		try {
			work.run();
		}
		finally {
			lock.unlock();
		}
	}

	private Runnable call(String name) {
		return () -> this.calls.add(name);
	}

	@ParameterizedTest
	@EnumSource
	void refusesTaskThatHolderJoins(Form holder) throws Exception {
		onPool(() -> within(holder, () -> inOtherTask(() -> {
			for (Form task : Form.values()) {
				assertRefused(() -> within(task, call("task")));
			}
		})));
		assertThat(this.calls).isEmpty();
		assertThat(this.redlock.inspect("a")).isEmpty();
	}

	/** This is how each command of Lettuce waits. */
	@Test
	void refusesTaskThatRunsWhileHolderWaitsForFuture() throws Exception {
		CompletableFuture<Void> reply = new CompletableFuture<>() {
			@Override
			public Executor defaultExecutor() {
				return PoolTaskTests.this.pool;
			}
		};
		onPool(() -> {
			CompletableFuture<Void> task = CompletableFuture.runAsync(() -> {
				reply.complete(null);
				assertRefused(() -> this.service.run(call("task")));
			}, this.pool);
			this.service.run(() -> {
				reply.join();
				this.calls.add("holder");
			});
			task.join();
		});
		assertThat(this.calls).containsExactly("holder");
	}

	@Test
	void refusesTaskEvenIfNodesHaveLostKeyOfHolder() throws Exception {
		onPool(() -> assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.service.run(() -> {
			this.redlock.forceRelease("a");
			inOtherTask(() -> assertRefused(() -> this.service.run(call("task"))));
		})));
		assertThat(this.calls).isEmpty();
	}

	@Test
	void appliesPolicyForContention() throws Exception {
		onPool(() -> this.service.run(() -> inOtherTask(() -> this.service.runOrSkip(call("task")))));
		assertThat(this.calls).isEmpty();
	}

	@Test
	void taskCannotTryOrUnlockLockOfHolder() throws Exception {
		onPool(() -> locked(this.lock, () -> {
			inOtherTask(() -> {
				assertThat(this.lock.tryLock()).isFalse();
				assertThat(this.lock.tryLock(1, TimeUnit.HOURS)).isFalse();
				assertThat(this.lock.getHoldCount()).isZero();
				assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.lock::unlock);
			});
			assertThat(this.lock.getHoldCount()).isOne();
		}));
	}

	@Test
	void currentLockOfHolderIsHiddenFromTask() throws Exception {
		onPool(() -> this.service.run(() -> {
			inOtherTask(() -> {
				assertThat(CurrentLock.find()).isEmpty();
				this.redlock.run("b", (own) -> {
					assertThat(CurrentLock.get()).isEqualTo(own);
					assertThatIllegalStateException().isThrownBy(() -> CurrentLock.assertLocked("a"));
				});
			});
			CurrentLock.assertLocked("a");
		}));
	}

	@Test
	void grantsFreePermitsWithoutWaitingForMore() throws Exception {
		LockOptions two = WAIT.toBuilder().permits(2).build();
		onPool(() -> this.redlock.run("a", two, (first) -> inOtherTask(() -> this.redlock.run("a", two, (second) -> {
			assertThat(second).isNotEqualTo(first);
			this.redlock.run("a", two, (nested) -> assertThat(nested).isEqualTo(second));
			inOtherTask(() -> assertRefused(() -> this.redlock.run("a", two, (third) -> this.calls.add("third"))));
		}))));
		assertThat(this.calls).isEmpty();
	}

	@Test
	void readersExcludeOnlyWriters() throws Exception {
		Consumer<String> read = (name) -> this.redlock.run("a", READ, (handle) -> this.calls.add(name));
		onPool(() -> {
			this.redlock.run("a", READ, (reader) -> inOtherTask(() -> {
				read.accept("beside reader");
				assertRefused(() -> this.service.run(call("writer")));
			}));
			this.service.run(() -> inOtherTask(() -> assertRefused(() -> read.accept("beside writer"))));
		});
		assertThat(this.calls).containsExactly("beside reader");
	}

	@Test
	void readerIsNotRefusedForWriterThatWaitsForItsThread() throws Exception {
		onPool(() -> this.redlock.run("a", READ, (reader) -> {
			CompletableFuture<LockHandle> writer = this.redlock.acquireAsync("a", WAIT);
			await().until(() -> this.redlock.tryAcquire("a", READ.toBuilder().waitTime(Duration.ZERO).build())
				.map(LockHandle::release)
				.isEmpty());
			inOtherTask(() -> this.redlock.run("a", READ, (handle) -> this.calls.add("reader")));
			writer.cancel(false);
		}));
		assertThat(this.calls).containsExactly("reader");
	}

	@ParameterizedTest
	@EnumSource
	void holderStillReentersItsLock(Form form) throws Exception {
		Runnable nested = () -> within(form, call("nested"));
		onPool(() -> within(form, () -> {
			nested.run();
			inOtherTask(() -> this.redlock.run("b", (other) -> this.calls.add("other")));
			nested.run();
			CompletableFuture.completedFuture(0).thenRun(nested).join();
			ForkJoinTask.adapt(nested).invoke();
			Stream.of(1).parallel().forEach((element) -> nested.run());
		}));
		assertThat(this.calls).containsExactly("nested", "other", "nested", "nested", "nested", "nested");
	}

	@Test
	void taskGetsLockOnceHolderHasReleasedIt() throws Exception {
		onPool(() -> {
			this.service.run(call("holder"));
			inOtherTask(() -> this.service.run(() -> this.service.run(call("task"))));
		});
		assertThat(this.calls).containsExactly("holder", "task");
	}

	private static TransactionTemplate transaction(Propagation propagation, PlatformTransactionManager manager) {
		return new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation.value()));
	}

	private void withTransactions(BiConsumer<TransactionTemplate, TransactionTemplate> test) {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class))
			.withBean(Redlock.class, () -> this.redlock)
			.withBean(Transactions.class)
			.run((context) -> onPool(
					() -> test.accept(transaction(Propagation.REQUIRED, context.getBean(Transactions.class)),
							transaction(Propagation.REQUIRES_NEW, context.getBean(Transactions.class)))));
	}

	@Test
	void refusesTaskWhileTransactionKeepsLock() {
		withTransactions((required, separate) -> required.executeWithoutResult((holder) -> {
			this.service.run(call("read"));
			inOtherTask(() -> {
				assertRefused(() -> this.service.run(call("joined")));
				separate.executeWithoutResult((own) -> assertRefused(() -> this.service.run(call("separate"))));
			});
			this.service.run(call("write"));
		}));
		assertThat(this.calls).containsExactly("read", "write");
	}

	/** The call would return, and then be undone by the failure of any other task. */
	@Test
	void refusesFreeLockInTransactionOfOtherTask() {
		withTransactions((required, separate) -> required.executeWithoutResult((other) -> inOtherTask(() -> {
			assertThatIllegalStateException().isThrownBy(() -> this.service.runOrSkip(call("joined")))
				.withMessageContainingAll("[a]", "transaction", "executor of your own");
			separate.executeWithoutResult((own) -> this.service.run(call("separate")));
			this.redlock.run("b", READ, (handle) -> this.calls.add("reader"));
		})));
		assertThat(this.calls).containsExactly("separate", "reader");
	}

	/** Has transactions without any resource. */
	static class Transactions extends AbstractPlatformTransactionManager {

		private static final long serialVersionUID = 1L;

		@Override
		protected Object doGetTransaction() {
			return TransactionSynchronizationManager.isActualTransactionActive();
		}

		@Override
		protected boolean isExistingTransaction(Object transaction) {
			return (Boolean) transaction;
		}

		@Override
		protected Object doSuspend(Object transaction) {
			return transaction;
		}

		@Override
		protected void doResume(Object transaction, Object suspended) {
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

	}

	enum Form {

		ANNOTATION, CALLBACK, LOCK

	}

	static class Service {

		@DistributedLock(name = "a", waitTimeString = "1h")
		void run(Runnable work) {
			work.run();
		}

		@DistributedLock(name = "a", waitTimeString = "1h", onContention = LockFailurePolicy.SKIP)
		void runOrSkip(Runnable work) {
			work.run();
		}

	}

}

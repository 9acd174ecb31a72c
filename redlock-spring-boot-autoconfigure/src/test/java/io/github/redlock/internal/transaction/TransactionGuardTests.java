/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.internal.aop.CoroutineService;
import io.github.redlock.internal.aop.Coroutines;
import io.github.redlock.internal.aop.Work;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.support.EmptyReactiveTransactions;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.Permits;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests for transactions that run inside a lock.
 */
class TransactionGuardTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	/** The fencing table would make a loss after the commit harmless, and so hide it. */
	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withPropertyValues("redlock.fencing.jdbc.enabled=false")
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class,
				PropertyPlaceholderAutoConfiguration.class))
		.withBean(Redlock.class, () -> this.redlock);

	private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final DataSourceTransactionManager manager = new DataSourceTransactionManager(this.database);

	private final List<String> trace = new ArrayList<>();

	/** A reactive commit finishes when this future completes. */
	private CompletableFuture<Void> reactiveCommit = CompletableFuture.completedFuture(null);

	TransactionGuardTests() {
		this.jdbc.execute("create table payment (id int)");
	}

	@AfterEach
	void shutDownDatabase() {
		this.database.shutdown();
	}

	private void run(TransactionManager manager, ThrowingConsumer<Service> test) {
		this.runner.withUserConfiguration(TransactionManagement.class)
			.withBean("customManager", TransactionManager.class, () -> manager)
			.withBean(Service.class)
			.run((context) -> test.acceptWithException(context.getBean(Service.class)));
	}

	private void write() {
		this.jdbc.update("insert into payment values (1)");
	}

	private int rows() {
		return this.jdbc.queryForObject("select count(*) from payment", Integer.class);
	}

	/** Delete the lock's keys from all nodes without notifying the lock holder. */
	private void wipe() {
		this.cluster.nodes().forEach(FakeLockNode::wipe);
	}

	private void lose() {
		wipe();
		this.cluster.time().advance(Duration.ofSeconds(30));
	}

	private void writeAndLose() {
		write();
		lose();
	}

	private void assertRolledBack(ThrowingCallable call) {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(call).matches(LockLostException::isRolledBack);
		assertThat(rows()).isZero();
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LOG")
	void lossRollsBackTheTransactionOfTheLockedMethodAndOfItsCaller(LockLossPolicy policy) {
		run(this.manager, (bean) -> {
			assertRolledBack(() -> transactionWith(policy, bean).accept(this::writeAndLose));
			assertRolledBack(() -> bean.transaction(() -> {
				transactionWith(policy, bean).accept(this::write);
				lose();
			}));
		});
	}

	@ParameterizedTest
	@EnumSource
	void callersTransactionKeepsLockWithEveryPolicy(LockLossPolicy policy) {
		run(this.manager, (bean) -> bean.transaction(() -> {
			transactionWith(policy, bean).accept(this::write);
			assertThat(this.cluster.client().tryAcquire("a")).isEmpty();
		}));
		assertThat(rows()).isOne();
	}

	@ParameterizedTest
	@CsvSource({ "1,a b", "2,a", LockRequest.SHARED + ",a" })
	void lossRollsBackTransactionUnderEveryKindOfLock(int maxHolders, String resources) {
		LockOptions options = Permits.set(LockOptions.builder(), maxHolders).build();
		run(this.manager, (bean) -> assertRolledBack(() -> this.redlock.run(List.of(resources.split(" ")), options,
				(lock) -> bean.transaction(this::writeAndLose))));
	}

	@ParameterizedTest
	@EnumSource
	void reportsLossOfKeptLockInEveryMode(LockMode mode) {
		LockOptions options = LockOptions.builder().mode(mode).build();
		run(this.manager, (bean) -> {
			Consumer<Runnable> call = (loss) -> bean.transaction(() -> {
				this.redlock.run("a", options, (lock) -> write());
				loss.run();
			});
			assertRolledBack(() -> call.accept(this::lose));
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> call.accept(this::wipe))
				.matches((ex) -> !ex.isRolledBack());
		});
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NEVER")
	void callersTransactionKeepsLockUnlessMethodSuspendsIt(Propagation propagation) {
		run(this.manager, (bean) -> bean.transaction(() -> {
			Consumer<Runnable> method = switch (propagation) {
				case REQUIRED -> bean::lockedTransaction;
				case SUPPORTS -> bean::lockedSupports;
				case MANDATORY -> bean::lockedMandatory;
				case NESTED -> bean::lockedNested;
				case REQUIRES_NEW -> bean::lockedRequiresNew;
				case NOT_SUPPORTED -> bean::lockedNotSupported;
				case NEVER -> throw new IllegalArgumentException("A transaction cannot call such a method");
			};
			method.accept(this::write);
			assertThat(this.cluster.client().tryAcquire("a").isPresent())
				.isEqualTo(propagation == Propagation.REQUIRES_NEW || propagation == Propagation.NOT_SUPPORTED);
		}));
	}

	private static Consumer<Runnable> transactionWith(LockLossPolicy policy, Service bean) {
		return switch (policy) {
			case FAIL -> bean::lockedTransaction;
			case INTERRUPT -> bean::interruptible;
			case LOG -> bean::logged;
		};
	}

	private static Mono<String> monoWith(LockLossPolicy policy, Service bean) {
		return switch (policy) {
			case FAIL -> bean.lockedMono(() -> {
			});
			case INTERRUPT -> bean.interruptibleMono();
			case LOG -> throw new IllegalArgumentException("This policy does not guard a transaction");
		};
	}

	@Test
	void rollsBackWhenTransactionManagerDoesNotSupportListeners() {
		run(new DelegatingManager(this.manager), (bean) -> {
			assertRolledBack(() -> bean.lockedTransaction(this::writeAndLose));
			assertRolledBack(() -> bean.locked(() -> bean.transaction(this::writeAndLose)));
		});
	}

	@Test
	void rollsBackEvenIfRollbackRulesAllowCommitForTheException() {
		run(this.manager, (bean) -> assertThatExceptionOfType(IOException.class)
			.isThrownBy(() -> bean.checked(this::writeAndLose)));
		assertThat(rows()).isZero();
	}

	@Test
	void rollsBackTransactionsThatStartInsideTheLockedMethod() {
		TransactionTemplate template = new TransactionTemplate(this.manager);
		run(this.manager, (bean) -> {
			assertRolledBack(() -> bean.locked(() -> bean.transaction(this::writeAndLose)));
			assertRolledBack(() -> bean.locked(() -> template.executeWithoutResult((status) -> writeAndLose())));
		});
	}

	@Test
	void guardsTransactionsInsideUsingCallback() {
		TransactionTemplate template = new TransactionTemplate(this.manager);
		run(this.manager, (bean) -> {
			assertRolledBack(() -> this.redlock.run("a", (lock) -> bean.transaction(this::writeAndLose)));
			assertRolledBack(
					() -> this.redlock.run("a", (lock) -> template.executeWithoutResult((status) -> writeAndLose())));
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> this.redlock.run("a", (lock) -> {
				bean.transaction(this::write);
				lose();
			})).matches((ex) -> !ex.isRolledBack());
		});
	}

	@Test
	void rollsBackTheTransactionOfAMethodThatReturnsAFuture() {
		run(this.manager, (bean) -> {
			CompletableFuture<String> result = bean.future(this::writeAndLose);
			this.cluster.time().advance(Duration.ofMinutes(1));
			assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(LockLostException.class);
		});
		assertThat(rows()).isZero();
	}

	@Test
	void commitsWhenLockIsLostAndPolicyIsLog() {
		run(this.manager, (bean) -> bean.logged(this::writeAndLose));
		assertThat(rows()).isOne();
	}

	@Test
	void doesNotAffectMethodsWithoutATransactionOrLaterTransactions() {
		run(this.manager, (bean) -> {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> bean.locked(() -> {
				bean.withoutTransaction(this::writeAndLose);
				write();
			}));
			bean.transaction(this::write);
		});
		assertThat(rows()).isEqualTo(3);
	}

	@Test
	void reportsTheCommitIfTheLossIsDetectedAfterwards() {
		run(this.manager, (bean) -> assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> bean.lockedTransaction(() -> {
				write();
				wipe();
			}))
			.withMessageContaining("may have already committed")
			.matches((ex) -> !ex.isRolledBack()));
		assertThat(rows()).isOne();
	}

	@Test
	void lossDoesNotHideFailureOfCommit() {
		DataSourceTransactionManager failing = new DataSourceTransactionManager(this.database) {

			@Override
			protected void doCommit(DefaultTransactionStatus status) {
				wipe();
				throw new TransactionSystemException("simulated failure");
			}

		};
		run(failing, (bean) -> assertThatExceptionOfType(TransactionSystemException.class)
			.isThrownBy(() -> bean.transaction(() -> bean.locked(this::write))));
	}

	@Test
	void rollsBackAReactiveTransaction() {
		run(new ReactiveManager(), (bean) -> {
			assertThat(loss(bean.lockedMono(this::lose)).isRolledBack()).isTrue();
			assertThat(loss(bean.lockedFlux(bean.flux(this::lose))).isRolledBack()).isTrue();
		});
		assertThat(this.trace).containsExactly("rollback", "rollback");
	}

	@Test
	void rollsBackTheTransactionOfASuspendingFunction() {
		this.runner.withUserConfiguration(TransactionManagement.class)
			.withBean(ReactiveManager.class, () -> new ReactiveManager())
			.withBean(CoroutineService.class)
			.run((context) -> {
				Work work = new Work();
				CompletableFuture<?> result = new Coroutines(context.getBean(CoroutineService.class)).nothing(work);
				this.cluster.time().advance(Duration.ofMillis(1));
				lose();
				work.getGo().complete("done");
				assertThat(loss(Mono.fromFuture(result)).isRolledBack()).isTrue();
			});
		assertThat(this.trace).containsExactly("rollback");
	}

	@Test
	void reportsAReactiveCommitIfTheLossIsDetectedAfterwards() {
		run(new ReactiveManager(), (bean) -> assertThat(loss(bean.lockedMono(this::wipe)).isRolledBack()).isFalse());
		assertThat(this.trace).containsExactly("commit");
	}

	@Test
	void commitsAReactiveTransactionWithoutALock() {
		run(new ReactiveManager(), (bean) -> assertThat(bean.flux(this::lose).blockLast()).isEqualTo("done"));
		assertThat(this.trace).containsExactly("commit");
	}

	@Test
	void holdsLockUntilReactiveCommitFinishesIfSubscriberCancels() {
		this.reactiveCommit = new CompletableFuture<>();
		run(new ReactiveManager(), (bean) -> {
			subscribeAndCancel(bean.lockedMono(() -> this.trace.add("work")));
			assertThat(this.cluster.holding("a")).as("nodes with the lock during the commit").isEqualTo(3);
			this.reactiveCommit.complete(null);
			this.cluster.time().advance(Duration.ofMillis(1));
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("work", "commit");
	}

	@Test
	void holdsLockUntilBodyOfReactiveMethodReturnsIfSubscriberCancels() {
		Disposable.Swap subscription = Disposables.swap();
		run(this.manager, (bean) -> {
			subscription.update(bean.blockingBody(() -> {
				subscription.dispose();
				this.cluster.time().advance(Duration.ofSeconds(1));
				this.trace.add("locked on " + this.cluster.holding("a") + " nodes");
			}).subscribe());
			this.cluster.time().advance(Duration.ofSeconds(5));
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("locked on 3 nodes");
	}

	@Test
	void holdsLockDuringBeforeCommitCallbackIfLockedMethodCancelsTransaction() {
		CompletableFuture<Void> callback = new CompletableFuture<>();
		run(new ReactiveManager(), (bean) -> {
			Sinks.Empty<Void> timeout = Sinks.empty();
			CompletableFuture<String> result = bean
				.lockedFlux(bean.inTransaction(beforeReactiveCommit(callback))
					.takeUntilOther(timeout.asMono())
					.thenMany(Flux.just("done")))
				.last()
				.toFuture();
			this.cluster.time().advance(Duration.ofSeconds(1));
			timeout.tryEmitEmpty();
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			callback.complete(null);
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompletedWithValue("done");
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("commit");
	}

	@Test
	void rollsBackReactiveTransactionIfSubscriberCancelsBeforeCommit() {
		run(new ReactiveManager(), (bean) -> {
			subscribeAndCancel(bean.lockedFlux(bean.inTransaction(Mono.never()).thenMany(Flux.empty())));
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("rollback");
	}

	@Test
	void rollbackWaitsForStatementThatCanceledWorkIsStillSending() {
		run(new ReactiveManager(), (bean) -> {
			Disposable subscription = bean.inTransaction(bean.lockedFlux(Flux.never()).then()).subscribe();
			this.cluster.time().advance(Duration.ofSeconds(1));
			subscription.dispose();
			this.trace.add("statement");
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("statement", "rollback");
	}

	/** Spring does not call {@code afterCompletion} after a checked exception. */
	@Test
	void releasesLockIfReactiveCommitFailsWithCheckedException() {
		this.reactiveCommit = CompletableFuture.failedFuture(new IOException("simulated failure"));
		run(new ReactiveManager(), (bean) -> {
			CompletableFuture<String> result = bean.lockedMono(() -> this.trace.add("work")).toFuture();
			this.cluster.time().advance(Duration.ofSeconds(2));
			assertThatThrownBy(() -> result.getNow(null)).hasRootCauseMessage("simulated failure");
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	@Test
	void guardsRepeatedSubscriptionsToReactiveTransaction() {
		Iterator<Runnable> steps = List.<Runnable>of(() -> this.trace.add("first"), this::lose).iterator();
		run(new ReactiveManager(), (bean) -> loss(bean.lockedFlux(bean.flux(() -> steps.next().run()).repeat(1))));
		assertThat(this.trace).containsExactly("first", "commit", "rollback");
	}

	@Test
	void doesNotRepeatBlockingTransactionOfReactiveMethodForEachSubscription() {
		run(this.manager, (bean) -> {
			CompletableFuture<Long> result = bean.lockedFlux(bean.blockingTransaction(this::write).repeat(1))
				.count()
				.toFuture();
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompletedWithValue(2L);
		});
		assertThat(rows()).isOne();
	}

	@Test
	void repeatedReactiveTransactionStopsWhenSubscriberCancels() {
		run(new ReactiveManager(), (bean) -> {
			Flux<String> items = bean.flux(() -> this.trace.add("item")).repeat(9);
			CompletableFuture<Long> result = bean.lockedFlux(items).take(2).count().toFuture();
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompletedWithValue(2L);
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).filteredOn("item"::equals).hasSize(2);
	}

	private static Mono<Void> beforeReactiveCommit(CompletableFuture<Void> callback) {
		return TransactionSynchronizationManager.forCurrentTransaction()
			.doOnNext((manager) -> manager.registerSynchronization(new SlowCallback(callback)))
			.then();
	}

	@Test
	void canceledCallDoesNotPreventCommitOfCallersReactiveTransaction() {
		run(new ReactiveManager(), (bean) -> {
			Flux<String> endless = bean
				.lockedFlux(bean.inTransaction(Mono.empty()).thenMany(Flux.just("first").concatWith(Flux.never())));
			CompletableFuture<Void> result = bean.inTransaction(endless.next().then()).toFuture();
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompletedWithValue(null);
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("commit");
	}

	@Test
	void doesNotClaimRollbackIfLossCancelsMethodDuringReactiveCommit() {
		this.reactiveCommit = new CompletableFuture<>();
		run(new ReactiveManager(), (bean) -> {
			CompletableFuture<String> result = bean.interruptibleMono().toFuture();
			this.cluster.time().advance(Duration.ofSeconds(1));
			lose();
			assertThat(loss(Mono.fromFuture(result)).isRolledBack()).isFalse();
		});
	}

	@Test
	void canceledFluxKeepsLockUntilItsCommitFinishes() {
		this.reactiveCommit = new CompletableFuture<>();
		run(new ReactiveManager(), (bean) -> {
			subscribeAndCancel(bean.lockedFlux(bean.flux(() -> this.trace.add("work"))));
			this.cluster.time().advance(Duration.ofMinutes(2));
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.reactiveCommit.complete(null);
			this.cluster.time().advance(Duration.ofMillis(1));
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	@Test
	void releasesKeptLockIfCallersReactiveCommitFailsWithCheckedException() {
		this.reactiveCommit = new CompletableFuture<>();
		run(new ReactiveManager(), (bean) -> {
			CompletableFuture<Void> result = bean.inTransaction(bean.lockedFlux(Flux.empty()).then()).toFuture();
			this.cluster.time().advance(Duration.ofSeconds(5));
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			this.reactiveCommit.completeExceptionally(new IOException("simulated failure"));
			this.cluster.time().advance(Duration.ofSeconds(2));
			assertThat(result).isCompletedExceptionally();
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "complete", "fail", "cancel" })
	void callInReactiveTransactionRunsWhenConcurrentCallHasEnded(String end) {
		run(new ReactiveManager(), (bean) -> {
			Sinks.One<String> work = Sinks.one();
			Sinks.Empty<Void> cancellation = Sinks.empty();
			Sinks.Empty<Void> started = Sinks.empty();
			Flux<String> first = bean.lockedFlux(work.asMono().flux().doFirst(started::tryEmitEmpty))
				.takeUntilOther(cancellation.asMono())
				.onErrorComplete();
			Mono<String> second = started.asMono().then(bean.lockedMono(() -> this.trace.add("second")));
			CompletableFuture<Void> result = bean.inTransaction(Mono.when(first, second)).toFuture();
			this.cluster.time().advance(Duration.ofMillis(10));
			assertThat(this.trace).isEmpty();
			switch (end) {
				case "complete" -> work.tryEmitValue("done");
				case "fail" -> work.tryEmitError(new IOException("simulated failure"));
				default -> cancellation.tryEmitEmpty();
			}
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompleted();
			assertThat(this.cluster.holding("a")).isZero();
		});
		assertThat(this.trace).containsExactly("second", "commit");
	}

	@Test
	void releasesKeptLockIfSubscriberCancelsSuspendedReactiveTransaction() {
		ReactiveManager manager = new ReactiveManager();
		run(manager, (bean) -> {
			Mono<Void> suspension = manager
				.getReactiveTransaction(
						new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED))
				.then(Mono.never());
			subscribeAndCancel(bean.inTransaction(bean.lockedFlux(Flux.empty()).then(suspension)));
			this.cluster.time().advance(Duration.ofSeconds(35));
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	@ParameterizedTest
	@EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LOG")
	void reportsLossThatIsDetectedBeforeOrAfterCallersReactiveCommit(LockLossPolicy policy) {
		run(new ReactiveManager(), (bean) -> {
			assertThat(
					loss(bean.inTransaction(monoWith(policy, bean).then(Mono.fromRunnable(this::lose)))).isRolledBack())
				.isTrue();
			assertThat(
					loss(bean.inTransaction(monoWith(policy, bean).then(Mono.fromRunnable(this::wipe)))).isRolledBack())
				.isFalse();
		});
		assertThat(this.trace).containsExactly("rollback", "commit");
	}

	@ParameterizedTest
	@EnumSource
	void reactiveTransactionReportsLossOfKeptLockInEveryMode(LockMode mode) {
		run(new ReactiveManager(), (bean) -> {
			Mono<String> locked = switch (mode) {
				case EXCLUSIVE -> monoWith(LockLossPolicy.FAIL, bean);
				case READ -> bean.readMono();
			};
			assertThat(loss(bean.inTransaction(locked.then(Mono.fromRunnable(this::lose)))).isRolledBack()).isTrue();
			assertThat(loss(bean.inTransaction(locked.then(Mono.fromRunnable(this::wipe)))).isRolledBack()).isFalse();
		});
		assertThat(this.trace).containsExactly("rollback", "commit");
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "b" })
	void reactiveTransactionReportsLossOfEitherLockAndReleasesTheOther(String lost) {
		run(new ReactiveManager(), (bean) -> {
			Mono<Void> loss = Mono.fromRunnable(() -> this.cluster.nodes().forEach((node) -> node.delete(lost)));
			assertThat(loss(bean.inTransaction(bean.twoLocks().then(loss))).getResources()).containsExactly(lost);
			assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
		});
	}

	@ParameterizedTest
	@EnumSource(names = { "REQUIRES_NEW", "NOT_SUPPORTED" })
	void suspendedReactiveTransactionKeepsItsLockForInnerCall(Propagation propagation) {
		ReactiveManager manager = new ReactiveManager();
		TransactionalOperator inner = TransactionalOperator.create(manager,
				new DefaultTransactionDefinition(propagation.value()));
		run(manager, (bean) -> {
			Sinks.Empty<Void> pause = Sinks.empty();
			Mono<Void> call = bean.lockedFlux(Flux.empty()).then();
			CompletableFuture<Void> result = bean
				.inTransaction(call.then(inner.transactional(pause.asMono().then(call))))
				.toFuture();
			this.cluster.time().advance(Duration.ofMinutes(1));
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			pause.tryEmitEmpty();
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompleted();
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void reportsReactiveRollbackOnlyIfInnerTransactionWasReadOnly(boolean readOnly) {
		ReactiveManager manager = new ReactiveManager();
		DefaultTransactionDefinition definition = new DefaultTransactionDefinition(Propagation.REQUIRES_NEW.value());
		definition.setReadOnly(readOnly);
		run(manager, (bean) -> {
			Mono<Void> inner = TransactionalOperator.create(manager, definition)
				.transactional(bean.inTransaction(Mono.empty()));
			Mono<Void> work = bean.lockedFlux(Flux.empty()).then(inner).then(Mono.fromRunnable(this::lose));
			assertThat(loss(bean.inTransaction(work)).isRolledBack()).isEqualTo(readOnly);
		});
	}

	@Test
	void endlessWaitInsideReactiveTransactionEndsAfterOneTtl() {
		this.cluster.client().acquire("a", Duration.ofHours(1));
		run(new ReactiveManager(), (bean) -> {
			CompletableFuture<Void> result = bean.inTransaction(bean.patient()).toFuture();
			this.cluster.time().advance(Duration.ofSeconds(31));
			assertThatThrownBy(() -> result.getNow(null)).hasMessageContaining("releaseAfterTransaction");
		});
	}

	private void subscribeAndCancel(Publisher<?> publisher) {
		Disposable subscription = Flux.from(publisher).subscribe();
		this.cluster.time().advance(Duration.ofSeconds(1));
		subscription.dispose();
		this.cluster.time().advance(Duration.ofSeconds(1));
	}

	private LockLostException loss(Publisher<?> publisher) {
		CompletableFuture<Throwable> error = Flux.from(publisher)
			.then()
			.then(Mono.<Throwable>empty())
			.onErrorResume(Mono::just)
			.toFuture();
		this.cluster.time().advance(Duration.ofMinutes(1));
		assertThat(error.getNow(null)).isInstanceOf(LockLostException.class);
		return (LockLostException) error.join();
	}

	@Test
	void eachCallInATransactionTakesItsOwnPermit() {
		run(this.manager, (bean) -> bean.transaction(() -> {
			long start = this.cluster.time().nanoTime();
			for (int i = 0; i < 6; i++) {
				bean.twicePerSecond();
			}
			assertThat(Duration.ofNanos(this.cluster.time().nanoTime() - start)).isBetween(Duration.ofSeconds(2),
					Duration.ofSeconds(4));
		}));
	}

	@Test
	void rejectsUpgradeFromReadLockToWriteLockInOneTransaction() {
		run(this.manager, (bean) -> {
			assertThatIllegalStateException().isThrownBy(() -> bean.transaction(() -> {
				bean.read();
				bean.locked(this::write);
			})).withMessageContainingAll("upgrade", "releaseAfterTransaction = false");
			bean.transaction(() -> {
				bean.readAndRelease();
				bean.locked(this::write);
			});
		});
		assertThat(rows()).isOne();
	}

	@Test
	void rollsBackAnInnerTransactionThatReenteredTheLockOfAnOuterTransaction() {
		TransactionTemplate inner = new TransactionTemplate(this.manager);
		inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		run(this.manager, (bean) -> assertRolledBack(() -> bean.transaction(() -> {
			bean.locked(this::write);
			inner.executeWithoutResult((status) -> {
				bean.locked(this::write);
				lose();
			});
		})));
	}

	@Test
	void rollsBackTheCallersTransactionIfOnlyTheFirstCallToleratesALoss() {
		run(this.manager, (bean) -> assertRolledBack(() -> bean.transaction(() -> {
			bean.logged(this::write);
			bean.locked(this::write);
			lose();
		})));
	}

	@Test
	void rollsBackCallersTransactionIfLockIsLostInBeforeCommitCallback() {
		run(this.manager, (bean) -> {
			assertRolledBack(() -> bean.transaction(() -> {
				bean.locked(this::write);
				beforeCommit(this::lose);
			}));
			assertRolledBack(() -> bean.transaction(() -> beforeCommit(() -> {
				bean.locked(this::write);
				lose();
			})));
		});
	}

	private static void beforeCommit(Runnable action) {
		org.springframework.transaction.support.TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void beforeCommit(boolean readOnly) {
					action.run();
				}

			});
	}

	@ParameterizedTest
	@EnumSource
	void reportsLossThatIsDetectedAfterCallersTransactionHasCommitted(LockLossPolicy policy) {
		run(this.manager, (bean) -> {
			Runnable call = () -> bean.transaction(() -> {
				transactionWith(policy, bean).accept(this::write);
				wipe();
			});
			if (policy == LockLossPolicy.LOG) {
				call.run();
			}
			else {
				assertThatExceptionOfType(LockLostException.class).isThrownBy(call::run)
					.matches((ex) -> !ex.isRolledBack());
			}
		});
		assertThat(rows()).isOne();
	}

	@Test
	void reportsCommitOfOuterScopeIfInnerLockIsLost() {
		run(this.manager, (bean) -> {
			Runnable commitThenLoseInnerLock = () -> {
				bean.transaction(this::write);
				bean.lockedKeys(List.of("b"), () -> this.cluster.nodes().forEach((node) -> node.delete("b")));
			};
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> bean.locked(commitThenLoseInnerLock))
				.matches((ex) -> !ex.isRolledBack());
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> this.redlock.run("a", (lock) -> commitThenLoseInnerLock.run()))
				.matches((ex) -> !ex.isRolledBack());
			CompletableFuture<String> async = this.redlock.usingAsync("a", (lock) -> {
				commitThenLoseInnerLock.run();
				return CompletableFuture.completedFuture("done");
			});
			assertThat(loss(Mono.fromFuture(async)).isRolledBack()).isFalse();
		});
	}

	@Test
	void reportsReactiveCommitOfOuterScopeIfInnerLockIsLost() {
		Flux<String> inner = Flux.error(new LockLostException(List.of("b"), "simulated loss", null, true));
		run(new ReactiveManager(),
				(bean) -> assertThat(
						loss(bean.lockedFlux(bean.inTransaction(Mono.empty()).thenMany(inner))).isRolledBack())
					.isFalse());
	}

	@Test
	void reportsTheCommitIfALostLockIsReentered() {
		run(this.manager,
				(bean) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> bean.locked(() -> {
					bean.transaction(this::write);
					lose();
					bean.locked(this::write);
				})).matches((ex) -> !ex.isRolledBack()));
		assertThat(rows()).isOne();
	}

	@Test
	void reportsTheCommitToAnAfterCommitCallback() {
		TransactionSynchronization callback = new TransactionSynchronization() {

			@Override
			public void afterCommit() {
				lose();
				CurrentLock.get().ensureValid();
			}

		};
		run(this.manager, (bean) -> assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> bean.lockedTransaction(() -> {
				write();
				org.springframework.transaction.support.TransactionSynchronizationManager
					.registerSynchronization(callback);
			}))
			.matches((ex) -> !ex.isRolledBack()));
		assertThat(rows()).isOne();
	}

	@Test
	void exposesAllReenteredLocksOfCallersTransaction() {
		run(this.manager, (bean) -> bean.transaction(() -> {
			bean.locked(this::write);
			bean.lockedKeys(List.of("b"), this::write);
			bean.lockedKeys(List.of("a", "b"), () -> CurrentLock.assertLocked("a", "b"));
		}));
	}

	@Test
	void rollsBackAReactiveTransactionOfABeanWithACircularReference() {
		this.runner.withUserConfiguration(TransactionManagement.class)
			.withAllowCircularReferences(true)
			.withBean(ReactiveManager.class, () -> new ReactiveManager())
			.withBean(SelfInjectedService.class)
			.run((context) -> loss(context.getBean(SelfInjectedService.class).lockedMono(this::lose)));
		assertThat(this.trace).containsExactly("rollback");
	}

	@Test
	void doesNotResolveAScopedTransactionManagerAtStartup() {
		this.runner.withUserConfiguration(ScopedManager.class)
			.run((context) -> assertThat(context.getBean("transactionManager"))
				.isInstanceOf(PlatformTransactionManager.class));
	}

	@Test
	void transactionGuardIsNotInjectedIntoApplicationBeans() {
		this.runner.withBean(ListenerClient.class)
			.run((context) -> assertThat(context.getBean(ListenerClient.class).listener()).isEmpty());
	}

	record ListenerClient(Optional<TransactionExecutionListener> listener) {
	}

	@Configuration(proxyBeanMethods = false)
	static class ScopedManager {

		@Bean
		@Scope(scopeName = "tenant", proxyMode = ScopedProxyMode.INTERFACES)
		DataSourceTransactionManager transactionManager(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

	}

	static class SelfInjectedService extends Service {

		@Autowired
		void setSelf(Service self) {
			assertThat(self).isNotSameAs(this);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class TransactionManagement {

	}

	static class Service {

		@DistributedLock("a")
		public void locked(Runnable body) {
			body.run();
		}

		@DistributedLock("#keys")
		public void lockedKeys(List<String> keys, Runnable body) {
			body.run();
		}

		@Transactional
		public void transaction(Runnable body) {
			body.run();
		}

		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		public void withoutTransaction(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional
		public void lockedTransaction(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional(propagation = Propagation.SUPPORTS)
		public void lockedSupports(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional(propagation = Propagation.MANDATORY)
		public void lockedMandatory(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional(propagation = Propagation.NESTED)
		public void lockedNested(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void lockedRequiresNew(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		public void lockedNotSupported(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional
		public void checked(Runnable body) throws IOException {
			body.run();
			throw new IOException();
		}

		@DistributedLock(key = "a", onLost = LockLossPolicy.LOG)
		@Transactional
		public void logged(Runnable body) {
			body.run();
		}

		@DistributedLock(key = "a", onLost = LockLossPolicy.INTERRUPT)
		@Transactional
		public void interruptible(Runnable body) {
			body.run();
		}

		@DistributedLock("a")
		@Transactional
		public CompletableFuture<String> future(Runnable body) {
			body.run();
			return CompletableFuture.completedFuture("done");
		}

		@DistributedLock("a")
		@Transactional
		public Mono<String> lockedMono(Runnable body) {
			return Mono.fromRunnable(body).thenReturn("done");
		}

		@DistributedLock(key = "a", onLost = LockLossPolicy.INTERRUPT)
		@Transactional
		public Mono<String> interruptibleMono() {
			return Mono.just("done");
		}

		@DistributedLock("a")
		@Transactional
		public Mono<String> blockingBody(Runnable body) {
			body.run();
			return Mono.just("done");
		}

		@Transactional
		public Mono<String> blockingTransaction(Runnable body) {
			body.run();
			return Mono.just("done");
		}

		@Transactional
		public Mono<Void> inTransaction(Mono<Void> work) {
			return work;
		}

		@DistributedLock(key = "a", waitTime = Long.MAX_VALUE)
		public Mono<Void> patient() {
			return Mono.empty();
		}

		@DistributedLock("a")
		@DistributedLock("b")
		public Mono<Void> twoLocks() {
			return Mono.empty();
		}

		@DistributedLock("a")
		public Flux<String> lockedFlux(Flux<String> work) {
			return work;
		}

		@Transactional
		public Flux<String> flux(Runnable body) {
			return Flux.just("done").doOnNext((value) -> body.run());
		}

		@DistributedLock(key = "partner", permits = 2, holdAtLeast = "1s", waitTime = 20_000)
		public void twicePerSecond() {
		}

		@DistributedLock(key = "a", mode = LockMode.READ)
		public void read() {
		}

		@DistributedLock(key = "a", mode = LockMode.READ)
		public Mono<String> readMono() {
			return Mono.just("done");
		}

		@DistributedLock(key = "a", mode = LockMode.READ, releaseAfterTransaction = false)
		public void readAndRelease() {
		}

	}

	/** Delays a reactive commit before any other synchronization runs. */
	private record SlowCallback(CompletableFuture<Void> finished)
			implements
				org.springframework.transaction.reactive.TransactionSynchronization,
				Ordered {

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public Mono<Void> beforeCommit(boolean readOnly) {
			return Mono.fromFuture(this.finished);
		}

	}

	private record DelegatingManager(PlatformTransactionManager delegate) implements PlatformTransactionManager {

		@Override
		public TransactionStatus getTransaction(TransactionDefinition definition) {
			return this.delegate.getTransaction(definition);
		}

		@Override
		public void commit(TransactionStatus status) {
			this.delegate.commit(status);
		}

		@Override
		public void rollback(TransactionStatus status) {
			this.delegate.rollback(status);
		}

	}

	private final class ReactiveManager extends EmptyReactiveTransactions {

		private static final long serialVersionUID = 1L;

		@Override
		protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.fromFuture(TransactionGuardTests.this.reactiveCommit)
				.then(Mono.fromRunnable(() -> TransactionGuardTests.this.trace.add("commit")));
		}

		@Override
		protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
			return Mono.fromRunnable(() -> TransactionGuardTests.this.trace.add("rollback"));
		}

	}

}

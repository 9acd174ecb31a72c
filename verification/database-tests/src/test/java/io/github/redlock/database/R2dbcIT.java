/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.LogCapture;
import io.reactivex.rxjava3.core.Single;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.data.annotation.Id;
import org.springframework.data.r2dbc.repository.R2dbcRepository;
import org.springframework.data.r2dbc.repository.config.EnableR2dbcRepositories;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.TransactionalOperator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests locks in reactive transactions. */
@Tag("long")
class R2dbcIT {

	@EnableAutoConfiguration
	@EnableR2dbcRepositories(considerNestedRepositories = true)
	@Import(Shop.class)
	static class Application {

	}

	record Item(@Id long id, long sold) {
	}

	interface Items extends R2dbcRepository<Item, Long> {

	}

	static class Shop {

		@DistributedLock("item")
		public Mono<Void> locked(Mono<?> work) {
			return work.then();
		}

		@DistributedLock("item")
		public Single<Boolean> lockedSingle(Mono<?> work) {
			return Single.fromPublisher(work.thenReturn(true));
		}

		@DistributedLock("item")
		@Transactional
		public Mono<Void> lockedTransaction(Mono<?> work) {
			return work.then();
		}

		@DistributedLock("item")
		public Mono<Void> lockedLate(Mono<?> work) {
			return work.then();
		}

		@Transactional
		public Mono<Void> transaction(Mono<?> work) {
			return work.then();
		}

		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public Mono<Void> newTransaction(Mono<?> work) {
			return work.then();
		}

		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		public Mono<Void> withoutTransaction(Mono<?> work) {
			return work.then();
		}

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			String url = this.database.url().replace("jdbc:", "r2dbc:").replaceAll("mem:([^;]*).*", "mem:///$1");
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties("spring.r2dbc.url=" + url, "spring.r2dbc.username=" + DatabaseServer.USER,
						"spring.data.jpa.repositories.enabled=false");
		}

		private Shop shop() {
			return this.context.getBean(Shop.class);
		}

		private Mono<?> sell() {
			return sell(Mono.empty());
		}

		private Mono<?> sell(Mono<?> betweenReadAndWrite) {
			Items items = this.context.getBean(Items.class);
			return items.findById(1L)
				.delayUntil((item) -> betweenReadAndWrite)
				.flatMap((item) -> items.save(new Item(1, item.sold() + 1)));
		}

		private Mono<?> loseLock() {
			return ReactiveCurrentLock.get().publishOn(Schedulers.boundedElastic()).doOnNext(this::lose);
		}

		private Mono<?> locked(String style, Mono<?> work) {
			return switch (style) {
				case "annotation" -> shop().lockedTransaction(work);
				case "operator" -> shop().locked(this.context.getBean(TransactionalOperator.class).transactional(work));
				case "repository" -> shop().locked(work);
				default -> Mono.from(shop().lockedSingle(shop().transaction(work)).toFlowable());
			};
		}

		@Test
		void lockInsideCallersTransactionLosesNoUpdate() {
			Flux.range(0, 60)
				.flatMap((i) -> shop().transaction(shop().locked(sell()).then(Mono.delay(Duration.ofMillis(2)))), 4)
				.blockLast(TIMEOUT);
			assertThat(sold()).isEqualTo(60);
		}

		@Test
		void concurrentCallsInOneTransactionExcludeEachOther() {
			Mono<?> call = shop().locked(sell(Mono.delay(Duration.ofMillis(2))));
			shop().transaction(Flux.range(0, 10).flatMap((i) -> call).then(call)).block(TIMEOUT);
			assertThat(sold()).isEqualTo(11);
		}

		@Test
		void innerTransactionReentersLockOfSuspendedTransaction() {
			shop().transaction(shop().locked(Mono.empty()).then(shop().newTransaction(shop().locked(sell()))))
				.block(TIMEOUT);
			assertThat(sold()).isOne();
		}

		@Test
		void callOutsideTransactionReentersLockOfSuspendedTransaction() {
			shop().transaction(shop().locked(Mono.empty()).then(shop().withoutTransaction(shop().locked(sell()))))
				.block(Duration.ofSeconds(10));
			assertThat(sold()).isOne();
		}

		@Test
		void keptLockIsReleasedIfInnerTransactionIsCanceled() {
			Sinks.Empty<Void> begun = Sinks.empty();
			Mono<?> canceled = shop().newTransaction(Mono.fromRunnable(begun::tryEmitEmpty).then(Mono.never()))
				.takeUntilOther(begun.asMono());
			// The commit races with the inner rollback, so Spring can fail it.
			shop().transaction(shop().locked(Mono.empty()).then(canceled)).onErrorComplete().block(TIMEOUT);
			await().untilAsserted(() -> assertThat(this.redlock.status().held()).isEmpty());
		}

		@Test
		void transactionOfUnguardedOperatorKeepsLockAfterParticipantHasEnded() {
			Mono<?> work = shop().transaction(Mono.empty())
				.then(shop().locked(sell()))
				.then(Mono.fromFuture(() -> inBackground(() -> await().during(Duration.ofMillis(1500))
					.untilAsserted(() -> assertThat(this.redlock.status().held()).hasSize(1)))));
			TransactionalOperator.create(this.context.getBean(ReactiveTransactionManager.class))
				.transactional(work)
				.block(TIMEOUT);
		}

		@Test
		void doesNotClaimRollbackAfterCommitUnderKeptLock() {
			CompletableFuture<LockHandle> lock = new CompletableFuture<>();
			Mono<?> work = shop().locked(ReactiveCurrentLock.get().map(lock::complete))
				.then(shop().newTransaction(sell()))
				.then(Mono.fromFuture(lock).publishOn(Schedulers.boundedElastic()).doOnNext(this::lose));
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> shop().transaction(work).block(TIMEOUT))
				.matches((ex) -> !ex.isRolledBack());
		}

		@ParameterizedTest
		@ValueSource(strings = { "annotation", "operator", "repository", "RxJava" })
		void canceledWorkFinishesUnderItsLock(String style) {
			CompletableFuture<Void> read = new CompletableFuture<>();
			CompletableFuture<Void> resume = new CompletableFuture<>();
			Disposable first = locked(style,
					sell(Mono.fromRunnable(() -> read.complete(null)).then(Mono.fromFuture(resume))))
				.subscribe();
			read.join();
			first.dispose();
			assertThat(this.redlock.tryAcquire("item")).isEmpty();
			CompletableFuture<?> second = locked(style, sell()).toFuture();
			resume.complete(null);
			assertThat(second).succeedsWithin(TIMEOUT);
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void cancellationInsideCallersTransactionRollsBackAndReleases() {
			CompletableFuture<Void> written = new CompletableFuture<>();
			Disposable call = shop()
				.transaction(shop().locked(sell().doOnNext((item) -> written.complete(null)).then(Mono.never())))
				.subscribe();
			written.join();
			call.dispose();
			this.redlock.run("item", LockOptions.builder().waitTime(Duration.ofSeconds(10)).build(),
					(lock) -> assertThat(sold()).isZero());
		}

		@ParameterizedTest
		@ValueSource(strings = { "annotation", "operator" })
		void rollsBackAfterLoss(String style) {
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> locked(style, sell(loseLock())).block(TIMEOUT))
				.matches(LockLostException::isRolledBack);
			assertThat(sold()).isZero();
		}

		@Test
		void doesNotClaimRollbackAfterEarlierCommit() {
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> shop().locked(locked("operator", sell()).then(shop().transaction(sell(loseLock()))))
					.block(TIMEOUT))
				.matches((ex) -> !ex.isRolledBack());
			assertThat(sold()).isOne();
		}

		@Test
		void callersTransactionIsRolledBackIfKeptLockIsLost() {
			CompletableFuture<LockHandle> lock = new CompletableFuture<>();
			Mono<?> work = shop().locked(ReactiveCurrentLock.get().map(lock::complete).then(sell()))
				.then(Mono.fromFuture(lock).publishOn(Schedulers.boundedElastic()).doOnNext(this::lose));
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> shop().transaction(work).block(TIMEOUT))
				.matches(LockLostException::isRolledBack);
			assertThat(sold()).isZero();
		}

		@Test
		void unguardedTransactionCommitsAfterLoss() {
			Mono<?> audit = shop().transaction(
					this.context.getBean(DatabaseClient.class).sql("INSERT INTO audit VALUES ('failed')").then());
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> shop().locked(loseLock().then(ReactiveCurrentLock.unguarded(audit))).block(TIMEOUT));
			assertThat(audit()).containsExactly("failed");
		}

		@Test
		void warnsAboutLockInsideTransaction() {
			assertThat(LogCapture.during(() -> shop().transaction(shop().lockedLate(sell())).block(TIMEOUT)))
				.singleElement()
				.asString()
				.contains("lockedLate", "inside a running transaction");
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

}

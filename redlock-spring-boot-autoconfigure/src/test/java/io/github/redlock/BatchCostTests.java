/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;

import com.sun.management.ThreadMXBean;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.EmptyReactiveTransactions;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that the cost of a call does not grow with the locks that its thread or
 * transaction already holds. The tests count allocated bytes, which reveal a copy, and
 * readings of the clock, which reveal a check of each lock. With virtual time, all work
 * runs on the test's thread.
 */
class BatchCostTests {

	private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

	private final FakeCluster cluster = new FakeCluster(1);

	private final Redlock redlock = this.cluster.client();

	private long nextId = 1_000_000;

	@Test
	void keptLockAndInnerTransactionForEachItem() {
		assertLinear(300, (service, ids) -> service.batch(() -> ids.forEach((id) -> service.one(id, service::audit))));
	}

	@Test
	void keptLockAndPermitForEachItem() {
		DistributedSemaphore partner = this.redlock.getSemaphore("partner", 5);
		assertLinear(200, (service, ids) -> service
			.batch(() -> ids.forEach((id) -> service.one(id, () -> partner.acquire().close()))));
	}

	@Test
	void listWhoseElementsAreReentered() {
		assertLinear(100, (service, ids) -> service.all(ids,
				() -> ids.forEach((id) -> service.one(id, () -> CurrentLock.assertLocked("item:" + id)))));
	}

	@Test
	void listWhoseElementsAreLockedTogether() {
		assertLinear(100, (service, ids) -> service.all(ids, () -> withLocks(ids, BatchCostTests::nothing)));
	}

	@Test
	void locksThatAreReenteredAsList() {
		assertLinear(100, (service, ids) -> withLocks(ids, () -> service.all(ids, BatchCostTests::nothing)));
	}

	@Test
	void locksThatAreHeldTogether() {
		assertLinear(300, (service, ids) -> withLocks(ids, () -> ids.forEach((id) -> {
			CurrentLock.assertLocked("item:" + id);
			CurrentLock.unguarded(BatchCostTests::nothing);
		})));
	}

	@Test
	void transactionalCallsUnderManyLocks() {
		assertLinear(100, (service, ids) -> withLocks(ids, () -> service.batch(() -> ids.forEach((id) -> {
			service.batch(BatchCostTests::nothing);
			service.suspending();
		}))));
	}

	@Test
	void reactiveTransactionThatKeepsLockForEachItem() {
		assertLinear(200, (service, ids) -> await(service
			.reactiveBatch(Flux.fromIterable(ids).concatMap((id) -> service.reactive(id, service.reactiveAudit())))));
	}

	@Test
	void concurrentCallsInReactiveTransaction() {
		assertLinear(30, (service, ids) -> await(service
			.reactiveBatch(Flux.fromIterable(ids).flatMap((id) -> service.reactive(id, Mono.empty()), ids.size()))));
	}

	@Test
	void concurrentCallsThatTakeTurnsAtKeptList() {
		assertLinear(50, (service, ids) -> {
			List<Long> served = new ArrayList<>();
			List<Long> descending = ids.stream().sorted(Comparator.reverseOrder()).toList();
			await(service.reactiveBatch(service.reactive(ids, Mono.empty())
				.thenMany(Flux.fromIterable(descending).flatMap((id) -> service.reactive(id, Mono.defer(() -> {
					served.add(id);
					CompletableFuture<Void> done = new CompletableFuture<>();
					this.cluster.time().schedule(1000, () -> done.complete(null));
					return Mono.fromFuture(done)
						.doOnTerminate(() -> assertThat(served.get(served.size() - 1)).isEqualTo(id));
				})), ids.size()))));
			assertThat(served).as("one at a time, in order of arrival").isEqualTo(descending);
		});
	}

	@Test
	void locksThatAreAllLostInsideTransaction() {
		assertLinear(100, (service, ids) -> assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> service.batch(() -> {
				List<? extends Lock> locks = locks(ids);
				locks.forEach(Lock::lock);
				this.cluster.time().pause(Duration.ofMinutes(1));
				locks.forEach((lock) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock)
					.matches(LockLostException::isRolledBack));
			})));
	}

	private List<? extends Lock> locks(List<Long> ids) {
		return ids.stream().map((id) -> this.redlock.getLock("item:" + id)).toList();
	}

	private static void nothing() {
	}

	private void withLocks(List<Long> ids, Runnable work) {
		List<? extends Lock> locks = locks(ids);
		locks.forEach(Lock::lock);
		try {
			work.run();
		}
		finally {
			locks.forEach(Lock::unlock);
		}
	}

	private void await(Mono<Void> work) throws InterruptedException {
		CompletableFuture<Void> done = work.toFuture();
		this.cluster.time().awaitUntil(done::isDone);
		done.join();
	}

	private void assertLinear(int size, Batch batch) {
		try (DatabaseServer database = DatabaseServer.h2()) {
			new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
				.withUserConfiguration(Transactions.class)
				.withBean(Redlock.class, () -> this.redlock)
				.withBean("jdbc", DataSourceTransactionManager.class,
						() -> new DataSourceTransactionManager(database.jdbc().getDataSource()))
				.withBean("reactive", EmptyReactiveTransactions.class)
				.withBean(Service.class)
				.run((context) -> {
					Service service = context.getBean(Service.class);
					// The first run loads classes and fills caches.
					measure(service, batch, size);
					Cost small = measure(service, batch, size);
					Cost large = measure(service, batch, 10 * size);
					assertThat(large.bytes).as("allocated bytes").isBetween(small.bytes, 13 * small.bytes);
					assertThat(large.readings).as("readings of the clock")
						.isBetween(small.readings, 13 * small.readings);
					service.one(0, BatchCostTests::nothing);
					assertThat(database.jdbc().queryForObject("SELECT COUNT(*) FROM redlock_fence", Long.class))
						.as("the transactions are fenced")
						.isPositive();
				});
		}
	}

	private Cost measure(Service service, Batch batch, int size) throws InterruptedException {
		List<Long> ids = LongStream.range(this.nextId, this.nextId + size).boxed().toList();
		this.nextId += size;
		long bytes = this.threads.getCurrentThreadAllocatedBytes();
		long readings = this.cluster.time().readings();
		batch.run(service, ids);
		return new Cost(this.threads.getCurrentThreadAllocatedBytes() - bytes,
				this.cluster.time().readings() - readings);
	}

	private interface Batch {

		void run(Service service, List<Long> ids) throws InterruptedException;

	}

	private record Cost(long bytes, long readings) {
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class Transactions {

	}

	static class Service {

		@DistributedLock(name = "item", key = "#p0")
		@Transactional("jdbc")
		public void all(List<Long> ids, Runnable work) {
			work.run();
		}

		@DistributedLock(name = "item", key = "#p0")
		@Transactional("jdbc")
		public void one(long id, Runnable work) {
			work.run();
		}

		@Transactional("jdbc")
		public void batch(Runnable work) {
			work.run();
		}

		@Transactional(transactionManager = "jdbc", propagation = Propagation.REQUIRES_NEW)
		public void audit() {
		}

		@Transactional(transactionManager = "jdbc", propagation = Propagation.NOT_SUPPORTED)
		public void suspending() {
		}

		@DistributedLock(name = "item", key = "#p0", fenced = false)
		public Mono<Void> reactive(Object key, Mono<Void> work) {
			return work;
		}

		@Transactional("reactive")
		public Mono<Void> reactiveBatch(Flux<Void> work) {
			return work.then();
		}

		@Transactional(transactionManager = "reactive", propagation = Propagation.REQUIRES_NEW)
		public Mono<Void> reactiveAudit() {
			return Mono.empty();
		}

	}

}

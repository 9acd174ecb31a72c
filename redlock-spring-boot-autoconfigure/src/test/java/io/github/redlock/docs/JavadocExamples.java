/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.adapter.RedlockLockProvider;
import io.github.redlock.adapter.RedlockLockRegistry;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockJedisClientCustomizer;
import io.github.redlock.autoconfigure.RedlockLettuceClientCustomizer;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.test.InMemoryLocks;
import net.javacrumbs.shedlock.core.LockProvider;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compiles the examples of the Javadoc that no guide has. See
 * {@link DocumentSnippetTests}.
 */
class JavadocExamples {

	void reentrantLock(Redlock redlock, Work reports) {
		Lock lock = redlock.getLock("report");
		lock.lock();
		try {
			reports.rebuild();
		}
		finally {
			lock.unlock();
		}
	}

	void readWriteLock(Redlock redlock, Work reports) {
		Lock lock = redlock.getReadWriteLock("report").readLock();
		lock.lock();
		try {
			reports.print();
		}
		finally {
			lock.unlock();
		}
	}

	void lockHandle(Redlock redlock, Work orders) {
		try (LockHandle lock = redlock.acquire("order:42")) {
			orders.pay(42, lock.fencingToken());
		}
	}

	@Bean
	RedlockListener lossAlert(Alerts alerts) {
		return (event) -> {
			if (event instanceof LockLostEvent lost) {
				alerts.send("Lost " + lost.resources());
			}
		};
	}

	@Bean
	LockProvider lockProvider(Redlock redlock) {
		return new RedlockLockProvider(redlock);
	}

	@Bean
	RedlockLockRegistry lockRegistry(Redlock redlock) {
		return new RedlockLockRegistry(redlock, "orders");
	}

	void inMemoryLocks() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.hold("order:42", Duration.ofMinutes(1));
			assertThat(locks.getRedlock().tryAcquire("order:42")).isEmpty();
		}
	}

	@Bean
	RedlockBuilderCustomizer callbackThreads(@Qualifier("callbacks") Executor executor) {
		return (set, builder) -> builder.callbackExecutor(executor);
	}

	@Bean
	RedlockJedisClientCustomizer jedisClientName() {
		return (set, node, builder) -> builder.clientName("shop-locks");
	}

	@Bean
	RedlockLettuceClientCustomizer lettuceClientName() {
		return (set, node, builder) -> builder.clientName("shop-locks");
	}

	@Bean
	RedlockConnectionDetails lockNodes(Vault vault) {
		return () -> List.of(RedlockConnectionDetails.Node.of("redis1", 6379, "locker", vault.password()));
	}

	void redlock(Redlock redlock, Work reports) {
		redlock.run("report", (lock) -> reports.rebuild());
	}

	void builder() {
		Redlock redlock = Redlock.builder().node("redis://a").node("redis://b").node("redis://c").build();
	}

	void lockOptions() {
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(10)).build();
	}

	void semaphore(Redlock redlock, Work partner) {
		redlock.getSemaphore("partner", 5).run((permit) -> partner.call());
	}

	record Booking(Work seats) {

		@DistributedLock(name = "seat", key = "#id")
		public void book(long id) {
			this.seats.book(id, CurrentLock.get().fencingToken());
		}

	}

	record ReactiveBooking(Work seats) {

		@DistributedLock(name = "seat", key = "#id")
		public Mono<Void> book(long id) {
			return ReactiveCurrentLock.get().flatMap((lock) -> this.seats.book(id, lock.fencingToken()));
		}

	}

	/** Stands for the services of an application. */
	interface Work {

		void rebuild();

		void print();

		void call();

		void pay(long id, long token);

		Mono<Void> book(long id, long token);

	}

	interface Alerts {

		void send(String message);

	}

	interface Vault {

		String password();

	}

}

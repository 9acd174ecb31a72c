/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.protection;

import io.github.redlock.LockHandle;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.Balances;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.transaction.annotation.Transactional;

/** The Java recipes for JDBC and JPA in reactive code, as the guide shows them. */
final class Recipes {

	private Recipes() {
	}

	static class AccountService {

		private final Balances accounts;

		AccountService(Balances accounts) {
			this.accounts = accounts;
		}

		@DistributedLock(name = "account", key = "#id", waitTimeString = "5s")
		@Transactional
		public void withdraw(long id, long amount) {
			this.accounts.setBalance(id, this.accounts.getBalance(id) - amount);
		}

		@Transactional
		public void withdrawUnder(LockHandle lock, long id, long amount) {
			lock.fenceTransaction();
			this.accounts.setBalance(id, this.accounts.getBalance(id) - amount);
		}

	}

	static class Teller {

		private final AccountService accountService;

		Teller(AccountService accountService) {
			this.accountService = accountService;
		}

		public Mono<Void> withdraw(long id, long amount) {
			return Mono.<Void>fromRunnable(() -> this.accountService.withdraw(id, amount))
				.subscribeOn(Schedulers.boundedElastic());
		}

		@DistributedLock(name = "account", key = "#id", waitTimeString = "5s", fenced = false)
		public Mono<Void> chargeFee(long id) {
			return ReactiveCurrentLock.get()
				.flatMap((lock) -> fetchFee(id).publishOn(Schedulers.boundedElastic())
					.doOnNext((fee) -> this.accountService.withdrawUnder(lock, id, fee)))
				.then();
		}

		private Mono<Long> fetchFee(long id) {
			return Mono.just(1L);
		}

	}

}

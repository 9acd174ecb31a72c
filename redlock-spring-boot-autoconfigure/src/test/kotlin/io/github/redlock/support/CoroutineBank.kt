/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support

import io.github.redlock.LockHandle
import io.github.redlock.ReactiveCurrentLock
import io.github.redlock.annotation.DistributedLock
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.springframework.transaction.annotation.Transactional

// The Kotlin recipes for JDBC and JPA. The database tests run them, but have no Kotlin compiler.

interface Balances {

	fun getBalance(id: Long): Long

	fun setBalance(id: Long, balance: Long)

}

open class KotlinAccountService(private val accounts: Balances) {

	@DistributedLock(name = "account", key = ["#id"], waitTimeString = "5s")
	@Transactional
	open fun withdraw(id: Long, amount: Long) {
		accounts.setBalance(id, accounts.getBalance(id) - amount)
	}

	@Transactional
	open fun withdrawUnder(lock: LockHandle, id: Long, amount: Long) {
		lock.fenceTransaction()
		accounts.setBalance(id, accounts.getBalance(id) - amount)
	}

}

open class CoroutineTeller(private val accountService: KotlinAccountService) {

	open suspend fun withdraw(id: Long, amount: Long) = withContext(Dispatchers.IO) {
		accountService.withdraw(id, amount)
	}

	@DistributedLock(name = "account", key = ["#id"], waitTimeString = "5s", fenced = false)
	open suspend fun chargeFee(id: Long) {
		val lock = ReactiveCurrentLock.get().awaitSingle()
		val fee = fetchFee(id)
		withContext(Dispatchers.IO) { accountService.withdrawUnder(lock, id, fee) }
	}

	private suspend fun fetchFee(id: Long) = mono { 1L }.awaitSingle()

}

/** Makes the suspending functions callable from Java. */
class CoroutineBank(private val teller: CoroutineTeller) {

	fun withdraw(id: Long, amount: Long) = runBlocking { teller.withdraw(id, amount) }

	fun chargeFee(id: Long) = runBlocking { teller.chargeFee(id) }

}

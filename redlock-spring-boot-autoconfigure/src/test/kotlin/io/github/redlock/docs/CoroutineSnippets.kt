/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs

import io.github.redlock.ReactiveCurrentLock
import io.github.redlock.annotation.DistributedLock
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.reactor.ReactorContext
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.yield

/** The coroutine example of the annotation guide. */
open class CoroutineReservations {

	private val seats = CoroutineSeats()

	@DistributedLock(name = "seat", key = ["#seat"])
	open suspend fun reserve(seat: String): Long {
		val lock = ReactiveCurrentLock.get().awaitSingle()
		return seats.reserve(seat, lock.fencingToken())
	}

	@DistributedLock(name = "seat", key = ["#seat"])
	open suspend fun copyContext(seat: String) = currentCoroutineContext().minusKey(Job)

}

private class CoroutineSeats {

	suspend fun reserve(seat: String, token: Long): Long {
		require(seat.isNotEmpty())
		yield()
		return token
	}

}

/** Calls the suspending function on behalf of a Java test. */
fun reserveBlocking(reservations: CoroutineReservations, seat: String): Long = runBlocking { reservations.reserve(seat) }

suspend fun <T : Any> withOwnLocks(work: suspend () -> T?): T? {
	val context = currentCoroutineContext().minusKey(Job).minusKey(ReactorContext)
	return ReactiveCurrentLock.unguarded(mono(context) { work() }).awaitSingleOrNull()
}

/** Locks again with the context of a call that has ended, and returns the tenant that the work sees. */
fun reserveInBackground(reservations: CoroutineReservations, tenant: String): String? {
	val copy = runBlocking(CoroutineName(tenant)) { reservations.copyContext("7") }
	return runBlocking(copy + Dispatchers.Default) { withOwnLocks { reservations.copyContext("7")[CoroutineName]?.name } }
}

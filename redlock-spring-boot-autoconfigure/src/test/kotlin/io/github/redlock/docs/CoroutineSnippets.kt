/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs

import io.github.redlock.ReactiveCurrentLock
import io.github.redlock.annotation.DistributedLock
import kotlinx.coroutines.reactor.awaitSingle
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

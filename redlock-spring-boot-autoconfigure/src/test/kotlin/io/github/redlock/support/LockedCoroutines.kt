/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support

import io.github.redlock.annotation.DistributedLock
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.runBlocking
import reactor.core.publisher.Mono

/** Runs work under a lock with each result type of Kotlin, for the database tests. */
@DistributedLock(name = "account:1")
open class LockedCoroutines {

	open suspend fun suspending(work: Mono<Long>): Long = work.awaitSingle()

	open fun flowing(work: Mono<Long>): Flow<Long> = flow { emit(work.awaitSingle()) }

	open fun deferred(work: Mono<Long>): Deferred<Long> = CoroutineScope(Dispatchers.IO).async { work.awaitSingle() }

	/** Waits for those results on behalf of Java code. */
	class Caller(private val locked: LockedCoroutines) {

		fun suspending(work: Mono<Long>) = runBlocking { locked.suspending(work) }

		fun flowing(work: Mono<Long>) = runBlocking { locked.flowing(work).collect() }

		fun deferred(work: Mono<Long>) = runBlocking { locked.deferred(work).await() }

	}

}

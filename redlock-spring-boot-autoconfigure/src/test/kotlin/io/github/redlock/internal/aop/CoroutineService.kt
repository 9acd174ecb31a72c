/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop

import io.github.redlock.LockHandle
import io.github.redlock.LockNotAcquiredException
import io.github.redlock.ReactiveCurrentLock
import io.github.redlock.annotation.DistributedLock
import io.github.redlock.annotation.LockFailurePolicy
import io.github.redlock.annotation.LockLossPolicy
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.future.await
import kotlinx.coroutines.future.future
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.awaitSingleOrNull
import org.springframework.transaction.annotation.Transactional
import java.util.concurrent.CompletableFuture
import java.util.function.Function

typealias AsyncWork = Function<LockHandle, CompletableFuture<String?>>

/**
 * A Kotlin service with locked suspending functions and flows.
 */
open class CoroutineService {

	@DistributedLock(key = ["#id"], ttl = 9_000)
	@DistributedLock("a", condition = "#id == 'b'")
	open suspend fun suspending(id: String, work: Work): String {
		ReactiveCurrentLock.get().awaitSingle()
		return "$id " + work.go.await()
	}

	@DistributedLock(key = ["a"], permits = 2, waitTime = 0)
	open suspend fun together(work: Work): String = work.go.await()

	@DistributedLock(key = ["a"], ttl = 9_000)
	@Transactional
	open suspend fun nothing(work: Work) {
		work.go.await()
	}

	@DistributedLock(key = ["a"], ttl = 9_000)
	open fun flowing(work: Work): Flow<String> = flow {
		ReactiveCurrentLock.get().awaitSingle()
		emit("first")
		emit(work.go.await())
	}

	@DistributedLock(key = ["#id"], waitTime = 0)
	open fun unlessBusy(id: String): Flow<String> = flow {
		emit("$id first")
		emit("$id second")
	}

	@DistributedLock(key = ["a"], ttl = 9_000)
	open suspend fun suspendingFlow(work: Work): Flow<String> = flow {
		emit("first")
		emit(work.go.await())
	}

	@DistributedLock(key = ["a"], ttl = 9_000)
	open fun deferred(work: Work): Deferred<String> = work.go

	@DistributedLock(key = ["a"], waitTime = 0, onContention = LockFailurePolicy.SKIP)
	open suspend fun skippedList(): List<String> = listOf("ran")

	@DistributedLock(key = ["a"], waitTime = 0, onContention = LockFailurePolicy.SKIP)
	open suspend fun skippedUnit() {
	}

	@DistributedLock(key = ["#key"], ttl = 9_000)
	open suspend fun locked(key: String, work: AsyncWork): String? = await(work)

	@DistributedLock(key = ["a"], ttl = 9_000, autoExtend = false)
	open suspend fun notRenewed(work: AsyncWork): String? = await(work)

	@DistributedLock(key = ["a"], waitTime = 0, onContention = LockFailurePolicy.SKIP)
	open suspend fun skipped(work: AsyncWork): String? = await(work)

	@DistributedLock(key = ["a"], waitTime = 0, onContention = LockFailurePolicy.FALLBACK, fallback = "busy")
	open suspend fun withFallback(id: String, work: AsyncWork): String? = await(work)

	@DistributedLock(key = ["a"], ttl = 9_000, onLost = LockLossPolicy.LOG)
	open suspend fun loggedOnLoss(work: AsyncWork): String? = await(work)

	@DistributedLock(key = ["a"], ttl = 9_000, onLost = LockLossPolicy.INTERRUPT)
	open suspend fun interruptedOnLoss(work: AsyncWork): String? = await(work)

	private suspend fun busy(id: String, work: AsyncWork, error: LockNotAcquiredException): String? =
		"busy $id ${error.reason}"

	private suspend fun await(work: AsyncWork): String? {
		ReactiveCurrentLock.assertLocked("a").awaitSingleOrNull()
		return work.apply(ReactiveCurrentLock.get().awaitSingle()).await()
	}

}

/**
 * Declares the `SKIP` policy for a non-nullable primitive result.
 */
open class SkippingNumber {

	@DistributedLock(onContention = LockFailurePolicy.SKIP)
	open suspend fun run(): Int = 1

}

/**
 * Declares the `SKIP` policy for a non-nullable reference result.
 */
open class SkippingText {

	@DistributedLock(onContention = LockFailurePolicy.SKIP)
	open fun run(): String = "ran"

}

/**
 * Controls when a locked function completes.
 */
class Work {

	val go = CompletableDeferred<String>()

}

/**
 * Calls another locked bean while holding the same lock.
 */
open class OuterCoroutineService(private val inner: CoroutineService) {

	@DistributedLock(key = ["a"], ttl = 9_000)
	open suspend fun nested(work: Work): String = inner.suspending("a", work)

}

/** Lets a Java test call suspending functions. */
class Coroutines(private val bean: CoroutineService) {

	private val scope = CoroutineScope(Dispatchers.Unconfined)

	/** Calls the function for a `LockedWorkContract.Variant`, which is compiled after this file. */
	fun start(variant: String, work: AsyncWork) = scope.future {
		when (variant) {
			"DEFAULT" -> bean.locked("a", work)
			"BLANK_KEY" -> bean.locked(" ", work)
			"NO_RENEWAL" -> bean.notRenewed(work)
			"SKIP" -> bean.skipped(work)
			"FALLBACK" -> bean.withFallback("42", work)
			"LOG_LOSS" -> bean.loggedOnLoss(work)
			"INTERRUPT_ON_LOSS" -> bean.interruptedOnLoss(work)
			else -> error("Unknown variant $variant")
		}
	}

	fun suspending(id: String, work: Work) = scope.future { bean.suspending(id, work) }

	fun together(work: Work) = scope.future { bean.together(work) }

	fun nothing(work: Work) = scope.future { bean.nothing(work) }

	fun flowing(work: Work) = scope.future { bean.flowing(work).toList() }

	fun firstOfFlow(work: Work) = scope.future { bean.flowing(work).first() }

	fun firstOfFlowTwice(id: String) = scope.future { listOf(bean.unlessBusy(id).first(), bean.unlessBusy(id).first()) }

	fun suspendingFlow(work: Work) = scope.future { bean.suspendingFlow(work).toList() }

	fun deferred(work: Work) = scope.future { bean.deferred(work).await() }

	fun skippedList() = scope.future { bean.skippedList() }

	fun skippedUnit() = scope.future { bean.skippedUnit() }

	fun nested(outer: OuterCoroutineService, work: Work) = scope.future { outer.nested(work) }

}

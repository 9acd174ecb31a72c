/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop

import io.github.redlock.annotation.DistributedLock
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf
import org.springframework.http.ResponseEntity

open class WrappedFlow {

	@DistributedLock
	open suspend fun export(): ResponseEntity<Flow<String>> = ResponseEntity.ok(flowOf("row"))

}

open class FlowOfDeferred {

	@DistributedLock
	open suspend fun export(): Flow<Deferred<String>> = flowOf()

}

open class Exporter<T> {

	@DistributedLock
	open suspend fun export(): T? = null

}

open class InheritedFlow : Exporter<List<Flow<String>>>()

open class NeverReturns {

	@DistributedLock
	open suspend fun poll(): Nothing = error("stopped")

}

/** Suspending functions whose work has ended when their result or their flow has. */
@DistributedLock
open class FinishedResults {

	open suspend fun response(): ResponseEntity<List<String>> = ResponseEntity.ok(listOf("row"))

	open suspend fun emptyResponse(): ResponseEntity<Nothing> = ResponseEntity.noContent().build()

	open suspend fun anyResponse(): ResponseEntity<*> = ResponseEntity.ok("row")

	open suspend fun <T : Comparable<T>> generic(value: T): T = value

	open suspend fun flow(): Flow<List<String>> = flowOf(listOf("row"))

	open suspend fun number(): Int = 1

	open suspend fun unit() {
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation

import io.github.redlock.annotation.DistributedLock
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.yield

/**
 * A Kotlin bean whose functions are named after whether they bypass the proxy.
 */
open class KotlinStock {

	private lateinit var self: KotlinStock

	@DistributedLock(name = "stock")
	open fun sell(item: String, count: Int = 1) {
	}

	@DistributedLock(name = "stock")
	open suspend fun reserve() {
		yield()
		yield()
	}

	open fun wrongPlain() = sell("a", 2)

	open fun wrongDefault() = sell("a")

	open fun wrongLambda() = Runnable { sell("a") }

	open fun wrongCoroutine() = runBlocking { reserve() }

	open suspend fun wrongSuspending() {
		yield()
		reserve()
		yield()
	}

	open fun correctProxy() = self.sell("a")

	open fun correctLambda(other: KotlinStock) = Runnable { other.sell("a") }

	open suspend fun correctSuspending(other: KotlinStock) {
		yield()
		other.reserve()
		yield()
	}

	@DistributedLock(name = "stock")
	open fun correctSameLock() = runBlocking { correctHelper() }

	private fun correctHelper() = sell("a")

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation

import io.github.redlock.annotation.DistributedLock

open class GeneratedOverload {

	@JvmOverloads
	@DistributedLock(name = "stock")
	open fun sell(item: String, count: Int = 1) {
	}

}

open class WrittenOverload {

	@DistributedLock(name = "stock")
	open fun sell(item: String, count: Int) {
	}

	@DistributedLock(name = "stock")
	open fun sell(item: String) = sell(item, 1)

}

open class FinalFunction {

	@JvmOverloads
	@DistributedLock(name = "stock")
	fun sell(item: String, count: Int = 1) {
	}

}

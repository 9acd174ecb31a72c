/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs

import io.github.redlock.Redlock

/** Compiles only if Kotlin can infer all type arguments of the callback methods. */
fun rebuildAndCount(redlock: Redlock, reports: MutableList<String>): Int {
	redlock.run("report") { reports.add("sales") }
	val count = redlock.using("report") { reports.size }
	return redlock.getSemaphore("export", 2).using { count }
}

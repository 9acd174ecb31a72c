/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs

import io.github.redlock.CurrentLock.unguarded
import io.github.redlock.ReactiveCurrentLock.unguarded
import io.github.redlock.Redlock
import reactor.core.publisher.Mono

/** Compiles only if Kotlin can infer all type arguments of the callback methods. */
fun rebuildAndCount(redlock: Redlock, reports: MutableList<String>): Int {
	redlock.run("report") { reports.add("sales") }
	val count = redlock.using("report") { reports.size }
	return redlock.getSemaphore("export", 2).using { count }
}

/** Compiles only if the blocking and the reactive form are not ambiguous when both are imported. */
fun recordUnguarded(audit: MutableList<String>): Mono<String> {
	unguarded { audit.add("blocking") }
	return unguarded(Mono.just("reactive"))
}

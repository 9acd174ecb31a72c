/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs

import io.github.redlock.CurrentLock.unguarded
import io.github.redlock.ReactiveCurrentLock.unguarded
import io.github.redlock.Redlock
import reactor.core.publisher.Mono
import java.util.concurrent.CompletableFuture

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

/** Compiles only if the result of an asynchronous callback may be null. */
fun findOwners(redlock: Redlock, owner: CompletableFuture<String?>): List<CompletableFuture<String?>> = listOf(
	redlock.usingAsync<String?>("report") { owner },
	redlock.getSemaphore("export", 2).usingAsync<String?> { owner }
)

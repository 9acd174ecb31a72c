/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.annotation.DistributedLock;
import reactor.core.publisher.Mono;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ReservationController {

	/** Return the resource, if its lock is still valid after a delay. */
	@GetMapping("/seats/{seat}")
	@DistributedLock(name = "seat", key = "#seat", fenced = false)
	public Mono<String> reserve(@PathVariable String seat) {
		return Mono.delay(Duration.ofMillis(100))
			.then(ReactiveCurrentLock.get())
			.map((lock) -> lock.isValid() ? lock.resources().get(0) : "invalid");
	}

	/** Jackson cannot write these collections if a key has caused a harmful hint. */
	@GetMapping("/hall")
	public Hall hall() {
		Row row = new Row(1);
		return new Hall(Stream.of(row).toList(), Collections.singleton(row), Map.of("front", row, "back", row));
	}

	record Hall(List<Row> rows, Set<Row> free, Map<String, Row> named) {
	}

	record Row(int number) {
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.counter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class CounterApplication {

	public static void main(String[] args) {
		SpringApplication.run(CounterApplication.class, args);
	}

	@PostMapping("/counters/{id}")
	@DistributedLock(key = "'counter:' + #id", ttl = 10_000, waitTime = 5_000)
	public void increment(@PathVariable int id) throws IOException {
		Path file = Path.of("target/counter-" + id);
		int value = Integer.parseInt(Files.readString(file).strip());
		Files.writeString(file, (value + 1) + "\n", StandardOpenOption.WRITE);
	}

}

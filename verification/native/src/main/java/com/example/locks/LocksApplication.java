/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.github.redlock.LeaderElection;
import io.github.redlock.Redlock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Runs the step of {@code check.sh} that its first argument names. */
@SpringBootApplication
@EnableScheduling
public class LocksApplication {

	public static void main(String[] args) throws Exception {
		try (ConfigurableApplicationContext context = SpringApplication.run(LocksApplication.class, args)) {
			Redlock redlock = context.getBean(Redlock.class);
			Counter counter = context.getBean(Counter.class);
			switch (args[0]) {
				case "start" -> {
					redlock.run("first", (lock) -> System.out.println("LOCKED"));
					await("end");
				}
				case "checks" -> {
					context.getBeansOfType(Checks.class).values().forEach(Checks::run);
					System.out.println("DONE");
				}
				case "count" -> count(counter::increment);
				case "count-unlocked" -> count(counter::incrementWithoutLock);
				case "elect" -> {
					try (LeaderElection election = redlock.createLeaderElection("leader")
						.onElected((lock) -> System.out.println("ELECTED"))) {
						election.start();
						await("end");
					}
				}
				default -> throw new IllegalArgumentException("Unknown step '" + args[0] + "'");
			}
		}
	}

	private static void count(Runnable increment) throws InterruptedException {
		await("go");
		try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
			for (int i = 0; i < 200; i++) {
				threads.execute(increment);
			}
		}
	}

	/** Wait until the script creates a file, with which it signals several processes. */
	private static void await(String file) throws InterruptedException {
		System.out.println("READY");
		while (!Files.exists(Path.of(file))) {
			Thread.sleep(Duration.ofMillis(10));
		}
	}

}

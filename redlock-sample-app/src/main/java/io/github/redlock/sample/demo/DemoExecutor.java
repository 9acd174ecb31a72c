/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.stereotype.Component;

/**
 * Runs the background tasks of the demo. {@link DemoState} interrupts them as soon as the
 * application context starts closing, so that they do not delay a graceful shutdown.
 */
@Component
@ConditionalOnDemo
class DemoExecutor {

	private static final Logger logger = LoggerFactory.getLogger(DemoExecutor.class);

	private final ExecutorService workers = Executors.newCachedThreadPool((task) -> {
		Thread thread = new Thread(task, "demo");
		thread.setDaemon(true);
		return thread;
	});

	/**
	 * Run a task asynchronously on a thread with the given name.
	 */
	void run(String name, Runnable task) {
		this.workers.execute(() -> {
			Thread thread = Thread.currentThread();
			String originalName = thread.getName();
			thread.setName(name);
			try {
				task.run();
			}
			catch (RuntimeException ex) {
				logger.warn("Task '{}' failed: {}", name, ex.toString());
			}
			finally {
				thread.setName(originalName);
			}
		});
	}

	/**
	 * Run a blocking task repeatedly on a dedicated thread until the context closes.
	 */
	void poll(String name, long delayMillis, Runnable task) {
		run(name, () -> {
			try {
				while (!isStopped()) {
					task.run();
					Thread.sleep(delayMillis);
				}
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		});
	}

	boolean isStopped() {
		return this.workers.isShutdown();
	}

	void stop() {
		this.workers.shutdownNow();
	}

}

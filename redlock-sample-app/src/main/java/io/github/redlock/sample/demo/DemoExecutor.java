/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Runs the background tasks of the demo. Worker threads are interrupted as soon as the
 * application context starts closing, so that running tasks do not delay a graceful
 * shutdown.
 */
@Component
@ConditionalOnDemo
class DemoExecutor {

	private final ExecutorService workers = Executors.newCachedThreadPool(threadFactory("demo-"));

	private final ScheduledExecutorService scheduler = Executors
		.newSingleThreadScheduledExecutor(threadFactory("demo-scheduler-"));

	private static ThreadFactory threadFactory(String prefix) {
		AtomicInteger count = new AtomicInteger();
		return (task) -> {
			Thread thread = new Thread(task, prefix + count.incrementAndGet());
			thread.setDaemon(true);
			return thread;
		};
	}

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
				while (!this.workers.isShutdown()) {
					task.run();
					Thread.sleep(delayMillis);
				}
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		});
	}

	ScheduledExecutorService scheduler() {
		return this.scheduler;
	}

	@EventListener(ContextClosedEvent.class)
	void stop() {
		this.scheduler.shutdown();
		this.workers.shutdownNow();
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;

import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A scheduler whose trigger tasks run only when a test says so. */
public final class ManualScheduler extends TaskSchedulerRouter {

	private final List<Scheduled> tasks = new ArrayList<>();

	private final Clock clock;

	public ManualScheduler(InstantSource time) {
		this.clock = time.withZone(ZoneOffset.UTC);
	}

	@Override
	public Clock getClock() {
		return this.clock;
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		Scheduled scheduled = new Scheduled(task, trigger, new SimpleTriggerContext(this.clock));
		scheduled.plan();
		this.tasks.add(scheduled);
		return null;
	}

	/** Return the tasks as this scheduler has received them. */
	public List<Runnable> tasks() {
		return this.tasks.stream().map((scheduled) -> scheduled.task).toList();
	}

	/** Run each task that is due once, and then plan its next run, as Spring does. */
	public void runDueTasks() {
		for (Scheduled scheduled : this.tasks) {
			Instant start = this.clock.instant();
			if (!scheduled.next.isAfter(start)) {
				try {
					scheduled.task.run();
				}
				finally {
					scheduled.context.update(scheduled.next, start, this.clock.instant());
					scheduled.plan();
				}
			}
		}
	}

	private static final class Scheduled {

		private final Runnable task;

		private final Trigger trigger;

		private final SimpleTriggerContext context;

		private Instant next;

		private Scheduled(Runnable task, Trigger trigger, SimpleTriggerContext context) {
			this.task = task;
			this.trigger = trigger;
			this.context = context;
		}

		private void plan() {
			this.next = this.trigger.nextExecution(this.context);
		}

	}

}

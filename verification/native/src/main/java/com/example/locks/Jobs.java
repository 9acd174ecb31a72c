/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.time.Instant;

import io.github.redlock.annotation.ScheduledLock;

import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Prints the number of the two-second interval in which each job runs. */
@Component
public class Jobs {

	@Scheduled(cron = "${jobs.cron:-}")
	@ScheduledLock(name = "job")
	public void locked() {
		System.out.println("LOCKED-JOB " + Instant.now().getEpochSecond() / 2);
	}

	@Scheduled(cron = "${jobs.cron:-}")
	public void unlocked() {
		System.out.println("UNLOCKED-JOB " + Instant.now().getEpochSecond() / 2);
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import java.time.Clock;
import java.time.Duration;
import java.util.stream.Collectors;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Writes a periodic sales report. Every instance schedules this job. An instance skips
 * its run if another instance holds the lock. In addition, the {@code report} table
 * prevents a second report from being written for the same period.
 */
@Component
class SalesReportJob {

	private static final Logger logger = LoggerFactory.getLogger(SalesReportJob.class);

	private static final Duration PERIOD = Duration.ofSeconds(10);

	private final ShowRepository shows;

	private final String instance;

	private final Clock clock = Clock.systemUTC();

	SalesReportJob(ShowRepository shows, @Value("${server.port:8080}") String port) {
		this.shows = shows;
		this.instance = "instance on port " + port;
	}

	@Scheduled(cron = "*/10 * * * * *")
	@DistributedLock(key = "sales-report", ttl = 5_000, waitTime = 0, holdAtLeast = "2s",
			onContention = LockFailurePolicy.SKIP, onNoQuorum = LockFailurePolicy.SKIP)
	public void writeReport() {
		long period = this.clock.millis() / PERIOD.toMillis();
		if (this.shows.hasReport(period)) {
			return;
		}
		String text = this.shows.findAll().stream().map(SalesReportJob::describe).collect(Collectors.joining("; "));
		this.shows.addReport(period, text, this.instance);
		logger.info("Wrote sales report: {}", text);
	}

	private static String describe(Show show) {
		return show.name() + ": " + show.sold() + " of " + show.capacity() + " sold"
				+ (show.isConsistent() ? "" : ", inconsistent seat count");
	}

}

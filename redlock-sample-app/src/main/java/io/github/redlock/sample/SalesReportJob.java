/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import java.util.stream.Collectors;

import io.github.redlock.annotation.ScheduledLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Writes a sales report every ten seconds. Every instance schedules this job, and
 * {@link ScheduledLock} lets only one of them run it each time.
 */
@Component
class SalesReportJob {

	private static final Logger logger = LoggerFactory.getLogger(SalesReportJob.class);

	private final ShowRepository shows;

	private final String instance;

	SalesReportJob(ShowRepository shows, @Value("${server.port:8080}") String port) {
		this.shows = shows;
		this.instance = "instance on port " + port;
	}

	@Scheduled(cron = "*/10 * * * * *")
	@ScheduledLock(name = "sales-report")
	public void writeReport() {
		String text = this.shows.findAll().stream().map(SalesReportJob::describe).collect(Collectors.joining("; "));
		this.shows.addReport(text, this.instance);
		logger.info("Wrote sales report: {}", text);
	}

	private static String describe(Show show) {
		return show.name() + ": " + show.sold() + " of " + show.capacity() + " sold"
				+ (show.isConsistent() ? "" : ", inconsistent seat count");
	}

}

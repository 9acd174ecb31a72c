/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.List;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.times;

/** Runs the examples of the scheduled task guide. */
@SpringJUnitConfig({ AopAutoConfiguration.class, ScheduledTaskGuideTests.Tasks.class })
@AutoConfigureRedlock
class ScheduledTaskGuideTests {

	@Autowired
	private Tasks tasks;

	@MockitoBean
	private Work work;

	@Test
	void manualCallsRun() {
		this.tasks.createReport();
		this.tasks.createReport();
		then(this.work).should(times(2)).create();
	}

	@Test
	void runsOncePerTenant() {
		List.of("acme", "globex", "acme").forEach(this.tasks::importOrders);
		then(this.work).should().run("acme");
		then(this.work).should().run("globex");
	}

	@Test
	void scheduledTaskThrowsDuringRedisOutage(@Autowired InMemoryLocks locks) {
		locks.fail();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(this.tasks::createReport);
		then(this.work).shouldHaveNoInteractions();
	}

	interface Work {

		void create();

		void run(String tenant);

	}

	static class Tasks {

		private final Work reports;

		private final Work importer;

		Tasks(Work work) {
			this.reports = work;
			this.importer = work;
		}

		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "nightly-report", maxHold = "2h")
		public void createReport() {
			this.reports.create();
		}

		@ScheduledLock(name = "import", key = "#tenant", holdAtLeast = "1m")
		public void importOrders(String tenant) {
			this.importer.run(tenant);
		}

	}

}

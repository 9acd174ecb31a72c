/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;

/** Runs the examples of the scheduled task guide. */
@SpringJUnitConfig({ AopAutoConfiguration.class, ScheduledTaskGuideTests.Tasks.class,
		ScheduledTaskGuideTests.Inventory.class, ScheduledTaskGuideTests.IndexJobs.class,
		ScheduledTaskGuideTests.ConfigurableJob.class, ScheduledTaskGuideTests.CatalogImport.class,
		ScheduledTaskGuideTests.SearchIndex.class, ScheduledTaskGuideTests.Prices.class })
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
	void jobWithFixedRateIsSkippedUntilItsLockIsFreed(@Autowired InMemoryLocks locks) {
		this.tasks.synchronizeInventory();
		this.tasks.synchronizeInventory();
		then(this.work).should().fetchStock();
		locks.free("inventory-sync");
		this.tasks.synchronizeInventory();
		then(this.work).should(times(2)).fetchStock();
	}

	@Test
	void holdTimeCanBePlaceholder(@Autowired ConfigurableJob job) {
		job.synchronizeInventory();
		job.synchronizeInventory();
		then(this.work).should().fetchStock();
	}

	@Test
	void retryOnAnotherBeanRunsUnderLockOfJob() {
		willThrow(new IllegalStateException()).willDoNothing().given(this.work).fetchStock();
		assertThat(LogCapture.during(this.tasks::synchronizeInventory)).isEmpty();
		then(this.work).should(times(2)).fetchStock();
	}

	@Test
	void jobWaitsForOtherJobWhileItsOwnDuplicateIsSkipped(@Autowired IndexJobs jobs, @Autowired Redlock redlock) {
		FutureTask<Void> rebuild = new FutureTask<>(jobs::rebuildIndex, null);
		willAnswer((call) -> {
			new Thread(rebuild).start();
			awaitWaiter(redlock, "index");
			CompletableFuture.runAsync(jobs::rebuildIndex).join();
			then(this.work).should(never()).rebuild();
			return null;
		}).given(this.work).update();
		jobs.updateIndex();
		assertThat(rebuild).succeedsWithin(Duration.ofSeconds(30));
		then(this.work).should().rebuild();
	}

	@Test
	void jobCallsAnotherJob(@Autowired SearchIndex index) {
		willAnswer((call) -> {
			index.update();
			return null;
		}).given(this.work).create();
		this.tasks.createReport();
		then(this.work).should().update();
	}

	@Test
	void importWaitsForRunningIndexJob(@Autowired CatalogImport job, @Autowired IndexJobs jobs,
			@Autowired Redlock redlock) {
		FutureTask<Void> catalogImport = new FutureTask<>(job::importCatalog, null);
		willAnswer((call) -> {
			new Thread(catalogImport).start();
			awaitWaiter(redlock, "index");
			then(this.work).should().update();
			return null;
		}).willDoNothing().given(this.work).update();
		jobs.updateIndex();
		assertThat(catalogImport).succeedsWithin(Duration.ofSeconds(30));
		then(this.work).should(times(2)).update();
	}

	@Test
	void callOfRunningJobIsSkippedDespiteCommonLock(@Autowired IndexJobs jobs) {
		FutureTask<Void> second = new FutureTask<>(jobs::updateIndex, null);
		willAnswer((call) -> {
			new Thread(second).start();
			assertThat(second).succeedsWithin(Duration.ofSeconds(30));
			return null;
		}).willDoNothing().given(this.work).update();
		jobs.updateIndex();
		then(this.work).should().update();
	}

	@Test
	void localCachesAreLoadedInTurn(@Autowired Prices prices, @Autowired Redlock redlock) {
		FutureTask<Void> second = new FutureTask<>(prices::load, null);
		willAnswer((call) -> {
			new Thread(second).start();
			awaitWaiter(redlock, "prices");
			then(this.work).should().load();
			return null;
		}).willDoNothing().given(this.work).load();
		prices.load();
		assertThat(second).succeedsWithin(Duration.ofSeconds(30));
		then(this.work).should(times(2)).load();
	}

	@Test
	void jobWithLimitRuns() {
		this.tasks.cleanUp();
		then(this.work).should().deleteExpired();
	}

	@Test
	void unitTestSatisfiesAssertionOfJob() {
		Work asserting = mock();
		willAnswer((call) -> {
			CurrentLock.assertLocked("nightly-report");
			return null;
		}).given(asserting).create();
		Tasks job = new Tasks(asserting, new Inventory(asserting));
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.getRedlock().run("nightly-report", (lock) -> job.createReport());
		}
		assertThatIllegalStateException().isThrownBy(job::createReport);
	}

	@Test
	void runsOncePerTenant() {
		new TenantLoop(this.tasks).importAllTenants();
		then(this.work).should().run("acme");
		then(this.work).should().run("globex");
	}

	@Test
	void scheduledTaskThrowsDuringRedisOutage(@Autowired InMemoryLocks locks) {
		locks.fail();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(this.tasks::createReport);
		then(this.work).shouldHaveNoInteractions();
	}

	private static void awaitWaiter(Redlock redlock, String resource) {
		await().until(
				() -> redlock.status().waiting().stream().anyMatch((waiter) -> waiter.resources().contains(resource)));
	}

	interface Work {

		void create();

		void run(String tenant);

		void fetchStock();

		void deleteExpired();

		void update();

		void rebuild();

		void load();

	}

	@EnableResilientMethods
	static class Inventory {

		private final Work warehouse;

		Inventory(Work warehouse) {
			this.warehouse = warehouse;
		}

		@Retryable(maxRetries = 2, delay = 100)
		public void synchronize() {
			this.warehouse.fetchStock();
		}

	}

	static class ConfigurableJob {

		private final Inventory inventory;

		ConfigurableJob(Inventory inventory) {
			this.inventory = inventory;
		}

		@Scheduled(fixedRateString = "${inventory.interval:5m}")
		@ScheduledLock(name = "inventory-sync", holdAtLeast = "${inventory.hold:285s}")
		public void synchronizeInventory() {
			this.inventory.synchronize();
		}

	}

	static class IndexJobs {

		private final Work index;

		IndexJobs(Work index) {
			this.index = index;
		}

		@Scheduled(cron = "0 */5 * * * *", zone = "UTC")
		@ScheduledLock(name = "index-update")
		@DistributedLock(name = "index", waitTimeString = "30m")
		public void updateIndex() {
			this.index.update();
		}

		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "index-rebuild")
		@DistributedLock(name = "index", waitTimeString = "30m")
		public void rebuildIndex() {
			this.index.rebuild();
		}

		@DistributedLock(name = "index", waitTimeString = "30m")
		public void updateAfterImport() {
			this.index.update();
		}

	}

	static class CatalogImport {

		@Autowired
		private Work catalog;

		@Autowired
		private IndexJobs indexJobs;

		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "catalog-import")
		public void importCatalog() {
			this.catalog.load();
			this.indexJobs.updateAfterImport();
		}

	}

	static class SearchIndex {

		@Autowired
		private Work work;

		@Scheduled(cron = "0 0 * * * *", zone = "UTC")
		@ScheduledLock(name = "search-index")
		public void update() {
			this.work.update();
		}

	}

	static class Prices {

		@Autowired
		private Work work;

		@DistributedLock(name = "prices", waitTimeString = "5m")
		public void load() {
			this.work.load();
		}

	}

	static class TenantLoop {

		private final List<String> tenants = List.of("acme", "globex", "acme");

		private final Tasks orderImport;

		TenantLoop(Tasks tasks) {
			this.orderImport = tasks;
		}

		@Scheduled(cron = "0 0 * * * *", zone = "UTC")
		public void importAllTenants() {
			this.tenants.forEach(this.orderImport::importOrders);
		}

	}

	static class Tasks {

		private final Work reports;

		private final Work importer;

		private final Inventory inventory;

		Tasks(Work work, Inventory inventory) {
			this.reports = work;
			this.importer = work;
			this.inventory = inventory;
		}

		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "nightly-report")
		public void createReport() {
			this.reports.create();
		}

		@Scheduled(fixedRateString = "5m")
		@ScheduledLock(name = "inventory-sync", holdAtLeast = "285s")
		public void synchronizeInventory() {
			this.inventory.synchronize();
		}

		@Scheduled(cron = "0 0 * * * *", zone = "UTC")
		@ScheduledLock(name = "cleanup", maxHold = "45m")
		public void cleanUp() {
			this.reports.deleteExpired();
		}

		@ScheduledLock(name = "import", key = "#tenant", holdAtLeast = "1m")
		public void importOrders(String tenant) {
			this.importer.run(tenant);
		}

	}

}

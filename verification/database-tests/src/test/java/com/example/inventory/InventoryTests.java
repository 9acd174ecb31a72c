/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks what the quick start says about its application. The scheduler is a mock, so
 * that no scheduled run competes with a test.
 */
@SpringBootTest
@TestPropertySource(locations = "test.properties", properties = "redlock.locks.product.wait-time=1m")
@AutoConfigureRedlock
@MockitoBean(types = TaskScheduler.class)
class InventoryTests {

	@Test
	void losesNoSaleAndFencesTransactions(@Autowired SalesController controller, @Autowired JdbcTemplate jdbc)
			throws Exception {
		Callable<Integer> sale = () -> controller.sell(1);
		Set<Integer> results = new HashSet<>();
		ExecutorService executor = Executors.newFixedThreadPool(8);
		try {
			for (Future<Integer> result : executor.invokeAll(Collections.nCopies(100, sale))) {
				results.add(result.get());
			}
		}
		finally {
			executor.shutdown();
		}
		assertThat(results).hasSize(100);
		assertThat(jdbc.queryForObject("SELECT quantity FROM product", Integer.class)).isEqualTo(9900);
		assertThat(jdbc.queryForList("SELECT token FROM redlock_fence", Long.class)).hasSize(1);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void printsReportOnlyIfJobIsNotLocked(@Autowired StockReport report, @Autowired InMemoryLocks locks,
			@Autowired ScheduledTaskHolder scheduler, CapturedOutput output) {
		assertThat(scheduler.getScheduledTasks()).hasSize(1);
		locks.hold("stock-report", Duration.ofMinutes(1));
		int start = output.length();
		report.print();
		assertThat(output.toString().substring(start)).doesNotContain("Products to reorder");
		locks.free("stock-report");
		report.print();
		assertThat(output.toString().substring(start)).contains("Products to reorder: 0");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.DemoRepository.Allocation;
import io.github.redlock.sample.demo.EventLog.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;

/**
 * Starts a simulated ticket sale and distributes its buyers evenly across the active
 * instances. Only one sale runs at a time.
 */
@Component
@ConditionalOnDemo
class SaleScenario {

	static final String SHOW = "gala";

	private static final String RESOURCE = "demo:sale";

	private static final Logger logger = LoggerFactory.getLogger(SaleScenario.class);

	private static final Duration TTL = Duration.ofSeconds(6);

	private static final Duration MAX_DURATION = Duration.ofMinutes(3);

	private static final int POLL_MILLIS = 100;

	private final Redlock redlock;

	private final ScenarioGuard guard;

	private final DemoRepository repository;

	private final ShowRepository shows;

	private final DemoExecutor executor;

	private final EventLog log;

	SaleScenario(Redlock redlock, ScenarioGuard guard, DemoRepository repository, ShowRepository shows,
			DemoExecutor executor, EventLog log) {
		this.redlock = redlock;
		this.guard = guard;
		this.repository = repository;
		this.shows = shows;
		this.executor = executor;
		this.log = log;
	}

	/**
	 * Start a sale.
	 * @throws DemoConflictException if a sale is already running
	 */
	void start(boolean locked, int buyers) {
		LockHandle lock = this.guard.acquire(RESOURCE, "A sale is already running. Wait for it to finish.");
		boolean started = false;
		try {
			this.redlock.run("show:" + SHOW, TTL, (showLock) -> this.repository.reset(SHOW));
			long sale = this.repository.addSale(locked, allocate(buyers));
			this.log.add(Level.INFO, "Sale " + sale + " started " + (locked ? "with the lock: " : "without the lock: ")
					+ buyers + " buyers");
			this.executor.run("sale-" + sale, () -> awaitCompletion(sale, lock));
			started = true;
		}
		finally {
			if (!started) {
				lock.release();
			}
		}
	}

	private List<Allocation> allocate(int buyers) {
		List<String> instances = this.repository.findInstanceIds();
		if (instances.isEmpty()) {
			throw new DemoConflictException("The application is still starting. Try again in a moment.");
		}
		List<Allocation> allocations = new ArrayList<>();
		for (int i = 0; i < instances.size(); i++) {
			int count = buyers * (i + 1) / instances.size() - buyers * i / instances.size();
			allocations.add(new Allocation(instances.get(i), count, 0, 0, 0, 0, false));
		}
		return allocations;
	}

	/**
	 * Wait until all buyers have finished, and then log the result. While this method
	 * waits, it holds the lock that prevents another sale from starting.
	 */
	private void awaitCompletion(long sale, LockHandle lock) {
		try (lock) {
			long start = System.nanoTime();
			while (isRunning(sale) && System.nanoTime() - start < MAX_DURATION.toNanos()) {
				Thread.sleep(POLL_MILLIS);
			}
			Show show = this.shows.find(SHOW);
			int oversold = show.sold() - show.capacity();
			int noQuorum = this.repository.findAllocations(sale).stream().mapToInt(Allocation::noQuorum).sum();
			this.log.add((oversold > 0) ? Level.ERROR : (noQuorum > 0) ? Level.WARNING : Level.SUCCESS,
					"Sale " + sale + " finished: " + show.sold() + " tickets sold for " + show.capacity() + " seats"
							+ ((oversold > 0) ? ", " + oversold + " oversold" : "")
							+ ((noQuorum > 0) ? ", " + noQuorum + " purchases failed for lack of a quorum" : ""));
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (RedlockException | DataAccessException ex) {
			logger.warn("Failed to complete sale {}", sale, ex);
		}
	}

	/**
	 * Return whether any active instance still has unfinished buyers.
	 */
	boolean isRunning(long sale) {
		List<String> active = this.repository.findInstanceIds();
		return this.repository.findAllocations(sale)
			.stream()
			.anyMatch((allocation) -> !allocation.finished() && active.contains(allocation.instance()));
	}

}

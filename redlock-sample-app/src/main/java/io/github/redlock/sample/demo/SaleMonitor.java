/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.github.redlock.sample.Show;
import io.github.redlock.sample.ShowRepository;
import io.github.redlock.sample.demo.DemoRepository.Allocation;
import io.github.redlock.sample.demo.DemoRepository.Sale;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Component;

/**
 * Polls the database for sales and starts the buyers assigned to this instance. The
 * monitor also tracks the progress of two sales: the latest sale with locking and the
 * latest sale without locking. This class is not thread-safe.
 */
@Component
@ConditionalOnDemo
class SaleMonitor {

	private static final int MAX_POINTS = 1000;

	private final DemoRepository repository;

	private final ShowRepository shows;

	private final SaleScenario sales;

	private final BuyerSimulator buyers;

	private final LocalInstance instance;

	private final Map<String, SaleView> views = new TreeMap<>();

	private @Nullable SaleProgress current;

	SaleMonitor(DemoRepository repository, ShowRepository shows, SaleScenario sales, BuyerSimulator buyers,
			LocalInstance instance) {
		this.repository = repository;
		this.shows = shows;
		this.sales = sales;
		this.buyers = buyers;
		this.instance = instance;
	}

	/**
	 * Update the progress of the current sale.
	 * @return the latest sale of each type, keyed by {@code locked} or {@code unlocked}
	 */
	Map<String, SaleView> refresh() {
		this.repository.findLastSale().ifPresent(this::refresh);
		return Map.copyOf(this.views);
	}

	private void refresh(Sale sale) {
		SaleProgress progress = this.current;
		if (progress == null || progress.sale.id() != sale.id()) {
			progress = new SaleProgress(sale);
			this.current = progress;
			startBuyers(progress);
		}
		if (progress.complete) {
			return;
		}
		BuyerCounters counters = progress.counters;
		if (counters != null) {
			this.repository.updateAllocation(sale.id(),
					counters.toAllocation(this.instance.id(), progress.buyers, progress.finished));
		}
		// Check whether the sale is running before counting the tickets, so that the
		// view of a finished sale always includes the last ticket.
		boolean running = this.sales.isRunning(sale.id());
		SaleView view = progress.view(this.shows.find(SaleScenario.SHOW), this.repository.findAllocations(sale.id()),
				running);
		this.views.put(sale.locked() ? "locked" : "unlocked", view);
		progress.complete = !running;
	}

	private void startBuyers(SaleProgress progress) {
		List<Allocation> allocations = this.repository.findAllocations(progress.sale.id());
		int firstNumber = 1;
		for (Allocation allocation : allocations) {
			if (allocation.instance().equals(this.instance.id()) && !allocation.finished()) {
				progress.buyers = allocation.buyers();
				progress.counters = this.buyers.start(progress.sale, allocation, firstNumber,
						() -> progress.finished = true);
			}
			firstNumber += allocation.buyers();
		}
	}

	/**
	 * The progress of the most recent sale.
	 */
	private static final class SaleProgress {

		private final Sale sale;

		private final long start = System.nanoTime();

		private final List<List<Long>> points = new ArrayList<>();

		private int buyers;

		private @Nullable BuyerCounters counters;

		/**
		 * Whether the buyers on this instance have finished.
		 */
		private volatile boolean finished;

		/**
		 * Whether all instances have finished and the final view has been created.
		 */
		private boolean complete;

		SaleProgress(Sale sale) {
			this.sale = sale;
		}

		private SaleView view(Show show, List<Allocation> allocations, boolean running) {
			long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - this.start);
			if (this.points.size() < MAX_POINTS || !running) {
				this.points.add(List.of(elapsed, (long) show.sold()));
			}
			return new SaleView(this.sale.id(), this.sale.locked(), running,
					allocations.stream().mapToInt(Allocation::buyers).sum(), show.capacity(), show.available(),
					show.sold(), Math.max(0, show.sold() - show.capacity()),
					allocations.stream().mapToInt(Allocation::soldOut).sum(),
					allocations.stream().mapToInt(Allocation::rejected).sum(),
					allocations.stream().mapToInt(Allocation::failed).sum(),
					allocations.stream().mapToInt(Allocation::noQuorum).sum(), elapsed, List.copyOf(this.points));
		}

	}

}

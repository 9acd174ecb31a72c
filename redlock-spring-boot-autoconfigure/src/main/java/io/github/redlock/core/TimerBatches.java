package io.github.redlock.core;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.github.redlock.spi.TimeSource;
import io.github.redlock.spi.TimeSource.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * Tasks that are due at the same time share one timer. Every lock sets a timer and nearly
 * always cancels it; here that is a change of a linked list. Thread-safe.
 */
final class TimerBatches {

	private final TimeSource time;

	private final Consumer<Runnable> runner;

	/** By the time at which they are due. */
	private final Map<Long, Batch> batches = new HashMap<>();

	/** The batch that was used last. It stays when it is empty, for the next task. */
	private @Nullable Batch latest;

	TimerBatches(TimeSource time, Consumer<Runnable> runner) {
		this.time = time;
		this.runner = runner;
	}

	synchronized Cancellable add(long at, Runnable task) {
		Batch batch = this.latest;
		if (batch == null || batch.at != at) {
			Batch previous = batch;
			batch = this.batches.computeIfAbsent(at, Batch::new);
			this.latest = batch;
			if (previous != null) {
				previous.dropIfUnused();
			}
		}
		return batch.new Entry(task).append();
	}

	private final class Batch {

		/** Boxed once, so that running the batch needs no memory. */
		private final Long at;

		/** Closes the ring of entries, and is none itself. */
		private final Entry head = new Entry(() -> {
		});

		private final Cancellable timer;

		private Batch(Long at) {
			this.at = at;
			this.timer = TimerBatches.this.time.schedule(at - TimerBatches.this.time.nanoTime(), this::run);
		}

		private void run() {
			synchronized (TimerBatches.this) {
				TimerBatches.this.batches.remove(this.at, this);
				if (TimerBatches.this.latest == this) {
					TimerBatches.this.latest = null;
				}
			}
			for (Runnable task = poll(); task != null; task = poll()) {
				TimerBatches.this.runner.accept(task);
			}
		}

		private @Nullable Runnable poll() {
			synchronized (TimerBatches.this) {
				Entry first = this.head.next;
				first.cancel();
				return (first != this.head) ? first.task : null;
			}
		}

		private void dropIfUnused() {
			if (this.head.next == this.head && TimerBatches.this.latest != this
					&& TimerBatches.this.batches.remove(this.at, this)) {
				this.timer.cancel();
			}
		}

		private final class Entry implements Cancellable {

			private final Runnable task;

			private Entry previous = this;

			private Entry next = this;

			private Entry(Runnable task) {
				this.task = task;
			}

			private Entry append() {
				this.next = Batch.this.head;
				this.previous = this.next.previous;
				this.previous.next = this;
				this.next.previous = this;
				return this;
			}

			@Override
			public void cancel() {
				synchronized (TimerBatches.this) {
					this.previous.next = this.next;
					this.next.previous = this.previous;
					this.previous = this;
					this.next = this;
					dropIfUnused();
				}
			}

		}

	}

}

package io.github.redlock.internal.concurrent;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * A timer for one task that many may ask for: while it is set, setting it again does
 * nothing. If it cannot be set, the next caller tries again. Thread-safe.
 */
public final class CoalescingTimer {

	private final BiConsumer<Long, Runnable> scheduler;

	private final Runnable task;

	private final AtomicBoolean set = new AtomicBoolean();

	public CoalescingTimer(BiConsumer<Long, Runnable> scheduler, Runnable task) {
		this.scheduler = scheduler;
		this.task = task;
	}

	/**
	 * Run the task after a delay.
	 * @return {@code false} if the timer was set already
	 */
	public boolean set(long delayNanos) {
		if (!this.set.compareAndSet(false, true)) {
			return false;
		}
		this.scheduler.accept(delayNanos, () -> {
			this.set.set(false);
			this.task.run();
		});
		return true;
	}

}

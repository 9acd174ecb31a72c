package io.github.redlock.internal.concurrent;

import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default {@link TimeSource}. It uses the JVM clocks, one timer thread for lock
 * renewal and node monitoring, a second timer thread for waiting callers, and a thread
 * pool for user code. Threads start on demand. Thread-safe.
 */
public final class SystemTimeSource implements TimeSource, AutoCloseable {

	private static final long GROWTH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	private static final long MAX_CALLBACK_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private static final Logger logger = LoggerFactory.getLogger(SystemTimeSource.class);

	private final ScheduledThreadPoolExecutor timer = thread("redlock-timer");

	private final ScheduledThreadPoolExecutor waiters = thread("redlock-waiters");

	private final ThreadPoolExecutor callbacks = DaemonThreads.cachedPool("redlock-callback-");

	private final ThreadPoolExecutor overflow = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS,
			new LinkedBlockingQueue<>(), (task) -> DaemonThreads.create("redlock-overflow", task));

	private static ScheduledThreadPoolExecutor thread(String name) {
		ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1,
				(task) -> DaemonThreads.create(name, task), new ThreadPoolExecutor.DiscardPolicy());
		thread.setRemoveOnCancelPolicy(true);
		thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
		return thread;
	}

	private static Cancellable schedule(ScheduledThreadPoolExecutor thread, long delayNanos, Runnable task) {
		Future<?> scheduled = thread.schedule(() -> runSafely(task), delayNanos, TimeUnit.NANOSECONDS);
		return () -> scheduled.cancel(false);
	}

	private static void runSafely(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			logger.error("A scheduled task failed; other tasks are not affected", ex);
		}
	}

	/** Return the monotonic time for code that performs real I/O and needs no timers. */
	public static long systemNanoTime() {
		return System.nanoTime();
	}

	@Override
	public long nanoTime() {
		return systemNanoTime();
	}

	@Override
	public long wallClockMicros() {
		Instant now = Instant.now();
		return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1000;
	}

	@Override
	public Cancellable schedule(long delayNanos, Runnable task) {
		return schedule(this.timer, delayNanos, task);
	}

	/**
	 * {@inheritDoc} If no pool thread is idle, the task waits briefly for an idle thread
	 * before a new thread is started. Otherwise, a burst of short tasks would start
	 * hundreds of threads.
	 */
	@Override
	public void execute(Runnable task) {
		if (!this.callbacks.getQueue().offer(task)) {
			long deadline = nanoTime() + MAX_CALLBACK_DELAY_NANOS;
			this.overflow.execute(() -> handOff(task, Math.min(deadline - nanoTime(), GROWTH_INTERVAL_NANOS)));
		}
	}

	private void handOff(Runnable task, long waitNanos) {
		try {
			if (this.callbacks.getQueue().offer(task, waitNanos, TimeUnit.NANOSECONDS)) {
				return;
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		this.callbacks.execute(task);
	}

	@Override
	public Cancellable scheduleForWaiter(long delayNanos, Runnable task) {
		return schedule(this.waiters, delayNanos, task);
	}

	/**
	 * Discard the scheduled tasks that are not yet due. Running tasks are not
	 * interrupted.
	 */
	@Override
	public void close() {
		this.timer.shutdown();
		this.waiters.shutdown();
		// Do not shut down the callback pools, because lost locks and failed
		// acquisitions must still be reported. Let their idle threads end quickly
		// instead.
		this.overflow.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
		this.callbacks.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
	}

}

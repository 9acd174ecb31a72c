package io.github.redlock.core;

import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.github.redlock.spi.TimeSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time of production: the clocks of the JVM, and two daemon threads for everything
 * that is scheduled: one for the callers that wait, however many, and one for what must
 * not wait for them, such as the extension of a lock. A {@link DefaultRedlock} makes its
 * own, unless it is given one to share with others.
 *
 * @since 0.1.0
 */
public final class SystemTime implements TimeSource, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SystemTime.class);

	private final ScheduledThreadPoolExecutor timer = thread("redlock-timer");

	private final ScheduledThreadPoolExecutor waiters = thread("redlock-waiters");

	private final TimerBatches batches = new TimerBatches(this, SystemTime::runSafely);

	/**
	 * Start no thread yet.
	 */
	public SystemTime() {
	}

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
			report(ex);
		}
	}

	/**
	 * There may not even be memory left to say so.
	 */
	private static void report(Throwable error) {
		try {
			logger.error("A scheduled task failed; the others go on", error);
		}
		catch (Throwable ex) {
			// The timer has to go on in any case.
		}
	}

	@Override
	public long nanoTime() {
		return System.nanoTime();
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

	@Override
	public Cancellable scheduleTogether(long delayNanos, long earlyNanos, Runnable task) {
		long now = nanoTime();
		return this.batches.add(now + delayNanos - earlier(now + delayNanos, earlyNanos), task);
	}

	/**
	 * How much earlier a task runs so that it does so together with others: at the last
	 * multiple of the time by which it may be early.
	 */
	static long earlier(long at, long earlyNanos) {
		return (earlyNanos > 0) ? Math.floorMod(at, earlyNanos) : 0;
	}

	@Override
	public Cancellable scheduleForWaiter(long delayNanos, Runnable task) {
		return schedule(this.waiters, delayNanos, task);
	}

	/**
	 * Drop what is not due yet. What runs goes on.
	 */
	@Override
	public void close() {
		this.timer.shutdown();
		this.waiters.shutdown();
	}

}

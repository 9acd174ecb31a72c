package io.github.redlock.internal.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;

/**
 * The only door to time: a monotonic clock, a scheduler and a way to wait. Tests put a
 * virtual clock behind it.
 * <p>
 * Implementations are thread-safe.
 *
 * @since 0.1.0
 */
public interface TimeSource extends Awaiter, Executor {

	/**
	 * The monotonic clock. Every deadline is computed from it.
	 * @return nanoseconds since an arbitrary origin; only differences mean anything
	 * @see System#nanoTime()
	 */
	long nanoTime();

	/**
	 * The wall clock, used for nothing but the floor of fencing tokens.
	 * @return microseconds since 1970-01-01T00:00Z
	 */
	long wallClockMicros();

	/**
	 * Run a task once, later, on a thread that belongs to this source. The task does not
	 * block. A task that throws is reported and does not disturb other tasks.
	 * @param delayNanos how long from now, in nanoseconds; zero or less means as soon as
	 * possible
	 * @param task what to run
	 * @return a handle that cancels the task
	 */
	Cancellable schedule(long delayNanos, Runnable task);

	/**
	 * Like {@link #schedule}, for the callers that wait for a lock: however many such
	 * tasks there are, and however long they take, a task of {@link #schedule} does not
	 * wait for them. The extension of a lock that is held comes before any waiter. By
	 * default there is no such difference.
	 * @param delayNanos how long from now, in nanoseconds; zero or less means as soon as
	 * possible
	 * @param task what to run
	 * @return a handle that cancels the task
	 */
	default Cancellable scheduleForWaiter(long delayNanos, Runnable task) {
		return schedule(delayNanos, task);
	}

	/**
	 * Run user code, which may block. The task is never rejected and never runs on the
	 * calling thread or on a timer thread.
	 * @param task the task to run
	 */
	@Override
	void execute(Runnable task);

	@Override
	default void await(Operation operation) throws InterruptedException {
		while (!operation.advance()) {
			while (!operation.isReady()) {
				if (Thread.interrupted()) {
					throw new InterruptedException();
				}
				LockSupport.park(this);
			}
		}
	}

	@Override
	default void wake(Thread thread) {
		LockSupport.unpark(thread);
	}

	/**
	 * Something that will happen unless it is cancelled.
	 */
	interface Cancellable {

		/**
		 * Prevent the task from running if it has not started. Cancelling twice, or too
		 * late, is harmless.
		 */
		void cancel();

	}

}

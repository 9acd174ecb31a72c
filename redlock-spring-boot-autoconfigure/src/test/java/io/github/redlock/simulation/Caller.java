/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.github.redlock.internal.core.concurrent.TimeSource;

/**
 * A thread of a simulated process that calls the blocking lock API. Each caller is backed
 * by a real thread, so interrupts and thread-local variables work as usual. The thread
 * runs only when the {@link World} passes control to it. The thread returns control
 * whenever it waits.
 */
final class Caller {

	private static final ExecutorService THREADS = Executors.newCachedThreadPool((task) -> {
		Thread thread = new Thread(task, "simulated-caller");
		thread.setDaemon(true);
		return thread;
	});

	/** The real time between the checks of whether a thread is blocked. */
	private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

	/**
	 * The real time after which a thread that is not blocked is taken to loop forever.
	 */
	private static final long LOOP_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

	private final World world;

	private final SimulatedProcess process;

	private final String name;

	private final Semaphore turn = new Semaphore(0);

	private final Semaphore back = new Semaphore(0);

	private volatile Thread thread;

	private boolean waiting;

	private volatile boolean ended;

	private boolean killed;

	Caller(World world, SimulatedProcess process, String name) {
		this.world = world;
		this.process = process;
		this.name = name;
	}

	SimulatedProcess process() {
		return this.process;
	}

	void start(Runnable work) {
		THREADS.execute(() -> {
			this.turn.acquireUninterruptibly();
			this.thread = Thread.currentThread();
			try {
				if (!this.killed) {
					work.run();
				}
			}
			catch (Killed ex) {
				// The simulation has ended, so this thread can exit.
			}
			catch (RuntimeException | Error ex) {
				this.world.fail("unexpected in " + this.name + ": " + ex);
			}
			finally {
				this.ended = true;
				// Clear the interrupt flag before the pool reuses this thread.
				Thread.interrupted();
				this.back.release();
			}
		});
		this.process.execute(this::resume);
	}

	/** Run this thread until it waits or ends. */
	private void resume() {
		if (this.ended) {
			return;
		}
		Caller previous = this.world.current();
		this.world.setCurrent(this);
		this.turn.release();
		waitForReturn();
		this.world.setCurrent(previous);
	}

	/**
	 * Return whether the thread has taken its turn and waits without having returned it.
	 * On a busy machine, a healthy thread can also lack a processor for seconds.
	 */
	private boolean isBlocked() {
		return this.turn.availablePermits() == 0 && this.thread != null
				&& this.thread.getState() != Thread.State.RUNNABLE && this.back.availablePermits() == 0;
	}

	/**
	 * Wait until the caller returns control to the event loop. Report a hang if the
	 * caller blocks its real thread instead of waiting in virtual time.
	 */
	private void waitForReturn() {
		boolean interrupted = false;
		try {
			long end = System.nanoTime() + LOOP_TIMEOUT_NANOS;
			int blocked = 0;
			while (true) {
				try {
					if (this.back.tryAcquire(CHECK_INTERVAL_NANOS, TimeUnit.NANOSECONDS)) {
						return;
					}
					// One sample could show a brief wait, as for a class that is loading.
					blocked = isBlocked() ? blocked + 1 : 0;
					if (blocked > 1 || System.nanoTime() - end > 0) {
						this.world.fail("hang: " + this.name + " does not return control");
						this.ended = true;
						return;
					}
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Wait in virtual time until the condition is true or this thread is interrupted.
	 */
	void await(BooleanSupplier ready) throws InterruptedException {
		if (this.killed) {
			throw new Killed();
		}
		while (!ready.getAsBoolean()) {
			pauseOnce();
		}
	}

	/** Simulate work that takes the given time. */
	void work(long nanos) throws InterruptedException {
		boolean[] done = new boolean[1];
		TimeSource.Cancellable timer = this.process.schedule(nanos, () -> {
			done[0] = true;
			wake();
		});
		try {
			awaitOne(done);
		}
		finally {
			timer.cancel();
		}
	}

	private void awaitOne(boolean[] done) throws InterruptedException {
		while (!done[0]) {
			pauseOnce();
		}
	}

	private void pauseOnce() throws InterruptedException {
		if (Thread.interrupted()) {
			// Delay the InterruptedException so that the awaited result can arrive
			// before the exception is thrown.
			boolean[] reacted = new boolean[1];
			this.process.execute(() -> {
				reacted[0] = true;
				wake();
			});
			while (!reacted[0]) {
				pause();
			}
			throw new InterruptedException();
		}
		pause();
	}

	private void pause() {
		this.waiting = true;
		this.back.release();
		this.turn.acquireUninterruptibly();
		this.waiting = false;
		if (this.killed) {
			throw new Killed();
		}
	}

	void wake() {
		this.process.execute(() -> {
			if (this.waiting) {
				resume();
			}
		});
	}

	void interrupt() {
		if (this.thread != null && !this.ended) {
			this.thread.interrupt();
			wake();
		}
	}

	boolean hasEnded() {
		return this.ended;
	}

	/** Terminate this thread and return it to the pool. */
	void kill() {
		this.killed = true;
		this.world.setCurrent(this);
		while (!this.ended) {
			this.turn.release();
			waitForReturn();
		}
	}

	@Override
	public String toString() {
		return this.name;
	}

	@SuppressWarnings("serial")
	private static final class Killed extends Error {

		private Killed() {
			super("killed", null, false, false);
		}

	}

}

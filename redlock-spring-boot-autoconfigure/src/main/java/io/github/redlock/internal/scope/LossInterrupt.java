/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockHandle;
import io.github.redlock.internal.core.event.LockObservation.Work;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts the thread that runs the protected work if the lock is lost during that
 * work. No interrupt is sent after the work ends, because a pooled thread may already be
 * running another task. Nested locked methods share one {@code LossInterrupt}, because a
 * thread has only one interrupt flag.
 */
final class LossInterrupt {

	private static final ThreadLocal<@Nullable LossInterrupt> CURRENT = new ThreadLocal<>();

	private final Thread holder = Thread.currentThread();

	/**
	 * Records, for each method with {@code onLost = INTERRUPT} that is running on the
	 * thread, whether its lock has been lost.
	 */
	@GuardedBy("this")
	private final Map<Work<?, ?>, Boolean> running = new HashMap<>();

	/**
	 * Whether the thread's interrupt flag was already set when the first lock was lost.
	 */
	@GuardedBy("this")
	private boolean interruptedBefore;

	/**
	 * Run the given work on the current thread, and interrupt the thread if one of the
	 * given locks is lost.
	 */
	static <T extends @Nullable Object, X extends Throwable> T watch(List<LockHandle> locks, Work<T, X> work) throws X {
		if (locks.isEmpty()) {
			return work.run();
		}
		LossInterrupt outer = CURRENT.get();
		LossInterrupt interrupt = (outer != null) ? outer : new LossInterrupt();
		CURRENT.set(interrupt);
		interrupt.begin(work);
		LossWatch watch = new LossWatch(locks, () -> interrupt.interrupt(work));
		try {
			return work.run();
		}
		finally {
			watch.end();
			interrupt.end(work);
			if (outer == null) {
				CURRENT.remove();
			}
		}
	}

	private synchronized void begin(Work<?, ?> work) {
		this.running.put(work, false);
	}

	private synchronized void interrupt(Work<?, ?> work) {
		if (this.running.containsKey(work)) {
			if (!this.running.containsValue(true)) {
				this.interruptedBefore = this.holder.isInterrupted();
			}
			this.running.put(work, true);
			this.holder.interrupt();
		}
	}

	/**
	 * Stop tracking the given work. If its lock was lost, clear the interrupt that this
	 * loss has caused, unless the thread was already interrupted before. If an enclosing
	 * method has also lost its lock, set the flag again instead, because the given work
	 * may have consumed the interrupt.
	 */
	private synchronized void end(Work<?, ?> work) {
		boolean lost = Boolean.TRUE.equals(this.running.remove(work));
		if (lost && this.running.containsValue(true)) {
			this.holder.interrupt();
		}
		else if (lost && !this.interruptedBefore) {
			Thread.interrupted();
		}
	}

}

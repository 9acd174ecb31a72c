/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.lang.StackWalker.StackFrame;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.internal.core.options.MessageValues;

/**
 * Tells apart the callers that share a worker of a {@link ForkJoinPool}. While a task
 * waits for a future, as in each command of Lettuce, the pool runs other tasks on top of
 * its stack. Such a task is not a nested call, so it must not reenter the locks of its
 * thread. It must not wait for them either, because their holder continues only after it.
 * <p>
 * The pool does not reveal its current task, so a task is identified by the number of
 * tasks on the stack. Only a worker pays for reading its stack, and at most once for each
 * instance of this class. An instance belongs to one call, and is not thread-safe.
 */
public final class PoolTask {

	/** The last sentence of each refusal. */
	public static final String REMEDY = "Run such tasks on an executor of your own, such as a ThreadPoolTaskExecutor,"
			+ " instead of the common pool or a parallel stream";

	private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

	/** The methods with which a caller runs a task itself, as part of its own work. */
	private static final Set<String> DIRECT_CALLS = Set.of("invoke", "quietlyInvoke", "invokeAll");

	private int depth = -1;

	PoolTask() {
	}

	static boolean isOnWorker() {
		return Thread.currentThread() instanceof ForkJoinWorkerThread;
	}

	/** Record that the work of a scope runs in this task. */
	void adopt(LockScope scope) {
		scope.taskDepth(depth());
	}

	/** Return whether a scope of the current thread belongs to this task. */
	boolean has(LockScope scope) {
		return scope.taskDepth() == depth();
	}

	int depth() {
		if (this.depth < 0) {
			this.depth = isOnWorker() ? countTasks(STACK.walk((frames) -> frames.toList())) : 0;
		}
		return this.depth;
	}

	/**
	 * Each task has a frame of {@code exec()}, above a helper and the helper's caller.
	 */
	private static int countTasks(List<StackFrame> frames) {
		int tasks = 0;
		for (int i = 0; i + 2 < frames.size(); i++) {
			if (frames.get(i + 1).getDeclaringClass() == ForkJoinTask.class
					&& frames.get(i).getMethodName().equals("exec") && !isDirectCall(frames.get(i + 2))) {
				tasks++;
			}
		}
		return tasks;
	}

	private static boolean isDirectCall(StackFrame frame) {
		return frame.getDeclaringClass() == ForkJoinTask.class && DIRECT_CALLS.contains(frame.getMethodName());
	}

	/**
	 * Return whether a claim can reuse the lock of another task. A read lock of its own
	 * would be refused whenever a writer waits.
	 */
	static boolean canShare(LockClaim claim, DefaultLockHandle lock) {
		return claim.isRead() && lock.mode() == LockMode.READ && lock.isValid()
				&& lock.resources().containsAll(claim.resources());
	}

	/**
	 * Acquire a lock without waiting, beside the given locks of other tasks.
	 * @throws io.github.redlock.LockContentionException if it is not free
	 */
	static LockHandle acquireBeside(List<DefaultLockHandle> others, LockClaim claim) {
		// The nodes could have lost the holder's key, so they do not decide a sure
		// conflict.
		boolean excluded = claim.isExclusive()
				|| others.stream().anyMatch((lock) -> lock.mode() == LockMode.EXCLUSIVE && lock.permits() == 1);
		Optional<LockHandle> lock = excluded ? Optional.empty() : claim.redlock()
			.tryAcquire(claim.resources(), claim.options().toBuilder().waitTime(Duration.ZERO).build());
		return lock.orElseThrow(() -> LockNotAcquiredException
			.of(claim.resources(), Reason.HELD, List.of(), "Could not lock " + MessageValues.format(claim.resources())
					+ ": a ForkJoinPool has started this task on the thread of a waiting holder, which cannot release"
					+ " its lock until this task ends. " + REMEDY, null, null));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reasons against retrying after one of the library's exceptions.
 * <p>
 * The exception alone cannot tell. Suppose that a locked method commits a transaction,
 * and then calls another whose lock is unavailable. The inner call has done nothing, but
 * a retry of the outer one would commit twice. Or suppose that the application wraps the
 * exception in a checked one, for which Spring commits. Each reason is therefore a flag
 * of a lock or a transaction, which is read only when the application asks.
 * <p>
 * Flags are added where the exception is created, and whenever it leaves locked work.
 * They are kept outside the exception, because most of its types belong to Spring. This
 * class is thread-safe.
 */
public final class RetryEvidence {

	/** A value must not refer to a lock, which can refer to the exception. */
	private static final Map<Throwable, RetryEvidence> BY_FAILURE = Collections.synchronizedMap(new WeakHashMap<>());

	/** The flag of work whose outcome the library cannot see. */
	private static final AtomicBoolean UNKNOWN = new AtomicBoolean(true);

	/** Ends the search in a chain of causes that is a cycle. */
	private static final int MAX_CAUSES = 100;

	private final long threadId = Thread.currentThread().threadId();

	/** The reasons that lie in the failed work. */
	private final List<AtomicBoolean> ofWork = new CopyOnWriteArrayList<>();

	/** The reasons that lie in the lock and the transaction around the failure. */
	private final List<AtomicBoolean> ofCallers = new CopyOnWriteArrayList<>();

	/** The annotated method that the exception has left most recently. */
	private volatile @Nullable Method method;

	/** Whether that method has received an entity. Its callers can load it again. */
	private volatile boolean passesEntity;

	private RetryEvidence() {
	}

	/**
	 * Return the flags of the outermost lock and transaction of the current thread, which
	 * also see the commits of the inner ones. A throttle that stays on a pooled thread
	 * does not enclose that thread's later requests.
	 */
	public static Callers callers() {
		List<AtomicBoolean> flags = new ArrayList<>(0);
		BoundScopes.ofCurrentThread()
			.outermostFirst()
			.filter((scope) -> scope.expiry() != Expiry.LEASE_ENDED
					&& !(scope.tag() != null && scope.isLease() && scope.claim().protectsNoData()))
			.findFirst()
			.ifPresent((scope) -> flags.add(keepsEntities(scope) ? UNKNOWN : scope.handle().mayHaveCommitted));
		OpenTransaction transaction = OpenTransaction.innermost();
		if (transaction != null) {
			flags.add(transaction.mayHaveCommitted);
		}
		return new Callers(flags);
	}

	/**
	 * With open-in-view, a retry would find the changes that the failed work has made to
	 * its entities, unless a rollback clears the session.
	 */
	private static boolean keepsEntities(LockScope scope) {
		return scope.claim().context().transactions().hasEntitiesOutsideTransaction();
	}

	/**
	 * Record that a failure leaves nothing behind if the current transaction rolls back,
	 * and return that failure.
	 */
	public static <X extends RuntimeException> X undoneByRollback(X failure) {
		of(failure).addCurrentTransaction();
		return callers().addTo(failure);
	}

	/** Like {@link #undoneByRollback}, for a {@code Lock} that has left its thread. */
	static LockLostException unlocked(LockLostException loss, AtomicBoolean mayHaveCommitted) {
		of(undoneByRollback(loss)).ofWork.add(mayHaveCommitted);
		return loss;
	}

	private static RetryEvidence of(Throwable failure) {
		return BY_FAILURE.computeIfAbsent(failure, (_) -> new RetryEvidence());
	}

	/** A retry inside that transaction would find the writes of the failed attempt. */
	private void addCurrentTransaction() {
		OpenTransaction transaction = OpenTransaction.innermost();
		if (transaction != null) {
			this.ofWork.add(transaction.open);
		}
	}

	/**
	 * Record that an exception leaves work that has run on the current thread. If it
	 * comes from another thread, that thread may have committed without seeing the lock.
	 */
	static void leavesBlockingWork(Throwable failure, List<LockScope> scopes) {
		findCause(failure).map(BY_FAILURE::get)
			.filter((evidence) -> evidence.threadId == Thread.currentThread().threadId()
					&& !keepsEntities(scopes.getFirst()))
			.ifPresentOrElse((evidence) -> {
				if (scopes.stream().noneMatch((scope) -> scope.claim().suspendsTransaction())) {
					evidence.addCurrentTransaction();
				}
			}, () -> forbidRetry(failure));
	}

	/** Record that an exception leaves the work of a scope. */
	static void leaves(Throwable failure, LockScope scope) {
		findCause(failure).map(RetryEvidence::of).ifPresent((evidence) -> {
			evidence.ofWork.add(scope.handle().mayHaveCommitted);
			evidence.passesEntity = false;
		});
	}

	/**
	 * Record that an exception leaves an annotated method.
	 * @param passesEntity tests whether an argument is an entity. A rollback detaches it
	 * and keeps its changes, so a retry would store nothing, or store them twice
	 */
	public static void leaves(Throwable failure, Method method, BooleanSupplier passesEntity) {
		Throwable cause = findCause(failure).orElse(null);
		RetryEvidence evidence = (cause != null) ? BY_FAILURE.get(cause) : null;
		if (evidence != null) {
			evidence.method = method;
			boolean untouched = cause instanceof LockNotAcquiredException && evidence.ofWork.isEmpty();
			evidence.passesEntity = !untouched && passesEntity.getAsBoolean();
		}
	}

	/** Record that an exception leaves work whose commits the library cannot see. */
	public static void forbidRetry(Throwable failure) {
		findCause(failure).ifPresent((cause) -> of(cause).ofWork.add(UNKNOWN));
	}

	/**
	 * Return whether a retry is known to repeat no committed work.
	 * @param retried the method that would be repeated, if it is known
	 */
	public static boolean permitsRetry(Throwable failure, @Nullable Method retried) {
		Throwable cause = findCause(failure).orElse(null);
		if (cause == null || (cause instanceof LockLostException loss && (!loss.isRolledBack() || isUnderLostLock()))) {
			return false;
		}
		RetryEvidence evidence = BY_FAILURE.get(cause);
		if (evidence == null) {
			return true;
		}
		boolean repeatsCallers = retried == null || !retried.equals(evidence.method);
		return !evidence.passesEntity && evidence.ofWork.stream().noneMatch(AtomicBoolean::get)
				&& !(repeatsCallers && evidence.ofCallers.stream().anyMatch(AtomicBoolean::get));
	}

	/** Under a lost lock, each retry would be rolled back too. */
	private static boolean isUnderLostLock() {
		return BoundScopes.ofCurrentThread()
			.innermostFirst()
			.anyMatch((scope) -> scope.claim().guardsCommit() && scope.expiry() != Expiry.LEASE_ENDED
					&& !scope.handle().isValid());
	}

	/**
	 * Return the outermost of the library's exceptions, which knows the most. An
	 * {@code Error} is not searched, because it may be a stack overflow. An exception of
	 * the application is not looked up, because its {@code hashCode()} can fail or run a
	 * query.
	 */
	private static Optional<Throwable> findCause(Throwable failure) {
		Throwable cause = failure;
		for (int i = 0; i < MAX_CAUSES && cause instanceof Exception; i++, cause = cause.getCause()) {
			if (cause instanceof LockNotAcquiredException || cause instanceof LockLostException
					|| (cause.getClass().getName().startsWith("org.springframework.")
							&& BY_FAILURE.containsKey(cause))) {
				return Optional.of(cause);
			}
		}
		return Optional.empty();
	}

	/**
	 * The flags of the locked work and the transaction around a call. An asynchronous
	 * call captures them when it begins.
	 */
	public record Callers(List<AtomicBoolean> flags) {

		/** Add these flags to a failure of the call, and return that failure. */
		public <X extends Throwable> X addTo(X failure) {
			if (!this.flags.isEmpty()) {
				findCause(failure).ifPresent((cause) -> of(cause).ofCallers.addAll(this.flags));
			}
			return failure;
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.lang.reflect.Method;
import java.util.List;

import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects a lock that would end before the commit of {@code @DSTransactional}, the
 * annotation of the dynamic-datasource library. Spring does not manage that transaction,
 * so it cannot keep the lock, and the next holder would read the old data.
 * <p>
 * Its callbacks could postpone the release, but registering one changes when the
 * application's own callbacks of an inner transaction run.
 */
final class DsTransactions {

	private static final String CONTEXT = "com.baomidou.dynamic.datasource.tx.TransactionContext";

	private static final String GET_ID = "getXID";

	private static final @Nullable Method CURRENT_ID = findMethod(DsTransactions.class.getClassLoader());

	/** Bound while this class closes a handle, which reports its release again. */
	private static final ScopedValue<DefaultLockHandle> CLOSING = ScopedValue.newInstance();

	private DsTransactions() {
	}

	private static @Nullable Method findMethod(@Nullable ClassLoader classLoader) {
		return ClassUtils.isPresent(CONTEXT, classLoader)
				? ClassUtils.getMethod(ClassUtils.resolveClassName(CONTEXT, classLoader), GET_ID) : null;
	}

	private static @Nullable Object currentId() {
		return (CURRENT_ID != null) ? ReflectionUtils.invokeMethod(CURRENT_ID, null) : null;
	}

	/** Record whether the Spring transaction that has just begun is the inner one. */
	static void springTransactionBegun() {
		Object id = currentId();
		if (id != null) {
			TransactionSynchronizationManager.registerSynchronization(new BegunInside(id));
		}
	}

	/**
	 * Return whether the thread is in a {@code @DSTransactional} method, and in no Spring
	 * transaction around that method, which would keep its locks long enough.
	 */
	private static boolean isOutermost() {
		Object id = currentId();
		return id != null && (!GuardedTransaction.isActive()
				|| TransactionSynchronizationManager.getSynchronizations().contains(new BegunInside(id)));
	}

	/** Check a scope before its work starts. A reentered lock outlasts its scope. */
	static void checkEntry(LockScope scope) {
		if (isOutermost() && !scope.isReentered() && scope.claim().isKeptByTransaction()) {
			throw rejection("Cannot lock " + scope.claim().resources());
		}
	}

	/**
	 * Check the release of a handle. The failure rolls the transaction back, and the
	 * handle is closed nevertheless, because its owner will not try again.
	 */
	static void checkRelease(DefaultLockHandle lock) {
		if (isOutermost() && !CLOSING.isBound()) {
			ScopedValue.where(CLOSING, lock).run(lock::close);
			throw rejection("The handle of the lock on " + lock.resources() + " was released");
		}
	}

	private static IllegalStateException rejection(String event) {
		return new IllegalStateException(event + " inside @DSTransactional: Spring does not manage that transaction, so"
				+ " it cannot keep a lock until its commit, and the next holder could read the old data. Hold the lock around"
				+ " the outermost @DSTransactional method, for example with @DistributedLock on that method, or replace"
				+ " @DSTransactional with @Transactional and @DS. If the locked work is committed before the release, as with"
				+ " DsPropagation.REQUIRES_NEW, set releaseAfterTransaction to false. " + LockClaim.NO_DATA_ADVICE);
	}

	/** Marks a Spring transaction that began inside the transaction with the given ID. */
	private record BegunInside(Object id) implements TransactionSynchronization {
	}

	/** Lets a native image find the transaction, which it would otherwise overlook. */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.reflection()
				.registerTypeIfPresent(classLoader, CONTEXT,
						(type) -> type.withMethod(GET_ID, List.of(), ExecutableMode.INVOKE));
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.common;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.transaction.fencing.FencingErrors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.transaction.support.TransactionTemplate;

/**
 * Warns about code that can lose updates. A warning is logged even if no conflict has
 * occurred, so that developers see it early. It is not repeated for the same place in the
 * code. This class is thread-safe.
 */
public final class Warnings implements Serializable {

	/**
	 * The instance for a transaction that cannot be traced to an application context, for
	 * example because its manager is not a bean. It reports no late lock, because such a
	 * transaction may already have committed, and be running its callbacks.
	 */
	public static final Warnings WITHOUT_CONTEXT = new Warnings();

	private static final long serialVersionUID = 1L;

	/**
	 * The most transactions to report for one method. An application can generate
	 * transaction names, which would otherwise fill the memory and the log.
	 */
	private static final int MAX_TRANSACTIONS = 20;

	private static final Logger logger = LoggerFactory.getLogger(Warnings.class);

	private static final String LATE_LOCK_LOGGER = "io.github.redlock.latelock";

	/** Correct code can get this warning too, so it has a level of its own. */
	private static final Logger lateLockLogger = LoggerFactory.getLogger(LATE_LOCK_LOGGER);

	private static final List<String> FRAMEWORKS = List.of("java.", "jdk.", "org.springframework.", "org.hibernate.");

	private final ConcurrentHashMap.KeySetView<String, Boolean> logged = ConcurrentHashMap.newKeySet();

	/** For each locked method, the transactions that a warning has already named. */
	private final ConcurrentHashMap<String, Set<String>> lateTransactions = new ConcurrentHashMap<>();

	/**
	 * Report a lock that was acquired, not reentered, inside a read-write transaction.
	 * @param transaction the name of the transaction, if it has one
	 * @param checksSnapshot whether fencing has compared row versions on MySQL. The
	 * warning then adds which contended calls fail
	 */
	public void lateLock(LockScope scope, @Nullable String transaction, boolean checksSnapshot) {
		// The message does not name these settings, because a hurried reader would apply
		// them to a lock that does protect data.
		if (equals(WITHOUT_CONTEXT) || !lateLockLogger.isWarnEnabled() || scope.claim().protectsNoData()) {
			return;
		}
		String method = method(scope);
		Set<String> reported = this.lateTransactions.computeIfAbsent(method, (_) -> ConcurrentHashMap.newKeySet());
		// Report each transaction name once. All unnamed transactions count as one,
		// because telling them apart takes a stack walk, which is too slow for each call.
		if (reported.size() < MAX_TRANSACTIONS && reported.add(transaction + " " + checksSnapshot)) {
			String name = (transaction != null) ? transaction : templateCaller();
			lateLockLogger.warn(
					"{} acquired the lock on {} inside a running transaction ({}). The lock does not protect what that"
							+ " transaction has read before, and a repeatable-read snapshot"
							+ " can return the old data again. {}. If the code is correct, set logging.level.{}=error to silence this warning",
					method, scope.handle().resources(), name,
					checksSnapshot
							? "If the transaction has already read or locked something, a contended call can fail. It can also lose"
									+ " an update, for example if the previous holder has written outside a transaction. "
									+ FencingErrors.STALE_SNAPSHOT_FIX
							: "Acquire the lock before the transaction begins. Otherwise, load the data only under the lock, keep"
									+ " releaseAfterTransaction enabled and set READ_COMMITTED isolation on the method that begins the"
									+ " transaction, or add @Version, which makes conflicting calls fail",
					LATE_LOCK_LOGGER);
		}
	}

	/**
	 * Report a read-write transaction that cannot store the tokens of the given scopes.
	 * This is logged once per manager, or once per lock name if the manager is unknown.
	 */
	public void unfenced(List<LockScope> scopes, String manager) {
		for (LockScope scope : scopes) {
			if (scope.claim().usesFencingTable() && this.logged
				.add("unfenced " + manager + (equals(WITHOUT_CONTEXT) ? scope.claim().options().label() : ""))) {
				logger
					.warn("A transaction of {} runs under the lock on {} but is not fenced, because it has no access to"
							+ " the fencing table. A paused holder can overwrite its updates. Store CurrentLock.get().fencingToken()"
							+ " in the protected row before you read it, and check it in each update. This warning then remains. "
							+ LockClaim.NO_DATA_ADVICE + " (@ScheduledLock has only fenced)", manager,
							scope.handle().resources());
			}
		}
	}

	private static String method(LockScope scope) {
		Object method = scope.claim().method();
		return (method != null) ? method.toString() : caller();
	}

	/** Return the innermost application method on the stack of the current thread. */
	private static String caller() {
		return caller((_) -> false).orElse("A method");
	}

	/** Return the application method that has begun a programmatic transaction. */
	private static String templateCaller() {
		return caller((frame) -> frame.getDeclaringClass() != TransactionTemplate.class).orElse("unnamed");
	}

	private static Optional<String> caller(Predicate<StackWalker.StackFrame> skipped) {
		return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
			.walk((frames) -> frames.dropWhile(skipped)
				.filter((frame) -> isApplication(frame.getDeclaringClass()))
				.map((frame) -> frame.getClassName() + "." + frame.getMethodName())
				.findFirst());
	}

	private static boolean isApplication(Class<?> type) {
		boolean library = type.getName().startsWith("io.github.redlock.")
				&& type.getProtectionDomain().equals(Warnings.class.getProtectionDomain());
		return !library && !type.getName().contains("$$") && FRAMEWORKS.stream().noneMatch(type.getName()::startsWith);
	}

}

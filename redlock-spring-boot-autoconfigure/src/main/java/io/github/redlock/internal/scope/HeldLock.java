package io.github.redlock.internal.scope;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.LockReleaseException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import org.jspecify.annotations.Nullable;

/**
 * A lock that the running code can access as its current lock. This object also records
 * which {@link Redlock} acquired the lock. The locks of a thread or of a Reactor context
 * form a chain that leads from the innermost scope to the outermost. A thread cannot
 * necessarily reenter every lock in its chain, because {@link ThreadHold} tracks
 * reentrancy separately.
 */
public final class HeldLock {

	private static final ThreadLocal<@Nullable HeldLock> HELD = new ThreadLocal<>();

	/**
	 * The {@link Redlock} that acquired the lock, or {@code null} if locking is disabled.
	 */
	private final @Nullable Redlock redlock;

	private final LockHandle lock;

	/** The lock of the surrounding scope, if any. */
	private volatile @Nullable HeldLock outer;

	/** Whether losing the lock rolls back transactions inside its scope. */
	private final boolean guardsCommit;

	private volatile boolean ended;

	public HeldLock(@Nullable Redlock redlock, LockHandle lock, boolean guardsCommit, @Nullable HeldLock outer) {
		this.guardsCommit = guardsCommit;
		this.redlock = redlock;
		this.lock = lock;
		this.outer = outer;
	}

	public LockHandle lock() {
		return this.lock;
	}

	/**
	 * Return the exception for the innermost lost lock in the given chain that rolls back
	 * transactions inside its scope.
	 */
	public static Optional<LockLostException> findLossBeforeCommit(@Nullable HeldLock innermost) {
		return all(innermost).stream()
			.filter((held) -> held.guardsCommit && isLost(held.lock))
			.findFirst()
			.map((held) -> loss(held.lock));
	}

	/** Record that a transaction has committed under the locks in the given chain. */
	public static void markCommitted(@Nullable HeldLock innermost) {
		all(innermost).forEach((held) -> Scopable.recordCommit(held.lock));
	}

	/**
	 * Return the innermost lock in the given chain, skipping locks whose scope has ended.
	 */
	private static @Nullable HeldLock innermost(@Nullable HeldLock first) {
		HeldLock held = first;
		while (held != null && held.ended) {
			held = held.outer;
		}
		return held;
	}

	/**
	 * Return the locks of a chain, innermost first.
	 */
	public static List<HeldLock> all(@Nullable HeldLock innermost) {
		List<HeldLock> all = new ArrayList<>();
		for (HeldLock held = innermost(innermost); held != null; held = innermost(held.outer)) {
			all.add(held);
		}
		return all;
	}

	/**
	 * Return the locks that were acquired by the given {@link Redlock} and cover any of
	 * the given resources.
	 */
	public static List<LockHandle> findAnyOf(Collection<HeldLock> held, Redlock redlock, Collection<String> resources) {
		return held.stream()
			.filter((each) -> redlock.equals(each.redlock))
			.map(HeldLock::lock)
			.filter((lock) -> lock.resources().stream().anyMatch(resources::contains))
			.toList();
	}

	/**
	 * Release a lock.
	 * @return the exception that reports a lost lock or an unconfirmed release, or
	 * {@code null} if the release succeeded
	 */
	public static @Nullable RedlockException release(LockHandle lock) {
		try {
			return lock.release() ? null : loss(lock);
		}
		catch (LockReleaseException ex) {
			return ex;
		}
	}

	/**
	 * Add the given locks to the chain of an outer scope. The first lock in the list
	 * becomes the innermost lock of the chain.
	 */
	public static @Nullable HeldLock stack(@Nullable Redlock redlock, List<LockHandle> locks, boolean guardsCommit,
			@Nullable HeldLock outer) {
		HeldLock top = outer;
		for (int i = locks.size() - 1; i >= 0; i--) {
			top = new HeldLock(redlock, locks.get(i), guardsCommit, top);
		}
		return top;
	}

	/**
	 * Return whether a lock was lost. A lock that was released normally does not count as
	 * lost.
	 */
	public static boolean isLost(LockHandle lock) {
		return findLoss(lock) != null;
	}

	/**
	 * Return an exception that reports the loss of the given lock. The exception has the
	 * stack trace of the current thread.
	 */
	public static LockLostException loss(LockHandle lock) {
		LockLostException loss = findLoss(lock);
		return (loss != null) ? loss : new LockLostException(lock.resources(),
				"The lock on " + lock.resources() + " was lost or released while it was still in use", null);
	}

	private static @Nullable LockLostException findLoss(LockHandle lock) {
		try {
			lock.ensureValid();
			return null;
		}
		catch (LockLostException | IllegalStateException ex) {
			return (ex instanceof LockLostException loss) ? loss : null;
		}
	}

	/**
	 * Check that a nested request for the given resources can reenter the given locks.
	 * @throws IllegalStateException if the locks cover only some of the resources, or
	 * allow more concurrent holders than the nested request does
	 * @throws LockLostException if one of the locks is no longer valid
	 */
	public static void checkReentry(Collection<String> resources, LockOptions options, List<LockHandle> locks) {
		List<String> held = locks.stream().flatMap((lock) -> lock.resources().stream()).distinct().toList();
		if (!held.containsAll(resources)) {
			throw new IllegalStateException("The caller holds " + held + " and now requests " + resources
					+ ", so it would hold one lock while waiting for another. Lock them together in the outer scope");
		}
		for (LockHandle lock : locks) {
			if (options.mode().orElse(null) != LockMode.READ
					&& (lock.mode() == LockMode.READ || options.permits().orElse(1) < lock.permits())) {
				throw upgrade(lock, options, false);
			}
			if (!lock.isValid()) {
				LockLostException loss = findLoss(lock);
				throw new LockLostException(lock.resources(),
						"Cannot reenter the lock on " + lock.resources()
								+ " because it was lost or released; the nested call was not run",
						loss, loss != null && loss.isCommitted());
			}
		}
	}

	static IllegalStateException upgrade(LockHandle held, LockOptions options, boolean keptByTransaction) {
		int permits = options.permits().orElse(1);
		return new IllegalStateException("Cannot upgrade "
				+ ((held.permits() > 1) ? "one of " + held.permits() + " permits" : "the read lock") + " on "
				+ held.resources() + " to " + ((permits > 1) ? "one of " + permits + " permits" : "a write lock")
				+ ", because the caller would wait for itself. "
				+ (keptByTransaction
						? "An earlier call holds the read lock until the current transaction ends. Set"
								+ " releaseAfterTransaction = false on the read method, or acquire the write lock first"
						: "Release the held lock first, or acquire the more restrictive lock in the outer scope"));
	}

	/** Return the innermost lock of the current thread. */
	public static @Nullable HeldLock current() {
		return innermost(HELD.get());
	}

	/**
	 * Bind locks to the current thread until the returned action is run. The action may
	 * be run on any thread.
	 * @param stack a function that adds the new locks to the thread's current chain of
	 * locks
	 */
	public static Runnable pushAll(UnaryOperator<@Nullable HeldLock> stack) {
		HeldLock outer = current();
		HeldLock top = stack.apply(outer);
		HELD.set(top);
		List<HeldLock> pushed = new ArrayList<>(1);
		for (HeldLock held = top; held != null && !held.equals(outer); held = held.outer) {
			pushed.add(held);
		}
		return () -> {
			pushed.forEach((held) -> held.ended = true);
			HeldLock innermost = current();
			HELD.set(innermost);
			// Scopes can end in any order. Remove ended scopes from the middle of the
			// chain as well, so that the chain cannot grow indefinitely.
			for (HeldLock held = innermost; held != null; held = held.outer) {
				held.outer = innermost(held.outer);
			}
		};
	}

	public static void assertLocked(@Nullable HeldLock innermost, List<String> expected) {
		List<LockHandle> held = all(innermost).stream().map(HeldLock::lock).toList();
		List<LockHandle> covering = expected.isEmpty() ? held.subList(0, 1)
				: held.stream().filter((lock) -> lock.resources().stream().anyMatch(expected::contains)).toList();
		Set<String> covered = covering.stream()
			.flatMap((lock) -> lock.resources().stream())
			.collect(Collectors.toSet());
		if (!covered.containsAll(expected)) {
			throw new IllegalStateException("Expected a lock on " + expected + ", but the caller holds "
					+ held.stream().flatMap((lock) -> lock.resources().stream()).toList()
					+ ". Self-invocation may have bypassed the proxy");
		}
		for (LockHandle lock : covering) {
			if (!lock.isValid()) {
				throw new IllegalStateException("The lock on " + lock.resources() + " is no longer valid");
			}
		}
	}

}

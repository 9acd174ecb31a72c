package io.github.redlock.spi;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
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
 * A lock and the {@link Redlock} that took it: a lock on the same resource on other nodes
 * is another lock.
 */
public final class HeldLock {

	private static final ThreadLocal<@Nullable HeldLock> HELD = new ThreadLocal<>();

	/** The owner of the lock, {@code null} if locking is disabled. */
	private final @Nullable Redlock redlock;

	private final LockHandle lock;

	/** The lock under which this one was taken, {@code null} for none. */
	private final @Nullable HeldLock outer;

	private final boolean guardsCommit;

	private volatile boolean over;

	public HeldLock(@Nullable Redlock redlock, LockHandle lock, boolean guardsCommit, @Nullable HeldLock outer) {
		this.guardsCommit = guardsCommit;
		this.redlock = redlock;
		this.lock = lock;
		this.outer = outer;
	}

	public LockHandle lock() {
		return this.lock;
	}

	/** Return whether losing the lock rolls back transactions inside its scope. */
	public boolean guardsCommit() {
		return this.guardsCommit;
	}

	/**
	 * What it was held for has ended. Any thread.
	 */
	void end() {
		this.over = true;
	}

	/**
	 * Whether its thread has the same resource by another lock now: it was left to its
	 * end.
	 */
	boolean isReplacedBy(LockHandle next) {
		return !this.lock.isValid() && !Collections.disjoint(this.lock.resources(), next.resources());
	}

	/**
	 * The first one that is not over: this, or one of those around it.
	 */
	public static @Nullable HeldLock innermost(@Nullable HeldLock first) {
		HeldLock held = first;
		while (held != null && held.over) {
			held = held.outer;
		}
		return held;
	}

	/**
	 * A lock and those around it.
	 */
	public static List<HeldLock> all(@Nullable HeldLock innermost) {
		List<HeldLock> all = new ArrayList<>();
		for (HeldLock held = innermost(innermost); held != null; held = innermost(held.outer)) {
			all.add(held);
		}
		return all;
	}

	/**
	 * Those that cover any of the resources.
	 */
	public static List<LockHandle> findAnyOf(Collection<HeldLock> held, Redlock redlock, Collection<String> resources) {
		return held.stream()
			.filter((each) -> redlock.equals(each.redlock))
			.map(HeldLock::lock)
			.filter((lock) -> lock.resources().stream().anyMatch(resources::contains))
			.toList();
	}

	/**
	 * Release.
	 * @return what went wrong: a loss, an unconfirmed release, or nothing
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
	 * Release a lock that protects nothing. What goes wrong is logged and published.
	 */
	public static void releaseInBackground(LockHandle lock) {
		CompletionStage<Boolean> unused = lock.releaseAsync();
	}

	/** Return whether a lock was lost, as opposed to valid or released. */
	public static boolean isLost(LockHandle lock) {
		return findLoss(lock) != null;
	}

	/** Return the loss of a lock, with the stack trace of the current thread. */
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
	 * What a nested method gets that would need a lock which is over.
	 */
	public static LockLostException lostBefore(LockHandle lock) {
		return new LockLostException(lock.resources(), "Lost the lock on " + lock.resources()
				+ " before a nested method that needs it was called; the method was not run", null);
	}

	/**
	 * Reject reentry if the held lock admits more concurrent holders than requested.
	 * @throws IllegalStateException if the caller would wait for itself
	 */
	public static void checkReentry(LockOptions requested, LockHandle held) {
		if (requested.mode().orElse(null) == LockMode.READ) {
			return;
		}
		int permits = requested.permits().orElse(1);
		if (held.mode() == LockMode.READ || permits < held.permits()) {
			throw new IllegalStateException("Cannot upgrade "
					+ ((held.mode() == LockMode.READ) ? "the read lock" : "one of " + held.permits() + " permits")
					+ " on " + held.resources() + " to "
					+ ((permits == 1) ? "an exclusive (write) lock" : "one of " + permits + " permits")
					+ ", because the caller would wait for itself. Release the held lock first,"
					+ " or acquire the more restrictive lock in the outer scope");
		}
	}

	/** Return the innermost lock of the current thread. */
	public static @Nullable HeldLock current() {
		return innermost(HELD.get());
	}

	/**
	 * Bind a lock to the current thread until the returned action runs, on any thread.
	 */
	public static Runnable enter(Redlock redlock, LockHandle lock) {
		all(HELD.get()).stream().filter((earlier) -> earlier.isReplacedBy(lock)).forEach(HeldLock::end);
		// A lock that is never unlocked must not block all later commits on this thread.
		return pushAll((outer) -> new HeldLock(redlock, lock, false, outer));
	}

	/**
	 * Bind locks to the current thread until the returned action runs, on any thread.
	 * @param stack stacks the new locks on the current innermost lock
	 */
	public static Runnable pushAll(UnaryOperator<@Nullable HeldLock> stack) {
		HeldLock outer = current();
		HeldLock top = stack.apply(outer);
		HELD.set(top);
		return () -> {
			for (HeldLock held = top; held != null && !held.equals(outer); held = held.outer) {
				pop(held);
			}
		};
	}

	public static HeldLock push(Redlock redlock, LockHandle lock) {
		HeldLock held = new HeldLock(redlock, lock, true, current());
		HELD.set(held);
		return held;
	}

	public static void pop(HeldLock held) {
		held.end();
		HeldLock innermost = current();
		if (innermost != null) {
			HELD.set(innermost);
		}
		else {
			HELD.remove();
		}
	}

	public static void assertLocked(@Nullable HeldLock innermost, List<String> wanted) {
		List<LockHandle> held = all(innermost).stream().map(HeldLock::lock).toList();
		List<LockHandle> covering = wanted.isEmpty() ? held.subList(0, 1)
				: held.stream().filter((lock) -> lock.resources().stream().anyMatch(wanted::contains)).toList();
		Set<String> covered = covering.stream()
			.flatMap((lock) -> lock.resources().stream())
			.collect(Collectors.toSet());
		if (!covered.containsAll(wanted)) {
			throw new IllegalStateException("Expected to run under a lock on " + wanted + ", but there is one on "
					+ held.stream().flatMap((lock) -> lock.resources().stream()).toList()
					+ ": the method was called from within its own object, past the proxy");
		}
		for (LockHandle lock : covering) {
			if (!lock.isValid()) {
				throw new IllegalStateException("The lock on " + lock.resources() + " is not valid any more");
			}
		}
	}

}

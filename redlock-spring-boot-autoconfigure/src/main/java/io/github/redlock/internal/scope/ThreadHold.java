package io.github.redlock.internal.scope;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import org.jspecify.annotations.Nullable;

/**
 * Records that a blocking scope is using a lock. Such a record is called a hold. A
 * blocking scope is a callback, an annotated method, a call to {@code Lock.lock()}, or a
 * transaction that keeps a lock until it completes. Each time a thread reenters a lock,
 * this class creates another hold.
 * <p>
 * Holds can end in any order and on any thread. A lock is released when its last hold
 * ends. A write lock is downgraded to a read lock when all remaining holds need only read
 * access.
 */
public final class ThreadHold {

	/**
	 * The {@link ThreadHold holds} of each thread, most recent first. They are indexed by
	 * resource because a single transaction can keep thousands of locks. All access must
	 * synchronize on the map.
	 */
	private static final ThreadLocal<Map<String, Deque<ThreadHold>>> HOLDS = ThreadLocal.withInitial(HashMap::new);

	private static final AtomicLong SEQUENCE = new AtomicLong();

	private final long sequence = SEQUENCE.incrementAndGet();

	private final Map<String, Deque<ThreadHold>> holds = HOLDS.get();

	private final Redlock redlock;

	private final List<LockHandle> locks;

	/**
	 * Whether the scope requested a read lock. The lock that the scope reentered may
	 * still be a write lock.
	 */
	private final boolean read;

	private volatile boolean kept;

	private volatile @Nullable Object tag;

	private volatile @Nullable Runnable unbind;

	private ThreadHold(Redlock redlock, List<LockHandle> locks, boolean read) {
		this.redlock = redlock;
		this.locks = locks;
		this.read = read;
	}

	/**
	 * Create the first {@link ThreadHold} for a lock that the current thread has just
	 * acquired.
	 */
	public static ThreadHold first(Redlock redlock, LockHandle lock) {
		return new ThreadHold(redlock, List.of(lock), lock.mode() == LockMode.READ).register();
	}

	private ThreadHold register() {
		synchronized (this.holds) {
			for (LockHandle lock : this.locks) {
				for (String resource : lock.resources()) {
					this.holds.computeIfAbsent(resource, (key) -> new ArrayDeque<>(2)).addFirst(this);
				}
			}
		}
		return this;
	}

	/**
	 * Reenter the locks that the current thread holds on the given resources.
	 * @return the new hold, or {@code null} if the caller must acquire the lock
	 * @throws IllegalStateException if the thread would have to wait for a lock that it
	 * already holds
	 * @throws LockLostException if a held lock is no longer valid
	 */
	public static @Nullable ThreadHold reenter(Redlock redlock, Collection<String> resources, LockOptions options) {
		boolean read = options.mode().orElse(null) == LockMode.READ;
		Map<String, Deque<ThreadHold>> holds = HOLDS.get();
		synchronized (holds) {
			List<LockHandle> locks = find(redlock, resources);
			if (locks.isEmpty()) {
				rejectAsyncScope(redlock, resources);
				return null;
			}
			for (LockHandle lock : locks) {
				List<ThreadHold> users = usersOf(holds, lock);
				if (!read && users.stream().allMatch((user) -> user.read)) {
					throw HeldLock.upgrade(lock, options, users.stream().anyMatch((user) -> user.kept));
				}
			}
			HeldLock.checkReentry(resources, options, locks);
			return new ThreadHold(redlock, locks, read).register();
		}
	}

	/**
	 * Reject a blocking call if a surrounding asynchronous scope has locked the same
	 * resource. The lock of an asynchronous scope is visible to the thread but has no
	 * {@link ThreadHold}, so the blocking call cannot reenter it.
	 */
	private static void rejectAsyncScope(Redlock redlock, Collection<String> resources) {
		HeldLock current = HeldLock.current();
		if (current != null && !HeldLock.findAnyOf(HeldLock.all(current), redlock, resources).isEmpty()) {
			throw new IllegalStateException("Cannot lock " + resources + " in a blocking call, because the surrounding"
					+ " asynchronous scope holds the lock and cannot be reentered by thread. Call code that does not"
					+ " lock the resource again");
		}
	}

	/** Return the locks that the current thread holds on any of the given resources. */
	public static List<LockHandle> find(Redlock redlock, Collection<String> resources) {
		Map<String, Deque<ThreadHold>> holds = HOLDS.get();
		synchronized (holds) {
			return holds.isEmpty() ? List.of()
					: holdsOn(holds, resources.stream()).filter((hold) -> hold.redlock.equals(redlock))
						.flatMap((hold) -> hold.locks.stream())
						.filter((lock) -> !Collections.disjoint(resources, lock.resources()))
						.distinct()
						.toList();
		}
	}

	/**
	 * Return the current thread's most recent {@link ThreadHold} on the given resource
	 * with the given tag, or {@code null} if there is none. The tag is set by
	 * {@link #bind(Object)}.
	 */
	public static @Nullable ThreadHold findTagged(String resource, Object tag) {
		Map<String, Deque<ThreadHold>> holds = HOLDS.get();
		synchronized (holds) {
			return holdsOn(holds, Stream.of(resource)).filter((hold) -> tag.equals(hold.tag)).findFirst().orElse(null);
		}
	}

	/**
	 * Return the {@link ThreadHold} instances of the current thread, most recent first.
	 */
	public static List<ThreadHold> all() {
		Map<String, Deque<ThreadHold>> holds = HOLDS.get();
		synchronized (holds) {
			return holdsOn(holds, holds.keySet().stream()).toList();
		}
	}

	/**
	 * Reject the release or downgrade of a lock if an outer scope of the current thread
	 * still relies on the lock. Otherwise, the outer scope would continue unprotected.
	 */
	public static void checkNoOuterScope(LockHandle lock, boolean downgrade) {
		Map<String, Deque<ThreadHold>> holds = HOLDS.get();
		synchronized (holds) {
			if (!holds.isEmpty() && lock.isValid()
					&& usersOf(holds, lock).stream().skip(1).anyMatch((outer) -> !downgrade || !outer.read)) {
				throw new IllegalStateException("Cannot " + (downgrade ? "downgrade" : "release") + " the lock on "
						+ lock.resources() + " because another scope of this thread, or its transaction, still needs"
						+ " it. Do so in the outermost scope instead");
			}
		}
	}

	private static List<ThreadHold> usersOf(Map<String, Deque<ThreadHold>> holds, LockHandle lock) {
		return holds.isEmpty() ? List.of()
				: holdsOn(holds, lock.resources().stream().limit(1)).filter((hold) -> hold.locks.contains(lock))
					.toList();
	}

	private static Stream<ThreadHold> holdsOn(Map<String, Deque<ThreadHold>> holds, Stream<String> resources) {
		return resources.filter(holds::containsKey)
			.flatMap((resource) -> Objects.requireNonNull(holds.get(resource)).stream())
			.distinct()
			.sorted(Comparator.comparingLong((hold) -> -hold.sequence));
	}

	public List<LockHandle> locks() {
		return this.locks;
	}

	/**
	 * Expose the locks of this {@code ThreadHold} as the thread's current locks until
	 * {@link #exit} is called. Losing a lock prevents transactions from committing only
	 * if the hold belongs to a callback. Holds created by {@code Lock.lock()} are exempt,
	 * because a lost lock that is never unlocked would prevent all later commits on the
	 * thread.
	 * @param tag the object by which {@code unlock()} finds this hold, or {@code null} if
	 * the hold belongs to a callback
	 */
	public void bind(@Nullable Object tag) {
		this.tag = tag;
		this.unbind = HeldLock.pushAll((outer) -> HeldLock.stack(this.redlock, this.locks, tag == null, outer));
	}

	/**
	 * Record that a transaction keeps this {@code ThreadHold} open until the transaction
	 * completes. Nothing is recorded if a transaction already keeps the same locks.
	 * @return whether the transaction is now responsible for ending this hold
	 */
	public boolean keep() {
		synchronized (this.holds) {
			this.kept = !this.locks.stream()
				.allMatch((lock) -> usersOf(this.holds, lock).stream()
					.anyMatch((user) -> user.kept && (this.read || !user.read)));
			return this.kept;
		}
	}

	/**
	 * End this {@code ThreadHold}, and release each lock that no other scope needs.
	 * @param release the function that releases a lock
	 * @return the exception for the first lost lock or, if no lock was lost, the
	 * exception for an unconfirmed release, or {@code null} if there was no problem
	 */
	public @Nullable RedlockException exit(Function<LockHandle, @Nullable RedlockException> release) {
		Runnable unbind = this.unbind;
		if (unbind != null) {
			unbind.run();
		}
		List<List<ThreadHold>> remaining;
		synchronized (this.holds) {
			for (LockHandle lock : this.locks) {
				for (String resource : lock.resources()) {
					this.holds.computeIfPresent(resource,
							(key, users) -> (users.remove(this) && users.isEmpty()) ? null : users);
				}
			}
			remaining = this.locks.stream().map((lock) -> usersOf(this.holds, lock)).toList();
		}
		RedlockException result = null;
		for (int i = 0; i < this.locks.size(); i++) {
			LockHandle lock = this.locks.get(i);
			RedlockException problem = remaining.get(i).isEmpty() ? release.apply(lock) : leave(lock, remaining.get(i));
			result = (result instanceof LockLostException || problem == null) ? result : problem;
		}
		return result;
	}

	private @Nullable LockLostException leave(LockHandle lock, List<ThreadHold> remaining) {
		// Downgrade a write lock if only readers remain. Semaphore permits and locks on
		// several resources cannot be downgraded, so they stay unchanged until they are
		// released.
		if (!this.read && remaining.stream().allMatch((user) -> user.read) && lock.permits() == 1
				&& lock.resources().size() == 1 && lock.isValid()) {
			try {
				lock.downgrade();
			}
			catch (LockLostException ex) {
				return ex;
			}
		}
		return HeldLock.isLost(lock) ? HeldLock.loss(lock) : null;
	}

}

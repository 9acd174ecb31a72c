package io.github.redlock.adapter;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.concurrent.Scopable;
import io.github.redlock.spi.HeldLock;
import org.jspecify.annotations.Nullable;

/**
 * The lock on one resource as a {@link Lock}. <pre class="code">
 * Lock lock = new RedlockLock(redlock, "order:42");
 * lock.lock();
 * try {
 *     orders.pay(42, CurrentLock.get().fencingToken());
 * }
 * finally {
 *     lock.unlock();
 * }
 * </pre>
 * <p>
 * Re-entrant: a thread that runs under a lock on the resource, taken by an object like
 * this one or by an annotated method, has it at once. The lock is extended until it is
 * unlocked. There are no conditions.
 * <p>
 * A {@code Lock} cannot say that it was lost, so {@link #unlock} throws then, and so does
 * whoever enters again. An outage of the nodes is no "somebody else has it": where too
 * few of them answer, {@link #lock} waits for them, and {@code tryLock} throws a
 * {@link LockNotAcquiredException}.
 * <p>
 * Immutable and thread-safe. Two objects for the same resource of the same
 * {@link Redlock} are the same lock: what one has locked, the other may unlock, on the
 * same thread.
 *
 * @since 0.1.0
 */
public class RedlockLock implements Lock {

	private static final Duration WITHOUT_END = Duration.ofSeconds(Long.MAX_VALUE);

	private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

	/** What this thread has locked, the last one first. */
	private static final ThreadLocal<@Nullable Deque<Hold>> HOLDS = new ThreadLocal<>();

	private final Redlock redlock;

	private final String resource;

	private final Duration ttl;

	private final LockOptions options;

	/** Whether reentry confirms and extends the lock on the nodes. */
	private final boolean confirmReentry;

	/**
	 * A lock with the defaults of the {@link Redlock}. Locks nothing yet.
	 * @param redlock takes the lock
	 * @param resource what to lock
	 */
	public RedlockLock(Redlock redlock, String resource) {
		this(redlock, resource, redlock.defaultOptions().ttl().orElseThrow(), LockOptions.defaults());
	}

	/**
	 * A lock with options of its own. Locks nothing yet.
	 * @param redlock takes the lock
	 * @param resource what to lock
	 * @param ttl how long the nodes keep the lock if this process ends
	 * @param options what differs from the defaults; a wait time and whether an interrupt
	 * ends the waiting are said by the methods of {@link Lock}
	 */
	public RedlockLock(Redlock redlock, String resource, Duration ttl, LockOptions options) {
		this(redlock, resource, ttl, options, false);
	}

	RedlockLock(Redlock redlock, String resource, Duration ttl, LockOptions options, boolean confirmReentry) {
		this.confirmReentry = confirmReentry;
		this.redlock = redlock;
		this.resource = resource;
		this.ttl = ttl;
		boolean autoExtend = options.autoExtend().or(() -> redlock.defaultOptions().autoExtend()).orElse(true);
		this.options = options.toBuilder().autoExtend(autoExtend).build();
	}

	RedlockLock withTtl(Duration ttl) {
		return new RedlockLock(this.redlock, this.resource, ttl, this.options, this.confirmReentry);
	}

	/**
	 * Wait for the lock, however long it takes. An interrupt is kept for later.
	 * @throws LockLostException if this thread has the lock, and it was lost
	 * @throws LockNotAcquiredException if the {@link Redlock} is closed meanwhile
	 */
	@Override
	public void lock() {
		enter(this.options.toBuilder().waitTime(WITHOUT_END).interruptible(false));
	}

	/**
	 * Wait for the lock, however long it takes.
	 * @throws InterruptedException if the thread is interrupted, before or meanwhile
	 * @throws LockLostException if this thread has the lock, and it was lost
	 * @throws LockNotAcquiredException if the {@link Redlock} is closed meanwhile
	 */
	@Override
	public void lockInterruptibly() throws InterruptedException {
		enterInterruptibly(WITHOUT_END);
	}

	/**
	 * Take the lock if it is free.
	 * @return {@code false} if somebody else has it
	 * @throws LockLostException if this thread has the lock, and it was lost
	 * @throws LockNotAcquiredException if too few nodes answer
	 */
	@Override
	public boolean tryLock() {
		return enter(this.options.toBuilder().waitTime(Duration.ZERO).interruptible(false));
	}

	/**
	 * Wait for the lock.
	 * @param time how long to wait at most; zero or less for not at all
	 * @return {@code false} if somebody else had it all the time
	 * @throws InterruptedException if the thread is interrupted, before or meanwhile
	 * @throws LockLostException if this thread has the lock, and it was lost
	 * @throws LockNotAcquiredException if too few nodes answer
	 */
	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		return enterInterruptibly(Duration.ofNanos(unit.toNanos(Math.max(time, 0))));
	}

	private boolean enterInterruptibly(Duration waitTime) throws InterruptedException {
		if (Thread.interrupted()) {
			throw new InterruptedException();
		}
		try {
			return enter(this.options.toBuilder().waitTime(waitTime).interruptible(true));
		}
		catch (LockNotAcquiredException ex) {
			if (ex.getReason() == Reason.INTERRUPTED && Thread.interrupted()) {
				throw new InterruptedException(ex.getMessage());
			}
			throw ex;
		}
	}

	private boolean enter(LockOptions.Builder options) {
		LockHandle outer = outer();
		Optional<LockHandle> lock = (outer != null) ? Optional.of(outer)
				: this.redlock.tryAcquire(List.of(this.resource), options.build().withTtl(this.ttl));
		lock.ifPresent((held) -> entered(Scopable.mark(held), outer == null));
		return lock.isPresent();
	}

	/**
	 * Remember that this thread has the lock. Should that fail, nobody would unlock it.
	 */
	private void entered(LockHandle lock, boolean first) {
		boolean done = false;
		try {
			Deque<Hold> known = HOLDS.get();
			Deque<Hold> holds = (known != null) ? known : new ArrayDeque<>();
			HOLDS.set(holds);
			holds.push(new Hold(this.redlock, this.resource, lock, first, HeldLock.enter(this.redlock, lock)));
			done = true;
		}
		finally {
			if (!done && first) {
				lock.release();
			}
		}
	}

	/**
	 * The lock that this thread has already.
	 */
	private @Nullable LockHandle outer() {
		Hold hold = find(HOLDS.get());
		LockHandle lock = (hold != null) ? hold.lock
				: HeldLock.findAnyOf(HeldLock.all(HeldLock.current()), this.redlock, List.of(this.resource))
					.stream()
					.findFirst()
					.orElse(null);
		if (lock != null) {
			HeldLock.checkReentry(this.options.toBuilder()
				.permits(this.options.permits().or(() -> this.redlock.defaultOptions().permits()).orElse(1))
				.build(), lock);
			if (this.confirmReentry) {
				Extensions.extend(lock, lock.ttl(), CONFIRMATION_TIMEOUT);
			}
			checkHeld(lock);
		}
		return lock;
	}

	private static void checkHeld(LockHandle lock) {
		if (!lock.isValid()) {
			throw HeldLock.loss(lock);
		}
	}

	private @Nullable Hold find(@Nullable Deque<Hold> holds) {
		return (holds == null) ? null
				: holds.stream()
					.filter((hold) -> hold.redlock.equals(this.redlock) && hold.resource.equals(this.resource))
					.findFirst()
					.orElse(null);
	}

	/**
	 * Unlock once. The lock is released when this thread has done that as often as it has
	 * locked. An interrupt does not cut it short.
	 * @throws IllegalMonitorStateException if this thread does not have the lock
	 * @throws LockLostException if the lock was lost before; it is not held after that
	 */
	@Override
	public void unlock() {
		Deque<Hold> holds = HOLDS.get();
		Hold hold = find(holds);
		if (holds == null || hold == null) {
			throw new IllegalMonitorStateException(
					"The thread " + Thread.currentThread().getName() + " has not locked " + this.resource);
		}
		holds.remove(hold);
		if (holds.isEmpty()) {
			HOLDS.remove();
		}
		hold.leave.run();
		if (hold.first) {
			hold.lock.close();
		}
		else {
			checkHeld(hold.lock);
		}
	}

	/**
	 * There are no conditions: a thread that waits for one would have to give the lock
	 * up, and hear of signals from other processes.
	 * @throws UnsupportedOperationException always
	 */
	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException("A distributed lock has no conditions");
	}

	@Override
	public String toString() {
		return "RedlockLock[" + this.resource + "]";
	}

	/**
	 * What one call of {@code lock} has led to.
	 *
	 * @param redlock took the lock
	 * @param resource what is locked
	 * @param lock the lock
	 * @param first whether the lock was taken by this call, and is released with it
	 * @param leave run at the end
	 */
	private record Hold(Redlock redlock, String resource, LockHandle lock, boolean first, Runnable leave) {
	}

}

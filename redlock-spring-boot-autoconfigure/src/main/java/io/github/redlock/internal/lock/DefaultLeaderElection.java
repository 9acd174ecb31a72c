package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LeaderElection;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.LockRunnable;
import io.github.redlock.Redlock;
import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.options.LockRules;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Default {@link LeaderElection} implementation. A dedicated thread repeats four steps:
 * acquire the lock, run {@code onElected}, run {@code onRevoked}, and release the lock.
 * Only the first two steps can be interrupted.
 */
final class DefaultLeaderElection implements LeaderElection {

	private static final Duration MIN_BACKOFF = Duration.ofMillis(500);

	private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

	private static final Logger logger = LoggerFactory.getLogger(DefaultLeaderElection.class);

	private final String name;

	private final Duration ttl;

	private final TimeSource time;

	private final Supplier<DefaultLockHandle> acquire;

	private final Consumer<DefaultLeaderElection> onStart;

	private final Thread thread;

	/** The timer thread uses this monitor, so the application must not be able to. */
	private final Object monitor = new Object();

	private final CountDownLatch closed = new CountDownLatch(1);

	private volatile long closeDeadline;

	private volatile @Nullable LockRunnable<Exception> onElected;

	private volatile @Nullable Runnable onRevoked;

	private volatile @Nullable DefaultLockHandle lock;

	@GuardedBy("this.monitor")
	private boolean started;

	@GuardedBy("this.monitor")
	private boolean interruptible;

	DefaultLeaderElection(String name, Duration ttl, TimeSource time, Supplier<DefaultLockHandle> acquire,
			Consumer<DefaultLeaderElection> onStart) {
		this.name = name;
		this.ttl = ttl;
		this.time = time;
		this.acquire = acquire;
		this.onStart = onStart;
		this.thread = DaemonThreads.create("redlock-leader-" + name, this::run);
		this.thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
	}

	/**
	 * Return the lock options for an election. They override any configured default that
	 * would limit how long a candidate waits or how long a leader holds the lock.
	 */
	static LockOptions lockOptions(LockOptions options) {
		if (options.mode().orElse(null) == LockMode.READ || options.permits().orElse(1) != 1
				|| !options.autoExtend().orElse(true) || options.waitTime().isPresent()
				|| options.retryCount().isPresent() || options.maxHold().isPresent()) {
			throw new IllegalArgumentException("A leader election waits indefinitely for an exclusive lock and renews "
					+ "the lock automatically; remove 'mode', 'permits', 'autoExtend', 'waitTime', 'retryCount' "
					+ "and 'maxHold' from the election's options");
		}
		return options.toBuilder()
			.name(options.name().orElse("leader-election"))
			.retryDelay(options.retryDelay().orElse(MIN_BACKOFF))
			.holdAtLeast(options.holdAtLeast().orElse(Duration.ZERO))
			.mode(LockMode.EXCLUSIVE)
			.permits(1)
			.autoExtend(true)
			.asyncRelease(false)
			.waitTime(Redlock.MAX_TTL)
			.maxHold(Redlock.MAX_TTL)
			.build();
	}

	@Override
	public LeaderElection onElected(LockRunnable<Exception> callback) {
		synchronized (this.monitor) {
			this.onElected = checkCallback("onElected", this.onElected, callback);
			return this;
		}
	}

	@Override
	public LeaderElection onRevoked(Runnable callback) {
		synchronized (this.monitor) {
			this.onRevoked = checkCallback("onRevoked", this.onRevoked, callback);
			return this;
		}
	}

	@GuardedBy("this.monitor")
	private <T> T checkCallback(String method, @Nullable T current, T callback) {
		if (current != null || this.started || isClosed()) {
			throw new IllegalStateException(
					"Call " + method + " of leader election '" + this.name + "' once, before start()");
		}
		return Objects.requireNonNull(callback, "callback must not be null");
	}

	@Override
	public void start() {
		synchronized (this.monitor) {
			if (isClosed()) {
				throw new IllegalStateException("Leader election '" + this.name + "' is closed; create a new one");
			}
			if (!this.started) {
				this.onStart.accept(this);
				this.thread.start();
				this.started = true;
			}
		}
	}

	@Override
	public boolean isLeader() {
		DefaultLockHandle held = this.lock;
		return held != null && !isClosed() && held.isValid();
	}

	private boolean isClosed() {
		return this.closed.getCount() == 0;
	}

	boolean hasTerminated() {
		return this.thread.getState() == Thread.State.TERMINATED;
	}

	private void run() {
		long backoff = MIN_BACKOFF.toNanos();
		while (setInterruptible(true)) {
			try {
				if (lead(this.acquire.get()) >= MAX_BACKOFF.toNanos()) {
					backoff = MIN_BACKOFF.toNanos();
				}
			}
			catch (RuntimeException | Error ex) {
				if (!isClosed()) {
					logger.warn("Leader election '{}' failed; retrying in {}ms", this.name, backoff / 1_000_000, ex);
				}
			}
			try {
				if (this.closed.await(backoff, TimeUnit.NANOSECONDS)) {
					return;
				}
			}
			catch (InterruptedException ex) {
				logger.debug("Leader election '{}' was interrupted", this.name);
			}
			backoff = Math.min(2 * backoff, MAX_BACKOFF.toNanos());
		}
	}

	/**
	 * Act as the leader until the lock is lost, {@code onElected} fails or the election
	 * is closed, and return the elapsed time in nanoseconds.
	 */
	private long lead(DefaultLockHandle held) {
		long start = this.time.nanoTime();
		try {
			held.markScoped();
			this.lock = held;
			held.state.whenEnded(() -> interruptTerm(held));
			if (isLeader()) {
				logger.info("Elected leader of '{}'", this.name);
				boolean succeeded = invoke("onElected", this.onElected, held);
				while (succeeded && isLeader()) {
					LockSupport.park(this);
					Thread.interrupted();
				}
				this.lock = null;
				setInterruptible(false);
				logger.info("No longer the leader of '{}': {}", this.name,
						!held.isValid() ? "the lock was lost or released"
								: isClosed() ? "the election was closed" : "'onElected' failed");
				Runnable revoked = this.onRevoked;
				invoke("onRevoked", (revoked != null) ? (unused) -> revoked.run() : null, held);
			}
		}
		finally {
			this.lock = null;
			held.state.releaseAndWait(Duration.ZERO);
		}
		return this.time.nanoTime() - start;
	}

	private boolean invoke(String method, @Nullable LockRunnable<Exception> callback, LockHandle held) {
		try {
			if (callback != null) {
				callback.run(held);
			}
			return true;
		}
		catch (Throwable ex) {
			if (isLeader() || !(ex instanceof InterruptedException || ex instanceof LockLostException)) {
				logger.error("The {} callback of leader election '{}' failed", method, this.name, ex);
			}
			return false;
		}
	}

	/**
	 * Set whether the election thread may be interrupted, clear any pending interrupt,
	 * and return whether the election is still open.
	 */
	private boolean setInterruptible(boolean interruptible) {
		synchronized (this.monitor) {
			this.interruptible = interruptible;
			Thread.interrupted();
			return !isClosed();
		}
	}

	private void interruptTerm(DefaultLockHandle held) {
		synchronized (this.monitor) {
			if (held.equals(this.lock)) {
				interrupt();
			}
		}
	}

	@GuardedBy("this.monitor")
	private void interrupt() {
		if (this.interruptible && !this.thread.equals(Thread.currentThread())) {
			this.thread.interrupt();
		}
	}

	/**
	 * Close the election without waiting for its callbacks.
	 */
	void withdraw() {
		synchronized (this.monitor) {
			if (!isClosed()) {
				this.closeDeadline = this.time.nanoTime() + this.ttl.toNanos();
				this.closed.countDown();
				interrupt();
			}
		}
	}

	@Override
	public void close() {
		withdraw();
		if (this.thread.equals(Thread.currentThread())) {
			return;
		}
		try {
			TimeUnit.NANOSECONDS.timedJoin(this.thread, this.closeDeadline - this.time.nanoTime());
			if (this.thread.isAlive()) {
				logger.warn("A callback of leader election '{}' did not return within {} after close; the lock is "
						+ "not released while it is running", this.name, LockRules.format(this.ttl));
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}

package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.LeaderElection;
import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.LockRunnable;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.ElectionStatus;
import io.github.redlock.event.LeaderElectedEvent;
import io.github.redlock.event.LeaderRevokedEvent;
import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.lock.LeadershipTerm.End;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.quorum.NodeGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Default {@link LeaderElection} implementation. While the election is a candidate, a
 * dedicated thread repeats a round of four steps: acquire the lock, run
 * {@code onElected}, run {@code onRevoked} when the {@link LeadershipTerm} has ended, and
 * release the lock. Only the first two steps can be interrupted.
 * <p>
 * An election is a candidate if the application has started it and the application
 * context has not {@linkplain #suspend() suspended} it.
 */
public final class DefaultLeaderElection implements LeaderElection {

	private static final Duration RETRY_DELAY = Duration.ofMillis(300);

	private static final long MIN_BACKOFF_NANOS = Duration.ofMillis(500).toNanos();

	private static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(30).toNanos();

	private static final Logger logger = LoggerFactory.getLogger(DefaultLeaderElection.class);

	private final String name;

	private final Duration ttl;

	private final NodeGroup nodes;

	private final Registry elections;

	private final Supplier<DefaultLockHandle> acquire;

	private final Supplier<Optional<LockInfo>> inspect;

	private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

	/** The timer thread uses this monitor, so the application must not be able to. */
	private final Object monitor = new Object();

	// All fields below are written only while holding the monitor.

	private volatile @Nullable LockRunnable<Exception> onElected;

	private volatile @Nullable Runnable onRevoked;

	private volatile Duration margin;

	private volatile State state = State.NEW;

	private volatile boolean suspended;

	private volatile @Nullable Thread thread;

	private volatile @Nullable LeadershipTerm term;

	/** Opens when the current round has ended. */
	private volatile CountDownLatch round = new CountDownLatch(0);

	/** The time at which this election last resigned or stopped being a candidate. */
	private volatile long withdrawnAt;

	private boolean interruptible;

	DefaultLeaderElection(String name, Duration ttl, NodeGroup nodes, Registry elections,
			Supplier<DefaultLockHandle> acquire, Supplier<Optional<LockInfo>> inspect) {
		this.name = name;
		this.ttl = ttl;
		this.margin = ttl.dividedBy(3);
		this.nodes = nodes;
		this.elections = elections;
		this.acquire = acquire;
		this.inspect = inspect;
	}

	/** Reject options that would limit a candidate's wait or a leader's term. */
	static void check(LockOptions options) {
		if (options.mode().orElse(null) == LockMode.READ || options.permits().orElse(1) != 1
				|| !options.autoExtend().orElse(true) || options.waitTime().isPresent()
				|| options.retryCount().isPresent() || options.maxHold().isPresent()
				|| options.failFastAfter().isPresent()) {
			throw new IllegalArgumentException("A leader election waits indefinitely for an exclusive lock and renews "
					+ "the lock automatically; remove 'mode', 'permits', 'autoExtend', 'waitTime', 'retryCount', "
					+ "'failFastAfter' and 'maxHold' from the election's options");
		}
	}

	/** Return the given options, changed to override any limit that is a default. */
	static LockOptions lockOptions(LockOptions options) {
		return options.toBuilder()
			.name(options.name().orElse("leader-election"))
			.retryDelay(options.retryDelay().orElse(RETRY_DELAY))
			.holdAtLeast(options.holdAtLeast().orElse(Duration.ZERO))
			.mode(LockMode.EXCLUSIVE)
			.permits(1)
			.autoExtend(true)
			.asyncRelease(false)
			.waitTime(Redlock.MAX_TTL)
			.failFastAfter(Redlock.MAX_TTL)
			.maxHold(Redlock.MAX_TTL)
			.build();
	}

	String name() {
		return this.name;
	}

	@Override
	public LeaderElection onElected(LockRunnable<Exception> callback) {
		Objects.requireNonNull(callback, "callback must not be null");
		return configure("onElected", this.onElected, () -> this.onElected = callback);
	}

	@Override
	public LeaderElection onRevoked(Runnable callback) {
		Objects.requireNonNull(callback, "callback must not be null");
		return configure("onRevoked", this.onRevoked, () -> this.onRevoked = callback);
	}

	@Override
	public LeaderElection revocationMargin(Duration margin) {
		LockRules.require("revocationMargin", margin, (value) -> LockRules.revocationMargin(value, this.ttl));
		return configure("revocationMargin", null, () -> this.margin = margin);
	}

	private LeaderElection configure(String method, @Nullable Object current, Runnable setter) {
		synchronized (this.monitor) {
			if (current != null || this.state != State.NEW) {
				throw new IllegalStateException(
						"Call " + method + " of leader election '" + this.name + "' once, before start()");
			}
			setter.run();
			return this;
		}
	}

	@Override
	public void start() {
		change(() -> {
			if (this.state == State.CLOSED) {
				throw new IllegalStateException("Leader election '" + this.name + "' is closed; create a new one");
			}
			this.elections.add(this);
			this.suspended = !isCandidate() && this.elections.areDeferred();
			this.state = State.STARTED;
		});
	}

	/** Start this election unless the application has started, stopped or closed it. */
	public void startIfNew() {
		synchronized (this.monitor) {
			if (this.state == State.NEW) {
				start();
			}
		}
	}

	/** Withdraw until {@link #resume()} is called, without waiting for the callbacks. */
	public void suspend() {
		change(() -> this.suspended = true);
	}

	public void resume() {
		change(() -> this.suspended = false);
	}

	@Override
	public void stop() {
		change(() -> this.state = (this.state == State.CLOSED) ? State.CLOSED : State.STOPPED);
		awaitRelease(this.ttl);
	}

	@Override
	public void close() {
		change(() -> this.state = State.CLOSED);
		awaitRelease(this.ttl);
		this.elections.remove(this);
	}

	/** Apply a change, and start or withdraw the candidate accordingly. */
	private void change(Runnable change) {
		synchronized (this.monitor) {
			boolean wasCandidate = isCandidate();
			change.run();
			if (isCandidate() && this.thread == null) {
				Thread created = DaemonThreads.create("redlock-leader-" + this.name, this::run);
				created.setContextClassLoader(this.classLoader);
				created.start();
				this.thread = created;
			}
			else if (wasCandidate && !isCandidate()) {
				endTerm(End.STOPPED);
				interrupt();
				this.monitor.notifyAll();
			}
		}
	}

	@Override
	public void resign() {
		CountDownLatch current;
		synchronized (this.monitor) {
			if (!isLeader()) {
				return;
			}
			current = this.round;
			endTerm(End.RESIGNED);
		}
		await(current, this.ttl);
	}

	private void endTerm(End reason) {
		this.withdrawnAt = this.nodes.time.nanoTime();
		Optional.ofNullable(this.term).ifPresent((current) -> current.end(reason));
	}

	/**
	 * Wait for the callbacks and the release, for the given time since the withdrawal.
	 */
	public void awaitRelease(Duration timeout) {
		CountDownLatch current = this.round;
		if (!isCandidate()) {
			await(current, timeout);
		}
	}

	private void await(CountDownLatch round, Duration timeout) {
		long remaining = this.withdrawnAt + Nanos.of(timeout) - this.nodes.time.nanoTime();
		try {
			if (!Thread.currentThread().equals(this.thread) && !round.await(remaining, TimeUnit.NANOSECONDS)) {
				logger.warn(
						"A callback of leader election '{}' did not return within {}, so the lock is still held."
								+ " Check where thread 'redlock-leader-{}' is blocked",
						this.name, LockRules.format(timeout), this.name);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private boolean isCandidate() {
		return this.state == State.STARTED && !this.suspended;
	}

	@Override
	public boolean isLeader() {
		LeadershipTerm current = this.term;
		return current != null && current.isActive();
	}

	@Override
	public Optional<String> currentLeader() {
		return this.inspect.get().map((lock) -> lock.owners().stream().findFirst().orElse("unknown"));
	}

	ElectionStatus status() {
		return new ElectionStatus(this.name, isCandidate(), isLeader());
	}

	private void run() {
		long backoff = MIN_BACKOFF_NANOS;
		while (beginRound()) {
			backoff = runRound() ? MIN_BACKOFF_NANOS : backoff;
			pause(backoff);
			backoff = Math.min(2 * backoff, MAX_BACKOFF_NANOS);
		}
	}

	private boolean beginRound() {
		synchronized (this.monitor) {
			if (!isCandidate()) {
				this.thread = null;
				return false;
			}
			this.round = new CountDownLatch(1);
			setInterruptible(true);
			return true;
		}
	}

	/** Run one round, and return whether it showed no sign of a persistent problem. */
	private boolean runRound() {
		try {
			DefaultLockHandle lock = this.acquire.get();
			try {
				return lead(lock);
			}
			finally {
				setInterruptible(false);
				lock.state.releaseAndWait(Duration.ZERO);
			}
		}
		catch (RuntimeException | Error ex) {
			boolean stopped = !isCandidate()
					|| (ex instanceof LockNotAcquiredException failure && failure.getReason() == Reason.INTERRUPTED);
			if (!stopped) {
				logger.warn("Leader election '{}' failed and is retried", this.name, ex);
			}
			return stopped;
		}
		finally {
			this.round.countDown();
		}
	}

	private boolean lead(DefaultLockHandle lock) {
		long start = this.nodes.time.nanoTime();
		lock.markScoped();
		LeadershipTerm current = new LeadershipTerm(lock.state, this.margin, this.nodes.time);
		if (!beginTerm(current)) {
			return !isCandidate();
		}
		logger.info("Elected leader of '{}'", this.name);
		this.nodes.events.fire(LeaderElectedEvent.class, (set) -> new LeaderElectedEvent(set, this.name));
		if (!invoke("onElected", this.onElected, lock)) {
			current.end(End.FAILED);
		}
		End end = current.awaitEnd();
		setInterruptible(false);
		boolean planned = end == End.STOPPED || end == End.RESIGNED;
		logger.atLevel((end == End.NOT_RENEWED) ? Level.WARN : Level.INFO)
			.log("No longer the leader of '{}': {}", this.name, end.description);
		this.nodes.events.fire(LeaderRevokedEvent.class,
				(set) -> new LeaderRevokedEvent(set, this.name, end.description));
		Runnable revoked = this.onRevoked;
		invoke("onRevoked", (revoked != null) ? (unused) -> revoked.run() : null, lock);
		return planned || this.nodes.time.nanoTime() - start >= MAX_BACKOFF_NANOS;
	}

	private boolean beginTerm(LeadershipTerm next) {
		synchronized (this.monitor) {
			if (!isCandidate() || !next.isActive()) {
				return false;
			}
			setInterruptible(true);
			this.term = next;
			CountDownLatch roundOfTerm = this.round;
			next.start(() -> {
				synchronized (this.monitor) {
					if (roundOfTerm.equals(this.round)) {
						interrupt();
					}
				}
			});
			return true;
		}
	}

	private boolean invoke(String method, @Nullable LockRunnable<Exception> callback, LockHandle lock) {
		try {
			if (callback != null) {
				callback.run(lock);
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

	private void pause(long nanos) {
		synchronized (this.monitor) {
			setInterruptible(false);
			try {
				if (isCandidate()) {
					TimeUnit.NANOSECONDS.timedWait(this.monitor, nanos);
				}
			}
			catch (InterruptedException ex) {
				logger.debug("Leader election '{}' was interrupted", this.name);
			}
		}
	}

	/**
	 * Set whether the election thread may be interrupted, and clear its interrupt flag.
	 */
	private void setInterruptible(boolean interruptible) {
		synchronized (this.monitor) {
			this.interruptible = interruptible;
			Thread.interrupted();
		}
	}

	private void interrupt() {
		Thread running = this.thread;
		if (this.interruptible && running != null && !running.equals(Thread.currentThread())) {
			running.interrupt();
		}
	}

	/** Tracks the elections that have been started and not closed. */
	interface Registry {

		/**
		 * Add an election, unless it has already been added.
		 * @throws IllegalStateException if the client is closed
		 */
		void add(DefaultLeaderElection election);

		void remove(DefaultLeaderElection election);

		/**
		 * Return whether an election that is started now must wait until it is resumed.
		 */
		boolean areDeferred();

	}

	private enum State {

		NEW, STARTED, STOPPED, CLOSED

	}

}

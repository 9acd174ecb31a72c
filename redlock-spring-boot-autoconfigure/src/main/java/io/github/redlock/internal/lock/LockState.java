package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockAttempt;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockReleaseException;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.StackReserve;
import io.github.redlock.internal.event.RedlockObserver;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of an acquired lock. A lock starts as held and ends as either lost or
 * released. {@link Renewal} extends the lock and tracks when it expires. The application
 * never sees this object, only a {@code DefaultLockHandle}.
 * <p>
 * State changes are guarded by this object's monitor. {@link #isValid()} reads the clock
 * without locking, so that its result is correct even if no background thread is running.
 */
final class LockState implements Renewal.Lock, ActiveLocks.Holder {

	private static final Logger logger = BackgroundLogger.of(LockState.class);

	private static final AtomicLong ids = new AtomicLong();

	/**
	 * Runs the holder's callbacks with the context class loader of the thread that
	 * requested the lock.
	 */
	final CallerContext caller;

	/** Identifies this lock in events without revealing the secret lock value. */
	private final long id = ids.incrementAndGet();

	final LockContext client;

	private final NodeGroup nodes;

	/** The voting round in which a quorum granted the lock. */
	private final VotingRound votes;

	private final List<String> resources;

	private final long token;

	final LockSettings settings;

	private final List<VotingRound> attempts;

	final Renewal renewal;

	/** The lease that this read lock shares with other local readers, if any. */
	private final @Nullable SharedLease shared;

	final LossFuture lost = new LossFuture();

	/**
	 * Completes when the lock has been released or lost. The result is the exception to
	 * report to the holder, or {@code null} after a successful release.
	 */
	private final CompletableFuture<@Nullable RedlockException> released = new CompletableFuture<>();

	private volatile State state = State.HELD;

	private volatile @Nullable LockLostException loss;

	private volatile boolean downgraded;

	private volatile boolean detached;

	private volatile boolean scoped;

	LockState(LockContext client, VotingRound votes, List<String> resources, Duration ttl, long heldSince,
			LockSettings settings, List<VotingRound> attempts, CallerContext caller, @Nullable SharedLease shared) {
		this.shared = shared;
		this.client = client;
		this.nodes = client.nodes();
		this.votes = votes;
		this.resources = resources;
		this.token = votes.lease.token();
		this.settings = settings;
		this.attempts = attempts;
		this.caller = caller;
		this.renewal = new Renewal(this, client, votes.lease, ttl, heldSince, settings);
	}

	/**
	 * Publish the {@link LockAcquiredEvent}, register the lock with the client, and start
	 * the renewal timer. The timer starts last, so that it cannot report a loss before
	 * that event has been published.
	 */
	void start() {
		this.nodes.events.fire(LockAcquiredEvent.class,
				(set) -> new LockAcquiredEvent(set, this.id, this.resources, optionalToken()));
		this.client.active().began(this);
		synchronized (this) {
			this.renewal.schedule();
			this.renewal.repair.start(this.votes);
		}
		logger.debug("Locked {}: {}", this.resources, this.votes);
	}

	List<String> resources() {
		return this.resources;
	}

	String value() {
		return this.votes.request.value();
	}

	Duration ttl() {
		return this.renewal.ttl;
	}

	int permits() {
		return (mode() == LockMode.READ) ? 1 : this.settings.permits();
	}

	LockMode mode() {
		return (this.downgraded || this.settings.permits() == LockRequest.SHARED) ? LockMode.READ : LockMode.EXCLUSIVE;
	}

	List<LockAttempt> attempts() {
		return this.attempts.stream().map(VotingRound::snapshot).toList();
	}

	boolean isValid() {
		return this.state == State.HELD && this.renewal.remainingNanos() > 0;
	}

	@Override
	public Duration remainingValidity() {
		long nanos = this.renewal.remainingNanos();
		return (this.state == State.HELD && nanos > 0) ? Duration.ofNanos(nanos) : Duration.ZERO;
	}

	long fencingToken() {
		if (this.downgraded || this.settings.permits() != 1) {
			throw new IllegalStateException("The lock on " + this.resources
					+ " has no fencing token because it is a read lock or a semaphore permit. Use an exclusive lock instead");
		}
		if (!this.votes.request.isFenced()) {
			throw new IllegalStateException(
					"Fencing tokens are disabled (redlock.fencing.enabled=false). Enable them to call fencingToken()");
		}
		return this.token;
	}

	void ensureValid() {
		if (isValid()) {
			return;
		}
		StackReserve.check();
		synchronized (this) {
			if (this.state == State.HELD && this.renewal.checkHeld()) {
				return;
			}
		}
		throw ended();
	}

	/**
	 * Return the exception to throw if a caller uses this lock after it was lost,
	 * released or detached.
	 */
	RuntimeException ended() {
		LockLostException first = this.loss;
		return (first != null) ? forCaller(first)
				: new IllegalStateException("The lock on " + this.resources + (this.detached
						? " was detached; resume it with its reference" : " was already released; acquire it again"));
	}

	@Override
	public synchronized void lose(String reason, @Nullable Throwable cause) {
		if (this.state == State.HELD) {
			endAsLost(reason, cause, true);
		}
	}

	private synchronized void endAsLost(String reason, @Nullable Throwable cause, boolean release) {
		// Record the loss before changing the state, so that a thread that sees the state
		// 'LOST' also sees the cause.
		LockLostException error = recordLoss(reason, cause);
		this.state = State.LOST;
		try {
			this.renewal.stop();
			reportLoss(error);
			if (this.shared != null) {
				this.shared.close();
			}
			if (release) {
				releaseOnNodes(Duration.ZERO, null);
			}
			resumeWaiters();
		}
		finally {
			this.client.active().ended(this);
			this.released.complete(error);
		}
	}

	@Override
	public boolean isAutoExtended() {
		return this.settings.autoExtend();
	}

	@Override
	public void revoke() {
		lose("it was still held when the test ended", null);
	}

	@Override
	public synchronized void abandon(boolean release) {
		if (this.state == State.HELD) {
			endAsLost("the Redlock was closed; "
					+ (release ? "the keys are being deleted although the holder may still be running"
							: "the keys remain until they expire"),
					null, release);
		}
	}

	private LockLostException recordLoss(String reason, @Nullable Throwable cause) {
		LockLostException error = new LockLostException(this.resources,
				"Lost the lock on " + this.resources + ": " + reason, cause);
		this.loss = error;
		return error;
	}

	private void reportLoss(LockLostException error) {
		// Notify the holder first, so that logging and listeners cannot delay the
		// notification.
		this.caller.execute(this.client.lossCallbacks(), () -> this.lost.lose(error));
		logger.warn("{}", error.getMessage());
		this.nodes.events.fire(LockLostEvent.class,
				(set) -> new LockLostEvent(set, this.id, this.resources, optionalToken(), error));
		observeEnd(RedlockObserver.End.LOST);
	}

	/**
	 * Wrap the exception that first reported the loss in a new exception, so that the
	 * stack trace shows the caller.
	 */
	static LockLostException forCaller(LockLostException first) {
		return new LockLostException(first.getResources(), String.valueOf(first.getMessage()), first);
	}

	/**
	 * Convert this lock to a read lock by sending an extension request for a read lock.
	 * The lock stays valid during the conversion, because a node that still has the
	 * exclusive key also keeps writers out.
	 * @return the outcome of the extension
	 */
	CompletableFuture<Boolean> downgrade() {
		CompletableFuture<Boolean> confirmed;
		synchronized (this) {
			ensureValid();
			this.downgraded = true;
			this.votes.lease.replaceRequest(this.votes.lease.request().downgraded());
			confirmed = this.renewal.extend(ttl());
		}
		resumeWaiters();
		return confirmed;
	}

	/**
	 * Report that the application can no longer release this lock. A permit is given up,
	 * so that leaks cannot exhaust a semaphore. The holder of any other lock may still be
	 * running and relying on exclusive access.
	 */
	@Override
	public void leaked() {
		String problem = "its handle was garbage collected without being released. Thread '" + this.caller.threadName
				+ "' acquired it " + heldFor().toMillis()
				+ "ms ago. Use try-with-resources, and cancel the future of an"
				+ " asynchronous acquisition that is no longer needed";
		if (permits() > 1) {
			lose(problem, null);
		}
		else {
			logger.warn("The lock on {} has leaked and is renewed until this process ends: {}", this.resources,
					problem);
		}
	}

	boolean isScoped() {
		return this.scoped;
	}

	void markScoped() {
		this.scoped = true;
	}

	/**
	 * Bind this lock to the given thread. If the thread terminates without unlocking, the
	 * lock is reported as lost and its keys are deleted.
	 */
	void ownedBy(Thread thread) {
		markScoped();
		this.renewal.owner = thread;
	}

	String detach() {
		StackReserve.check();
		if (this.scoped) {
			throw new IllegalStateException("Cannot detach the lock on " + this.resources
					+ " because it is released when its scope ends. Obtain the lock with acquire() or tryAcquire() instead");
		}
		ensureValid();
		boolean copy = this.shared != null && !this.shared.close();
		if (copy) {
			// Confirm the lock first, because a copy must not restore a lost lock.
			this.nodes.time.join(this.renewal.extend(ttl()));
		}
		Duration keep;
		String reference;
		synchronized (this) {
			ensureValid();
			keep = timeToStayDetached();
			reference = describe(keep).format(this.client.values().get());
			this.detached = true;
			this.state = State.RELEASING;
			this.client.active().keyListener.keysRemain(keep, true);
			this.renewal.stop();
		}
		Lease lease = copy ? copyReadLock() : this.votes.lease;
		ValueSwap swap = new ValueSwap(this.nodes, lease, LockReference.valueOf(reference), keep);
		VotingRound round = swap.run(true);
		boolean confirmed = round.isWon() && !copy;
		List<Integer> missing = this.renewal.repair.repairableNodes(round);
		if (!missing.isEmpty() && this.renewal.remainingNanos() > 0) {
			// No one can repair a detached lock, so put it on all available nodes now.
			VotingRound repair = this.nodes.open(LockCommand.REPAIR, lease.request().withTtl(ttl()), lease, null);
			missing.forEach((node) -> this.nodes.sendTo(node, repair));
			round = swap.run(true);
		}
		// Keys that were created for the swap count only while the lock is valid.
		confirmed |= round.isWon() && this.renewal.remainingNanos() > 0;
		this.nodes.releaseInBackground(lease);
		if (!confirmed) {
			this.nodes.releaseInBackground(swap.lease);
			endAsLost("no quorum of nodes confirmed that it was detached (" + round.describeFailures()
					+ "). Acquire it again", round.lastError(), copy);
			throw ended();
		}
		if (copy) {
			releaseOnNodes(Duration.ZERO, null);
		}
		resumeWaiters();
		endRelease(null);
		return reference;
	}

	/**
	 * Add a reader with a new lock value on the nodes. That reader can be detached
	 * without affecting the other readers of the shared lease.
	 */
	private Lease copyReadLock() {
		LockRequest request = new LockRequest(this.resources, this.client.values().get(), ttl(), LockRequest.NO_TOKEN,
				1, LockRequest.SHARED, 0, null);
		Lease lease = new Lease(request, this.nodes.time.nanoTime(), this.nodes.members.size());
		this.nodes.sendToAll(this.nodes.open(LockCommand.REPAIR, request, lease, null));
		return lease;
	}

	/**
	 * Return how long the nodes keep the lock after {@link #detach()}. The result is the
	 * TTL, capped at the remainder of {@code maxHold}. However, the result is never less
	 * than the remainder of {@code holdAtLeast}.
	 */
	private Duration timeToStayDetached() {
		Duration maxHold = this.settings.maxHold();
		long nanos = Math.min(ttl().toNanos(), (maxHold != null) ? Nanos.of(maxHold.minus(heldFor())) : Nanos.FOREVER);
		return Duration.ofMillis(Math.max(Math.max(nanos / 1_000_000, 1), timeToKeep(Duration.ZERO).toMillis()));
	}

	private LockReference describe(Duration keep) {
		LockRequest request = this.votes.lease.request().withTtl(ttl());
		long now = this.nodes.time.wallClockMicros();
		return new LockReference(request.isFenced() ? request.withTokens(this.token, 1) : request,
				Math.max(now - heldFor().toNanos() / 1000, 0), now + keep.toMillis() * 1000,
				this.settings.holdAtLeast(), this.settings.maxHold());
	}

	@Override
	public void extended() {
		Duration remaining = remainingValidity();
		this.client.active().keyListener.keysRemain(remaining, false);
		this.nodes.events.fire(LockExtendedEvent.class,
				(set) -> new LockExtendedEvent(set, this.id, this.resources, optionalToken(), remaining));
	}

	/**
	 * Release the lock and, unless the release is asynchronous, wait for the nodes to
	 * respond.
	 * @return the exception to report if the lock was lost or the release was not
	 * confirmed, or {@code null} otherwise
	 */
	@Nullable RedlockException releaseAndWait(Duration keep) {
		try {
			StackReserve.check();
		}
		catch (StackOverflowError ex) {
			// This thread has too little stack space left, so release the lock on
			// another thread. Otherwise, the lock would be renewed forever.
			this.caller.execute(() -> beginRelease(timeToKeep(keep)));
			throw ex;
		}
		beginRelease(timeToKeep(keep));
		if (this.settings.asyncRelease()) {
			return this.loss;
		}
		this.nodes.time.join(this.released);
		return this.released.join();
	}

	/**
	 * Release the lock without blocking.
	 * @param next called on the callback executor with the result that
	 * {@link #releaseAndWait} would return
	 */
	<T> CompletableFuture<T> releaseThen(Function<@Nullable RedlockException, T> next) {
		try {
			StackReserve.check();
			beginRelease(timeToKeep(Duration.ZERO));
			if (this.settings.asyncRelease()) {
				LockLostException known = this.loss;
				return CompletableFuture.supplyAsync(() -> next.apply(known), this.caller);
			}
		}
		catch (StackOverflowError ex) {
			this.caller.execute(() -> beginRelease(timeToKeep(Duration.ZERO)));
		}
		return this.released.thenApplyAsync(next, this.caller);
	}

	/** Run a non-blocking action when the lock has been released or lost. */
	void whenEnded(Runnable action) {
		CompletionStage<@Nullable RedlockException> ended = this.released;
		ended.thenRun(action);
	}

	void discard() {
		beginRelease(Duration.ZERO);
	}

	/**
	 * Return how long the nodes must keep the keys after the release. The result is the
	 * requested time or the remainder of {@code holdAtLeast}, whichever is longer. A
	 * positive result also includes the drift allowance and is rounded down to whole
	 * milliseconds.
	 */
	private Duration timeToKeep(Duration wanted) {
		long left = Math.max(
				this.renewal.heldSince + Nanos.of(this.settings.holdAtLeast()) - this.nodes.time.nanoTime(),
				Nanos.of(wanted));
		if (left <= 0) {
			return Duration.ZERO;
		}
		long drift = Validity.driftNanos(Duration.ofNanos(left), this.settings.driftFactor());
		return Duration.ofMillis(Duration.ofNanos(left + drift).toMillis());
	}

	/**
	 * Invalidate the lock, then hand it off to a local waiter or release it on the nodes.
	 * Has no effect if the lock was already released or lost.
	 */
	private void beginRelease(Duration keep) {
		WaitQueue queue = this.client.queues().find(this.resources);
		WaitQueue successors;
		synchronized (this) {
			if (this.state != State.HELD || !this.renewal.checkHeld()) {
				return;
			}
			successors = (keep.isZero() && !this.renewal.isExtending()
					&& Handoff.isAllowed(this.votes.lease, this.nodes.time.nanoTime())) ? queue : null;
			this.state = State.RELEASING;
			if (!keep.isZero()) {
				this.client.active().keyListener.keysRemain(keep, true);
			}
			this.renewal.stop();
			if (successors == null) {
				// Send the release while holding the monitor, so that a concurrent
				// release call cannot return before the request has been sent.
				sendRelease(keep, queue);
			}
		}
		// The calls below acquire the monitor of a waiter. To avoid a deadlock, they
		// must be made without holding the monitor of this lock.
		if (successors != null) {
			if (successors.handOff(
					new Handoff(this.votes, ttl(), this.renewal.deadline, this.settings, () -> endRelease(null)))) {
				return;
			}
			sendRelease(keep, queue);
		}
		// Wake the local waiters even if the keys stay on the nodes, so that the first
		// waiter learns when the keys expire.
		resumeWaiters();
	}

	private void sendRelease(Duration keep, @Nullable WaitQueue queue) {
		// Ask the connections to delay the release briefly, so that it is sent together
		// with the next local lock attempt. Another instance then cannot take the lock
		// between the two requests.
		if (this.settings.asyncRelease() || (queue != null
				&& ((this.settings.permits() == 1) ? queue.hasWaiters() : queue.hasInactiveWaiters()))) {
			this.nodes.members.forEach((member) -> member.node.linger());
		}
		boolean sent = releaseOnNodes(keep, (round, node, vote) -> {
			if (round.isSettled()) {
				endRelease(round);
			}
		});
		if (!sent) {
			endRelease(null);
		}
	}

	/** Give up this lock's claim to the keys, and return whether a request was sent. */
	private boolean releaseOnNodes(Duration keep, VotingRound.@Nullable Owner owner) {
		if (this.shared != null) {
			return this.shared.leave(keep, owner);
		}
		this.nodes.release(this.votes.lease, keep, owner);
		return true;
	}

	private void resumeWaiters() {
		WaitQueue queue = this.client.queues().find(this.resources);
		if (queue != null) {
			queue.released(this.votes.lease);
		}
	}

	/**
	 * Report the outcome of the release. Only the first call has an effect.
	 * @param round the votes on the release, or {@code null} if the lock was handed off
	 * to a local waiter, left to other readers, or detached with {@link #detach()}
	 */
	private synchronized void endRelease(@Nullable VotingRound round) {
		if (this.state == State.RELEASING) {
			this.state = State.RELEASED;
			RedlockException problem = reportRelease(round);
			this.client.active().ended(this);
			this.released.complete(problem);
		}
	}

	@GuardedBy("this")
	private @Nullable RedlockException reportRelease(@Nullable VotingRound round) {
		if (round != null && round.isUnreachable()) {
			LockReleaseException error = new LockReleaseException(this.resources, round.snapshot(),
					"The release of " + this.resources + " was not confirmed by a quorum (" + round.describeFailures()
							+ "). No action is needed: it is retried when the nodes recover, or the keys expire within "
							+ LockRules.format(ttl()),
					round.lastError());
			logger.warn("{}", error.getMessage());
			this.nodes.events.fire(LockReleaseFailedEvent.class,
					(set) -> new LockReleaseFailedEvent(set, this.id, this.resources, optionalToken(), error));
			observeEnd(RedlockObserver.End.UNCONFIRMED);
			return error;
		}
		boolean wasValid = round == null || !round.isDenied();
		if (wasValid) {
			observeEnd(RedlockObserver.End.RELEASED);
		}
		else {
			reportLoss(recordLoss(Renewal.missingKeys(Objects.requireNonNull(round)), null));
		}
		logger.debug("Released {}: {}", this.resources, (round != null) ? round : "handed off or detached");
		this.nodes.events.fire(LockReleasedEvent.class,
				(set) -> new LockReleasedEvent(set, this.id, this.resources, optionalToken(), wasValid));
		return this.loss;
	}

	private OptionalLong optionalToken() {
		return this.votes.request.isFenced() ? OptionalLong.of(this.token) : OptionalLong.empty();
	}

	private void observeEnd(RedlockObserver.End end) {
		if (this.nodes.events.isObserved()) {
			Duration held = heldFor();
			this.nodes.events.observe((observer) -> observer.ended(this.settings.name(), end, held));
		}
	}

	private Duration heldFor() {
		return Duration.ofNanos(this.nodes.time.nanoTime() - this.renewal.heldSince);
	}

	@Override
	public LockStatus status() {
		return new LockStatus(this.resources, this.settings.name(), heldFor(), remainingValidity(),
				this.renewal.extensions, optionalToken(), this.caller.threadName);
	}

	/**
	 * Return a hash code that does not depend on object identity, so that simulation
	 * tests are reproducible.
	 */
	@Override
	public int hashCode() {
		return value().hashCode();
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return this == other;
	}

	@Override
	public String toString() {
		return "LockHandle[resources=" + this.resources + ", state=" + this.state + ", remainingValidity="
				+ remainingValidity() + "]";
	}

	private enum State {

		HELD, LOST, RELEASING, RELEASED

	}

}

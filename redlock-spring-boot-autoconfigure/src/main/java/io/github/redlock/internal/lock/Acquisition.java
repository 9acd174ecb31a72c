package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.internal.concurrent.Awaiter;
import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state machine of one call to {@code acquire}. An acquisition joins the local
 * {@link WaitQueue} and makes an {@link Attempt} when its turn in that queue comes. If a
 * quorum grants the attempt in time, the caller holds the lock. Otherwise, each node
 * keeps the caller in its own queue, and the caller tries again after a notification or a
 * pause. The {@link Backoff} decides when the caller gives up. Typical state sequences
 * are:
 *
 * <pre>
 * free:     NEW, QUEUED, ATTEMPTING, ENDED
 * held:     NEW, QUEUED, ATTEMPTING, PAUSING, ATTEMPTING, ... ENDED
 * handoff:  NEW, QUEUED, ENDED
 * reader:   NEW, QUEUED, FOLLOWING, ENDED
 * </pre>
 *
 * {@link #advance} never blocks, so blocking and asynchronous calls can share this class.
 * That method is called by the waiting thread, by a timer, or by a thread that has just
 * released the resource.
 * <p>
 * Every attempt uses a new lock value. Otherwise, the delayed rollback of a failed
 * attempt could delete the key that a later attempt has set. All requests are sent while
 * holding this object's monitor, so a rollback is never sent before the attempt that it
 * undoes. A thread never holds the monitors of two acquisitions.
 */
final class Acquisition implements Awaiter.Operation, VotingRound.Owner, WaitQueue.Waiter, ActiveLocks.Waiter {

	/**
	 * The maximum number of attempts that are kept for diagnostics: the first one and the
	 * last five. The history must be bounded because a caller may wait for days.
	 */
	static final int MAX_HISTORY = 6;

	private static final Logger logger = BackgroundLogger.of(Acquisition.class);

	private final LockContext client;

	private final NodeGroup nodes;

	private final List<String> resources;

	private final Duration ttl;

	private final LockSettings settings;

	private final CallerContext caller;

	private final Backoff backoff;

	/**
	 * Called on the callback executor when the acquisition ends, or {@code null} for a
	 * blocking call.
	 */
	private final @Nullable Consumer<Acquisition> callback;

	private final Thread thread = Thread.currentThread();

	/**
	 * Whether the state may have changed since {@link #advance} last started.
	 */
	private volatile boolean ready;

	// All fields below are written only while holding this object's monitor.

	private volatile State state = State.NEW;

	private volatile @Nullable Attempt attempt;

	private int attempts;

	private List<VotingRound> history = List.of();

	/** The wait queue in this process, or {@code null} if the caller does not wait. */
	private @Nullable WaitQueue queue;

	/**
	 * The ticket that determines this caller's position in the queues on the nodes. The
	 * value 0 means that the caller has no ticket and ranks behind all waiters.
	 */
	private long ticket;

	/**
	 * Whether this caller has had to wait. If so, {@link #contendedAt} is the time at
	 * which the wait began.
	 */
	private boolean contended;

	private long contendedAt;

	/**
	 * The time at which the next attempt is due. In the state {@code AWAITING_ADMISSION},
	 * this is instead the time at which the caller stops waiting for busy nodes.
	 */
	private long dueAt;

	private @Nullable Cancellable timer;

	private @Nullable LockState lock;

	private @Nullable Failure failure;

	Acquisition(LockContext client, List<String> resources, Duration ttl, LockSettings settings,
			@Nullable Consumer<Acquisition> callback) {
		this.client = client;
		this.nodes = client.nodes();
		this.resources = resources;
		this.ttl = ttl;
		this.settings = settings;
		this.callback = callback;
		this.caller = new CallerContext(client.callbacks());
		this.backoff = new Backoff(settings, this.nodes.time.nanoTime());
	}

	/**
	 * Advance the state machine until it has to wait. An exception fails only this
	 * acquisition.
	 */
	@Override
	public boolean advance() {
		this.ready = false;
		if (this.state != State.ENDED) {
			synchronized (this) {
				try {
					State before;
					Attempt last;
					do {
						before = this.state;
						last = this.attempt;
						step();
					}
					while (this.state != before || this.attempt != last);
				}
				catch (RuntimeException | Error ex) {
					crash(ex);
				}
			}
		}
		return this.state == State.ENDED;
	}

	private void step() {
		switch (this.state) {
			case NEW -> begin();
			case QUEUED -> waitUntilActive();
			case FOLLOWING -> joinReadersOrAttempt(Objects.requireNonNull(this.queue));
			case AWAITING_ADMISSION -> failIfNotAdmittedInTime();
			case ATTEMPTING -> countVotes(Objects.requireNonNull(this.attempt));
			case PAUSING -> retryWhenDue(Objects.requireNonNull(this.attempt));
			case ENDED -> {
			}
		}
	}

	private void begin() {
		if (this.settings.mayWait()) {
			this.ticket = this.client.queues().nextTicket();
			do {
				this.queue = this.client.queues().findOrCreate(this.resources);
			}
			while (!this.queue.join(this));
		}
		this.state = State.QUEUED;
	}

	private void waitUntilActive() {
		if (this.queue == null || this.queue.isActive(this)) {
			if (this.queue != null && sharesLease()) {
				long now = this.nodes.time.nanoTime();
				this.queue.addReader(this, this.ttl);
				this.dueAt = now + Math.min(this.backoff.remainingNanos(now), Handoff.MAX_NANOS);
				this.state = State.FOLLOWING;
			}
			else {
				startAttempt();
			}
			return;
		}
		long now = this.nodes.time.nanoTime();
		markContended(now);
		this.backoff.boundByTime();
		if (!this.backoff.isExhausted(now)) {
			setTimer(now + this.backoff.remainingNanos(now));
		}
		else if (this.nodes.quorum.isAvailable()) {
			fail(Reason.HELD, describeContention(null), null);
		}
		else {
			fail(Reason.NO_QUORUM, "no quorum of nodes is available. Check the Redis servers and the network", null);
		}
	}

	private boolean sharesLease() {
		return permits() == LockRequest.SHARED && this.settings.autoExtend() && this.settings.mayWait();
	}

	/**
	 * Join the lease of another local reader, waiting briefly for that lease if it has
	 * been requested. A reader never gives up without an attempt of its own.
	 */
	private void joinReadersOrAttempt(WaitQueue queue) {
		// Check the queue first. A reader offers its lease before it leaves the queue.
		boolean following = queue.isFollowing(this);
		SharedLease joined = this.client.queues().joinReaders(this.resources, this.ttl, this.settings);
		long now = this.nodes.time.nanoTime();
		if (joined != null) {
			remember(joined.votes);
			succeed(joined.votes, now, joined);
		}
		else if (following && this.dueAt - now > 0) {
			setTimer(this.dueAt);
		}
		else {
			startAttempt();
		}
	}

	private void markContended(long now) {
		if (!this.contended) {
			this.contended = true;
			this.contendedAt = now;
		}
	}

	/** Send an attempt as soon as the nodes have capacity for it. */
	private void startAttempt() {
		cancelTimer();
		if (this.client.admission().isOpen()) {
			sendAttempt();
		}
		else {
			this.state = State.AWAITING_ADMISSION;
			long now = this.nodes.time.nanoTime();
			this.dueAt = now + Math.max(this.backoff.remainingNanos(now), 0) + Nanos.of(this.nodes.commandTimeout);
			this.client.admission().add(this::admitted);
		}
	}

	private synchronized void admitted() {
		try {
			if (this.state == State.AWAITING_ADMISSION) {
				cancelTimer();
				sendAttempt();
			}
		}
		catch (RuntimeException | Error ex) {
			crash(ex);
		}
	}

	private void failIfNotAdmittedInTime() {
		if (this.dueAt - this.nodes.time.nanoTime() > 0) {
			setTimer(this.dueAt);
		}
		else {
			fail(Reason.NO_QUORUM,
					"the nodes are overloaded with requests from this instance. Limit the number of concurrent calls",
					null);
		}
	}

	private void sendAttempt() {
		Attempt next = new Attempt(this.nodes, nextRequest(), this);
		this.attempt = next;
		this.state = State.ATTEMPTING;
		remember(next.round);
		this.nodes.sendToAll(next.round);
	}

	private LockRequest nextRequest() {
		WaitQueues queues = this.client.queues();
		Attempt last = this.attempt;
		int index = (permits() == 1 || permits() == LockRequest.SHARED) ? 0
				: (last != null) ? last.nextIndex() : firstIndex();
		LockRequest request = new LockRequest(this.resources, this.client.values().get(), this.ttl,
				LockRequest.NO_TOKEN, 1, permits(), index, (this.ticket == 0) ? null
						: queues.register(this.ticket, this, this.backoff.entryLifetime(queues.countPolling())));
		FencingTokenGenerator tokens = this.client.tokens();
		if (tokens == null || permits() != 1) {
			return request;
		}
		int block = tokens.affordable((this.contended && this.settings.autoExtend()) ? Handoff.TOKENS : 1);
		return request.withTokens(tokens.next(block), block);
	}

	private int firstIndex() {
		int freed = (this.queue != null) ? this.queue.pollFreedIndex() : 0;
		return (freed > 0 && freed <= permits()) ? freed : 1 + this.nodes.random.nextInt(permits());
	}

	@Override
	public void voted(VotingRound round, int node, Vote vote) {
		this.client.queues().observeTicket(vote.highestTicket());
		if (round.hasQuorumResponse() || round != Objects.requireNonNull(this.attempt).round) {
			wake();
		}
	}

	/**
	 * Evaluate the votes. The attempt succeeds if a quorum has granted it and the lock's
	 * validity period has not yet elapsed.
	 */
	private void countVotes(Attempt attempt) {
		// Call 'isDecided()' before checking whether a higher token is needed. Otherwise,
		// a vote that arrives between the two checks could make the attempt look rejected
		// although a higher token would win.
		boolean decided = attempt.round.isDecided();
		if (attempt.needsHigherToken()) {
			attempt.raiseToken(Objects.requireNonNull(this.client.tokens()), this);
			remember(attempt.round);
		}
		attempt.continueSecondRound();
		VotingRound round = attempt.round;
		// Call 'isWon()' only once, because the vote that completes the quorum can arrive
		// at any time.
		boolean won = round.isWon();
		long now = this.nodes.time.nanoTime();
		if (won && Validity.deadline(round.start, this.ttl, this.settings.driftFactor()) - now > 0) {
			succeed(round, round.start, sharesLease() ? this.client.queues().share(round, this.settings) : null);
		}
		else if (won) {
			pauseOrFail(attempt, Reason.EXPIRED,
					"a quorum granted it only after its validity had ended. Use a longer TTL");
		}
		else if (round.isUnreachable() && round.votesOf(Vote.Failed.class).contains(Vote.Failed.EXPIRED)) {
			pauseOrFail(attempt, Reason.EXPIRED,
					"its TTL elapsed before the request was sent. Check for process pauses, or use a longer TTL");
		}
		else if (round.isUnreachable()) {
			onUnreachable(attempt, now);
		}
		else if (round.hasQuorumResponse() && ((decided && round.isDecided()) || shouldSkipSlowNodes(attempt, now))) {
			onRejected(attempt, now);
		}
	}

	private void onUnreachable(Attempt attempt, long now) {
		VotingRound round = attempt.round;
		String problems = " (" + round.describeFailures() + "). ";
		if (round.votesOf(Vote.Failed.class).stream().anyMatch(Vote.Failed::isError)) {
			pauseOrFail(attempt, Reason.ERROR, "too many nodes rejected the request" + problems
					+ "Correct the resource name or the reported problem");
		}
		else if (this.backoff.failsFast(now, this.nodes.outageNanos())) {
			fail(Reason.NO_QUORUM, "no quorum of nodes has been available for longer than fail-fast-after" + problems
					+ "Check the Redis servers and the network", round.lastError());
		}
		else {
			pauseOrFail(attempt, Reason.NO_QUORUM,
					"no quorum of nodes is available" + problems + "Check the Redis servers and the network");
		}
	}

	private String describeContention(@Nullable String owner) {
		String problem = (owner != null) ? "it is held by " + owner
				: (permits() == 1) ? "another caller holds it or is ahead in the queue"
						: (permits() == LockRequest.SHARED) ? "a writer holds it or is ahead in the queue"
								: "all " + permits() + " permits are in use or reserved for earlier callers";
		return problem + ". Retry later, or increase the wait time";
	}

	/**
	 * Return whether to retry without waiting for the votes of slow nodes. A retry is
	 * likely to succeed if a node has sent a notification since the attempt began, or if
	 * another permit index is free.
	 */
	private boolean shouldSkipSlowNodes(Attempt attempt, long now) {
		return !this.backoff.isExhausted(now) && attempt.highestToken() == 0
				&& (attempt.isNotified() || attempt.isCorrectable());
	}

	/**
	 * Handle an attempt that has received responses from a quorum but too few grants.
	 */
	private void onRejected(Attempt attempt, long now) {
		this.backoff.quorumResponded();
		long graceEnd = this.backoff.graceEnd(now - attempt.round.start, this.nodes.commandTimeout);
		if (this.backoff.isExhausted(now) && graceEnd - now > 0 && !attempt.hasOtherWinner()) {
			// Simultaneous callers can split the votes on a free resource so that none
			// has a quorum. If at least one node did not reject the request, retry
			// briefly with a queue ticket. The ticket order then determines which caller
			// acquires the lock.
			boolean complete = attempt.round.isComplete();
			if (attempt.countEligible() > 0) {
				this.backoff.useGrace();
			}
			else if (!complete) {
				setTimer(graceEnd);
				return;
			}
		}
		if (attempt.highestToken() > 0) {
			Objects.requireNonNull(this.client.tokens()).learn(attempt.highestToken());
		}
		boolean correctable = attempt.isCorrectable();
		if (correctable && this.backoff.tryCorrection()) {
			rollBack(attempt, now);
			startAttempt();
		}
		else if (this.backoff.isExhausted(now) || (correctable && attempt.highestToken() > 0)) {
			if (attempt.sawContention()) {
				pauseOrFail(attempt, Reason.HELD, describeContention(null));
			}
			else {
				pauseOrFail(attempt, Reason.NO_QUORUM,
						"it is free, but no quorum of nodes accepted a fencing token. Retry, and check the clocks of all instances");
			}
		}
		else if (this.ticket == 0) {
			rollBack(attempt, now);
			this.ticket = this.client.queues().nextTicket();
			startAttempt();
		}
		else {
			rollBack(attempt, now);
			this.client.queues().subscribe();
			pause(attempt, now);
		}
	}

	private void rollBack(Attempt attempt, long now) {
		logger.debug("Attempt {} to lock {} failed: {}", this.attempts, this.resources, attempt.round);
		markContended(now);
		attempt.rollBack();
		attempt.detach();
	}

	/**
	 * Pause until the next attempt, or fail if the caller may not wait any longer. In
	 * both cases, the caller leaves the queues on the nodes so that it does not block
	 * other waiters.
	 */
	private void pauseOrFail(Attempt attempt, Reason reason, String detail) {
		long now = this.nodes.time.nanoTime();
		if (this.backoff.isExhausted(now)) {
			fail(reason, detail, attempt.round.lastError());
			return;
		}
		logger.debug("Attempt {} to lock {} failed: {}", this.attempts, this.resources, attempt.round);
		markContended(now);
		discardTicket();
		pause(attempt, now);
	}

	/** Undo the last attempt and remove this caller from the queues on the nodes. */
	private void discardTicket() {
		this.client.queues().unregister(this.ticket);
		this.ticket = 0;
		Attempt last = this.attempt;
		if (last != null) {
			last.detach();
			last.release();
		}
	}

	private void pause(Attempt attempt, long now) {
		this.dueAt = now + this.backoff.nextPauseNanos(attempt.nanosUntilFree(), this.client.queues().countPolling(),
				now, this.nodes.random);
		this.state = State.PAUSING;
	}

	private void retryWhenDue(Attempt last) {
		if (this.ticket != 0 && last.isNotified()) {
			this.backoff.boundByTime();
			startAttempt();
		}
		else if (this.dueAt - this.nodes.time.nanoTime() > 0) {
			setTimer(this.dueAt);
		}
		else {
			startAttempt();
		}
	}

	@Override
	public int permits() {
		return this.settings.permits();
	}

	@Override
	public void onNotification(int node, int index) {
		Attempt last = this.attempt;
		if (last != null) {
			last.recordNotification(node, index);
			wake();
		}
	}

	@Override
	public void retry(boolean onThisThread) {
		Attempt last = this.attempt;
		for (int node = 0; last != null && node < this.nodes.members.size(); node++) {
			last.recordNotification(node, 0);
		}
		if (onThisThread) {
			advance();
		}
		else {
			wake();
		}
	}

	@Override
	public synchronized boolean takeOver(Handoff handoff) {
		long now = this.nodes.time.nanoTime();
		boolean waiting = this.state == State.QUEUED || this.state == State.PAUSING;
		if (!waiting || !handoff.suits(this.ttl, this.settings, now)) {
			return false;
		}
		discardTicket();
		VotingRound votes = handoff.votes();
		handoff.onTaken().run();
		votes.lease.recordHandoff();
		remember(votes);
		succeed(votes, now, null);
		return true;
	}

	/**
	 * Start holding the lock and notify the caller.
	 * @param votes the voting round in which a quorum granted the lock
	 * @param shared the lease that the caller shares with other readers, or {@code null}
	 */
	private void succeed(VotingRound votes, long heldSince, @Nullable SharedLease shared) {
		// Leave the local queue first, so that the next waiter is at the head of the
		// queue before this lock can be released.
		this.client.queues().unregister(this.ticket);
		if (this.queue != null) {
			boolean expectHandoff = votes.lease.handoffs() == 0 && this.settings.autoExtend()
					&& (this.contended || this.queue.hasInactiveWaiters());
			this.queue.leave(this, expectHandoff ? votes.lease : null);
		}
		LockState acquired = new LockState(this.client, votes, this.resources, this.ttl, heldSince, this.settings,
				this.history, this.caller, shared);
		Attempt last = this.attempt;
		if (last != null) {
			last.detach();
		}
		acquired.renewal.undelivered = this.callback != null;
		acquired.start();
		this.lock = acquired;
		end();
		observe();
	}

	@Override
	public synchronized void abort(Reason reason, String detail) {
		fail(reason, detail, null);
	}

	/**
	 * Abort the acquisition because the caller no longer wants the lock, and release the
	 * lock if it has already been acquired.
	 */
	void cancel(String detail) {
		abort(Reason.INTERRUPTED, detail);
		if (this.lock != null) {
			this.lock.discard();
			this.failure = new Failure(this.resources, Reason.INTERRUPTED, this.history, describe(detail), null, null);
		}
	}

	private void crash(Throwable ex) {
		try {
			fail(Reason.ERROR, "an unexpected error occurred (" + ex + "). Check the stack trace of the cause", ex);
		}
		finally {
			wake();
			logger.error("Unexpected error while locking {}", this.resources, ex);
		}
	}

	/**
	 * Fail the acquisition, undo its last attempt and leave all queues.
	 */
	private void fail(Reason reason, String detail, @Nullable Throwable cause) {
		if (this.state == State.ENDED) {
			return;
		}
		Attempt last = this.attempt;
		String owner = (reason == Reason.HELD && last != null) ? last.blockingOwner() : null;
		Failure failed = new Failure(this.resources, reason, this.history,
				describe((owner != null) ? describeContention(owner) : detail), owner, cause);
		this.failure = failed;
		try {
			discardTicket();
			if (this.queue != null) {
				this.queue.leave(this, null);
			}
		}
		finally {
			end();
		}
		this.nodes.events.fire(LockNotAcquiredEvent.class,
				(set) -> new LockNotAcquiredEvent(set, failed.resources, failed.exception()));
		observe();
	}

	private String describe(String detail) {
		return "Could not lock " + this.resources + " after " + elapsed().toMillis() + "ms: " + detail;
	}

	private void end() {
		cancelTimer();
		this.client.active().ended(this);
		this.state = State.ENDED;
		Consumer<Acquisition> consumer = this.callback;
		if (consumer != null) {
			this.caller.execute(this.client.deliveries(), () -> consumer.accept(this));
		}
		wake();
	}

	private void observe() {
		if (this.nodes.events.isObserved()) {
			String name = this.settings.name();
			Duration took = elapsed();
			Duration queued = this.contended ? took.minusNanos(this.contendedAt - this.backoff.startedAt)
					: Duration.ZERO;
			LockState won = this.lock;
			this.nodes.events
				.observe((won != null) ? (observer) -> observer.acquired(name, new DefaultLockHandle(won), took, queued)
						: (observer) -> observer.notAcquired(name, Objects.requireNonNull(this.failure).reason, took,
								queued));
		}
	}

	/**
	 * Return the acquired lock. Call this method only after the acquisition has ended.
	 * @throws LockNotAcquiredException if the acquisition failed
	 */
	DefaultLockHandle lockOrThrow() {
		if (this.failure != null) {
			throw this.failure.exception();
		}
		LockState won = Objects.requireNonNull(this.lock);
		if (this.callback != null && !won.isValid()) {
			won.discard();
			throw new Failure(this.resources, Reason.EXPIRED, this.history, describe(
					"it was lost before a callback thread was free. Limit the number of asynchronous calls whose callbacks block"),
					null, null)
				.exception();
		}
		return DefaultLockHandle.deliver(won);
	}

	/**
	 * Return the acquired lock, or an empty optional if the acquisition failed because of
	 * contention. Call this method only after the acquisition has ended.
	 * @throws LockNotAcquiredException if the acquisition failed for a reason other than
	 * contention
	 */
	Optional<LockHandle> lockIfFree() {
		return (this.failure != null && this.failure.reason == Reason.HELD) ? Optional.empty()
				: Optional.of(lockOrThrow());
	}

	/**
	 * Return whether the waiting thread should call {@link #advance}. An ended
	 * acquisition is always ready, because a timer task can reset {@link #ready} before
	 * the waiting thread has read that flag.
	 */
	@Override
	public boolean isReady() {
		return this.ready || this.state == State.ENDED;
	}

	@Override
	public void wake() {
		if (this.ready) {
			return;
		}
		this.ready = true;
		if (this.callback == null) {
			this.nodes.time.wake(this.thread);
		}
		else if (this.state != State.ENDED) {
			this.nodes.time.scheduleForWaiter(0, this::advance);
		}
	}

	private void setTimer(long at) {
		cancelTimer();
		this.timer = this.nodes.time.scheduleForWaiter(at - this.nodes.time.nanoTime(), this::advance);
	}

	private void cancelTimer() {
		if (this.timer != null) {
			this.timer.cancel();
			this.timer = null;
		}
	}

	private void remember(VotingRound round) {
		if (++this.attempts == 1) {
			this.history = List.of(round);
			return;
		}
		List<VotingRound> longer = new ArrayList<>(this.history);
		longer.add(round);
		if (longer.size() > MAX_HISTORY) {
			longer.remove(1);
		}
		this.history = List.copyOf(longer);
	}

	private Duration elapsed() {
		return Duration.ofNanos(this.nodes.time.nanoTime() - this.backoff.startedAt);
	}

	@Override
	public boolean isAutoExtended() {
		return this.settings.autoExtend();
	}

	@Override
	public WaiterStatus status() {
		return new WaiterStatus(this.resources, this.settings.name(), elapsed(), this.caller.threadName);
	}

	/**
	 * Return a hash code that does not depend on object identity, so that simulation
	 * tests are reproducible.
	 */
	@Override
	public int hashCode() {
		return Long.hashCode(this.backoff.startedAt);
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return this == other;
	}

	private enum State {

		NEW,

		/** The caller is waiting for its turn in the local {@link WaitQueue}. */
		QUEUED,

		/** The caller is a reader that may be able to join a {@link SharedLease}. */
		FOLLOWING,

		/**
		 * The nodes are busy, so {@link AdmissionControl} is delaying the next attempt.
		 */
		AWAITING_ADMISSION,

		/** An attempt is in flight. */
		ATTEMPTING,

		/**
		 * The caller is waiting for a notification from a node or for its next retry.
		 */
		PAUSING,

		/** The acquisition has succeeded or failed. */
		ENDED

	}

	/**
	 * The details of a failed acquisition. The exception is created by the thread that
	 * throws it, so that the stack trace shows the caller.
	 */
	private record Failure(List<String> resources, Reason reason, List<VotingRound> attempts, String message,
			@Nullable String owner, @Nullable Throwable cause) {

		LockNotAcquiredException exception() {
			return LockNotAcquiredException.of(this.resources, this.reason,
					this.attempts.stream().map(VotingRound::snapshot).toList(), this.message, this.owner, this.cause);
		}

	}

}

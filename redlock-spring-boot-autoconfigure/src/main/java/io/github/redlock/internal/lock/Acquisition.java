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
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call to {@code acquire}. It joins the local {@link WaitQueue} and makes an
 * {@link Attempt} when it is active there. If a quorum grants the attempt in time, the
 * caller has the lock. Otherwise, the caller stays in the queues of the nodes with its
 * ticket, and tries again after a notification or a pause, until its {@link Backoff}
 * ends.
 *
 * <pre>
 * free:     NEW, QUEUED, ATTEMPTING, ENDED
 * held:     NEW, QUEUED, ATTEMPTING, PAUSING, ATTEMPTING, ... ENDED
 * handoff:  NEW, QUEUED, ENDED
 * </pre>
 *
 * {@link #advance} never blocks, so one algorithm serves threads and futures. It is
 * called by the waiting thread, the timer, or a thread that has just released the
 * resource.
 * <p>
 * Every attempt has a new value. Otherwise, a late rollback could delete the key that a
 * later attempt has won. All requests are sent inside the monitor, so a rollback never
 * overtakes its attempt. A thread never holds the monitors of two acquisitions.
 */
final class Acquisition implements Awaiter.Operation, VotingRound.Owner, WaitQueue.Waiter, ActiveLocks.Waiter {

	/**
	 * The history keeps the first attempt and the last five, because a caller may wait
	 * for days.
	 */
	static final int MAX_HISTORY = 6;

	private static final Logger logger = LoggerFactory.getLogger(Acquisition.class);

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

	// The remaining fields are written while holding the monitor.

	private volatile State state = State.NEW;

	private volatile @Nullable Attempt attempt;

	private int attempts;

	private List<VotingRound> history = List.of();

	/** The local queue, or {@code null} for a caller that does not wait. */
	private @Nullable WaitQueue queue;

	/** The ticket number, or 0 while this caller ranks last on the nodes. */
	private long ticket;

	/** Whether this caller has had to wait, and since when. */
	private boolean contended;

	private long contendedAt;

	/** When the next attempt is due, or the deadline for its admission. */
	private long dueAt;

	private @Nullable Cancellable timer;

	private @Nullable DefaultLockHandle lock;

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
			startAttempt();
			return;
		}
		long now = this.nodes.time.nanoTime();
		markContended(now);
		this.backoff.boundByTime();
		if (!this.backoff.isExhausted(now)) {
			setTimer(now + this.backoff.remainingNanos(now));
		}
		else if (this.nodes.quorum.isAvailable()) {
			fail(Reason.HELD, "other callers in this instance hold it or are ahead in the queue", null);
		}
		else {
			fail(Reason.NO_QUORUM, "no quorum of nodes is available", null);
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
			fail(Reason.NO_QUORUM, "the nodes are overloaded with requests from this instance", null);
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
	 * Evaluate the votes. The attempt succeeds if a quorum has granted it and validity
	 * remains.
	 */
	private void countVotes(Attempt attempt) {
		// Read first, so that a vote that arrives in between cannot skip the second
		// round.
		boolean decided = attempt.round.isDecided();
		if (attempt.needsHigherToken()) {
			attempt.raiseToken(Objects.requireNonNull(this.client.tokens()), this);
			remember(attempt.round);
		}
		attempt.continueSecondRound();
		VotingRound round = attempt.round;
		// Read once, because the winning vote can arrive at any time.
		boolean won = round.isWon();
		long now = this.nodes.time.nanoTime();
		if (won && Validity.deadline(round.start, this.ttl, this.settings.driftFactor()) - now > 0) {
			succeed(round, round.start);
		}
		else if (won) {
			pauseOrFail(attempt, Reason.EXPIRED,
					"a quorum granted it only after its validity had ended; use a longer TTL");
		}
		else if (round.isUnreachable()) {
			pauseOrFail(attempt, Reason.NO_QUORUM, "no quorum of nodes responded");
		}
		else if (round.hasQuorumResponse() && ((decided && round.isDecided()) || shouldSkipSlowNodes(attempt, now))) {
			onRejected(attempt, now);
		}
	}

	/**
	 * Return whether to retry after a split vote without waiting for slow nodes, because
	 * the retry is likely to succeed.
	 */
	private boolean shouldSkipSlowNodes(Attempt attempt, long now) {
		return !this.backoff.isExhausted(now) && attempt.highestToken() == 0
				&& (attempt.isNotified() || attempt.isCorrectable());
	}

	/**
	 * Handle an attempt to which a quorum has responded without granting it.
	 */
	private void onRejected(Attempt attempt, long now) {
		long graceEnd = this.backoff.graceEnd(now - attempt.round.start, this.nodes.commandTimeout);
		if (this.backoff.isExhausted(now) && graceEnd - now > 0 && !attempt.hasOtherWinner()) {
			// Simultaneous callers can split the vote on a free resource. A caller that
			// was eligible on any node waits briefly, so that the tickets pick a winner.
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
			pauseOrFail(attempt, Reason.HELD, "another caller holds it or is ahead in the queue");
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
	 * Give up the ticket, so that a caller that cannot win does not block others. Then
	 * pause, or fail if the time is up.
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

	/** Undo the last attempt and leave the queues of the nodes. */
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
		succeed(votes, now);
		return true;
	}

	/**
	 * Create the lock and pass it to the caller.
	 * @param votes the round that won the lease
	 */
	private void succeed(VotingRound votes, long heldSince) {
		// Leave the queue first, so that the successor is at its head before the lock can
		// be released.
		this.client.queues().unregister(this.ticket);
		if (this.queue != null) {
			boolean expectHandoff = votes.lease.handoffs() == 0 && this.settings.autoExtend()
					&& (this.contended || this.queue.hasInactiveWaiters());
			this.queue.leave(this, expectHandoff ? votes.lease : null);
		}
		DefaultLockHandle handle = new DefaultLockHandle(this.client, votes, this.resources, this.ttl, heldSince,
				this.settings, this.history, this.caller);
		Attempt last = this.attempt;
		if (last != null) {
			last.detach();
		}
		handle.start();
		this.lock = handle;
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
			fail(Reason.NO_QUORUM, "an unexpected error occurred: " + ex, ex);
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
				describe((owner != null) ? "held by " + owner : detail), owner, cause);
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
		Attempt last = this.attempt;
		return "Could not lock " + this.resources + ": " + detail + " (" + this.attempts + " attempt(s) in "
				+ elapsed().toMillis() + "ms" + ((last != null) ? "; last attempt: " + last.round : "") + ")";
	}

	private void end() {
		cancelTimer();
		this.client.active().ended(this);
		this.state = State.ENDED;
		Consumer<Acquisition> consumer = this.callback;
		if (consumer != null) {
			this.caller.execute(() -> consumer.accept(this));
		}
		wake();
	}

	private void observe() {
		if (this.nodes.events.isObserved()) {
			String name = this.settings.name();
			Duration took = elapsed();
			Duration queued = this.contended ? took.minusNanos(this.contendedAt - this.backoff.startedAt)
					: Duration.ZERO;
			DefaultLockHandle won = this.lock;
			this.nodes.events.observe(
					(won != null) ? (observer) -> observer.acquired(name, won, took, queued) : (observer) -> observer
						.notAcquired(name, Objects.requireNonNull(this.failure).reason, took, queued));
		}
	}

	/**
	 * Return the lock after the acquisition has ended.
	 * @throws LockNotAcquiredException if the acquisition failed
	 */
	DefaultLockHandle lockOrThrow() {
		if (this.failure != null) {
			throw this.failure.exception();
		}
		return Objects.requireNonNull(this.lock);
	}

	/**
	 * Return the lock after the acquisition has ended, or an empty optional if it failed
	 * because of contention.
	 * @throws LockNotAcquiredException if it failed for any other reason
	 */
	Optional<LockHandle> lockIfFree() {
		return (this.failure != null && this.failure.reason == Reason.HELD) ? Optional.empty()
				: Optional.of(lockOrThrow());
	}

	/**
	 * Also checks the state, because a late timer can reset {@link #ready} before the
	 * waiting thread has read it.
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
	 * Return a deterministic hash code, so that simulation runs are reproducible.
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

		/** Waiting to become active in the local queue. */
		QUEUED,

		/** {@link AdmissionControl} delays the next attempt. */
		AWAITING_ADMISSION,

		/** An attempt is in flight. */
		ATTEMPTING,

		/** Waiting for a notification or the next poll. */
		PAUSING,

		/** The acquisition has a lock or a failure. */
		ENDED

	}

	/**
	 * The details of a failed acquisition. The exception is created by the thread that
	 * throws it, so that the stack trace shows the caller.
	 */
	private record Failure(List<String> resources, Reason reason, List<VotingRound> attempts, String message,
			@Nullable String owner, @Nullable Throwable cause) {

		LockNotAcquiredException exception() {
			return new LockNotAcquiredException(this.resources, this.reason,
					this.attempts.stream().map(VotingRound::snapshot).toList(), this.message, this.owner, this.cause);
		}

	}

}

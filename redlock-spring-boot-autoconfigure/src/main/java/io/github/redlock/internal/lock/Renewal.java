package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one lock alive: it owns the deadline, moves it when a quorum confirms an
 * extension, and reports the loss when the deadline passes or the keys are gone. One
 * timer serves whatever comes next: the extension, its retry, or the deadline.
 *
 * <p>
 * The monitor of the lock guards it, and it sends in that monitor: each node sees
 * extensions before the release, and nothing after it.
 */
final class Renewal implements VotingRound.Owner, Runnable {

	/** How long an extension is postponed while the nodes are busy. */
	private static final long BUSY_DELAY_NANOS = Duration.ofMillis(100).toNanos();

	private static final long MIN_RETRY_NANOS = Duration.ofMillis(10).toNanos();

	private static final int TRIES_PER_REMAINING_VALIDITY = 4;

	private static final Logger logger = LoggerFactory.getLogger(Renewal.class);

	private final Lock lock;

	private final NodeGroup nodes;

	private final Lease lease;

	private final LockSettings settings;

	private final double extendAfter;

	final long heldSince;

	final LockRepair healing;

	/** What a quorum has confirmed last. */
	volatile Duration ttl;

	/** When the lock stops being valid, by the monotonic clock. */
	volatile long deadline;

	/** For the status, which may show an old number. */
	int extensions;

	/** The latest round of the extension under way, {@code null} if there is none. */
	private volatile @Nullable VotingRound round;

	/** That round has failed, and the timer will repeat it. */
	private boolean retrying;

	/** Set if a caller waits for the extension under way. */
	private @Nullable CompletableFuture<Boolean> outcome;

	private @Nullable Cancellable timer;

	/** From when on the timer may begin the next round. */
	private long roundDueAt;

	private boolean stopped;

	/** The only thread that can release the lock, if there is one. */
	volatile @Nullable Thread owner;

	Renewal(Lock lock, LockContext client, Lease lease, Duration ttl, long heldSince, LockSettings settings) {
		this.lock = lock;
		this.nodes = client.nodes();
		this.extendAfter = client.extendAfter();
		this.lease = lease;
		this.ttl = ttl;
		this.heldSince = heldSince;
		this.settings = settings;
		this.healing = new LockRepair(lock, this.nodes, lease, this::remainingTtlMillis);
		this.deadline = computeDeadline();
	}

	private long computeDeadline() {
		long end = Validity.deadline(this.lease.confirmedAt, this.ttl, this.settings.driftFactor());
		Duration maxHold = this.settings.maxHold();
		return (maxHold != null) ? this.heldSince + Math.min(end - this.heldSince, Nanos.of(maxHold)) : end;
	}

	private boolean endsByMaxHold() {
		Duration maxHold = this.settings.maxHold();
		return maxHold != null && this.deadline - this.heldSince >= Nanos.of(maxHold);
	}

	long remainingNanos() {
		return this.deadline - this.nodes.time.nanoTime();
	}

	boolean isExtending() {
		return this.round != null;
	}

	/**
	 * Read the clock, and report the loss if the deadline has passed.
	 * @return whether the lock is still held
	 */
	boolean checkHeld() {
		if (this.stopped || remainingNanos() > 0) {
			return !this.stopped;
		}
		VotingRound last = this.round;
		if (endsByMaxHold()) {
			this.lock.lose("the " + this.settings.maxHold() + " that it may be held at most were over", null);
		}
		else if (last != null) {
			this.lock.lose("its validity ended before an extension was confirmed (" + last + ")", last.lastError());
		}
		else {
			this.lock.lose("its validity ended before it was released"
					+ (this.settings.autoExtend() ? "" : "; it is not extended by itself"), null);
		}
		return false;
	}

	/**
	 * Set the timer to what comes next.
	 */
	void schedule() {
		if (this.stopped) {
			return;
		}
		long now = this.nodes.time.nanoTime();
		long delay = this.deadline - now;
		if (this.retrying) {
			delay = Math.min(delay, this.roundDueAt - now);
		}
		else if (renewsNext()) {
			this.roundDueAt = this.lease.confirmedAt + periodNanos();
			delay = this.roundDueAt - now;
		}
		Cancellable previous = this.timer;
		this.timer = this.nodes.time.schedule(delay, this);
		if (previous != null) {
			previous.cancel();
		}
	}

	private boolean renewsNext() {
		return this.settings.autoExtend() && this.round == null && !endsByMaxHold();
	}

	/**
	 * The time between two extensions: a share of the ttl, or of the validity where a
	 * large drift factor leaves less than that.
	 */
	private long periodNanos() {
		long period = (long) (this.ttl.toNanos() * this.extendAfter);
		long validity = this.deadline - this.lease.confirmedAt;
		return (period < validity) ? period : (long) (validity * this.extendAfter);
	}

	/**
	 * The timer has fired.
	 */
	@Override
	public void run() {
		synchronized (this.lock) {
			Thread thread = this.owner;
			if (thread != null && !thread.isAlive()) {
				this.lock.lose("thread '" + thread.getName() + "' terminated without calling unlock()", null);
			}
			if (checkHeld() && (this.retrying || renewsNext()) && this.nodes.time.nanoTime() - this.roundDueAt >= 0) {
				if (shouldWaitForRoom()) {
					this.timer = this.nodes.time.schedule(BUSY_DELAY_NANOS, this);
					return;
				}
				VotingRound failed = this.round;
				sendRound((failed != null) ? failed.request.ttl() : this.ttl);
			}
			schedule();
		}
	}

	/**
	 * Many locks that were taken together are due together, and would make healthy nodes
	 * miss their timeouts. So an extension waits for busy nodes, as long as a third of
	 * the ttl is left after that.
	 */
	private boolean shouldWaitForRoom() {
		return !AdmissionControl.hasRoomForExtension(this.nodes)
				&& remainingNanos() - BUSY_DELAY_NANOS > this.ttl.toNanos() / 3;
	}

	/**
	 * Extend for the holder, after an extension that is under way.
	 * @return completes with {@code false} if the lock is lost or released before
	 */
	CompletableFuture<Boolean> extend(Duration wanted) {
		synchronized (this.lock) {
			if (!checkHeld()) {
				return CompletableFuture.completedFuture(false);
			}
			CompletableFuture<Boolean> result = Objects.requireNonNullElseGet(this.outcome, CompletableFuture::new);
			this.outcome = result;
			if (isExtending()) {
				return result.thenCompose((extended) -> extend(wanted));
			}
			sendRound(wanted);
			schedule();
			return result;
		}
	}

	private void sendRound(Duration wanted) {
		VotingRound next = this.nodes.open(LockCommand.EXTEND, this.lease.request.withTtl(wanted), this.lease, this);
		this.round = next;
		this.nodes.sendToAll(next);
		this.retrying = false;
	}

	/**
	 * The timer decides: the reading thread must not wait for the monitor of the lock.
	 */
	@Override
	public void voted(VotingRound voting, int node, Vote vote) {
		if (voting == this.round && voting.isDecided()) {
			this.nodes.time.schedule(0, () -> decide(voting));
		}
	}

	private void decide(VotingRound voting) {
		synchronized (this.lock) {
			if (voting != this.round || this.retrying || !checkHeld()) {
				return;
			}
			if (voting.isWon()) {
				confirm(voting);
			}
			else {
				retryOrLose(voting);
			}
			schedule();
		}
	}

	private void confirm(VotingRound won) {
		this.lease.confirmedAt = won.start;
		this.ttl = won.request.ttl();
		this.deadline = computeDeadline();
		this.extensions++;
		if (checkHeld()) {
			this.round = null;
			this.healing.watch(won);
			this.lock.extended();
			complete(true);
		}
	}

	private void retryOrLose(VotingRound failed) {
		this.nodes.events.observe((observer) -> observer.extensionFailed(this.settings.name()));
		if (failed.isGone()) {
			this.lock.lose("its keys are gone from too many nodes (" + failed + ")", failed.lastError());
			return;
		}
		long pause = Math.min(Backoff.jitteredDelayNanos(this.settings, this.nodes.random),
				remainingNanos() / TRIES_PER_REMAINING_VALIDITY);
		this.roundDueAt = this.nodes.time.nanoTime() + Math.max(pause, MIN_RETRY_NANOS);
		this.retrying = true;
		logger.debug("Extension of {} is tried again: {}", failed.request.resources(), failed);
	}

	private long remainingTtlMillis() {
		return (this.stopped || remainingNanos() <= 0) ? 0
				: this.ttl.minusNanos(this.nodes.time.nanoTime() - this.lease.confirmedAt).toMillis();
	}

	private void complete(boolean extended) {
		CompletableFuture<Boolean> waitedFor = this.outcome;
		if (waitedFor != null) {
			this.outcome = null;
			waitedFor.complete(extended);
		}
	}

	/**
	 * The lock is released or lost.
	 */
	void stop() {
		this.stopped = true;
		this.healing.stop();
		if (this.timer != null) {
			this.timer.cancel();
		}
		complete(false);
	}

	/**
	 * The lock that is kept alive; called in its monitor.
	 */
	interface Lock {

		void extended();

		void lose(String how, @Nullable Throwable cause);

	}

}

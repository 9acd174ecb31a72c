package io.github.redlock.internal.quorum;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.QuorumLostEvent;
import io.github.redlock.event.QuorumRegainedEvent;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether one node votes. A node that cannot be reached, that is silent
 * {@value #SILENCES} times running, that says that it cannot serve, or that fails a
 * probe, does not: it is asked nothing until a probe succeeds, and a probe does what a
 * lock does, writing included.
 * <p>
 * One probe is on its way at a time, the first one at once and the next ones with a
 * growing delay. Only an answer to a real request resets the delay, so a node that
 * answers probes and nothing else is not asked in a tight loop. After the first silence
 * the node is probed while it still votes: the sooner its connection is known to be dead,
 * the sooner there is another one.
 * <p>
 * Each reason is said once, until the node has answered a real request again.
 * <p>
 * Thread-safe.
 */
public final class NodeHealth {

	static final int SILENCES = 2;

	static final long FIRST_BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

	static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(2).toNanos();

	/** Where the node answers, a probe costs next to nothing. */
	static final long MAX_BACKOFF_IF_ANSWERING_NANOS = Duration.ofMillis(500).toNanos();

	private static final int MAX_REASONS = 20;

	private static final Logger logger = LoggerFactory.getLogger(NodeHealth.class);

	private final String node;

	private final TimeSource time;

	private final EventDispatcher events;

	private final Quorum quorum;

	/** Sends a probe, whose vote comes back by {@link #probed}. */
	private final Runnable probe;

	private final AtomicBoolean voting = new AtomicBoolean(true);

	private final AtomicBoolean probing = new AtomicBoolean();

	private final AtomicInteger silences = new AtomicInteger();

	/** The reasons that were said. */
	private final Set<String> said = ConcurrentHashMap.newKeySet();

	/** What it refused while it voted, each said once. */
	private final Set<String> refusals = ConcurrentHashMap.newKeySet();

	/** When it began to vote, or stopped. */
	private volatile long changedAt;

	private volatile long backoffNanos;

	private volatile Vote.@Nullable Failed lastFailure;

	/** The last request has failed. */
	private volatile boolean failing;

	/** Nobody needs the node now, so nobody has to know whether it is back. */
	private volatile boolean paused;

	private volatile boolean closed;

	NodeHealth(String node, TimeSource time, EventDispatcher events, Quorum quorum, Runnable probe) {
		this.node = node;
		this.time = time;
		this.events = events;
		this.quorum = quorum;
		this.probe = probe;
		this.changedAt = time.nanoTime();
	}

	/**
	 * For how long it has been voting, or has not.
	 */
	Duration unchangedFor() {
		return Duration.ofNanos(this.time.nanoTime() - this.changedAt);
	}

	/**
	 * Why it does not vote, or what it refused last while it votes.
	 * @return {@code null} if nothing is wrong now
	 */
	Vote.@Nullable Failed failure() {
		Vote.Failed last = this.lastFailure;
		if (last == null || !this.voting.get()) {
			return last;
		}
		return switch (last.reason()) {
			case REFUSED, ERROR_REPLY -> this.failing ? last : null;
			default -> null;
		};
	}

	/**
	 * The node is needed: end a pause, and see to it that a node that is down is probed.
	 */
	void resume() {
		this.paused = false;
		if (!this.voting.get()) {
			probeLater();
		}
	}

	/**
	 * Whether the node is asked.
	 */
	public boolean isVoting() {
		return this.voting.get() && !this.closed;
	}

	/**
	 * Whether it votes and is not paused.
	 */
	boolean isActive() {
		return this.voting.get() && !this.closed && !this.paused;
	}

	/**
	 * The vote of a node that is not asked.
	 */
	public Vote notAsked() {
		Vote.Failed last = this.lastFailure;
		return new Vote.Failed(Vote.Failed.Reason.DOWN,
				(last != null) ? last.error() : new IllegalStateException("node " + this.node + " is closed"));
	}

	/**
	 * A request other than a probe was answered.
	 */
	void answered() {
		if (!this.failing) {
			return;
		}
		this.silences.set(0);
		this.backoffNanos = 0;
		// An answer to what was sent before the node failed says nothing of it now.
		if (this.voting.get()) {
			this.failing = false;
			this.said.clear();
		}
	}

	/**
	 * A request, or a probe, was not answered, or with an error.
	 */
	void failed(Vote.Failed failure, boolean probe) {
		this.failing = true;
		if (this.closed) {
			return;
		}
		this.lastFailure = failure;
		this.events.fire(NodeErrorEvent.class, (set) -> new NodeErrorEvent(set, this.node, failure.error()));
		this.events.observe((observer) -> observer.nodeFailed(this.node, failure.reason()));
		switch (failure.reason()) {
			case UNREACHABLE, UNABLE, QUARANTINED -> stopVoting(failure);
			case TIMEOUT -> {
				if (this.silences.incrementAndGet() >= SILENCES) {
					stopVoting(failure);
				}
				else {
					probeNow();
				}
			}
			case ERROR_REPLY -> {
				if (probe) {
					stopVoting(failure);
				}
				else if (isVoting()) {
					// The error may be specific to this request, so a probe decides.
					sayRefusal(failure);
					probeNow();
				}
			}
			case REFUSED -> sayRefusal(failure);
			case DOWN -> {
			}
		}
	}

	private void stopVoting(Vote.Failed failure) {
		boolean changed = this.voting.compareAndSet(true, false);
		boolean quorumLost = false;
		if (changed) {
			this.changedAt = this.time.nanoTime();
			quorumLost = this.quorum.voting.decrementAndGet() == this.quorum.size - 1;
			this.events.fire(NodeDownEvent.class, (set) -> new NodeDownEvent(set, this.node, failure.error()));
		}
		say(failure, changed);
		if (quorumLost) {
			logger.error("{}. Nothing can be locked or extended until more nodes vote.", this.quorum);
			int left = this.quorum.voting.get();
			this.events.fire(QuorumLostEvent.class, (set) -> new QuorumLostEvent(set, left, this.quorum.size));
		}
		probeLater();
	}

	private void say(Vote.Failed failure, boolean changed) {
		String reason = switch (failure.reason()) {
			case UNREACHABLE, TIMEOUT -> "it does not answer (" + failure.error() + ")";
			default -> String.valueOf(failure.error().getMessage());
		};
		Throwable cause = failure.error().getCause();
		String details = (cause != null) ? " (" + cause.getMessage() + ")" : "";
		if (this.said.size() < MAX_REASONS && this.said.add(reason)) {
			logger.warn("Redis node {} does not vote: {}{}. {}.", this.node, reason, details, this.quorum);
		}
		else if (changed) {
			logger.debug("Redis node {} does not vote: {}{}. {}.", this.node, reason, details, this.quorum);
		}
	}

	/**
	 * The node votes, but not on this. A vote that is always missing has to be known,
	 * because another node may fail.
	 */
	private void sayRefusal(Vote.Failed failure) {
		if (this.refusals.size() < MAX_REASONS && this.refusals.add(String.valueOf(failure.error()))) {
			logger.warn("Redis node {} refuses a request, so one vote is missing", this.node, failure.error());
		}
	}

	/**
	 * A probe has ended; where it has failed, {@link #failed} was told before.
	 */
	void probed(Vote vote) {
		this.probing.set(false);
		if (!(vote instanceof Vote.Failed)) {
			this.silences.set(0);
			voteAgain();
		}
		if (!this.voting.get()) {
			probeLater();
		}
	}

	private void voteAgain() {
		if (this.voting.compareAndSet(false, true)) {
			this.changedAt = this.time.nanoTime();
			boolean quorumRegained = this.quorum.voting.incrementAndGet() == this.quorum.size;
			this.events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, this.node));
			logger.info("Redis node {} votes again. {}.", this.node, this.quorum);
			if (quorumRegained) {
				logger.info("{}. Locks can be acquired again.", this.quorum);
				int left = this.quorum.voting.get();
				this.events.fire(QuorumRegainedEvent.class,
						(set) -> new QuorumRegainedEvent(set, left, this.quorum.size));
			}
		}
	}

	/**
	 * Probe no more until the node is asked for again.
	 */
	public void pause() {
		this.paused = true;
	}

	boolean isPaused() {
		return this.paused;
	}

	private void probeNow() {
		if (!this.closed && this.probing.compareAndSet(false, true)) {
			schedule(0);
		}
	}

	private void probeLater() {
		if (!this.closed && !this.paused && this.probing.compareAndSet(false, true)) {
			long delay = this.backoffNanos;
			Vote.Failed last = this.lastFailure;
			this.backoffNanos = nextBackoff(delay,
					(last == null || last.isUnanswered()) ? MAX_BACKOFF_NANOS : MAX_BACKOFF_IF_ANSWERING_NANOS);
			schedule(delay);
		}
	}

	private void schedule(long delayNanos) {
		this.time.schedule(delayNanos, this::runProbe);
	}

	static long nextBackoff(long nanos, long maxNanos) {
		return Math.min(Math.max(nanos * 2, FIRST_BACKOFF_NANOS), maxNanos);
	}

	/**
	 * Should this fail, the next request asks for another probe.
	 */
	private void runProbe() {
		boolean sent = false;
		try {
			if (!this.paused) {
				this.probe.run();
				sent = true;
			}
		}
		finally {
			if (!sent) {
				this.probing.set(false);
			}
		}
	}

	/**
	 * Probe no more.
	 */
	void close() {
		this.closed = true;
	}

}

package io.github.redlock.internal.quorum;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.concurrent.CoalescingTimer;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The releases that one node has not confirmed, although it may have their keys. Each is
 * sent again until the node confirms it or the keys have expired anyway. Without that,
 * one broken connection would leave a key behind for a whole ttl.
 * <p>
 * They are sent in batches, so that a node that comes back is not flooded. Beyond
 * {@value #MAX_PENDING} the oldest are dropped, and the log says so.
 * <p>
 * Thread-safe. Sends outside its monitor.
 */
final class PendingReleases {

	static final int MAX_PENDING = 10_000;

	static final int BATCH = 100;

	private static final Logger logger = LoggerFactory.getLogger(PendingReleases.class);

	private final String name;

	private final int node;

	private final TimeSource time;

	private final Sender sender;

	private final BooleanSupplier voting;

	private final CoalescingTimer timer;

	@GuardedBy("this")
	private final Map<Lease, Pending> pending = new LinkedHashMap<>();

	/** A batch is on its way. */
	@GuardedBy("this")
	private boolean sending;

	@GuardedBy("this")
	private long backoffNanos;

	@GuardedBy("this")
	private long dropped;

	PendingReleases(String name, int node, TimeSource time, Sender sender, BooleanSupplier voting) {
		this.name = name;
		this.node = node;
		this.time = time;
		this.sender = sender;
		this.voting = voting;
		this.timer = new CoalescingTimer(time::schedule, () -> {
			if (voting.getAsBoolean()) {
				resend();
			}
		});
	}

	/**
	 * A release has failed, or was not sent because the node is down.
	 */
	synchronized void add(VotingRound release) {
		Lease lease = release.lease;
		if (lease.keys[this.node] == null || this.pending.containsKey(lease)) {
			return;
		}
		this.pending.put(lease, new Pending(release, this.time.nanoTime()));
		if (this.pending.size() > MAX_PENDING) {
			this.pending.remove(this.pending.keySet().iterator().next());
			if (++this.dropped == 1) {
				logger.warn("Node {} has not confirmed more than {} releases. The oldest are sent no more;"
						+ " their keys expire by themselves", this.name, MAX_PENDING);
			}
		}
		resendLater();
	}

	/**
	 * Forget releases that were confirmed, or whose keys have expired.
	 */
	synchronized void purge() {
		long now = this.time.nanoTime();
		this.pending.values().removeIf((each) -> each.isObsolete(this.node, now));
	}

	/**
	 * Send the next batch after a delay that grows as long as batches fail.
	 */
	synchronized void resendLater() {
		if (!this.pending.isEmpty() && this.voting.getAsBoolean() && this.timer.set(this.backoffNanos)) {
			this.backoffNanos = NodeHealth.nextBackoff(this.backoffNanos, NodeHealth.MAX_BACKOFF_NANOS);
		}
	}

	/**
	 * Send the next batch now, unless one is on its way.
	 */
	void resend() {
		List<Pending> batch = nextBatch();
		if (batch.isEmpty()) {
			return;
		}
		CompletionStage<Void> votes = CompletableFuture
			.allOf(batch.stream().map(this::send).toArray(CompletableFuture<?>[]::new));
		votes.whenComplete((nothing, error) -> {
			if (endBatch(batch)) {
				resend();
			}
			else {
				resendLater();
			}
		});
	}

	private synchronized List<Pending> nextBatch() {
		if (this.sending) {
			return List.of();
		}
		purge();
		List<Pending> batch = this.pending.values().stream().limit(BATCH).toList();
		for (Pending each : batch) {
			// To the end of the queue: a release that always fails must not block others.
			this.pending.remove(each.lease);
			this.pending.put(each.lease, each);
			each.resent = true;
		}
		if (batch.isEmpty() && this.dropped > 0) {
			logger.info("Node {} has confirmed the pending releases; {} were dropped", this.name, this.dropped);
			this.dropped = 0;
		}
		this.sending = !batch.isEmpty();
		return batch;
	}

	private CompletableFuture<Vote> send(Pending release) {
		Lease lease = release.lease;
		long keepMillis = TimeUnit.NANOSECONDS.toMillis(release.keepUntil - this.time.nanoTime());
		return (keepMillis > 0) ? this.sender.ask(LockCommand.RELEASE_LATER,
				lease.request.withTtl(Duration.ofMillis(keepMillis)), lease)
				: this.sender.ask(LockCommand.RELEASE, lease.request, lease);
	}

	/**
	 * All votes on a batch are there.
	 * @return whether the node has confirmed all of it
	 */
	private synchronized boolean endBatch(List<Pending> batch) {
		this.sending = false;
		long confirmed = batch.stream().filter((each) -> each.lease.keys[this.node] == null).count();
		this.backoffNanos = (confirmed > 0) ? 0 : this.backoffNanos;
		return confirmed == batch.size();
	}

	/**
	 * Asks the node, and notes in the lease if it confirms.
	 */
	@FunctionalInterface
	interface Sender {

		CompletableFuture<Vote> ask(LockCommand command, LockRequest request, Lease lease);

	}

	private static final class Pending {

		private final Lease lease;

		/** Until when the holder wanted the resource to stay locked. */
		private final long keepUntil;

		private final long expiry;

		private boolean resent;

		private Pending(VotingRound release, long now) {
			this.lease = release.lease;
			this.keepUntil = release.start
					+ ((release.command == LockCommand.RELEASE_LATER) ? release.request.ttl().toNanos() : 0);
			this.expiry = now + this.lease.longestTtl.toNanos();
		}

		/**
		 * A node that may have been frozen gets the release once, however late that is.
		 */
		private boolean isObsolete(int node, long now) {
			Lease.Keys keys = this.lease.keys[node];
			return keys == null || ((this.resent || keys == Lease.Keys.REQUESTED) && now - this.expiry >= 0);
		}

	}

}

package io.github.redlock.internal.quorum;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.ServerInfoProvider;
import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the algorithm and one node, so that a sick node costs nothing and
 * forgets nothing: {@link RequestTimeouts} gives up what is not answered,
 * {@link NodeHealth} decides whether the node is asked at all, and
 * {@link PendingReleases} repeats the releases that it has not confirmed.
 * <p>
 * Thread-safe. Votes are delivered on whatever thread finds them, never inside a monitor
 * of these classes.
 */
public final class ManagedNode {

	/** These may leave keys on the node. */
	private static final Set<LockCommand> SETTING = EnumSet.of(LockCommand.ACQUIRE, LockCommand.HEAL, LockCommand.SWAP);

	/** These end a lease, and have to arrive for certain. */
	private static final Set<LockCommand> RELEASING = EnumSet.of(LockCommand.RELEASE, LockCommand.RELEASE_LATER,
			LockCommand.ROLLBACK);

	public final LockNode node;

	public final RequestTimeouts timeouts;

	public final NodeHealth health;

	private final PendingReleases releases;

	private final int index;

	private final Quorum quorum;

	private final TimeSource time;

	/** Of the last {@link #check}. */
	private volatile @Nullable Duration roundTrip;

	ManagedNode(LockNode node, int index, Quorum quorum, Duration timeout, TimeSource time, EventDispatcher events) {
		this.node = node;
		this.index = index;
		this.quorum = quorum;
		this.time = time;
		this.timeouts = new RequestTimeouts(node, time, timeout);
		this.health = new NodeHealth(node.name(), time, events, quorum, this::probe);
		this.releases = new PendingReleases(node.name(), index, time, this::ask, this.health::isActive);
	}

	/**
	 * Ask the node. The round gets a vote in any case: FAILED if the node is down or
	 * silent.
	 */
	void send(VotingRound round) {
		if (round.request.ttl().compareTo(round.lease.longestTtl) > 0) {
			round.lease.longestTtl = round.request.ttl();
		}
		if (!this.health.isActive() && !resume()) {
			if (RELEASING.contains(round.command)) {
				this.releases.add(round);
			}
			round.vote(this.index, this.health.notAsked(), this.time.nanoTime());
			return;
		}
		if (SETTING.contains(round.command) && round.lease.keys[this.index] == null) {
			round.lease.keys[this.index] = Lease.Keys.REQUESTED;
		}
		dispatch(round);
	}

	/**
	 * The node is needed, perhaps after a pause.
	 * @return whether it votes
	 */
	private boolean resume() {
		this.health.resume();
		this.releases.resendLater();
		return this.health.isVoting();
	}

	private void dispatch(VotingRound round) {
		Call call = new Call(round);
		this.timeouts.add(call);
		sendToNode(round.command, round.request, call);
	}

	private void sendToNode(LockCommand command, LockRequest request, Consumer<Vote> callback) {
		try {
			this.node.send(command, request, callback);
		}
		catch (RuntimeException | Error ex) {
			// An Error too: the other nodes must get the request nevertheless.
			callback.accept(new Vote.Failed(Vote.Failed.Reason.ERROR_REPLY, ex));
		}
	}

	private void failed(VotingRound round, Vote.Failed failure) {
		this.health.failed(failure, round.command == LockCommand.PROBE);
		if (RELEASING.contains(round.command)) {
			this.releases.add(round);
		}
		else if (SETTING.contains(round.command) && failure.isUnanswered()) {
			round.lease.keys[this.index] = Lease.Keys.UNANSWERED;
		}
	}

	/**
	 * Ask this node alone, whether it votes or not.
	 */
	private CompletableFuture<Vote> ask(LockCommand command, LockRequest request, Lease lease) {
		CompletableFuture<Vote> answer = new CompletableFuture<>();
		dispatch(new VotingRound(this.quorum, command, request, lease, this.time.nanoTime(),
				(round, index, vote) -> answer.complete(vote)));
		return answer;
	}

	private void sendProbe(Consumer<Vote> onVote) {
		Lease none = new Lease(LockRequest.NOTHING, 0, 0);
		dispatch(new VotingRound(this.quorum, LockCommand.PROBE, none.request, none, 0,
				(round, index, vote) -> onVote.accept(vote)));
	}

	/**
	 * Find out whether a node that has failed is back.
	 */
	private void probe() {
		sendProbe((vote) -> {
			if (vote instanceof Vote.Failed) {
				this.releases.purge();
			}
			else if (!this.health.isPaused() && !this.health.isVoting()) {
				// Before the node votes again, so that new requests come behind these.
				this.releases.resend();
			}
			this.health.probed(vote);
			this.releases.resendLater();
		});
	}

	/**
	 * Open the connection ahead of the first lock. There is no timeout here: what is slow
	 * may be this process, which is starting.
	 * @param onEnd told when the node has answered, or could not be reached
	 */
	public void start(Runnable onEnd) {
		sendToNode(LockCommand.PROBE, LockRequest.NOTHING, (vote) -> {
			if (vote instanceof Vote.Failed failure) {
				this.health.failed(failure, true);
			}
			onEnd.run();
		});
	}

	/**
	 * Probe the node for an operator, unless it is down: then it is probed anyway.
	 * @param onEnd told when the answer is there, or the timeout is over
	 */
	public void check(Runnable onEnd) {
		if (!resume()) {
			onEnd.run();
			return;
		}
		long sentAt = this.time.nanoTime();
		sendProbe((vote) -> {
			if (!(vote instanceof Vote.Failed)) {
				this.roundTrip = Duration.ofNanos(this.time.nanoTime() - sentAt);
			}
			onEnd.run();
		});
	}

	public NodeStatus status() {
		Optional<Vote.Failed> failure = Optional.ofNullable(this.health.failure());
		return new NodeStatus(this.node.name(), this.health.isVoting(), this.health.unchangedFor(),
				failure.map((each) -> each.reason().toFailureReason()),
				failure.map((each) -> String.valueOf(each.error())), Optional.ofNullable(this.roundTrip),
				(this.node instanceof ServerInfoProvider described) ? described.server() : Optional.empty(),
				(this.node instanceof ServerInfoProvider described) ? described.warnings() : List.of());
	}

	/**
	 * Stop probing and close the node, which fails what is unanswered.
	 */
	public void close() {
		this.health.close();
		this.node.close();
	}

	/**
	 * The request of one round to this node.
	 */
	private final class Call extends RequestTimeouts.Request implements Consumer<Vote> {

		private final VotingRound round;

		private Call(VotingRound round) {
			this.round = round;
		}

		/**
		 * The node has answered. A release counts as confirmed even after its timeout.
		 */
		@Override
		public void accept(Vote answer) {
			if (RELEASING.contains(this.round.command) && !(answer instanceof Vote.Failed)) {
				this.round.lease.keys[ManagedNode.this.index] = null;
			}
			ManagedNode.this.timeouts.settle(this, answer);
		}

		@Override
		void deliver(Vote vote) {
			try {
				if (vote instanceof Vote.Failed failure) {
					failed(this.round, failure);
				}
				else if (this.round.command != LockCommand.PROBE) {
					ManagedNode.this.health.answered();
				}
			}
			finally {
				this.round.vote(ManagedNode.this.index, vote, ManagedNode.this.time.nanoTime());
			}
		}

	}

}

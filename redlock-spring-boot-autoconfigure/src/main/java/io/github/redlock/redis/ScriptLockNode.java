package io.github.redlock.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockNode;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.ReleaseNotices;
import io.github.redlock.spi.TimeSource.Cancellable;
import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

/**
 * A node that is asked by scripts. How a call gets there is left to the transport.
 */
abstract class ScriptLockNode implements LockNode, ReleaseNotices {

	private static final Vote UNHEARD = new Vote.Granted(Vote.Granted.UNKNOWN);

	private final String name;

	final LockKeys keys;

	private final @Nullable ReleaseSubscription notices;

	/**
	 * Create a node.
	 * @param notices hears of releases
	 */
	ScriptLockNode(String name, LockKeys keys, @Nullable ReleaseSubscription notices) {
		this.name = name;
		this.keys = keys;
		this.notices = notices;
	}

	/**
	 * Send a call, after those that were handed over before.
	 */
	abstract void send(ScriptCall call);

	@Override
	public void send(LockCommand command, LockRequest request, Consumer<Vote> callback) {
		if (command == LockCommand.RELEASE) {
			release(request, callback);
		}
		else {
			call(command, request, callback);
		}
	}

	private void call(LockCommand command, LockRequest request, Consumer<Vote> callback) {
		send(new VoteCall(this.keys, command, request, callback));
	}

	/**
	 * Release, and find out how many others are told of it.
	 */
	private void release(LockRequest request, Consumer<Vote> callback) {
		ReleaseSubscription notices = this.notices;
		if (!canBeHeard()) {
			// Nobody can listen, so nobody is told.
			call(LockCommand.WITHDRAW, request, (vote) -> callback.accept(uncounted(vote)));
		}
		else if (notices != null && (notices.isBroken() || !countsListeners())) {
			call(LockCommand.RELEASE, request, (vote) -> callback.accept(uncounted(vote)));
		}
		else if (notices != null && notices.isListening() && isListeningTo(request.resources(), notices)) {
			call(LockCommand.RELEASE, request, (vote) -> callback.accept(withoutOurselves(vote)));
		}
		else {
			call(LockCommand.RELEASE, request, callback);
		}
	}

	private static Vote uncounted(Vote vote) {
		return Vote.Granted.INSTANCE.equals(vote) ? UNHEARD : vote;
	}

	@Override
	public String name() {
		return this.name;
	}

	/**
	 * Whether other clients that use the same node the same way can hear of releases.
	 */
	boolean canBeHeard() {
		return this.notices != null;
	}

	/**
	 * Whether a release tells of all who listen, and not only of some.
	 */
	boolean countsListeners() {
		return true;
	}

	private boolean isListeningTo(List<String> resources, ReleaseSubscription notices) {
		return resources.stream().map(this.keys::channel).allMatch(notices::isListeningTo);
	}

	private static Vote withoutOurselves(Vote vote) {
		return (vote instanceof Vote.Granted granted && granted.listeners() > 0)
				? new Vote.Granted(granted.listeners() - 1) : vote;
	}

	@Override
	public Cancellable onRelease(String resource, Runnable listener) {
		return (this.notices != null) ? this.notices.add(this.keys.channel(resource), listener) : () -> {
		};
	}

	@Override
	public boolean isTelling(String resource) {
		return this.notices != null && this.notices.isListeningTo(this.keys.channel(resource));
	}

	/** See {@link io.github.redlock.spi.MembershipStore#exchange}. */
	public CompletionStage<List<String>> exchange(String group, String instance, String record, Duration lifetime,
			String marker) {
		return queryOrFail(new QueryCall(LockScript.ANNOUNCE, this.keys.membershipKeys(group), instance, record,
				Long.toString(lifetime.toMillis()), marker))
			.thenApply(QueryCall::texts);
	}

	/**
	 * See {@link io.github.redlock.spi.MembershipStore#fences}.
	 */
	public int fences() {
		return ClusterSlotHashUtil.SLOT_COUNT;
	}

	/**
	 * See {@link io.github.redlock.spi.MembershipStore#raiseFence}.
	 */
	public CompletionStage<Long> raiseFence(int number, long token) {
		return queryOrFail(new QueryCall(LockScript.FENCE, List.of(this.keys.fenceKey(number)), Long.toString(token)))
			.thenApply(Long.class::cast);
	}

	private CompletionStage<Object> queryOrFail(QueryCall call) {
		return query(call).thenApply((reply) -> {
			if (reply instanceof Vote.Failed failed) {
				throw new CompletionException(failed.error());
			}
			return reply;
		});
	}

	CompletableFuture<Object> query(QueryCall call) {
		send(call);
		return call.answer;
	}

	/**
	 * End all subscriptions.
	 */
	void closeNotices() {
		if (this.notices != null) {
			this.notices.close();
		}
	}

}

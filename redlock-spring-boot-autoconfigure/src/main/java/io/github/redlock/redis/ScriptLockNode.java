package io.github.redlock.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.github.redlock.spi.DescribedServer;
import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockNode;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.MembershipStore;
import io.github.redlock.spi.ReleaseNotices;
import io.github.redlock.spi.TimeSource.Cancellable;
import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

/**
 * A node that is asked by scripts. How a call gets there is left to the transport.
 */
abstract class ScriptLockNode implements LockNode, ReleaseNotices {

	/** So much of a run_id is enough. */
	private static final int RUN_ID = 12;

	/** The parts of a list of nodes, see announce.lua. */
	private static final int RECORD = 3;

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

	/**
	 * See {@link io.github.redlock.spi.MembershipStore#exchange}.
	 */
	public CompletionStage<MembershipStore.Answer> exchange(MembershipStore.Entry entry) {
		QueryCall call = new QueryCall(LockScript.ANNOUNCE, this.keys.membershipKeys(entry.group()), entry.identity(),
				entry.list(), entry.names(), Long.toString(entry.life().toMillis()), entry.carried(), entry.client(),
				entry.ends() ? "1" : "0");
		return query(call).thenApply((answer) -> {
			if (answer instanceof Vote.Failed failed && failed.isUnanswered()) {
				throw new CompletionException(failed.error());
			}
			List<String> texts = QueryCall.texts(answer);
			if (texts.size() < 2) {
				return new MembershipStore.Answer("", MembershipStore.Fences.WAIT, List.of());
			}
			// Only now: the server is known with the connection.
			String server = (this instanceof DescribedServer described) ? described.identity().orElse("") : "";
			return new MembershipStore.Answer(
					texts.get(0) + '.' + server.substring(0, Math.min(server.length(), RUN_ID)),
					fences(texts.get(1), entry.list()),
					texts.stream().skip(2).flatMap((record) -> other(record).stream()).toList());
		});
	}

	private static MembershipStore.Fences fences(String answer, String list) {
		return answer.equals("none") ? MembershipStore.Fences.YOURS
				: answer.equals(list) ? MembershipStore.Fences.CARRIED
						: answer.equals('+' + list) ? MembershipStore.Fences.FIRST : MembershipStore.Fences.WAIT;
	}

	/**
	 * What is in a place, unless somebody else's key is there.
	 */
	private static Optional<MembershipStore.Other> other(String record) {
		String[] parts = record.split("\\|", -1);
		return (parts.length == RECORD) ? Optional.of(new MembershipStore.Other(parts[0], parts[1],
				Duration.ofMillis((long) Double.parseDouble(parts[RECORD - 1])))) : Optional.empty();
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
		return query(new QueryCall(LockScript.FENCE, List.of(this.keys.fenceKey(number)), Long.toString(token)))
			.thenApply((answer) -> {
				if (answer instanceof Vote.Failed failed) {
					throw new CompletionException(failed.error());
				}
				return (Long) answer;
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

package io.github.redlock.redis;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wire format of the lock: turns a request into a command, and the answer into a
 * vote. KEYS, ARGV and the codes of answers are explained at the head of each script.
 */
final class VoteCall extends ScriptCall {

	/** See release.lua; far from any number that is an answer by accident. */
	private static final int TOLD = 1 << 20;

	private static final int NOBODY_CAN_BE_TOLD = 1 << 21;

	private static final int PROBE_TTL_MILLIS = 1000;

	private static final Logger logger = LoggerFactory.getLogger(VoteCall.class);

	private final LockKeys keys;

	private final LockCommand command;

	private final LockRequest request;

	/** Told of the vote, once. */
	private @Nullable Consumer<Vote> callback;

	/** SET and ZADD take the place of the script. */
	private boolean plain;

	/** The answer to SET, or that to a release which succeeded and is repeated. */
	private @Nullable Object firstAnswer;

	VoteCall(LockKeys keys, LockCommand command, LockRequest request, Consumer<Vote> callback) {
		this.keys = keys;
		this.command = command;
		this.request = request;
		this.callback = callback;
	}

	@Override
	LockScript script() {
		LockScript script = switch (this.command) {
			case ACQUIRE, ACQUIRE_FREE -> LockScript.ACQUIRE;
			case EXTEND -> LockScript.EXTEND;
			case HEAL -> LockScript.HEAL;
			case RELEASE, WITHDRAW -> LockScript.RELEASE;
			case RELEASE_LATER -> LockScript.RELEASE_LATER;
			case PROBE -> LockScript.PROBE;
		};
		return this.request.isExclusive() ? script : script.isRelease() ? LockScript.UNSHARE : LockScript.SHARE;
	}

	/**
	 * The server knows {@code ZADD GT}, so the first attempt for one resource needs no
	 * script.
	 */
	void allowPlainCommands() {
		this.plain = this.command == LockCommand.ACQUIRE_FREE && this.request.isExclusive()
				&& this.request.resources().size() == 1;
	}

	boolean isPlain() {
		return this.plain;
	}

	/**
	 * Whether this is the same command to another node.
	 */
	boolean encodesLike(VoteCall other) {
		return this.command == other.command && this.plain == other.plain && this.request.equals(other.request);
	}

	@Override
	void encode(CommandBuffer out) {
		if (this.plain) {
			encodePlain(out);
			return;
		}
		LockScript script = script();
		switch (script) {
			case PROBE ->
				out.begin(script, this.withText, 1, 2).add(this.keys.probeKey()).add("probe").add(PROBE_TTL_MILLIS);
			case SHARE, UNSHARE -> encodeShared(script, out);
			case RELEASE, RELEASE_LATER -> encodeRelease(script, out);
			default -> encodeWithFences(script, out);
		}
	}

	/**
	 * Take the key, then raise the fence. In this order, a fence that was raised by a
	 * request for a free key belongs to its holder.
	 */
	private void encodePlain(CommandBuffer out) {
		String resource = this.request.resources().get(0);
		out.begin("SET", 5)
			.add(this.keys.prefix, resource)
			.add(this.request.value())
			.add("PX")
			.add(this.request.ttl().toMillis())
			.add("NX");
		if (this.request.isFenced()) {
			out.begin("ZADD", 5)
				.add(this.keys.fenceKey(resource))
				.add("GT")
				.add("CH")
				.add(this.request.token())
				.add("t");
		}
	}

	private void encodeWithFences(LockScript script, CommandBuffer out) {
		List<String> resources = this.request.resources();
		boolean fenced = this.request.isFenced();
		boolean block = fenced && script == LockScript.ACQUIRE && this.request.block() > 1;
		List<String> fences = fenced ? this.keys.fenceKeys(resources) : List.of();
		out.begin(script, this.withText, resources.size() + fences.size(), 2 + (fenced ? 2 : 0) + (block ? 1 : 0));
		addEach(this.keys.prefix, resources, out);
		addEach("", fences, out);
		out.add(this.request.value()).add(this.request.ttl().toMillis());
		if (fenced) {
			out.add(this.request.token()).add(resources.size());
		}
		if (block) {
			out.add(this.request.firstToken());
		}
	}

	private void encodeRelease(LockScript script, CommandBuffer out) {
		List<String> resources = this.request.resources();
		List<String> announced = announced();
		boolean later = script == LockScript.RELEASE_LATER;
		out.begin(script, this.withText, resources.size(), (later ? 2 : 1) + announced.size());
		addEach(this.keys.prefix, resources, out);
		out.add(this.request.value());
		if (later) {
			out.add(this.request.ttl().toMillis());
		}
		addEach(this.keys.channelPrefix, announced, out);
	}

	private void encodeShared(LockScript script, CommandBuffer out) {
		boolean atOnce = script.isRelease() && this.command != LockCommand.RELEASE_LATER;
		String action = script.isRelease() ? "RELEASE"
				: (this.command == LockCommand.ACQUIRE_FREE) ? "ACQUIRE" : this.command.name();
		out.begin(script, this.withText, 1, 5 + announced().size())
			.add(this.keys.prefix, this.request.resources().get(0))
			.add(this.request.value())
			.add(atOnce ? 0 : this.request.ttl().toMillis())
			.add(action)
			.add(this.request.place())
			.add(this.request.permits());
		addEach(this.keys.channelPrefix, announced(), out);
	}

	/**
	 * The resources whose waiters get a release notice.
	 */
	private List<String> announced() {
		return (this.command == LockCommand.RELEASE || this.command == LockCommand.RELEASE_LATER)
				? this.request.resources() : List.of();
	}

	private static void addEach(String prefix, List<String> names, CommandBuffer out) {
		for (int i = 0; i < names.size(); i++) {
			out.add(prefix, names.get(i));
		}
	}

	/**
	 * Keep the answer to SET if that to ZADD follows.
	 */
	boolean keepsFirstOfTwo(Object answer) {
		boolean first = this.plain && this.firstAnswer == null && this.request.isFenced();
		if (first) {
			this.firstAnswer = answer;
		}
		return first;
	}

	/**
	 * This release will be sent once more. If it has deleted the keys now, that answer
	 * counts.
	 */
	void keepIfReleased(Object answer) {
		if (this.firstAnswer == null && scriptVote(answer) instanceof Vote.Granted) {
			this.firstAnswer = answer;
		}
	}

	@Override
	void complete(@Nullable Object answer) {
		Object first = (this.firstAnswer != null) ? this.firstAnswer : answer;
		Vote vote = this.plain ? plainVote(first, answer) : scriptVote(first);
		tell((vote != null) ? vote : failure((first instanceof Throwable) ? first : answer));
	}

	@Override
	void fail(Vote.Failed failure) {
		tell(failure);
	}

	/**
	 * What the callback throws is not passed on: this thread has votes of others to
	 * deliver.
	 */
	private void tell(Vote vote) {
		Consumer<Vote> once = this.callback;
		this.callback = null;
		try {
			if (once != null) {
				once.accept(vote);
			}
		}
		catch (RuntimeException | Error ex) {
			IoThreads.report(logger, "A vote could not be counted; the node counts as silent", ex);
		}
	}

	/**
	 * The vote without a script.
	 * @param taken the answer to SET: whether the key was free
	 * @param raised the answer to ZADD: whether the fence was below the token
	 */
	private @Nullable Vote plainVote(@Nullable Object taken, @Nullable Object raised) {
		if (!"OK".equals(taken)) {
			return ReplyReader.NULL.equals(taken) ? Vote.Held.FOR_UNKNOWN_TIME : null;
		}
		if (Long.valueOf(1).equals(raised) || !this.request.isFenced()) {
			return Vote.Granted.INSTANCE;
		}
		return Long.valueOf(0).equals(raised) ? new Vote.Stale(this.request.token()) : null;
	}

	/**
	 * What a script cannot answer is no vote: a release that was not carried out must not
	 * count as confirmed.
	 */
	private @Nullable Vote scriptVote(@Nullable Object answer) {
		if (!(answer instanceof Long code)) {
			return null;
		}
		if (code == 0) {
			return Vote.Granted.INSTANCE;
		}
		return switch (script()) {
			case ACQUIRE -> (code < 0) ? held(code) : new Vote.Stale(code);
			case EXTEND -> (code < 0) ? held(code) : (code == 1) ? Vote.Missing.INSTANCE : null;
			case HEAL -> (code < 0) ? held(code) : null;
			case SHARE ->
				(code < 0) ? held(code) : (code == 1) ? Vote.Missing.INSTANCE : new Vote.Taken(code.intValue() - 1);
			case RELEASE, UNSHARE -> released(code);
			case RELEASE_LATER -> (code == 1) ? Vote.Missing.INSTANCE : null;
			case PING, PROBE, ANNOUNCE, FENCE, INSPECT -> null;
		};
	}

	private static @Nullable Vote released(long code) {
		if (code == 1) {
			return Vote.Missing.INSTANCE;
		}
		if (code == NOBODY_CAN_BE_TOLD) {
			return new Vote.Granted(Vote.Granted.UNKNOWN);
		}
		return (code > TOLD && code < NOBODY_CAN_BE_TOLD) ? new Vote.Granted((int) (code - TOLD)) : null;
	}

	private static Vote held(long code) {
		return new Vote.Held(Duration.ofMillis(-(code + 1)));
	}

	/**
	 * A right that only shared locks need is no reason to mark the node down.
	 */
	private Vote failure(@Nullable Object answer) {
		Vote.Failed failed = NodeErrors.notAVote(answer);
		boolean refused = !this.request.isExclusive() && answer instanceof Throwable error
				&& ServerTrouble.of(error) == ServerTrouble.NOPERM;
		return refused ? new Vote.Failed(Vote.Failed.Reason.REFUSED, failed.error()) : failed;
	}

}

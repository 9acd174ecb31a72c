package io.github.redlock.internal.redis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * Calls that are sent to a node in one pipeline, and their replies.
 * <p>
 * If the server does not know a script, that call and all later calls are sent again,
 * which preserves their order. For example, a release must not overtake the acquisition
 * that it undoes. All scripts are idempotent.
 * <p>
 * Not thread-safe.
 */
final class Batch {

	private final List<ScriptCall> calls;

	private final List<@Nullable Object> replies = new ArrayList<>();

	private int firstPending;

	Batch(List<ScriptCall> calls) {
		this.calls = calls;
	}

	/** Create a batch whose connection has failed. */
	static Batch failed(List<ScriptCall> calls, Throwable error) {
		Batch batch = new Batch(calls);
		// The drivers' own messages, such as "Cannot get Jedis connection", omit the
		// reason.
		String reason = NestedExceptionUtils.getMostSpecificCause(error).toString();
		batch.replies.addAll(Collections.nCopies(calls.size(), new RedisConnectionFailureException(reason, error)));
		return batch;
	}

	/** Return the calls to send next, or an empty list if all replies are known. */
	List<ScriptCall> pending() {
		return this.calls.subList(this.firstPending, this.calls.size());
	}

	/**
	 * Record the replies to the {@link #pending()} calls.
	 * @param cluster whether the calls can go to different servers
	 */
	void accept(List<?> received, boolean cluster) {
		if (this.replies.isEmpty()) {
			this.replies.addAll(received);
			while (this.firstPending < this.calls.size() && !NodeErrors.isNoScript(received.get(this.firstPending))) {
				this.firstPending++;
			}
			Set<LockScript> loaded = EnumSet.noneOf(LockScript.class);
			pending().forEach((call) -> call.withSource = cluster || loaded.add(call.script));
			return;
		}
		for (Object reply : received) {
			int index = this.firstPending++;
			if (!this.calls.get(index).isFinal(this.replies.get(index))) {
				this.replies.set(index, reply);
			}
		}
	}

	/** Return an error reply that requires a new connection, if there is one. */
	@Nullable Throwable findConnectionError() {
		return (Throwable) this.replies.stream().filter(NodeErrors::endsConnection).findFirst().orElse(null);
	}

	/**
	 * Deliver the replies.
	 * @param rejection replaces the votes if the server has failed its check
	 */
	void complete(Vote.@Nullable Failed rejection) {
		for (int i = 0; i < this.calls.size(); i++) {
			ScriptCall call = this.calls.get(i);
			if (rejection != null && call.isVote()) {
				call.fail(rejection);
			}
			else {
				call.complete(this.replies.get(i));
			}
		}
	}

}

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
 * A group of script calls that are sent to a node in one pipeline, together with their
 * replies.
 * <p>
 * If a script is missing from the server's script cache, the affected call and all later
 * calls are sent again, so that they still run in their original order. For example, a
 * release must not overtake the acquisition that it undoes. Sending a call twice is safe,
 * because all scripts are idempotent.
 * <p>
 * This class is not thread-safe.
 */
final class Batch {

	private final List<ScriptCall> calls;

	private final List<@Nullable Object> replies = new ArrayList<>();

	private int firstPending;

	Batch(List<ScriptCall> calls) {
		this.calls = calls;
	}

	/** Create a batch in which every call has failed with the given connection error. */
	static Batch failed(List<ScriptCall> calls, Throwable error) {
		Batch batch = new Batch(calls);
		// Use the root cause as the message, because driver messages such as "Cannot get
		// Jedis connection" do not say why the connection failed.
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
	 * Complete each call with its reply.
	 * @param rejection the failure to deliver instead of the server's votes if the server
	 * has failed the {@link ServerCheck}, or {@code null} otherwise
	 */
	void complete(Vote.@Nullable Failed rejection) {
		for (int i = 0; i < this.calls.size(); i++) {
			ScriptCall call = this.calls.get(i);
			if (rejection != null && call.requiresServerCheck()) {
				call.fail(rejection);
			}
			else {
				call.complete(this.replies.get(i));
			}
		}
	}

}

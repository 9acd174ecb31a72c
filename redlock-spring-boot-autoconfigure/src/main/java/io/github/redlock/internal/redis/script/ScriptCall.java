package io.github.redlock.internal.redis.script;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;
import org.springframework.data.redis.connection.RedisScriptingCommands;

/**
 * One invocation of a script on one node. Each call receives exactly one outcome, through
 * either {@link #complete} or {@link #fail}.
 */
public abstract class ScriptCall {

	public final LockScript script;

	/**
	 * Whether to send the script's source with {@code EVAL} instead of its digest with
	 * {@code EVALSHA}.
	 */
	public boolean withSource;

	ScriptCall(LockScript script) {
		this.script = script;
	}

	public abstract List<String> keys();

	public abstract List<String> arguments();

	/**
	 * Complete this call with the server's reply.
	 * @param reply a value, or an exception for an error reply
	 */
	public abstract void complete(@Nullable Object reply);

	public abstract void fail(Vote.Failed failure);

	/**
	 * Return whether the given reply should be kept as the result of this call, even if
	 * the call is sent again and receives a different reply.
	 */
	public boolean isFinal(@Nullable Object reply) {
		return !(reply instanceof Throwable);
	}

	/**
	 * Return whether the reply to this call may be used only if the server has passed the
	 * {@code ServerCheck}.
	 */
	public boolean requiresServerCheck() {
		return this.script != LockScript.RELEASE;
	}

	/** Return the Redis Cluster hash slot of the keys. */
	public int slot() {
		return ClusterSlotHashUtil.calculateSlot(LockKeys.bytes(keys().get(0)));
	}

	/**
	 * Run the script through Spring Data Redis and return the reply, or {@code null} if
	 * the connection is in pipelining mode.
	 */
	public @Nullable Object execute(RedisScriptingCommands commands) {
		List<String> all = new ArrayList<>(keys());
		int keys = all.size();
		all.addAll(arguments());
		return this.withSource
				? commands.eval(LockKeys.bytes(this.script.text()), this.script.returnType(), keys, LockKeys.bytes(all))
				: commands.evalSha(this.script.sha(), this.script.returnType(), keys, LockKeys.bytes(all));
	}

}

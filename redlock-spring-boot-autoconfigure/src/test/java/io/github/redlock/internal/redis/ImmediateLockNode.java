package io.github.redlock.internal.redis;

import io.github.redlock.internal.node.NotificationSource;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ScriptCall;

/**
 * A {@link ScriptedRedis} whose answers are there at once.
 */
public class ImmediateLockNode extends ScriptLockNode {

	private final ScriptedRedis server;

	public ImmediateLockNode(String name, ScriptedRedis server) {
		super(name, new LockKeys(""));
		this.server = server;
	}

	/** The answer of a server, an error included. */
	static Object answer(ScriptCall call, ScriptedRedis server) {
		try {
			return call.execute(server);
		}
		catch (RuntimeException ex) {
			return ex;
		}
	}

	public static String fenceKey(String resource) {
		return new LockKeys("").fenceKey(resource);
	}

	public static String queueKey(String resource) {
		return new LockKeys("").queueKey(resource);
	}

	public static String channel(String client) {
		return new LockKeys("").channel(client);
	}

	/** Pass a published message to a listener. */
	public static void notify(String message, NotificationSource.Listener listener) {
		deliver(message, listener);
	}

	@Override
	void send(ScriptCall call) {
		call.withSource = true;
		call.complete(answer(call, this.server));
	}

	@Override
	public void close() {
	}

}

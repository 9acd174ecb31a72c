package io.github.redlock.redis;

/**
 * A {@link ScriptedRedis} whose answers are there at once.
 */
public class ImmediateLockNode extends ScriptLockNode {

	private final ScriptedRedis server;

	public ImmediateLockNode(String name, ScriptedRedis server) {
		super(name, new LockKeys(""), null);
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

	@Override
	boolean canBeHeard() {
		return true;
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

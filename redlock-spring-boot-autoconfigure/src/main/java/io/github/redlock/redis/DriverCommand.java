package io.github.redlock.redis;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisScriptingCommands;

/**
 * A call in the form that a driver wants.
 *
 * @param call the call
 * @param keys its KEYS
 * @param arguments its ARGV
 */
record DriverCommand(ScriptCall call, List<byte[]> keys, List<byte[]> arguments) {

	static DriverCommand of(ScriptCall call) {
		CommandBuffer encoded = new CommandBuffer();
		call.encode(encoded);
		// EVALSHA, the digest, the number of keys, the keys, the arguments.
		List<byte[]> parts = encoded.split();
		int endOfKeys = 3 + Integer.parseInt(new String(parts.get(2), StandardCharsets.US_ASCII));
		return new DriverCommand(call, parts.subList(3, endOfKeys), parts.subList(endOfKeys, parts.size()));
	}

	/**
	 * Send it.
	 * @return the answer, or nothing if the connection collects it for later
	 */
	@Nullable Object send(RedisConnection connection, boolean bySha) {
		LockScript script = this.call.script();
		byte[][] all = Stream.concat(this.keys.stream(), this.arguments.stream()).toArray(byte[][]::new);
		RedisScriptingCommands scripting = connection.scriptingCommands();
		return bySha ? scripting.evalSha(script.sha(), script.returnType(), this.keys.size(), all)
				: scripting.eval(LockKeys.bytes(script.text()), script.returnType(), this.keys.size(), all);
	}

	/**
	 * The slot of its keys in a Redis Cluster.
	 */
	int slot() {
		return this.keys.isEmpty() ? 0 : ClusterSlotHashUtil.calculateSlot(this.keys.get(0));
	}

}

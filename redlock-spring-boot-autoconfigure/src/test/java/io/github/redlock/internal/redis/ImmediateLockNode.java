/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.List;

import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.ScriptCall;

import org.springframework.data.redis.connection.ReturnType;

/** A node that runs scripts synchronously on a {@link ScriptedRedis}. */
public class ImmediateLockNode extends ScriptLockNode {

	private final ScriptedRedis server;

	private long invocations;

	public ImmediateLockNode(String name, ScriptedRedis server) {
		super(name, new LockKeys(""));
		this.server = server;
	}

	/** Run an invocation and return its reply, or the exception if it fails. */
	static Object execute(Invocation invocation, ScriptedRedis server) {
		try {
			return run(invocation, server);
		}
		catch (RuntimeException ex) {
			return ex;
		}
	}

	/** Run an invocation and return its reply. */
	public static Object run(Invocation invocation, ScriptedRedis server) {
		LockScript script = invocation.script;
		ReturnType type = script.returnsInteger() ? ReturnType.INTEGER : ReturnType.MULTI;
		List<String> all = invocation.keys();
		int keys = all.size();
		all.addAll(invocation.arguments());
		return invocation.withSource ? server.eval(LockKeys.bytes(script.text()), type, keys, LockKeys.bytes(all))
				: server.evalSha(script.sha(), type, keys, LockKeys.bytes(all));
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
		Invocation invocation = new Invocation(call, ++this.invocations);
		invocation.withSource = !this.server.isCached(call.script);
		call.complete(invocation.split(execute(invocation, this.server)).get(0));
	}

	@Override
	public void close() {
	}

}

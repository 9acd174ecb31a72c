/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ScriptCall;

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
			return invocation.execute(server);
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
		Invocation invocation = new Invocation(call, ++this.invocations);
		invocation.withSource = !this.server.isCached(call.script);
		call.complete(invocation.split(execute(invocation, this.server)).get(0));
	}

	@Override
	public void close() {
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.script.Slots;
import io.github.redlock.internal.redis.script.VoteCall;

/**
 * Base class for nodes that implement the lock commands with Lua scripts. Subclasses
 * determine how the script calls are sent to the server.
 */
public abstract class ScriptLockNode implements LockNode {

	private static final Pattern NOTIFICATION = Pattern.compile("(\\d{1,18}) (\\d{1,9})");

	private final String name;

	final LockKeys keys;

	ScriptLockNode(String name, LockKeys keys) {
		this.name = name;
		this.keys = keys;
	}

	/**
	 * Parse a notification that {@code queue.lua} has published and pass it to the
	 * listener. Messages in any other format are ignored.
	 */
	static void deliver(String message, NotificationSource.Listener listener) {
		Matcher fields = NOTIFICATION.matcher(message);
		if (fields.matches()) {
			listener.onNotification(Long.parseLong(fields.group(1)), Integer.parseInt(fields.group(2)));
		}
	}

	/** Send a script call to the server, preserving the order of calls. */
	abstract void send(ScriptCall call);

	@Override
	public void send(LockMessage message, VoteCallback callback) {
		send(new VoteCall(this.keys, message, callback));
	}

	@Override
	public String name() {
		return this.name;
	}

	/** See {@link io.github.redlock.internal.core.node.MembershipStore#exchange}. */
	public CompletionStage<List<String>> exchange(String group, String instance, String record, Duration lifetime,
			String marker) {
		return query(new QueryCall(LockScript.ANNOUNCE, this.keys.membershipKeys(group), instance, record,
				Long.toString(lifetime.toMillis()), marker))
			.thenApply(QueryCall::texts);
	}

	/**
	 * See {@link io.github.redlock.internal.core.node.MembershipStore#fences}.
	 */
	public int fences() {
		return Slots.COUNT;
	}

	/**
	 * See {@link io.github.redlock.internal.core.node.MembershipStore#raiseFence}.
	 */
	public CompletionStage<Long> raiseFence(int number, long token) {
		return query(new QueryCall(LockScript.FENCE, List.of(this.keys.fenceKey(number)), Long.toString(token)))
			.thenApply(Long.class::cast);
	}

	private CompletionStage<Object> query(QueryCall call) {
		send(call);
		return call.result.thenApply((reply) -> {
			if (reply instanceof Vote.Failed failed) {
				throw new CompletionException(failed.error());
			}
			return reply;
		});
	}

}

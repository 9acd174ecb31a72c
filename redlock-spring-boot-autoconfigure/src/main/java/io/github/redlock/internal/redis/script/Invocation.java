/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.github.redlock.internal.core.node.LockRequest;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.InvalidDataAccessApiUsageException;

/**
 * One {@code EVAL} or {@code EVALSHA} command. An invocation runs either a single call,
 * or several consecutive lock requests that share the server's cost of starting a script.
 * Sending an invocation twice is safe. This class is not thread-safe.
 */
public final class Invocation {

	/**
	 * The limit for the total {@linkplain VoteCall#cost() cost} of the requests, which
	 * keeps an invocation from blocking the server for more than about a millisecond.
	 */
	private static final int MAX_COST = LockRequest.MAX_SMALL_WORK;

	public final LockScript script;

	public final List<ScriptCall> calls = new ArrayList<>();

	private final String id;

	private int cost;

	/**
	 * Whether to send the script's source with {@code EVAL} instead of its digest with
	 * {@code EVALSHA}.
	 */
	public boolean withSource;

	/** Whether the server records the releases. See {@code batch.lua}. */
	public boolean withReceipt;

	/**
	 * Create an invocation for a call.
	 * @param number distinguishes the invocations that a client sends to one server
	 */
	public Invocation(ScriptCall call, long number) {
		this.script = call.script;
		this.id = Long.toHexString(number);
		this.calls.add(call);
		this.cost = costOf(call);
	}

	/** Create an invocation that does not depend on the server's script cache. */
	public static Invocation withSource(ScriptCall call) {
		Invocation invocation = new Invocation(call, 0);
		invocation.withSource = true;
		return invocation;
	}

	private static int costOf(ScriptCall call) {
		return (call.script == LockScript.LOCK) ? ((VoteCall) call).cost() : MAX_COST;
	}

	/** Add a call if this invocation has room for it, and return whether it was added. */
	public boolean merge(ScriptCall call) {
		int total = this.cost + costOf(call);
		if (total > MAX_COST) {
			return false;
		}
		this.cost = total;
		return this.calls.add(call);
	}

	/** Record that the server may have run this invocation, which will be sent again. */
	public void markRepeated() {
		this.calls.forEach((call) -> call.repeated = true);
	}

	/**
	 * Record that this invocation will be sent again although the server has answered it.
	 * A release that has deleted its key keeps that reply, because it will find no key.
	 */
	public void markRepeated(@Nullable Object reply) {
		List<?> parts = split(reply);
		for (int i = 0; i < parts.size(); i++) {
			if (this.calls.get(i) instanceof VoteCall call && call.isSuccessfulRelease(parts.get(i))) {
				call.firstReply = parts.get(i);
			}
		}
		markRepeated();
	}

	/** Return the total {@link ScriptCall#weight()} of the calls. */
	public int weight() {
		int weight = 0;
		for (ScriptCall call : this.calls) {
			weight += call.weight();
		}
		return weight;
	}

	/** See {@link ScriptCall#requiresReplicas()}. */
	public boolean requiresReplicas() {
		return this.calls.stream().anyMatch(ScriptCall::requiresReplicas);
	}

	public List<String> keys() {
		List<String> keys = new ArrayList<>();
		this.calls.forEach((call) -> keys.addAll(call.keys()));
		String receipt = receiptKey();
		if (receipt != null) {
			keys.add(receipt);
		}
		return keys;
	}

	/** Return the key of the receipt, or {@code null} if this invocation writes none. */
	public @Nullable String receiptKey() {
		String receipt = null;
		for (int i = 0; this.withReceipt && receipt == null && i < this.calls.size(); i++) {
			receipt = (this.calls.get(i) instanceof VoteCall vote) ? vote.receiptKey(this.id) : null;
		}
		return receipt;
	}

	public List<String> arguments() {
		List<String> arguments = new ArrayList<>();
		if (this.script == LockScript.LOCK) {
			arguments.add(this.id);
		}
		this.calls.forEach((call) -> arguments.addAll(call.arguments()));
		return arguments;
	}

	/**
	 * Return the reply to each call, with each error represented by an exception.
	 * @param reply the server's reply to this invocation
	 */
	public List<?> split(@Nullable Object reply) {
		if (this.script != LockScript.LOCK || reply instanceof Throwable) {
			return Collections.nCopies(this.calls.size(), reply);
		}
		// Check the ID, because Jedis can discard part of a reply after a failed write.
		// The reply to a later invocation must not be mistaken for this one.
		if (reply instanceof List<?> parts && parts.size() == this.calls.size() + 1
				&& this.id.equals(QueryCall.text(parts.get(0)))) {
			List<@Nullable Object> replies = new ArrayList<>(this.calls.size());
			parts.subList(1, parts.size()).forEach((part) -> replies.add(errorOrValue(part)));
			return replies;
		}
		return split(new DataAccessResourceFailureException("Unexpected reply from Redis: " + reply));
	}

	private static @Nullable Object errorOrValue(@Nullable Object reply) {
		return (reply instanceof List<?> fields && fields.size() == 2 && QueryCall.text(fields.get(0)).equals("ERROR"))
				? new InvalidDataAccessApiUsageException(QueryCall.text(fields.get(1))) : reply;
	}

}

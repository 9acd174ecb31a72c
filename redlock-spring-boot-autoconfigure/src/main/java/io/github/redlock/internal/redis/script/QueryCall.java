/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

/** A script call that returns data instead of a vote. */
public final class QueryCall extends ScriptCall {

	/**
	 * A future that the dispatcher thread completes with the script's reply, or with a
	 * {@link Vote.Failed} if the call fails.
	 */
	public final CompletableFuture<Object> result = new CompletableFuture<>();

	private final List<String> keys;

	private final List<String> arguments;

	public QueryCall(LockScript script, List<String> keys, String... arguments) {
		super(script);
		this.keys = keys;
		this.arguments = List.of(arguments);
	}

	@Override
	public List<String> keys() {
		return this.keys;
	}

	@Override
	public List<String> arguments() {
		return this.arguments;
	}

	@Override
	public void complete(@Nullable Object reply) {
		this.result.complete((reply == null || reply instanceof Throwable) ? NodeErrors.toFailure(reply) : reply);
	}

	@Override
	public void fail(Vote.Failed failure) {
		this.result.complete(failure);
	}

	/** Return the elements of a list reply, or an empty list for any other reply. */
	public static List<String> texts(@Nullable Object reply) {
		return (reply instanceof List<?> list) ? list.stream().map(QueryCall::text).toList() : List.of();
	}

	public static String text(@Nullable Object element) {
		return (element instanceof byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8) : String.valueOf(element);
	}

}

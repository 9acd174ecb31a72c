/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;

/**
 * Reads the locks of one node over a {@linkplain ServerConnections separate connection}.
 * A forced release uses the connection of the lock requests instead.
 */
final class NodeInspector implements Inspectable {

	/** The start of the first page of holders, and of the page after the last one. */
	private static final String NO_PAGE = "0";

	/** Ends an inspection that cannot catch up with the holders that keep arriving. */
	private static final int MAX_HOLDER_PAGES = 1000;

	private final ScriptLockNode node;

	private final LockKeys keys;

	private final Dispatcher dispatcher;

	private final Duration timeout;

	NodeInspector(ScriptLockNode node, Dispatcher dispatcher, Duration timeout) {
		this.node = node;
		this.keys = node.keys;
		this.dispatcher = dispatcher;
		this.timeout = timeout;
	}

	@Override
	public CompletableFuture<State> inspect(String resource) {
		return readPages(resource, this::send, NO_PAGE, 1, new LinkedHashMap<>());
	}

	@Override
	public CompletableFuture<State> inspectInOrder(String resource) {
		return readPages(resource, this.node::send, NO_PAGE, 1, new LinkedHashMap<>());
	}

	@Override
	public CompletableFuture<?> revoke(String resource, List<Holder> holders) {
		String digests = holders.stream().map(Holder::id).distinct().collect(Collectors.joining(" "));
		// Double the TTL, because a holder may have extended its lock in the meantime.
		long millis = 2 * holders.stream()
			.filter((holder) -> holder.kind() != Kind.FOREIGN)
			.mapToLong(Holder::ttlMillis)
			.max()
			.orElse(0);
		return inspect(resource, this.node::send, NO_PAGE, digests, Long.toString(millis))
			.thenRun(() -> notifyNextWaiter(resource));
	}

	/**
	 * Make the node notify the next waiter by sending a release request with a random
	 * lock value. The request cannot release a lock, because no holder has that value.
	 */
	private void notifyNextWaiter(String resource) {
		LockRequest request = new LockRequest(List.of(resource), UUID.randomUUID().toString(), Duration.ZERO,
				LockRequest.NO_TOKEN);
		this.node.send(new LockMessage(LockCommand.RELEASE, request), (_) -> {
		});
	}

	/**
	 * Read the remaining pages of holders, one after the other.
	 * @param holders the holders so far, by permit index or else by ID. A permit that
	 * changes hands between two pages therefore counts only once
	 */
	private CompletableFuture<State> readPages(String resource, Consumer<ScriptCall> transport, String start, int page,
			Map<String, Holder> holders) {
		if (page > MAX_HOLDER_PAGES) {
			return CompletableFuture
				.failedFuture(new IllegalStateException("the resource has too many holders to list"));
		}
		return inspect(resource, transport, start).thenCompose((reply) -> {
			reply.stream().skip(2).forEach((text) -> addHolder(text, holders));
			String next = reply.get(1);
			return next.equals(NO_PAGE)
					? CompletableFuture
						.completedFuture(new State(List.copyOf(holders.values()), Integer.parseInt(reply.get(0))))
					: readPages(resource, transport, next, page + 1, holders);
		});
	}

	/** Run {@code inspect.lua}, using the given function to send the script call. */
	private CompletableFuture<List<String>> inspect(String resource, Consumer<ScriptCall> transport,
			String... arguments) {
		List<String> keys = List.of(this.keys.lockKey(resource), this.keys.queueKey(resource),
				this.keys.revocationKey(resource));
		return query(transport, new QueryCall(LockScript.INSPECT, keys, arguments));
	}

	private static void addHolder(String text, Map<String, Holder> holders) {
		String[] fields = text.split(" ", 5);
		long ttl = Long.parseLong(fields[3]);
		Holder holder = new Holder(fields[1], Kind.valueOf(fields[2]), (ttl >= 0) ? ttl : Long.MAX_VALUE, fields[4]);
		holders.put((holder.kind() == Kind.PERMIT) ? fields[0] : holder.id(), holder);
	}

	@Override
	public CompletableFuture<Page> scan(String prefix) {
		String pattern = this.keys.lockKey(prefix).replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
		return findShards().thenCompose((shards) -> scan(pattern, shards, "0"));
	}

	/**
	 * Return the servers to scan. If the key prefix contains a hash tag, all keys are on
	 * one shard of a cluster, so only that shard is scanned.
	 */
	private CompletableFuture<List<Shard>> findShards() {
		if (!this.dispatcher.isCluster() || this.keys.hasHashTag()) {
			return CompletableFuture.completedFuture(List.of(new Shard("", this.keys.probeKey())));
		}
		return query(this::send, new QueryCall(LockScript.MASTERS, List.of(this.keys.probeKey())))
			.thenApply((masters) -> masters.stream()
				.map((master) -> master.split(" ", 2))
				.map((fields) -> new Shard(fields[0], this.keys.fenceKey(Integer.parseInt(fields[1]))))
				.toList());
	}

	private CompletableFuture<Page> scan(String pattern, List<Shard> shards, String cursor) {
		Shard shard = shards.get(0);
		return query(this::send, new QueryCall(LockScript.SCAN, List.of(shard.key), cursor, pattern, shard.id))
			.thenApply((reply) -> {
				String next = reply.get(0);
				List<Shard> remaining = shards.subList(next.equals("0") ? 1 : 0, shards.size());
				return new Page(reply.stream().skip(1).map((key) -> key.substring(this.keys.prefix.length())).toList(),
						remaining.isEmpty() ? null : () -> scan(pattern, remaining, next));
			});
	}

	@Override
	public boolean sharesKeyspace() {
		return this.keys.prefix.isEmpty();
	}

	private CompletableFuture<List<String>> query(Consumer<ScriptCall> transport, QueryCall call) {
		transport.accept(call);
		// Repeat an unanswered query once, because an idle connection may have been
		// dropped.
		CompletableFuture<Object> result = call.result.thenCompose((reply) -> {
			if (!(reply instanceof Vote.Failed failed && ConnectionFailure.isTimeout(failed.error()))) {
				return call.result;
			}
			QueryCall second = new QueryCall(call.script, call.keys(), call.arguments().toArray(String[]::new));
			transport.accept(second);
			return second.result;
		});
		Vote timedOut = NodeErrors
			.unreachable(new TimeoutException("No response within " + this.timeout.toMillis() + "ms"));
		return result.completeOnTimeout(timedOut, this.timeout.toMillis(), TimeUnit.MILLISECONDS).thenApply((reply) -> {
			if (reply instanceof Vote.Failed failed) {
				throw new CompletionException((failed.reason() == FailureReason.REJECTED)
						? new Vote.InvalidRequestException(failed.describe(), failed.error()) : failed.error());
			}
			return QueryCall.texts(reply);
		});
	}

	private void send(ScriptCall call) {
		call.inspection = true;
		this.dispatcher.send(call);
	}

	/** A server to scan. Scripts that use the given key are routed to this server. */
	private record Shard(String id, String key) {
	}

}

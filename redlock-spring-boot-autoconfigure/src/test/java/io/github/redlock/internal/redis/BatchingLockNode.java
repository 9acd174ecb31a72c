/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.ScriptCall;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

/**
 * A node that merges and pipelines calls as {@link ServerDispatcher} does, but lets a
 * simulated network deliver the batches.
 */
public abstract class BatchingLockNode extends ScriptLockNode {

	private final Pipeline pipeline = new Pipeline();

	/** The position at which each call was queued, until it is first sent. */
	private final Map<ScriptCall, Long> positions = new HashMap<>();

	/** For each key, the position of the latest call that was sent. */
	private final Map<String, Long> latest = new HashMap<>();

	private long queued;

	protected BatchingLockNode(String name, String keyPrefix) {
		super(name, new LockKeys(keyPrefix));
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
	}

	/** Return the index of the given resource's fencing counter. */
	protected static int fencingCounterOf(String resource) {
		return ClusterSlotHashUtil.calculateSlot(resource);
	}

	/**
	 * Send a batch. The implementation must later call {@link #receive} for each batch in
	 * order, or call {@link #connectionLost}.
	 */
	protected abstract void send(Batch batch);

	/** Decide whether to send the queued calls although a batch is in flight. */
	protected abstract boolean sendsAhead();

	/** Report that a call has overtaken an earlier one for the given key. */
	protected abstract void overtaken(String key);

	@Override
	void send(ScriptCall call) {
		this.positions.put(call, this.queued++);
		this.pipeline.add(call);
		sendNext();
	}

	private void sendNext() {
		while (this.pipeline.canSend() && (!this.pipeline.hasInFlight() || sendsAhead())) {
			List<Pipeline.Outcome> unsent = new ArrayList<>();
			boolean replay = this.pipeline.hasReplays();
			boolean overlapping = this.pipeline.hasInFlight();
			// Cover both orders: that for a server with replicas, and that for one
			// without.
			boolean releasesFirst = overlapping && !replay;
			List<Invocation> invocations = this.pipeline.nextBatch(null, releasesFirst, unsent);
			if (!invocations.isEmpty()) {
				invocations.forEach((invocation) -> invocation.calls.forEach(this::checkOrder));
				send(new Batch(invocations, replay, overlapping));
			}
			unsent.forEach(Pipeline.Outcome::deliver);
		}
	}

	private void checkOrder(ScriptCall call) {
		Long position = this.positions.remove(call);
		if (position != null) {
			for (String key : call.keys()) {
				if (this.latest.merge(key, position, Math::max) > position) {
					overtaken(key);
				}
			}
		}
	}

	/**
	 * Process the replies to the oldest batch.
	 * @param onError called if a reply requires a new connection
	 */
	protected final void receive(List<Object> replies, Consumer<Throwable> onError) {
		List<Pipeline.Outcome> outcomes = new ArrayList<>();
		Throwable error = this.pipeline.accept(replies, null, outcomes);
		if (error != null) {
			onError.accept(error);
		}
		outcomes.forEach(Pipeline.Outcome::deliver);
		sendNext();
	}

	/** Send the unanswered batches again on a new connection, or fail all calls. */
	protected final void connectionLost(Throwable error, boolean replay) {
		List<Pipeline.Outcome> outcomes = new ArrayList<>();
		if (replay) {
			this.pipeline.replayAll();
		}
		else {
			this.pipeline.failAll(NodeErrors.unreachable(error), outcomes);
		}
		this.pipeline.connected(Pipeline.Target.MERGED_REQUESTS);
		outcomes.forEach(Pipeline.Outcome::deliver);
		sendNext();
	}

	/**
	 * The commands that are sent to the server in a single write.
	 *
	 * @param replay whether the server may already have executed some of the commands
	 * @param overlapping whether an earlier batch is still in flight
	 */
	public record Batch(List<Invocation> invocations, boolean replay, boolean overlapping) {

		public boolean isMerged() {
			return this.invocations.stream().anyMatch((invocation) -> invocation.calls.size() > 1);
		}

		public List<Object> executeOn(ScriptedRedis server) {
			return this.invocations.stream().map((each) -> ImmediateLockNode.execute(each, server)).toList();
		}

	}

}

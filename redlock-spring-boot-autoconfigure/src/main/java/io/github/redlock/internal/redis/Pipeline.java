/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

/**
 * The calls to one server, from the queue until their replies have arrived. This class
 * decides what to send and performs no I/O.
 * <p>
 * Queued calls are merged into {@linkplain Invocation invocations} and sent in batches.
 * Several batches can be in flight. If an invocation must be sent again, all later
 * invocations are sent again too, so that the calls still run in their original order.
 * For example, a release must not overtake the acquisition that it undoes. Calls with
 * different lock values can change their order before they are sent (see
 * {@link LargeCalls}).
 * <p>
 * If the connection is idle, a request is sent immediately. Otherwise, it joins the next
 * batch, which runs up to 32 requests in one script invocation. A script cannot use keys
 * from different hash slots, so the pipelines of a Redis Cluster do not merge requests.
 * <p>
 * This class is not thread-safe. It collects {@linkplain Outcome outcomes} instead of
 * completing the calls, so that they can be delivered without holding a lock.
 */
final class Pipeline {

	static final int MAX_QUEUED = 100_000;

	/**
	 * The {@linkplain ScriptCall#weight() weight} at which a batch takes no more small
	 * calls, and likewise no more large ones. Its replies are delivered together, so a
	 * server that needed seconds for a batch would seem silent.
	 */
	static final int MAX_BATCH = 256;

	/** The weight in flight at which no further batch is sent. */
	static final int MAX_IN_FLIGHT = 8 * MAX_BATCH;

	private final Deque<ScriptCall> queued = new ArrayDeque<>();

	private final LargeCalls large = new LargeCalls();

	/** The invocations to send again, before any queued call. */
	private final Deque<Invocation> replays = new ArrayDeque<>();

	/** The invocations that await their replies, oldest first. */
	private final Deque<Invocation> inFlight = new ArrayDeque<>();

	/** The answered invocations that are sent again when no others are in flight. */
	private final List<Invocation> repeated = new ArrayList<>();

	/** The scripts whose source has been sent to the server. */
	private final Set<LockScript> loaded = EnumSet.noneOf(LockScript.class);

	private int weightInFlight;

	private long invocations;

	private Target target = Target.SINGLE_REQUESTS;

	/**
	 * Whether the current connection has written a receipt. On Redis 8.8.0, unlike 6.2.6,
	 * a {@code WAIT} command covers the releases of earlier connections only after a
	 * write, and a release that is sent again writes nothing else.
	 */
	private boolean receiptWritten;

	/** Add a call to the queue, and return {@code false} if the queue is full. */
	boolean add(ScriptCall call) {
		return queueLength() < MAX_QUEUED && this.queued.add(call);
	}

	int queueLength() {
		return this.queued.size() + this.large.size();
	}

	boolean hasQueued(Predicate<ScriptCall> condition) {
		return this.queued.stream().anyMatch(condition);
	}

	boolean hasInFlight() {
		return !this.inFlight.isEmpty();
	}

	boolean hasReplays() {
		return !this.replays.isEmpty();
	}

	/** Return whether calls are waiting, and another batch may be sent. */
	boolean canSend() {
		return (hasReplays() || queueLength() > 0) && this.repeated.isEmpty() && this.weightInFlight < MAX_IN_FLIGHT;
	}

	/** Prepare for a new connection. */
	void connected(Target target) {
		this.target = target;
		this.receiptWritten = false;
		this.loaded.clear();
	}

	/**
	 * Return the next batch, which counts as in flight from now on. The batch is empty if
	 * none of the waiting calls may be sent.
	 * @param rejection the calls to fail instead of sending them, or {@code null} if the
	 * server is usable
	 * @param releasesFirst whether to begin with invocations that contain only releases,
	 * so that their replies need not wait for the replicas
	 */
	List<Invocation> nextBatch(@Nullable Rejection rejection, boolean releasesFirst, List<Outcome> outcomes) {
		if (rejection != null && hasReplays()) {
			requeueAll();
		}
		if (releasesFirst && this.queued.size() > 1) {
			advanceReleases();
		}
		List<Invocation> batch = new ArrayList<>();
		int limit = this.weightInFlight + MAX_BATCH;
		while (hasReplays() && this.weightInFlight < limit) {
			this.weightInFlight += this.replays.element().weight();
			batch.add(this.replays.remove());
		}
		List<ScriptCall> calls = new ArrayList<>();
		while (!this.queued.isEmpty() && this.weightInFlight < limit) {
			ScriptCall call = this.queued.remove();
			if (!this.large.defer(call) && isSendable(call, rejection, outcomes)) {
				this.weightInFlight += call.weight();
				calls.add(call);
			}
		}
		limit = this.weightInFlight + MAX_BATCH;
		while (this.large.size() > 0 && !hasReplays() && this.weightInFlight < limit) {
			ScriptCall call = this.large.remove();
			if (isSendable(call, rejection, outcomes)) {
				this.weightInFlight += call.weight();
				calls.add(call);
			}
		}
		Invocation last = null;
		for (ScriptCall call : calls) {
			if (last == null || this.target != Target.MERGED_REQUESTS
					|| (releasesFirst && call.requiresReplicas() && !last.requiresReplicas()) || !last.merge(call)) {
				last = new Invocation(call, ++this.invocations);
				batch.add(last);
			}
		}
		for (Invocation each : batch) {
			each.withSource = this.loaded.add(each.script);
			each.withReceipt = !this.receiptWritten;
		}
		this.inFlight.addAll(batch);
		return batch;
	}

	/** Return whether a call may still be sent, and fail it otherwise. */
	private static boolean isSendable(ScriptCall call, @Nullable Rejection rejection, List<Outcome> outcomes) {
		Vote.Failed failure = call.isExpired() ? Vote.Failed.EXPIRED
				: (rejection != null) ? rejection.failureOf(call) : null;
		if (failure != null) {
			outcomes.add(new Outcome(call, failure));
		}
		return failure == null;
	}

	/**
	 * Move the releases among the next calls to the head of the queue. A release never
	 * overtakes a call with which it shares a key.
	 * <p>
	 * Calls without a common key give the same results in either order. Suppose that the
	 * queue contains "acquire {@code a}", "release {@code a}" and "release {@code b}".
	 * The release of {@code b} is sent first. The release of {@code a} stays behind the
	 * acquisition, because it would otherwise find nothing to delete, and the key would
	 * remain until it expires.
	 */
	private void advanceReleases() {
		List<ScriptCall> releases = new ArrayList<>();
		Set<String> overtaken = new HashSet<>();
		Iterator<ScriptCall> calls = this.queued.iterator();
		for (int i = 0; i < MAX_BATCH && calls.hasNext(); i++) {
			ScriptCall call = calls.next();
			if (call.isRelease() && Collections.disjoint(overtaken, call.keys())) {
				releases.add(call);
				calls.remove();
			}
			else {
				overtaken.addAll(call.keys());
			}
		}
		requeue(releases);
	}

	/** Put all unsent calls back into the queue, in their original order. */
	private void requeueAll() {
		requeue(this.large.removeAll());
		while (hasReplays()) {
			requeue(this.replays.removeLast().calls);
		}
	}

	private void requeue(List<ScriptCall> calls) {
		for (int i = calls.size() - 1; i >= 0; i--) {
			this.queued.addFirst(calls.get(i));
		}
	}

	/**
	 * Process the replies to the oldest batch in flight.
	 * @param rejection the calls to fail despite the server's votes, or {@code null} if
	 * the server is usable
	 * @return an error that ends the connection, or {@code null}. After such an error,
	 * the caller must call either {@link #replayAll} or {@link #failAll}
	 */
	@Nullable Throwable accept(List<?> replies, @Nullable Rejection rejection, List<Outcome> outcomes) {
		for (Object reply : replies) {
			Invocation invocation = this.inFlight.element();
			List<?> parts = invocation.split(reply);
			for (Object part : parts) {
				if (NodeErrors.endsConnection(part)) {
					return (Throwable) part;
				}
			}
			this.weightInFlight -= this.inFlight.remove().weight();
			this.receiptWritten = this.receiptWritten
					|| (!(reply instanceof Throwable) && invocation.receiptKey() != null);
			if (!repeatIfNecessary(invocation, reply)) {
				for (int i = 0; i < parts.size(); i++) {
					ScriptCall call = invocation.calls.get(i);
					Object part = parts.get(i);
					Vote.Failed failure = (rejection != null) ? rejection.failureOf(call) : null;
					outcomes.add(new Outcome(call, replaces(failure, part) ? failure : part));
				}
			}
		}
		if (!hasInFlight()) {
			replayAll();
		}
		return null;
	}

	/**
	 * Return whether a rejection replaces a reply. A failed {@code WAIT} replaces only
	 * votes. It must not hide an error such as {@code MOVED}, which explains the failure.
	 */
	private static boolean replaces(Vote.@Nullable Failed failure, @Nullable Object reply) {
		return failure != null && !(failure.reason() == FailureReason.UNREPLICATED && reply instanceof Throwable);
	}

	private boolean repeatIfNecessary(Invocation invocation, @Nullable Object reply) {
		if (invocation.calls.size() > 1 && NodeErrors.rejectsKeys(reply)) {
			// One key has failed the whole invocation. Stop merging on this connection,
			// so that only the request with that key fails.
			this.target = Target.SINGLE_REQUESTS;
			invocation.calls.forEach((call) -> this.repeated.add(new Invocation(call, ++this.invocations)));
			return true;
		}
		boolean uncached = !invocation.withSource && NodeErrors.isNoScript(reply);
		if (uncached) {
			this.loaded.clear();
		}
		else if (!this.repeated.isEmpty()) {
			// If another client has loaded the script, this invocation has run.
			invocation.markRepeated(reply);
		}
		return (uncached || !this.repeated.isEmpty()) && this.repeated.add(invocation);
	}

	/**
	 * Keep the replies to the releases of the oldest batch, which is about to be
	 * {@linkplain #replayAll repeated}. Only the first run shows whether a key was there.
	 */
	void keepRepliesToReleases(List<?> replies) {
		Iterator<Invocation> invocations = this.inFlight.iterator();
		for (Object reply : replies) {
			Invocation invocation = invocations.next();
			Iterator<?> parts = invocation.split(reply).iterator();
			for (ScriptCall call : invocation.calls) {
				Object part = parts.next();
				if (call.isRelease() && !call.repeated) {
					call.firstReply = part;
				}
			}
		}
	}

	/** Send all unanswered invocations again, in their original order. */
	void replayAll() {
		this.inFlight.forEach(Invocation::markRepeated);
		this.repeated.addAll(this.inFlight);
		for (int i = this.repeated.size() - 1; i >= 0; i--) {
			this.replays.addFirst(this.repeated.get(i));
		}
		this.repeated.clear();
		this.inFlight.clear();
		this.weightInFlight = 0;
	}

	/**
	 * Fail all calls, including the queued ones. They would otherwise be sent after their
	 * callers have timed out.
	 */
	void failAll(Vote.Failed failure, List<Outcome> outcomes) {
		replayAll();
		requeueAll();
		this.queued.forEach((call) -> outcomes.add(new Outcome(call, failure)));
		this.queued.clear();
	}

	/** What a connection leads to. */
	enum Target {

		/** A server that accepts the keys of unrelated locks in one invocation. */
		MERGED_REQUESTS,

		/** A server that needs a separate invocation for each request. */
		SINGLE_REQUESTS

	}

	/**
	 * The result of a call.
	 *
	 * @param reply the server's reply, an exception for an error reply, or a
	 * {@link Vote.Failed}
	 */
	record Outcome(ScriptCall call, @Nullable Object reply) {

		void deliver() {
			if (this.reply instanceof Vote.Failed failure) {
				this.call.fail(failure);
			}
			else {
				this.call.complete(this.reply);
			}
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@linkplain LockRequest#isLarge() large} calls enter the queue of a
 * {@link Pipeline} one batch at a time. Suppose that 500 locks with 1,000 resources each
 * are released together. That takes the server several seconds, and in a single queue,
 * the renewal of an unrelated lock would wait for all of them.
 * <p>
 * A small call never overtakes a call with which it shares a resource, so it waits here
 * too in that case. Otherwise, an acquisition could find the key that this client has
 * already released. Not thread-safe.
 */
final class LargeCalls {

	private final Queue<ScriptCall> waiting = new ArrayDeque<>();

	/** For each resource, the latest waiting call that contains it. */
	private Map<String, ScriptCall> latest = new HashMap<>();

	/** The last call that has entered the queue from here, until it leaves that queue. */
	private @Nullable ScriptCall admitted;

	int size() {
		return this.waiting.size();
	}

	/** Keep a call unless it may enter the queue now, and return whether it was kept. */
	boolean hold(ScriptCall call) {
		boolean holds = call.work() > LockRequest.MAX_SMALL_WORK
				|| (!this.waiting.isEmpty() && call.resources().stream().anyMatch(this.latest::containsKey));
		if (holds) {
			this.waiting.add(call);
			call.resources().forEach((resource) -> this.latest.put(resource, call));
		}
		return holds;
	}

	/** Move the calls for one batch to the queue, unless earlier ones are still there. */
	void admitTo(Collection<ScriptCall> queue) {
		if (this.admitted != null || this.waiting.isEmpty()) {
			return;
		}
		int work = 0;
		while (work < Pipeline.MAX_BATCH && !this.waiting.isEmpty()) {
			ScriptCall call = this.waiting.remove();
			call.resources().forEach((resource) -> this.latest.remove(resource, call));
			queue.add(call);
			work += call.work();
			this.admitted = call;
		}
		if (this.waiting.isEmpty()) {
			// An emptied map would keep its largest table.
			this.latest = new HashMap<>();
		}
	}

	/** Record that a call has left the queue. */
	void dequeued(ScriptCall call) {
		if (call.equals(this.admitted)) {
			this.admitted = null;
		}
	}

}

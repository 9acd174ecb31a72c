/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.ScriptCall;

/**
 * The {@linkplain LockRequest#isLarge() large} calls that have reached the head of a
 * {@link Pipeline}'s queue. Suppose that 500 locks with 1,000 resources each are released
 * together. That takes the server several seconds, and in a single queue, the renewal of
 * an unrelated lock would wait for all of them. Each batch therefore takes its share from
 * both queues, so that neither kind of call waits for the other's whole queue.
 * <p>
 * A small acquisition, repair or release never overtakes a call with which it shares a
 * resource, so it waits here too in that case. Otherwise, it could find the key that this
 * client has already released. For that reason, an inspection overtakes nothing. An
 * extension waits only for a call with its own lock value, so that a rival cannot delay
 * it. Overtaking can raise a shared fencing counter, which costs a large acquisition a
 * second round. Not thread-safe.
 */
final class LargeCalls {

	private final Queue<ScriptCall> waiting = new ArrayDeque<>();

	/** For each resource and lock value, the latest waiting call that contains it. */
	private Map<String, ScriptCall> latest = new HashMap<>();

	int size() {
		return this.waiting.size();
	}

	/** Keep a call unless it may overtake all others, and return whether it was kept. */
	boolean defer(ScriptCall call) {
		boolean defers = call.isLarge() || (!this.waiting.isEmpty() && followsWaitingCall(call));
		if (defers) {
			this.waiting.add(call);
			call.resources().forEach((resource) -> this.latest.put(resource, call));
			this.latest.put(call.lockValue(), call);
		}
		return defers;
	}

	private boolean followsWaitingCall(ScriptCall call) {
		return call.isExtension() ? this.latest.containsKey(call.lockValue())
				: call.script == LockScript.INSPECT || call.resources().stream().anyMatch(this.latest::containsKey);
	}

	ScriptCall remove() {
		ScriptCall call = this.waiting.remove();
		if (this.waiting.isEmpty()) {
			// An emptied map would keep its largest table.
			this.latest = new HashMap<>();
		}
		else {
			call.resources().forEach((resource) -> this.latest.remove(resource, call));
			this.latest.remove(call.lockValue(), call);
		}
		return call;
	}

	List<ScriptCall> removeAll() {
		List<ScriptCall> calls = List.copyOf(this.waiting);
		calls.forEach((_) -> remove());
		return calls;
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.time.Duration;
import java.util.List;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * One request to one node, which a script runs as part of an {@link Invocation}. Each
 * call receives exactly one outcome, through either {@link #complete} or {@link #fail}.
 */
public abstract class ScriptCall {

	public final LockScript script;

	/** The number of times that a Redis Cluster has redirected this call. */
	public int redirects;

	/** When a Redis Cluster first rejected this call because its slot was being moved. */
	public @Nullable Long firstDeferredAt;

	/** Whether the server may already have run this call before it was last sent. */
	public boolean repeated;

	/** The reply to the first run of a repeated release, unless that reply was lost. */
	public @Nullable Object firstReply;

	/** Whether this call is sent on the separate connection for inspections. */
	public boolean inspection;

	ScriptCall(LockScript script) {
		this.script = script;
	}

	public abstract List<String> keys();

	public abstract List<String> arguments();

	/** Return the resources that this call locks, extends or releases. */
	public List<String> resources() {
		return List.of();
	}

	/** Return the secret lock value, or an empty string if this call has none. */
	public String lockValue() {
		return "";
	}

	/** Return whether this call extends a lock. */
	public boolean isExtension() {
		return false;
	}

	/** See {@link io.github.redlock.internal.core.node.LockRequest#weight()}. */
	public int weight() {
		return 1;
	}

	/** See {@link io.github.redlock.internal.core.node.LockRequest#isLarge()}. */
	public boolean isLarge() {
		return false;
	}

	/**
	 * Complete this call with the server's reply.
	 * @param reply a value, or an exception for an error reply
	 */
	public abstract void complete(@Nullable Object reply);

	public abstract void fail(Vote.Failed failure);

	/**
	 * Return whether this call fails if the server has been rejected for the given
	 * reason.
	 */
	public boolean isRejectedFor(FailureReason reason) {
		return switch (reason) {
			case UNREPLICATED -> requiresReplicas();
			case QUARANTINED -> isAcquisition() || assumesCompleteData();
			case RESTARTED -> isAcquisition();
			default -> requiresServerCheck();
		};
	}

	/**
	 * Return whether this call would mistake lost data for absent data. An inspection
	 * would report a held lock as free. A heartbeat that marks the fencing counters as
	 * complete must wait, so that a node that is briefly unreachable can still
	 * contribute.
	 */
	private boolean assumesCompleteData() {
		return this.inspection || (this.script == LockScript.ANNOUNCE && !arguments().get(3).isEmpty());
	}

	private boolean requiresServerCheck() {
		return this.script != LockScript.PING && !isRelease();
	}

	/** Return whether the reply counts only if replicas have acknowledged the call. */
	public boolean requiresReplicas() {
		return this.script == LockScript.PROBE;
	}

	/** Return whether this call asks for a new lock, permit or reservation. */
	boolean isAcquisition() {
		return false;
	}

	/** Return the TTL of the lock that this call asks for, or zero for any other call. */
	public Duration requestedTtl() {
		return Duration.ZERO;
	}

	/** Return whether this call deletes keys or shortens their TTL. */
	public boolean isRelease() {
		return false;
	}

	/** See {@link io.github.redlock.internal.core.node.VoteCallback#onUnreplicated()}. */
	public void onUnreplicated() {
	}

	/** Return whether it is no longer useful to send this call. */
	public boolean isExpired() {
		return false;
	}

	/** Return the Redis Cluster hash slot of the keys. */
	public int slot() {
		return Slots.of(keys().get(0));
	}

}

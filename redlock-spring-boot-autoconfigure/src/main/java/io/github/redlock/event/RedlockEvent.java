/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * An event that concerns a lock, a node, the quorum or a leader election. Events are
 * delivered to each {@link io.github.redlock.RedlockListener}. The auto-configuration
 * also publishes the same objects to {@code @EventListener} methods.
 * <p>
 * Events are immutable. An event contains neither the secret lock value nor the
 * {@code LockHandle}, so a listener cannot extend or release a lock that belongs to
 * another caller.
 * <p>
 * A minor release can add event types, so give a {@code switch} over events a default
 * branch. It can also add components to an event, so the constructors of events are not
 * API.
 *
 * @since 1.0.0
 */
public sealed interface RedlockEvent permits LockAcquiredEvent, LockNotAcquiredEvent, LockExtendedEvent, LockLostEvent,
		LockReleasedEvent, LockReleaseFailedEvent, NodeErrorEvent, NodeDownEvent, NodeUpEvent, QuorumLostEvent,
		QuorumRegainedEvent, NodeListConflictEvent, LeaderElectedEvent, LeaderRevokedEvent {

	/**
	 * Return the name of the node set. This name identifies the
	 * {@link io.github.redlock.Redlock} that published the event.
	 * @return {@code redlock} by default, or the name under {@code redlock.sets}
	 */
	String nodeSet();

}

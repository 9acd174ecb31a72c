package io.github.redlock.event;

/**
 * An event of a lock, a node or the quorum. Events are delivered to each
 * {@link io.github.redlock.RedlockListener}, and the auto-configuration publishes the
 * same objects to {@code @EventListener} methods.
 * <p>
 * Events are immutable. An event contains neither the secret lock value nor the
 * {@code LockHandle}, so a listener cannot extend or release a lock that belongs to
 * another caller.
 *
 * @since 0.1.0
 */
public sealed interface RedlockEvent permits LockAcquiredEvent, LockNotAcquiredEvent, LockExtendedEvent, LockLostEvent,
		LockReleasedEvent, LockReleaseFailedEvent, NodeErrorEvent, NodeDownEvent, NodeUpEvent, QuorumLostEvent,
		QuorumRegainedEvent, NodeListConflictEvent {

	/**
	 * Return the name of the node set, which is the name of the
	 * {@link io.github.redlock.Redlock} that published this event.
	 * @return {@code redlock} by default, or the name under {@code redlock.sets}
	 */
	String nodeSet();

}

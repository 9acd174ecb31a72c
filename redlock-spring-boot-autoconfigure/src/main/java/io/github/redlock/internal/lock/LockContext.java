package io.github.redlock.internal.lock;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.github.redlock.internal.quorum.NodeGroup;
import org.jspecify.annotations.Nullable;

/**
 * What all acquisitions and locks of one {@code Redlock} share.
 *
 * @param nodes the nodes
 * @param queues the waiters of this process
 * @param active what waits and what is held
 * @param admission holds attempts back while the nodes are busy
 * @param values the source of lock values
 * @param tokens the source of fencing tokens, {@code null} where fencing is switched off
 * @param extendAfter the share of the ttl after which auto-extension begins
 * @param callbacks runs the code of users
 */
record LockContext(NodeGroup nodes, WaitQueues queues, ActiveLocks active, AdmissionControl admission,
		Supplier<String> values, @Nullable FencingTokenGenerator tokens, double extendAfter, Executor callbacks) {

}

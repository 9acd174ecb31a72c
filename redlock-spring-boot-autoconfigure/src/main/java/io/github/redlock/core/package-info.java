/**
 * The algorithm. It knows no Spring and no Redis: nodes and time come in through
 * {@link io.github.redlock.spi}. Start reading at
 * {@link io.github.redlock.core.DefaultRedlock}, which says how the lock works; this is
 * the map of the rooms. Each room calls those below it; what has to be told upwards is an
 * interface of the lower room. No two types call each other in a circle.
 * <p>
 * Applications use {@link io.github.redlock.core.RedlockBuilder}, which is not
 * thread-safe, and what it builds, which is; {@link io.github.redlock.core.SystemTime} is
 * for one that builds several. All other types are package-private.
 *
 * <h2>Enter</h2>
 * <p>
 * A call comes in through {@code DefaultRedlock}, which {@code RedlockBuilder} has put
 * together; {@code Client} holds what all calls share. {@code LockSettings} are the
 * options in force. {@code Routines} runs what a caller gives to {@code using}.
 * {@code ActiveLocks} knows what waits and what is held, for the closing. A new option, a
 * new check or another form of a call belongs here.
 *
 * <h2>Acquire</h2>
 * <p>
 * An {@code Acquisition} makes one {@code Attempt} after another, with the pauses of its
 * {@code Backoff}. Each attempt requests a {@code Lease}, with a value
 * ({@code LockValues}), a token ({@code FencingTokens}) and a ticket
 * ({@code WaitQueues}). {@code Admission} delays attempts while the nodes are busy.
 * Callers for the same resources line up in a {@code WaitQueue}, through which a local
 * holder can pass its lease on as a {@code Handoff}.
 *
 * <h2>Hold</h2>
 * <p>
 * {@code DefaultLockHandle} is one lock. {@code Renewal} owns its deadline
 * ({@code Validity}) and extends it.
 *
 * <h2>Vote</h2>
 * <p>
 * {@code NodeGroup} sends a {@code VotingRound} to the nodes, and the round counts their
 * votes against the {@code Quorum}. The owner of the round decides what they mean.
 *
 * <h2>Nodes</h2>
 * <p>
 * A {@code NodeGuard} stands before each node. {@code RequestTimeouts} gives up what is
 * not answered, {@code NodeHealth} decides whether the node votes,
 * {@code PendingReleases} repeats what was not confirmed. Whatever concerns one node
 * alone belongs here.
 *
 * <h2>Members</h2>
 * <p>
 * {@code Membership} exchanges a {@code Heartbeat} with each {@code Peer} to detect
 * incompatible node lists. {@code FenceSync} and {@code FenceTransfer} copy the fencing
 * counters after a change. Lock calls do not depend on any of them.
 *
 * <h2>Time and threads</h2>
 * <p>
 * {@code SystemTime} provides the clock, the timers and the threads for user code.
 * {@code EventDispatcher} tells observers and listeners. {@code StackReserve} looks
 * whether a caller's stack has room. All rooms use them.
 */
@NullMarked
package io.github.redlock.core;

import org.jspecify.annotations.NullMarked;

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Acquisition, renewal and release of locks. Start with
 * {@link io.github.redlock.internal.core.lock.Acquisition}.
 * <p>
 * To prevent deadlocks, a thread that needs several monitors enters them in this order:
 * <ol>
 * <li>{@code CriticalSection}, the state of a transaction, or {@code ExpiredLocks}</li>
 * <li>{@code LockScope}, or the list of scopes in a {@code DefaultLockHandle}</li>
 * <li>{@code LockState}, which also guards its {@code Renewal} and
 * {@code LockRepair}</li>
 * <li>{@code Acquisition}, because a lost lock wakes the next local waiter while it holds
 * its own monitor</li>
 * <li>{@code SharedLockValue}, {@code WaitQueue}, {@code WaitQueues} or
 * {@code Membership}</li>
 * <li>{@code VotingRound} and the bookkeeping of a node, such as its send queue</li>
 * </ol>
 * An {@code Acquisition} breaks this order in two places, where no loss can wake it. In a
 * handoff, it enters the previous holder's {@code LockState}, which is being released and
 * can no longer be lost. After a grant, it enters its own new {@code LockState}, but has
 * already left the queue of waiters.
 * <p>
 * One thread reads all replies of a server, and would delay them if it waited for these
 * monitors. For an acquisition or an extension, it therefore only records the vote. Only
 * for a release does it end the {@code LockState} itself.
 */
@NullMarked
package io.github.redlock.internal.core.lock;

import org.jspecify.annotations.NullMarked;

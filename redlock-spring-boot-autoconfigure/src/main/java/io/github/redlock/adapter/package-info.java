/**
 * Adapters for the {@code LockProvider} of ShedLock and the {@code LockRegistry} of
 * Spring Integration. Each adapter requires its library only if it is used.
 * <p>
 * While a thread holds one of their locks, {@link io.github.redlock.CurrentLock} returns
 * the handle, and blocking calls on that thread reenter the lock.
 */
@NullMarked
package io.github.redlock.adapter;

import org.jspecify.annotations.NullMarked;

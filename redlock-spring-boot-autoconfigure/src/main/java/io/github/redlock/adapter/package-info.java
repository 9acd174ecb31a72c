/**
 * The lock in the form that other libraries ask for:
 * {@link java.util.concurrent.locks.Lock}, the {@code LockProvider} of ShedLock, and the
 * {@code LockRegistry} of Spring Integration. Each class needs its library only where it
 * is used.
 * <p>
 * While one of them is held, {@link io.github.redlock.CurrentLock} gives its thread the
 * handle, with the fencing token and the signal that it was lost, and locked methods join
 * it.
 */
@NullMarked
package io.github.redlock.adapter;

import org.jspecify.annotations.NullMarked;

/**
 * Tracks the locks that a thread or a reactive pipeline holds. Annotated methods,
 * callbacks and {@code Lock} adapters rely on this package for reentrancy and for
 * {@link io.github.redlock.CurrentLock}.
 */
@NullMarked
package io.github.redlock.internal.scope;

import org.jspecify.annotations.NullMarked;

/**
 * The locks that a thread or a reactive pipeline holds. All scoped forms use them for
 * reentrancy and for {@link io.github.redlock.CurrentLock}.
 */
@NullMarked
package io.github.redlock.internal.scope;

import org.jspecify.annotations.NullMarked;

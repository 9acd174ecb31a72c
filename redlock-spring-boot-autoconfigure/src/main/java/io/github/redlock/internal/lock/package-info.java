/**
 * Acquisition, waiting, renewal and release of locks. Start with
 * {@link io.github.redlock.internal.lock.DefaultRedlock}.
 */
@NullMarked
package io.github.redlock.internal.lock;

import org.jspecify.annotations.NullMarked;

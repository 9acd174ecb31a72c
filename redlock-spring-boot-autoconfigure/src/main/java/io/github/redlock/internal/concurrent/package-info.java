/**
 * Threads and executors. Internal; not part of the public API.
 */
@NullMarked
package io.github.redlock.internal.concurrent;

import org.jspecify.annotations.NullMarked;

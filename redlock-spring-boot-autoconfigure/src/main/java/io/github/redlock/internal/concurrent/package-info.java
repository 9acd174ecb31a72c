/**
 * Clocks, timers, threads and executors.
 */
@NullMarked
package io.github.redlock.internal.concurrent;

import org.jspecify.annotations.NullMarked;

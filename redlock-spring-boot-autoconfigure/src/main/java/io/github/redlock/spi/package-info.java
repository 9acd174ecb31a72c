/**
 * Internal interfaces between the lock algorithm and its environment: nodes, time and
 * metrics. They do not depend on Redis or Spring, so the algorithm can run on simulated
 * nodes in simulated time. Implementations must be thread-safe and must not block unless
 * a method allows it.
 *
 * @serial exclude
 */
@NullMarked
package io.github.redlock.spi;

import org.jspecify.annotations.NullMarked;

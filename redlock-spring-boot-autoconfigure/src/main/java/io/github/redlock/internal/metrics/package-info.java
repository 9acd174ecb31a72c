/**
 * Micrometer meters for locks and nodes.
 */
@NullMarked
package io.github.redlock.internal.metrics;

import org.jspecify.annotations.NullMarked;

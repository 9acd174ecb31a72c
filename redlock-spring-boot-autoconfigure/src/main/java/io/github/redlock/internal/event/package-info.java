/**
 * Delivery of events to listeners and metrics.
 */
@NullMarked
package io.github.redlock.internal.event;

import org.jspecify.annotations.NullMarked;

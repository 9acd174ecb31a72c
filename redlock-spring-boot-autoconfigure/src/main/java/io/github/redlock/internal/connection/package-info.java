/**
 * Creates the connection factories of the configured Redis nodes.
 */
@NullMarked
package io.github.redlock.internal.connection;

import org.jspecify.annotations.NullMarked;

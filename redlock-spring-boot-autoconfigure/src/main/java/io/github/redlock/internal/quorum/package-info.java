/**
 * Voting rounds, node health and pending releases.
 */
@NullMarked
package io.github.redlock.internal.quorum;

import org.jspecify.annotations.NullMarked;

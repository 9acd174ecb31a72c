/**
 * The contract between the algorithm and one node: requests, votes and optional
 * capabilities.
 */
@NullMarked
package io.github.redlock.internal.node;

import org.jspecify.annotations.NullMarked;

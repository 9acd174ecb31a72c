/**
 * Detection of incompatible node lists, and copying of fencing counters after a change.
 */
@NullMarked
package io.github.redlock.internal.membership;

import org.jspecify.annotations.NullMarked;

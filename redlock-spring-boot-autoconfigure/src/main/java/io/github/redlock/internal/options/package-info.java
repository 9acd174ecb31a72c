/**
 * Lock options: their defaults, overrides and validation.
 */
@NullMarked
package io.github.redlock.internal.options;

import org.jspecify.annotations.NullMarked;

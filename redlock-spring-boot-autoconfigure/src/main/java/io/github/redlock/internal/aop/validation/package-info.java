/**
 * Startup checks that reject lock annotations that are invalid or would have no effect.
 */
@NullMarked
package io.github.redlock.internal.aop.validation;

import org.jspecify.annotations.NullMarked;

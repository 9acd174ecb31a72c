/**
 * Startup checks that reject annotations that cannot be honored.
 */
@NullMarked
package io.github.redlock.internal.aop.validation;

import org.jspecify.annotations.NullMarked;

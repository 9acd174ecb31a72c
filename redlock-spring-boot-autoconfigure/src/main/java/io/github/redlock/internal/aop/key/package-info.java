/**
 * Evaluation of the key expressions of annotated methods.
 */
@NullMarked
package io.github.redlock.internal.aop.key;

import org.jspecify.annotations.NullMarked;

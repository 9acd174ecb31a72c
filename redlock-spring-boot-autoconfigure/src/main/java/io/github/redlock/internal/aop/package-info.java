/**
 * The AOP infrastructure that implements
 * {@link io.github.redlock.annotation.DistributedLock}.
 */
@NullMarked
package io.github.redlock.internal.aop;

import org.jspecify.annotations.NullMarked;

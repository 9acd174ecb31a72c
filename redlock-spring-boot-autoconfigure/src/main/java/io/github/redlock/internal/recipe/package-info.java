/**
 * The APIs that are built on the core: lock handles, {@code Lock}, semaphores, leader
 * elections, detached locks and inspection.
 */
@NullMarked
package io.github.redlock.internal.recipe;

import org.jspecify.annotations.NullMarked;

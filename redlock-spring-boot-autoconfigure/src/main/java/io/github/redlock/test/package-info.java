/**
 * In-memory locks for application tests.
 */
@NullMarked
package io.github.redlock.test;

import org.jspecify.annotations.NullMarked;

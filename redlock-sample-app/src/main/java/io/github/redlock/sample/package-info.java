/**
 * Sample ticket shop that uses distributed locks to coordinate multiple instances.
 */
@NullMarked
package io.github.redlock.sample;

import org.jspecify.annotations.NullMarked;

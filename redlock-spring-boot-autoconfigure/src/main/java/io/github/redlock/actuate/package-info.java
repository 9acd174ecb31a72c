/**
 * Health indicator and Actuator endpoint. These classes require the corresponding
 * optional Spring Boot modules, and they are thread-safe. In their output, states are
 * enum constants and durations are numbers of milliseconds.
 */
@NullMarked
package io.github.redlock.actuate;

import org.jspecify.annotations.NullMarked;

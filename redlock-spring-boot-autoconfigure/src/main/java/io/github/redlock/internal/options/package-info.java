/**
 * Validation of lock options, shared by the API, the annotations and the properties.
 */
@NullMarked
package io.github.redlock.internal.options;

import org.jspecify.annotations.NullMarked;

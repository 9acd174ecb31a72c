/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Spring Boot auto-configuration for Redlock. The classes in this package declare the
 * beans and their conditions, and internal packages implement them.
 * <p>
 * The supported API consists of the {@code redlock.*} properties, the customizer
 * interfaces and {@link io.github.redlock.autoconfigure.RedlockConnectionDetails}. The
 * auto-configuration classes and {@code RedlockProperties} are public only so that Spring
 * Boot can use them. Their names are API, for example to exclude an auto-configuration,
 * but their members can change in any release.
 */
@NullMarked
package io.github.redlock.autoconfigure;

import org.jspecify.annotations.NullMarked;

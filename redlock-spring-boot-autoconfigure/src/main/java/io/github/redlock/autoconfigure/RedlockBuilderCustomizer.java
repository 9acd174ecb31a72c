/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.Redlock;

/**
 * Customizes the builder of each auto-configured {@link Redlock}, for settings that have
 * no property. <pre class="code">
 * &#64;Bean
 * RedlockBuilderCustomizer callbackThreads(&#64;Qualifier("callbacks") Executor executor) {
 *     return (set, builder) -&gt; builder.callbackExecutor(executor);
 * }
 * </pre>
 * <p>
 * Customizers are called in order, after the properties have been applied. A customizer
 * must not change the name of the node set or call {@code build()}.
 *
 * @since 1.0.0
 */
@FunctionalInterface
public interface RedlockBuilderCustomizer {

	/**
	 * Customize the builder of one node set.
	 * @param set the name of the node set, which is {@code redlock} for
	 * {@code redlock.nodes}
	 * @param builder the builder, which already has the configured nodes and settings
	 */
	void customize(String set, Redlock.Builder builder);

}

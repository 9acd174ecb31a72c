/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import redis.clients.jedis.DefaultJedisClientConfig;

/**
 * Customizes the Jedis client of a node, for settings that have no property.
 * <pre class="code">
 * &#64;Bean
 * RedlockJedisClientCustomizer jedisClientName() {
 *     return (set, node, builder) -&gt; builder.clientName("shop-locks");
 * }
 * </pre>
 * <p>
 * The customizer is called after the properties have been applied, on an I/O thread, each
 * time a connection is opened, including connections to Sentinels. It is not called for
 * the application's own {@code RedisConnectionFactory}. Implementations must be
 * thread-safe.
 *
 * @since 1.0.0
 */
@FunctionalInterface
public interface RedlockJedisClientCustomizer {

	/**
	 * Customize the client of one node.
	 * @param set the name of the node set, which is {@code redlock} for
	 * {@code redlock.nodes}
	 * @param node the name of the node
	 * @param builder the builder to customize
	 */
	void customize(String set, String node, DefaultJedisClientConfig.Builder builder);

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;

/**
 * Customizes the Lettuce client of a node, for settings that have no property.
 * <pre class="code">
 * &#64;Bean
 * RedlockLettuceClientCustomizer lettuceClientName() {
 *     return (set, node, builder) -&gt; builder.clientName("shop-locks");
 * }
 * </pre>
 * <p>
 * The customizer is called after the properties have been applied, on an I/O thread, each
 * time a connection is opened. It is not called for the application's own
 * {@code RedisConnectionFactory}. Implementations must be thread-safe.
 * <p>
 * The library overrides the following options:
 * <ul>
 * <li>{@code redlock.connect-timeout} also covers the TLS handshake, so the
 * {@code handshakeTimeout} of {@code SslOptions} has no effect. For a standalone server,
 * a {@code commandTimeout} replaces that property during the handshake, and zero is
 * treated as 30 seconds.</li>
 * <li>{@code autoReconnect} has no effect, because the library reconnects, so that it can
 * check each new connection.</li>
 * <li>Commands are always rejected while a connection is closed, because they could
 * otherwise be sent after their caller has given up.</li>
 * <li>For Sentinel and Redis Cluster, the client name is always {@code redlock}.</li>
 * </ul>
 *
 * @since 1.0.0
 */
@FunctionalInterface
public interface RedlockLettuceClientCustomizer {

	/**
	 * Customize the client of one node.
	 * @param set the name of the node set, which is {@code redlock} for
	 * {@code redlock.nodes}
	 * @param node the name of the node
	 * @param builder the builder to customize
	 */
	void customize(String set, String node, LettuceClientConfiguration.LettuceClientConfigurationBuilder builder);

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;

import org.junit.jupiter.api.Test;
import redis.clients.jedis.RedisProtocol;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests for {@link JedisFactories}. */
class JedisFactoriesTests {

	@Test
	void dedicatedCopyKeepsEachSettingExceptPoolAndTimeouts() {
		JedisClientConfiguration original = JedisClientConfiguration.builder()
			.clientName("shop")
			.protocol(RedisProtocol.RESP3)
			.customizeClientConfig((config) -> config.user("app"))
			.usePooling()
			.and()
			.useSsl()
			.sslSocketFactory(mock(SSLSocketFactory.class))
			.sslParameters(new SSLParameters())
			.hostnameVerifier((_, _) -> false)
			.build();
		RedisStandaloneConfiguration server = new RedisStandaloneConfiguration("127.0.0.1", 1);
		Duration timeout = Duration.ofMillis(700);
		JedisConnectionFactory factory = JedisFactories.dedicatedCopy(new JedisConnectionFactory(server, original),
				server, null, timeout);
		factory.destroy();
		JedisClientConfiguration copy = factory.getClientConfiguration();
		assertThat(copy.isUsePooling()).isFalse();
		assertThat(copy.getConnectTimeout()).isEqualTo(timeout);
		assertThat(copy.getReadTimeout()).isEqualTo(timeout);
		assertThat(copy)
			.extracting(JedisClientConfiguration::getClientName, JedisClientConfiguration::getProtocol,
					JedisClientConfiguration::getClientConfigCustomizer, JedisClientConfiguration::isUseSsl,
					JedisClientConfiguration::getSslSocketFactory, JedisClientConfiguration::getSslParameters,
					JedisClientConfiguration::getHostnameVerifier)
			.containsExactly(original.getClientName(), RedisProtocol.RESP3, original.getClientConfigCustomizer(), true,
					original.getSslSocketFactory(), original.getSslParameters(), original.getHostnameVerifier());
	}

}

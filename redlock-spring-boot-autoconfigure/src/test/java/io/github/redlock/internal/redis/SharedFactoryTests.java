/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.lang.reflect.Proxy;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.lettuce.core.ReadFrom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Tests which factories of an application {@link SharedFactory} refuses. */
class SharedFactoryTests {

	private static final String SECRET = "s3cret";

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisStandaloneConfiguration server = new RedisStandaloneConfiguration("127.0.0.1", 1);

	SharedFactoryTests() {
		this.server.setDatabase(3);
		this.server.setPassword(SECRET);
	}

	private LettuceConnectionFactory started(LettuceConnectionFactory factory) {
		factory.start();
		this.opened.add(factory::destroy);
		return factory;
	}

	private static RedisConnectionFactory opaque(RedisConnectionFactory factory) {
		return (RedisConnectionFactory) Proxy.newProxyInstance(SharedFactoryTests.class.getClassLoader(),
				new Class<?>[] { RedisConnectionFactory.class },
				(proxy, method, arguments) -> method.invoke(factory, arguments));
	}

	private static String refusal(RedisConnectionFactory factory) {
		RedlockConfigurationException refusal = catchThrowableOfType(RedlockConfigurationException.class,
				() -> Redlock.builder().node("node", factory));
		assertThat(refusal).isNotNull();
		String text = refusal.getMessage() + refusal.getAction();
		assertThat(text).contains("nodes:").doesNotContain(SECRET);
		return text;
	}

	@Test
	void refusesUnknownFactoryAtStartupUnlessNodesAreListed() {
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withBean(RedisConnectionFactory.class, () -> opaque(new LettuceConnectionFactory(this.server)));
		runner.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.isInstanceOf(RedlockConfigurationException.class)
			.hasMessageContaining("neither a Jedis or Lettuce factory"));
		runner.withPropertyValues("redlock.nodes=127.0.0.1:1").run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void refusesStaticMasterWithItsDatabaseButNoInventedAddress() {
		var servers = new RedisStaticMasterReplicaConfiguration("127.0.0.1", 1);
		servers.setDatabase(3);
		servers.setPassword(SECRET);
		assertThat(refusal(started(new LettuceConnectionFactory(servers)))).contains("static list", "database: 3")
			.doesNotContain("localhost");
	}

	@Test
	void refusesLettuceSubclassThatMayConnectElsewhere() {
		assertThat(refusal(new LettuceConnectionFactory(this.server,
				LettucePoolingClientConfiguration.builder().useSsl().build()) {

			@Override
			public RedisConnection getConnection() {
				throw new UnsupportedOperationException();
			}

		})).contains("""
				    - host: "127.0.0.1"
				      port: 1
				      database: 3
				      ssl.enabled: true
				""".indent(4));
	}

	@Test
	void refusesJedisSubclassThatOnlyLendsItsSockets() {
		assertThat(refusal(new JedisConnectionFactory(this.server, JedisClientConfiguration.defaultConfiguration()) {

			@Override
			public boolean isUseUnifiedJedis() {
				return false;
			}

			@Override
			public RedisConnection getConnection() {
				throw new UnsupportedOperationException();
			}

		})).contains("overrides how Jedis connects", "port: 1");
	}

	@Test
	void refusesJedisSubclassWhoseGetterDiffersFromItsSettings() {
		assertThat(refusal(new JedisConnectionFactory(this.server) {

			@Override
			public boolean isUseUnifiedJedis() {
				return false;
			}

			@Override
			public int getDatabase() {
				return 7;
			}

		})).contains("database: 7");
	}

	@Test
	void acceptsProxyOfProxyAndFactoryThatReadsFromReplicas() {
		LettuceConnectionFactory factory = started(new LettuceConnectionFactory(this.server,
				LettucePoolingClientConfiguration.builder().readFrom(ReadFrom.REPLICA).build()));
		Object proxy = new ProxyFactory(new ProxyFactory(factory).getProxy()).getProxy();
		assertThat(new SharedFactory((RedisConnectionFactory) proxy).location()).isEqualTo("127.0.0.1:1 (database 3)");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.net.ssl.SSLParameters;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.support.RedisSentinel;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslOptions;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.cluster.ClusterClientOptions;

import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration.WithAuthentication;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.RedisCredentialsProviderFactory;
import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingConsumer;

/**
 * One way in which an application reaches a node. Each driver, topology and source of the
 * settings has code of its own, so {@link ConnectionRulesIT} runs its rules on all
 * combinations.
 */
record ConnectionPath(ClientType driver, Topology topology, Source source) {

	static Stream<ConnectionPath> all() {
		return Stream.of(ClientType.values())
			.flatMap((driver) -> Stream.of(Topology.values())
				.flatMap((topology) -> Stream.of(Source.values())
					.map((source) -> new ConnectionPath(driver, topology, source))))
			.filter(ConnectionPath::hasCodeOfItsOwn);
	}

	/**
	 * Most sources only supply values, which then take the same code as the properties.
	 */
	private boolean hasCodeOfItsOwn() {
		return switch (this.source) {
			case PROPERTIES, SHARED_FACTORY -> true;
			case URL, NODE_SET, BUILDER_URL, BUILDER_FACTORY ->
				this.topology == Topology.DIRECT && this.driver == ClientType.JEDIS;
		};
	}

	/** Return whether the node is configured with properties of its own. */
	boolean isListed() {
		return Set.of(Source.PROPERTIES, Source.URL, Source.NODE_SET).contains(this.source);
	}

	/** Create a client, and close it after the test. */
	void run(Settings settings, ThrowingConsumer<Redlock> test) {
		ThrowingConsumer<Settings> application = switch (this.source) {
			case PROPERTIES, URL -> (given) -> runContext(listing("redlock.nodes[0].", given), "redlock", test);
			case NODE_SET -> (given) -> runContext(
					listing("redlock.sets.other.nodes[0].", given).withPropertyValues("redlock.nodes=127.0.0.1:1"),
					"other", test);
			case SHARED_FACTORY ->
				(given) -> runContext(runner(given).withBean(RedisConnectionFactory.class, () -> factory(given)),
						"redlock", test);
			case BUILDER_URL -> (given) -> runBuilder(Redlock.builder().node(given.url()), given, test);
			case BUILDER_FACTORY ->
				(given) -> new ApplicationContextRunner().withBean(RedisConnectionFactory.class, () -> factory(given))
					.run((context) -> runBuilder(
							Redlock.builder().node("node", context.getBean(RedisConnectionFactory.class)), given,
							test));
		};
		application.accept(settings);
	}

	private static void runContext(ApplicationContextRunner runner, String set, ThrowingConsumer<Redlock> test) {
		runner.run((context) -> test
			.accept(BeanFactoryAnnotationUtils.qualifiedBeanOfType(context.getBeanFactory(), Redlock.class, set)));
	}

	private static void runBuilder(Redlock.Builder builder, Settings settings, ThrowingConsumer<Redlock> test) {
		settings.builderCalls.forEach((call) -> call.accept(builder));
		try (Redlock redlock = builder.build()) {
			test.accept(redlock);
		}
	}

	private static ApplicationContextRunner runner(Settings settings) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues(settings.globalProperties.toArray(String[]::new));
	}

	private ApplicationContextRunner listing(String prefix, Settings settings) {
		List<String> node = new ArrayList<>(settings.nodeProperties);
		if (this.source == Source.URL) {
			node.add("url=" + settings.url());
		}
		else {
			node.addAll(switch (this.topology) {
				case DIRECT -> List.of("host=" + Settings.HOST, "port=" + settings.port);
				case SENTINEL -> List.of("sentinel.master=" + RedisSentinel.MASTER,
						"sentinel.nodes=" + settings.address(), "sentinel.username=" + Settings.SENTINEL_USER,
						"sentinel.password=" + Settings.SENTINEL_PASSWORD);
				case CLUSTER -> List.of("cluster.nodes=" + settings.address());
			});
			node.addAll(List.of("username=" + Settings.USER, "password=" + Settings.PASSWORD,
					"database=" + settings.database));
			if (settings.tls && settings.bundle == null) {
				node.add("ssl.enabled=true");
			}
		}
		ApplicationContextRunner runner = runner(settings).withPropertyValues("redlock.client-type=" + this.driver);
		if (settings.bundle != null) {
			node.add("ssl.bundle=redis");
			runner = runner.withBean(SslBundles.class, () -> new DefaultSslBundleRegistry("redis", settings.bundle));
		}
		return runner.withPropertyValues(node.stream().map(prefix::concat).toArray(String[]::new));
	}

	private RedisConnectionFactory factory(Settings settings) {
		RedisConfiguration servers = servers(settings);
		SslBundle bundle = Objects.requireNonNullElseGet(settings.bundle, SslBundle::systemDefault);
		return switch (this.driver) {
			case JEDIS -> jedisFactory(servers,
					settings.tls ? jedisWithTls(bundle) : JedisClientConfiguration.defaultConfiguration());
			case LETTUCE -> {
				LettuceClientConfigurationBuilder client = settings.tls ? lettuceWithTls(bundle)
						: LettuceClientConfiguration.builder();
				if (settings.credentialsProvider) {
					client.redisCredentialsProviderFactory(new Credentials(this.topology));
				}
				yield new LettuceConnectionFactory(servers, client.build());
			}
		};
	}

	private RedisConfiguration servers(Settings settings) {
		RedisConfiguration servers = switch (this.topology) {
			case DIRECT -> new RedisStandaloneConfiguration(Settings.HOST, settings.port);
			case SENTINEL -> {
				var sentinels = new RedisSentinelConfiguration(RedisSentinel.MASTER, Set.of(settings.address()));
				sentinels.setSentinelUsername(Settings.SENTINEL_USER);
				sentinels.setSentinelPassword(settings.credentialsProvider ? "outdated" : Settings.SENTINEL_PASSWORD);
				yield sentinels;
			}
			case CLUSTER -> new RedisClusterConfiguration(List.of(settings.address()));
		};
		((WithAuthentication) servers).setUsername(Settings.USER);
		((WithAuthentication) servers).setPassword(settings.credentialsProvider ? "outdated" : Settings.PASSWORD);
		if (servers instanceof RedisConfiguration.WithDatabaseIndex indexed) {
			indexed.setDatabase(settings.database);
		}
		return servers;
	}

	private JedisConnectionFactory jedisFactory(RedisConfiguration servers, JedisClientConfiguration client) {
		JedisConnectionFactory factory = switch (this.topology) {
			case DIRECT -> new JedisConnectionFactory((RedisStandaloneConfiguration) servers, client);
			case SENTINEL -> new JedisConnectionFactory((RedisSentinelConfiguration) servers, client);
			case CLUSTER -> new JedisConnectionFactory((RedisClusterConfiguration) servers, client);
		};
		// The other factories connect when they start, so they would reject a server
		// before the library sees it.
		factory.setEarlyStartup(this.topology == Topology.DIRECT);
		factory.setAutoStartup(this.topology == Topology.DIRECT);
		return factory;
	}

	private static JedisClientConfiguration jedisWithTls(SslBundle bundle) {
		SSLParameters parameters = new SSLParameters(bundle.getOptions().getCiphers(),
				bundle.getOptions().getEnabledProtocols());
		parameters.setEndpointIdentificationAlgorithm("HTTPS");
		return JedisClientConfiguration.builder()
			.useSsl()
			.sslSocketFactory(bundle.createSslContext().getSocketFactory())
			.sslParameters(parameters)
			.build();
	}

	private static LettuceClientConfigurationBuilder lettuceWithTls(SslBundle bundle) {
		SslOptions.Builder ssl = SslOptions.builder()
			.keyManager(bundle.getManagers().getKeyManagerFactory())
			.trustManager(bundle.getManagers().getTrustManagerFactory());
		Optional.ofNullable(bundle.getOptions().getCiphers()).ifPresent(ssl::cipherSuites);
		Optional.ofNullable(bundle.getOptions().getEnabledProtocols()).ifPresent(ssl::protocols);
		return LettuceClientConfiguration.builder()
			.clientOptions(ClusterClientOptions.builder().sslOptions(ssl.build()).build())
			.useSsl()
			.and();
	}

	@Override
	public String toString() {
		return this.driver + " " + this.topology + " " + this.source;
	}

	private record Credentials(Topology topology) implements RedisCredentialsProviderFactory {

		@Override
		public RedisCredentialsProvider createCredentialsProvider(RedisConfiguration server) {
			// A provider can choose its credentials by the name of the master.
			Assert.state(this.topology != Topology.SENTINEL || server instanceof RedisSentinelConfiguration,
					"The provider must receive the Sentinel configuration");
			return new StaticCredentialsProvider(Settings.USER, Settings.PASSWORD.toCharArray());
		}

		@Override
		public RedisCredentialsProvider createSentinelCredentialsProvider(RedisSentinelConfiguration sentinels) {
			return new StaticCredentialsProvider(Settings.SENTINEL_USER, Settings.SENTINEL_PASSWORD.toCharArray());
		}

	}

	/** Where the settings of the node come from. */
	enum Source {

		PROPERTIES, URL, NODE_SET, SHARED_FACTORY, BUILDER_URL, BUILDER_FACTORY

	}

	/** What a test configures, independently of how each path expresses it. */
	static final class Settings {

		static final String HOST = "localhost";

		static final String USER = "app";

		static final String PASSWORD = "secret";

		static final String SENTINEL_USER = "watcher";

		static final String SENTINEL_PASSWORD = "watch";

		private final int port;

		private final List<String> globalProperties = new ArrayList<>();

		private final List<Consumer<Redlock.Builder>> builderCalls = new ArrayList<>();

		private final List<String> nodeProperties = new ArrayList<>();

		private int database;

		private boolean credentialsProvider;

		private boolean tls;

		private SslBundle bundle;

		Settings(int port) {
			this.port = port;
		}

		Settings database(int database) {
			this.database = database;
			return this;
		}

		/**
		 * Use TLS with a bundle or, if it is {@code null}, with the JVM's trust store.
		 */
		Settings tls(SslBundle bundle) {
			this.tls = true;
			this.bundle = bundle;
			return this;
		}

		/** Let only the provider of a Lettuce factory know the passwords. */
		Settings credentialsProvider() {
			this.credentialsProvider = true;
			return this;
		}

		/** Add a setting for all nodes, as a property and as a call of the builder. */
		<T> Settings global(String property, BiConsumer<Redlock.Builder, T> setter, T value) {
			this.globalProperties.add("redlock." + property + "=" + value);
			this.builderCalls.add((builder) -> setter.accept(builder, value));
			return this;
		}

		Settings nodeProperty(String property) {
			this.nodeProperties.add(property);
			return this;
		}

		private String address() {
			return HOST + ":" + this.port;
		}

		private String url() {
			return (this.tls ? "rediss://" : "redis://") + USER + ":" + PASSWORD + "@" + address() + "/"
					+ this.database;
		}

	}

}

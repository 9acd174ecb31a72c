/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLSocketFactory;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.redis.PipelinedNodeIT.Driver;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.TlsServers;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslOptions;
import io.lettuce.core.StaticCredentialsProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.RedisCredentialsProviderFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Checks that locks go where the commands of the application's connection factory go. */
@Timeout(60)
class SharedFactoryNodeIT {

	private static final String HOST = "127.0.0.1";

	private static final int DATABASE = 3;

	private static final LockOptions WAITING = LockOptions.builder().waitTime(Duration.ofSeconds(10)).build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final int tlsPort = TlsServers.freePort();

	private RedisServer server;

	private Path certificate;

	private SSLSocketFactory sockets;

	@BeforeEach
	void startServer(@TempDir Path directory) throws Exception {
		TlsServers tls = new TlsServers(directory);
		KeyStore keys = tls.certificateFor("ip:" + HOST);
		this.certificate = tls.certificateFile(keys);
		this.sockets = TlsServers.clientContext(keys).getSocketFactory();
		this.server = this.opened.add(tls.startWithPlaintextPort(this.tlsPort, keys));
		addUser(this.server);
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			jedis,   properties
			jedis,   configuration
			jedis,   subclass
			jedis,   configuration customizer
			jedis,   client customizer
			lettuce, properties
			lettuce, configuration
			lettuce, credentials provider
			""")
	void usesServerDatabaseCredentialsAndTlsOfApplication(String driver, String source) {
		application(driver, source)
			.run((context) -> assertLocksOn(this.server, this.tlsPort, DATABASE, context.getBean(Redlock.class)));
	}

	private ApplicationContextRunner application(String driver, String source) {
		RedisStandaloneConfiguration complete = withUser(new RedisStandaloneConfiguration(HOST, this.tlsPort));
		complete.setDatabase(DATABASE);
		JedisClientConfiguration jedis = JedisClientConfiguration.builder()
			.useSsl()
			.sslSocketFactory(this.sockets)
			.build();
		var lettuce = LettuceClientConfiguration.builder()
			.useSsl()
			.and()
			.clientOptions(ClientOptions.builder()
				.sslOptions(SslOptions.builder().trustManager(this.certificate.toFile()).build())
				.build());
		return switch (source) {
			case "properties" -> withProperties(driver, "host=" + HOST, "port=" + this.tlsPort, "database=" + DATABASE,
					"ssl.bundle=redis")
				.withPropertyValues("spring.ssl.bundle.pem.redis.truststore.certificate=file:" + this.certificate);
			case "configuration" -> sharing(driver.equals("jedis") ? new JedisConnectionFactory(complete, jedis)
					: new LettuceConnectionFactory(complete, lettuce.build()));
			case "subclass" -> sharing(new JedisConnectionFactory(complete, jedis) {
			});
			case "configuration customizer" ->
				sharing(new JedisConnectionFactory(new RedisStandaloneConfiguration(HOST, this.tlsPort),
						JedisCustomizers.config((config) -> config.from(new SecureConfig(this.sockets)))));
			case "client customizer" -> sharing(new JedisConnectionFactory(plaintext(),
					JedisCustomizers.client(this.tlsPort, new SecureConfig(this.sockets))));
			case "credentials provider" -> {
				complete.setPassword("replaced");
				yield sharing(new LettuceConnectionFactory(complete,
						lettuce.redisCredentialsProviderFactory(new Credentials()).build()));
			}
			default -> throw new IllegalArgumentException(source);
		};
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void usesDatabaseAndCredentialsOfSentinelFactoryWithoutWarning(String driver) {
		assertThat(customizerWarnings(withProperties(driver, "sentinel.master=" + RedisSentinel.MASTER,
				"sentinel.nodes=" + startSentinel(), "database=" + DATABASE), this.server, DATABASE))
			.isEmpty();
	}

	@Test
	void warnsAboutClientCustomizerOfSentinelFactory() {
		var sentinels = withUser(new RedisSentinelConfiguration(RedisSentinel.MASTER, Set.of(startSentinel())));
		assertThat(customizerWarnings(
				sharing(new JedisConnectionFactory(sentinels, JedisCustomizers.unchangedClient())), this.server, 0))
			.singleElement()
			.asString()
			.contains("redlock.nodes");
	}

	@Tag("long")
	@ParameterizedTest
	@CsvSource({ "jedis, false", "lettuce, false", "jedis, true" })
	void usesCredentialsOfClusterFactoryAndWarnsOnlyAboutClientCustomizer(String driver, boolean customized) {
		RedisCluster cluster = this.opened.add(new RedisCluster());
		IntStream.range(0, 3).mapToObj(cluster::server).forEach(SharedFactoryNodeIT::addUser);
		String seed = HOST + ":" + cluster.server(0).port();
		ApplicationContextRunner application = customized
				? sharing(new JedisConnectionFactory(withUser(new RedisClusterConfiguration(List.of(seed))),
						JedisCustomizers.unchangedClient()))
				: withProperties(driver, "cluster.nodes=" + seed);
		assertThat(customizerWarnings(application, cluster.server(1), 0)).hasSize(customized ? 1 : 0);
	}

	@Test
	void customizedClientWithoutPoolIsRejectedWithFix() {
		sharing(new JedisConnectionFactory(plaintext(), JedisCustomizers.clientWithoutPool()))
			.run((context) -> assertThatExceptionOfType(NoQuorumException.class)
				.isThrownBy(() -> context.getBean(Redlock.class).tryAcquire("a"))
				.withMessageContaining("redlock.nodes"));
	}

	@Test
	void subclassDoesNotUsePooledSocketToFormerMaster() {
		TcpProxy endpoint = this.opened.add(new TcpProxy(this.opened.add(new RedisServer()).port()));
		JedisConnectionFactory factory = new JedisConnectionFactory(
				new RedisStandaloneConfiguration(HOST, endpoint.port())) {
		};
		factory.afterPropertiesSet();
		new StringRedisTemplate(factory).opsForValue().get("redlock:a");
		endpoint.setTarget(this.server.port());
		sharing(factory).run((context) -> context.getBean(Redlock.class)
			.run("a", WAITING, (lock) -> assertThat(this.opened.add(this.server.connect()).get("redlock:a"))
				.isEqualTo(lock.value())));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void reconnectsAfterJedisFactoryHasStopped(boolean customized) {
		JedisConnectionFactory factory = new JedisConnectionFactory(plaintext(),
				customized ? JedisCustomizers.unchangedClient() : JedisClientConfiguration.defaultConfiguration());
		sharing(factory).run((context) -> {
			LockHandle lock = context.getBean(Redlock.class).acquire("a", WAITING);
			factory.stop();
			this.opened.add(this.server.connect()).clientKill(new ClientKillParams().type(ClientType.NORMAL));
			assertThat(lock.extend().release()).isTrue();
		});
	}

	/** A refresh scope replaces its target in this way. */
	@ParameterizedTest
	@EnumSource
	void followsProxyToItsNextTarget(Driver driver) throws Exception {
		RedisConnectionFactory first = driver.connect(plaintext());
		RedisConnectionFactory next = driver.connect(withUser(plaintext()));
		this.opened.add(((DisposableBean) next)::destroy);
		HotSwappableTargetSource target = new HotSwappableTargetSource(first);
		Redlock redlock = this.opened
			.add(Redlock.builder().node("shared", ProxyFactory.getProxy(RedisConnectionFactory.class, target)).build());
		redlock.acquire("a", WAITING).close();
		target.swap(next);
		((DisposableBean) first).destroy();
		assertLocksOn(this.server, this.server.port(), 0, redlock);
	}

	@Test
	void stopsLockingIfNextTargetOfProxyHasAnotherDatabase() {
		String sentinel = startSentinel();
		List<LettuceConnectionFactory> factories = Stream.of(0, DATABASE).map((database) -> {
			var settings = withUser(new RedisSentinelConfiguration(RedisSentinel.MASTER, Set.of(sentinel)));
			settings.setDatabase(database);
			LettuceConnectionFactory factory = new LettuceConnectionFactory(settings);
			factory.start();
			this.opened.add(factory::destroy);
			return factory;
		}).toList();
		HotSwappableTargetSource target = new HotSwappableTargetSource(factories.get(0));
		Redlock redlock = this.opened
			.add(Redlock.builder().node("shared", ProxyFactory.getProxy(RedisConnectionFactory.class, target)).build());
		redlock.acquire("a", WAITING).close();
		target.swap(factories.get(1));
		factories.get(0).stop();
		assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.tryAcquire("a"))
			.withMessageContaining("from 0 to " + DATABASE);
	}

	@Test
	void followsDelegatingFactoryToItsNextServer() {
		RedisServer nextServer = this.opened.add(new RedisServer());
		JedisConnectionFactory first = new JedisConnectionFactory(
				new RedisStandaloneConfiguration(HOST, this.opened.add(new RedisServer()).port()));
		addUser(nextServer);
		JedisConnectionFactory next = new JedisConnectionFactory(
				withUser(new RedisStandaloneConfiguration(HOST, nextServer.port())));
		Stream.of(first, next).forEach(JedisConnectionFactory::afterPropertiesSet);
		this.opened.add(next::destroy);
		// The next server lacks the data of the first one, so it would pause.
		Redlock.Builder builder = Redlock.builder().restartQuarantine(Duration.ZERO);
		Redlock redlock = this.opened.add(builder.node("shared", new JedisConnectionFactory() {

			@Override
			public RedisConnection getConnection() {
				return (first.isRunning() ? first : next).getConnection();
			}

		}).build());
		redlock.acquire("a", WAITING).close();
		first.destroy();
		assertLocksOn(nextServer, nextServer.port(), 0, redlock);
	}

	@Test
	void locksBeforeCustomizedFactoryHasStarted() {
		JedisConnectionFactory factory = new JedisConnectionFactory(plaintext(),
				JedisCustomizers.client(this.tlsPort, new SecureConfig(this.sockets)));
		factory.setEarlyStartup(false);
		factory.afterPropertiesSet();
		assertLocksOn(this.server, this.tlsPort, DATABASE,
				this.opened.add(Redlock.builder().node("shared", factory).build()));
		assertThat(factory.isRunning()).isFalse();
	}

	private RedisStandaloneConfiguration plaintext() {
		return new RedisStandaloneConfiguration(HOST, this.server.port());
	}

	private String startSentinel() {
		return HOST + ":" + this.opened.add(new SentinelProcess(this.server.port())).port();
	}

	private static Stream<String> customizerWarnings(ApplicationContextRunner application, RedisServer master,
			int database) {
		return LogCapture
			.during(() -> application
				.run((context) -> assertLocksOn(master, master.port(), database, context.getBean(Redlock.class))))
			.stream()
			.filter((warning) -> warning.contains("customizeClient"));
	}

	private static void assertLocksOn(RedisServer master, int port, int database, Redlock redlock) {
		// The hash tag selects the second shard of a cluster.
		try (LockHandle lock = redlock.acquire("{a}", WAITING); Jedis jedis = master.connect()) {
			jedis.select(database);
			assertThat(jedis.get("redlock:{a}")).isEqualTo(lock.value());
			assertThat(jedis.clientList().lines()).filteredOn((client) -> client.matches(".* cmd=(eval|wait).*"))
				.isNotEmpty()
				.allSatisfy((client) -> assertThat(client).contains("user=app", "laddr=" + HOST + ":" + port));
		}
	}

	private static void addUser(RedisServer server) {
		try (Jedis jedis = server.connect()) {
			jedis.aclSetUser("app", "on", ">secret", "~*", "&*", "+@all");
		}
	}

	private static <T extends RedisConfiguration.WithAuthentication> T withUser(T settings) {
		settings.setUsername("app");
		settings.setPassword("secret");
		return settings;
	}

	private static ApplicationContextRunner sharing(RedisConnectionFactory factory) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withBean(RedisConnectionFactory.class, () -> factory);
	}

	private static ApplicationContextRunner withProperties(String driver, String... properties) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, DataRedisAutoConfiguration.class,
					RedlockAutoConfiguration.class))
			.withPropertyValues(Stream
				.concat(Stream.of("client-type=" + driver, "username=app", "password=secret"), Stream.of(properties))
				.map("spring.data.redis."::concat)
				.toArray(String[]::new));
	}

	private record SecureConfig(SSLSocketFactory sockets) implements JedisClientConfig {

		@Override
		public String getUser() {
			return "app";
		}

		@Override
		public String getPassword() {
			return "secret";
		}

		@Override
		public int getDatabase() {
			return DATABASE;
		}

		@Override
		public boolean isSsl() {
			return true;
		}

		@Override
		@Deprecated
		public SSLSocketFactory getSslSocketFactory() {
			return this.sockets;
		}

	}

	private static final class Credentials implements RedisCredentialsProviderFactory {

		@Override
		public RedisCredentialsProvider createCredentialsProvider(RedisConfiguration server) {
			return new StaticCredentialsProvider(RedisCredentials.just("app", "secret"));
		}

	}

}

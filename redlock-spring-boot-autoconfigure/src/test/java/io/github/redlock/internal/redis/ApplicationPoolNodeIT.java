/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import redis.clients.authentication.core.SimpleToken;
import redis.clients.authentication.core.Token;
import redis.clients.authentication.core.TokenAuthConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.authentication.AuthXManager;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfigBuilderCustomizer;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;
import org.springframework.data.redis.core.StringRedisTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/**
 * Checks that the library returns no connection to the application's pool in another
 * state, such as with a subscription or with unread replies.
 */
@Timeout(60)
class ApplicationPoolNodeIT {

	private static final String HOST = "127.0.0.1";

	private static final Duration TIMEOUT = Duration.ofSeconds(1);

	private static final String CHANNEL = new LockKeys("redlock:").channel("client");

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final TcpProxy network = this.opened.add(new TcpProxy(this.server.port()));

	private final Jedis administrator = this.opened.add(this.server.connect());

	private final RedisLockNodes nodes = new RedisLockNodes("redlock:", TestConnections.DEFAULT_POLICY, TIMEOUT,
			TIMEOUT, TIMEOUT);

	private final Queue<String> events = new ConcurrentLinkedQueue<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger(NotificationSubscription.class);

	private final ListAppender<ILoggingEvent> failures = new ListAppender<>();

	@BeforeEach
	void prepare() {
		this.failures.list = new CopyOnWriteArrayList<>();
		this.failures.start();
		this.logger.addAppender(this.failures);
		this.logger.setLevel(Level.DEBUG);
		this.administrator.aclSetUser("app", "on", ">secret", "~*", "&*", "+@all");
		this.administrator.mset("a", "A", "b", "B", "c", "C");
	}

	@AfterEach
	void close() {
		this.nodes.close();
		this.logger.setLevel(null);
		this.logger.detachAppender(this.failures);
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			plain,             RESP2
			plain,             RESP3
			client customizer, RESP2
			client customizer, RESP3
			subclass,          RESP3
			wrapper,           RESP2
			wrapper,           RESP3
			sentinel,          RESP2
			sentinel,          RESP3
			sentinel wrapper,  RESP3
			""")
	void renewedTokenDoesNotReachEndedSubscription(String kind, RedisProtocol protocol) {
		AuthXManager tokens = startTokenManager(Duration.ofHours(1), new AtomicInteger());
		JedisConnectionFactory factory = jedisFactory(kind, (config) -> config.authXManager(tokens).protocol(protocol));
		Cancellable subscription = subscribe(kind.endsWith("wrapper") ? wrap(factory) : factory);
		tokens.authenticateConnections(token(Duration.ofHours(1)));
		assertReceivesNotification();
		end(subscription);

		// Jedis would send AUTH for a former subscriber, and reopen a closed socket for
		// it.
		List<String> connections = connectionIds();
		tokens.authenticateConnections(token(Duration.ofHours(1)));
		assertThat(connectionIds()).isSubsetOf(connections);
		assertReadsOwnValues(factory);
	}

	@ParameterizedTest
	@ValueSource(strings = { "plain", "client customizer" })
	void endOfSubscriptionLeavesTokenManagerRunning(String kind) {
		AtomicInteger issued = new AtomicInteger();
		AuthXManager tokens = startTokenManager(Duration.ofSeconds(1), issued);
		end(subscribe(jedisFactory(kind, (config) -> config.authXManager(tokens))));
		this.nodes.close();
		int before = issued.get();
		await().until(() -> issued.get() > before + 1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "plain", "subclass", "wrapper", "lettuce", "lettuce wrapper" })
	void ordinaryFactoryIsNotifiedWithoutWarning(String kind) {
		RedisConnectionFactory factory = factory(kind);
		assertThat(LogCapture.during(() -> {
			Cancellable subscription = subscribe(factory);
			assertReceivesNotification();
			end(subscription);
		})).isEmpty();
		assertReadsOwnValues(factory);
	}

	/**
	 * A server rejects the heartbeat of a subscription while a slow script is running.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "plain", "wrapper", "lettuce wrapper" })
	void rejectedSubscriptionDoesNotReturnToPool(String kind) {
		RedisConnectionFactory factory = factory(kind);
		Cancellable subscription = subscribe(factory);
		this.network.reject("SUBSCRIBE", "BUSY Redis is busy running a script");
		await().until(() -> this.administrator.pubsubChannels(CHANNEL).isEmpty());
		end(subscription);
		assertReadsOwnValues(factory);
	}

	@Tag("long")
	@ParameterizedTest
	@ValueSource(strings = { "plain", "subclass", "wrapper", "lettuce", "lettuce wrapper" })
	void subscriptionThatTimesOutDoesNotReturnToPool(String kind) {
		RedisConnectionFactory factory = factory(kind);
		Cancellable subscription = subscribe(factory);
		this.server.freeze();
		awaitFailure();
		this.server.thaw();
		end(subscription);
		assertReadsOwnValues(factory);
	}

	/** Lettuce subscribes again when it reconnects, even if the connection is idle. */
	@Test
	void lettuceSubscriptionThatEndsDuringOutageDoesNotReturnToPool() {
		RedisConnectionFactory factory = factory("lettuce");
		Cancellable subscription = subscribe(factory);
		this.network.hold();
		this.network.cut();
		// Wait until the heartbeat has failed, because Lettuce then knows of the outage.
		awaitFailure();
		subscription.cancel();
		// Let the outage last until a later command than UNSUBSCRIBE has timed out.
		awaitEndOfThreads();
		assertThatRuntimeException().isThrownBy(() -> assertReadsOwnValues(factory));
		this.network.unblock();
		RedisConnection listener = await().ignoreExceptions().until(() -> listen(factory), Objects::nonNull);
		assertThat(this.administrator.pubsubChannels()).containsOnly("news");
		listener.close();
	}

	@Tag("long")
	@ParameterizedTest
	@CsvSource({ "wrapper, success", "wrapper, error", "wrapper, timeout", "lettuce wrapper, success",
			"lettuce wrapper, error", "lettuce wrapper, timeout" })
	void connectionOfScriptsReturnsWithoutUnreadReplies(String kind, String outcome) {
		RedisConnectionFactory factory = factory(kind);
		this.nodes.add("shared", new SharedFactory(factory), null);
		LockNode node = this.nodes.nodes().get(0);
		LockRequest request = new LockRequest(List.of("order"), "value", Duration.ofMinutes(1), LockRequest.NO_TOKEN);
		assertThat(Votes.ask(node, LockCommand.ACQUIRE, request).join()).isInstanceOf(Vote.Granted.class);
		switch (outcome) {
			case "error" -> this.network.reject("EVAL(SHA)?", "ERR rejected");
			case "timeout" -> this.server.freeze();
			default -> {
			}
		}
		assertThat(Votes.ask(node, LockCommand.EXTEND, request).join())
			.isInstanceOf(outcome.equals("success") ? Vote.Granted.class : Vote.Failed.class);
		this.server.thaw();
		this.nodes.close();
		assertReadsOwnValues(factory);
	}

	private Cancellable subscribe(RedisConnectionFactory factory) {
		assertReadsOwnValues(factory);
		Cancellable subscription = beginSubscription(factory);
		await().until(() -> this.events.remove("subscribed"));
		return subscription;
	}

	private Cancellable beginSubscription(RedisConnectionFactory factory) {
		this.nodes.add("shared", new SharedFactory(factory), null);
		return ((NotificationSource) this.nodes.nodes().get(0)).subscribe("client", new NotificationSource.Listener() {

			@Override
			public void onSubscribed() {
				ApplicationPoolNodeIT.this.events.add("subscribed");
			}

			@Override
			public void onNotification(long ticket, int index) {
				ApplicationPoolNodeIT.this.events.add("ticket " + ticket);
			}

		});
	}

	private void assertReceivesNotification() {
		this.administrator.publish(CHANNEL, "7 0");
		await().until(() -> this.events.remove("ticket 7"));
	}

	/** Wait until the subscription has failed, and its connection has been closed. */
	private void awaitFailure() {
		await().atMost(Duration.ofSeconds(30)).until(() -> !this.failures.list.isEmpty());
	}

	private void end(Cancellable subscription) {
		subscription.cancel();
		awaitEndOfThreads();
		await().until(() -> this.administrator.pubsubChannels(CHANNEL).isEmpty());
	}

	private static void awaitEndOfThreads() {
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().matches("redlock-(subscribe|notices)-shared")));
	}

	private List<String> connectionIds() {
		return this.administrator.clientList()
			.lines()
			.filter((client) -> client.contains("user=app"))
			.map((client) -> client.substring(0, client.indexOf(' ')))
			.toList();
	}

	private static RedisConnection listen(RedisConnectionFactory factory) {
		RedisConnection connection = factory.getConnection();
		try {
			connection.subscribe((message, pattern) -> {
			}, LockKeys.bytes("news"));
			return connection;
		}
		catch (RuntimeException ex) {
			connection.close();
			throw ex;
		}
	}

	private static void assertReadsOwnValues(RedisConnectionFactory factory) {
		assertThat(Stream.of("a", "b", "c").map(new StringRedisTemplate(factory).opsForValue()::get))
			.containsExactly("A", "B", "C");
	}

	private RedisConnectionFactory factory(String kind) {
		RedisConnectionFactory factory = kind.startsWith("lettuce") ? lettuceFactory()
				: jedisFactory(kind, (config) -> config.user("app").password("secret").timeoutMillis(1000));
		return kind.endsWith("wrapper") ? wrap(factory) : factory;
	}

	private JedisConnectionFactory jedisFactory(String kind, JedisClientConfigBuilderCustomizer customizer) {
		RedisStandaloneConfiguration address = new RedisStandaloneConfiguration(HOST, this.network.port());
		JedisClientConfiguration pooled = JedisCustomizers.pooled(customizer);
		JedisConnectionFactory factory = switch (kind) {
			case "subclass" -> new JedisConnectionFactory(address, pooled) {
			};
			case "client customizer" -> {
				DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder();
				customizer.customize(config);
				yield new JedisConnectionFactory(address, JedisCustomizers.client(this.network.port(), config.build()));
			}
			case "sentinel", "sentinel wrapper" -> new JedisConnectionFactory(startSentinel(), pooled);
			default -> new JedisConnectionFactory(address, pooled);
		};
		factory.afterPropertiesSet();
		this.opened.add(factory::destroy);
		return factory;
	}

	/** Spring Data Redis also gives the token manager to its connections to Sentinel. */
	private RedisSentinelConfiguration startSentinel() {
		SentinelProcess sentinel = this.opened.add(new SentinelProcess(this.server.port()));
		this.opened.add(sentinel.connect()).aclSetUser("app", "on", ">secret", "~*", "&*", "+@all");
		return new RedisSentinelConfiguration(RedisSentinel.MASTER, Set.of(HOST + ":" + sentinel.port()));
	}

	private LettuceConnectionFactory lettuceFactory() {
		RedisStandaloneConfiguration address = new RedisStandaloneConfiguration(HOST, this.network.port());
		address.setUsername("app");
		address.setPassword("secret");
		// A short timeout lets commands expire during a test's outage.
		LettuceConnectionFactory factory = new LettuceConnectionFactory(address,
				LettucePoolingClientConfiguration.builder().commandTimeout(TIMEOUT).build());
		factory.setShareNativeConnection(false);
		factory.afterPropertiesSet();
		this.opened.add(factory::destroy);
		return factory;
	}

	/** Hide the type of a factory, as a monitoring library does. */
	private static RedisConnectionFactory wrap(RedisConnectionFactory factory) {
		return ProxyFactory.getProxy(RedisConnectionFactory.class, new SingletonTargetSource(factory));
	}

	private AuthXManager startTokenManager(Duration lifetime, AtomicInteger issued) {
		AuthXManager manager = new AuthXManager(TokenAuthConfig.builder()
			.expirationRefreshRatio(0.1f)
			.tokenRequestExecTimeoutInMs(10_000)
			.identityProviderConfig(() -> () -> {
				issued.incrementAndGet();
				return token(lifetime);
			})
			.build());
		manager.start();
		this.opened.add(manager::stop);
		return manager;
	}

	private static Token token(Duration lifetime) {
		long now = System.currentTimeMillis();
		return new SimpleToken("app", "secret", now + lifetime.toMillis(), now, Map.of());
	}

}

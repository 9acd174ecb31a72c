/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import io.github.redlock.support.TcpProxy;
import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Tests the shutdown of an application whose locks use its own Lettuce factory. */
@Timeout(60)
class SharedFactoryShutdownIT {

	private static final LockOptions WAIT = LockOptions.builder().waitTime(Duration.ofSeconds(30)).build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final AnnotationConfigApplicationContext context = this.opened
		.add(new AnnotationConfigApplicationContext());

	private LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", this.server.port());

	private Redlock redlock;

	private void start() {
		refresh();
		assertThat(lockOnce()).isTrue();
	}

	private void refresh() {
		this.context.registerBean("factory", LettuceConnectionFactory.class, () -> this.factory);
		this.context.register(RedlockAutoConfiguration.class);
		this.context.refresh();
		this.redlock = this.context.getBean(Redlock.class);
	}

	private boolean lockOnce() {
		return this.redlock.acquire("once", WAIT).release();
	}

	/**
	 * Add a component that runs an action when it stops, and return the action's result.
	 */
	private <T> CompletableFuture<T> whenStopping(int phase, Supplier<T> action, String... dependencies) {
		CompletableFuture<T> result = new CompletableFuture<>();
		this.context.registerBean("component" + phase, Stopping.class,
				() -> new Stopping(phase, () -> result.completeAsync(action, Runnable::run)),
				(definition) -> definition.setDependsOn(dependencies));
		return result;
	}

	@Test
	void lockThatIsGrantedAfterWaitOfShutdownLeavesNoKey() {
		// The holder works until the shutdown fails the caller that waits behind it.
		CompletableFuture<Boolean> released = whenStopping(50, () -> this.redlock.acquire("a"))
			.thenCompose((lock) -> this.redlock.acquireAsync("a", WAIT).handle((next, error) -> lock.release()));
		start();
		this.context.close();
		assertThat(this.opened.add(this.server.connect()).exists("redlock:a")).isFalse();
		assertThat(released).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
	}

	@Test
	void longTaskKeepsItsLockWhileLateCallerIsRejected() {
		this.context.registerBean(RedlockBuilderCustomizer.class,
				() -> (set, builder) -> builder.closeTimeout(Duration.ofMillis(10)));
		CompletableFuture<LockHandle> lock = whenStopping(50, () -> this.redlock.acquire("a"));
		CompletableFuture<Boolean> valid = whenStopping(-1, () -> lock.join().isValid());
		CompletableFuture<Throwable> late = whenStopping(-2, () -> catchThrowable(this::lockOnce));
		start();
		this.context.close();
		assertThat(valid).isCompletedWithValue(true);
		assertThat(late).isCompletedWithValueMatching(NoQuorumException.class::isInstance);
	}

	@Test
	void componentsThatStopBeforeFactoryCanStillLock() {
		CompletableFuture<Boolean> samePhase = whenStopping(0, this::lockOnce);
		CompletableFuture<Boolean> dependent = whenStopping(-1, this::lockOnce, "redlock", "factory");
		this.context.getBeanDefinition("component-1").setLazyInit(true);
		start();
		this.context.getBean("component-1");
		this.context.close();
		assertThat(samePhase).isCompletedWithValue(true);
		assertThat(dependent).isCompletedWithValue(true);
	}

	@Test
	void serverThatHasNeverAnsweredDoesNotDelayShutdown() {
		// By default, the startup waits for three periods of five seconds.
		this.context.registerBean(RedlockBuilderCustomizer.class,
				() -> (set, builder) -> ((DefaultRedlockBuilder) builder).membershipPeriod(Duration.ofMillis(50)));
		TcpProxy proxy = connectThroughProxy();
		proxy.hold();
		refresh();
		// An inspection has a connection of its own.
		CompletableFuture.runAsync(() -> this.redlock.inspect("a"));
		await().until(() -> countConnectingThreads() == 2);
		assertClosesWithoutWaitingForTimeout();
	}

	@Test
	void subscriptionThatCannotConnectDoesNotDelayShutdown() {
		TcpProxy proxy = connectThroughProxy();
		start();
		this.opened.add(this.server.connect()).set("redlock:a", "other", SetParams.setParams().ex(60));
		this.factory.resetConnection();
		proxy.hold();
		this.redlock.acquireAsync("a", WAIT);
		await().until(() -> countConnectingThreads() == 1);
		assertClosesWithoutWaitingForTimeout();
	}

	private TcpProxy connectThroughProxy() {
		TcpProxy proxy = this.opened.add(new TcpProxy(this.server.port()));
		this.factory = new LettuceConnectionFactory("127.0.0.1", proxy.port());
		return proxy;
	}

	private static long countConnectingThreads() {
		return Thread.getAllStackTraces()
			.entrySet()
			.stream()
			.filter((thread) -> thread.getKey().getName().endsWith("-spring.data.redis"))
			.filter((thread) -> Stream.of(thread.getValue())
				.anyMatch((frame) -> frame.getClassName().equals(RedisClient.class.getName())))
			.count();
	}

	private void assertClosesWithoutWaitingForTimeout() {
		assertThat(CompletableFuture.runAsync(this.context::close))
			.succeedsWithin(Duration.ofMillis(this.factory.getTimeout()).dividedBy(3));
	}

	@Test
	void releaseOfLastHolderReachesSlowReplica() {
		RedisReplica replica = this.opened.add(new RedisReplica(this.server));
		Jedis copy = this.opened.add(replica.server().connect());
		CompletableFuture<Boolean> released = whenStopping(50, () -> {
			replica.delay(Duration.ofMillis(100));
			LockHandle lock = this.redlock.acquire("a");
			assertThat(copy.exists("redlock:a")).isTrue();
			return lock;
		}).thenCompose((lock) -> this.redlock.acquireAsync("a", WAIT).handle((next, error) -> lock.release()));
		start();
		this.context.close();
		assertThat(released).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
		await().until(() -> !copy.exists("redlock:a"));
	}

	@Test
	void closesConnectionOnlyOnce() {
		start();
		assertThat(LogCapture.during("io.lettuce", Level.WARN, this.context::close)).isEmpty();
	}

	@Test
	void closesSubscriptionOnlyOnce() {
		Jedis jedis = startWithSubscription();
		assertThat(LogCapture.during("io.lettuce", Level.WARN, () -> {
			this.context.close();
			await().until(() -> Thread.getAllStackTraces()
				.keySet()
				.stream()
				.noneMatch((thread) -> thread.getName().equals("redlock-subscribe-spring.data.redis")));
		})).isEmpty();
		await().until(() -> jedis.pubsubChannels().isEmpty());
	}

	@Test
	void closesSubscriptionWhileFactoryIsRunning() {
		Jedis jedis = startWithSubscription();
		this.redlock.close();
		await().until(() -> jedis.pubsubChannels().isEmpty());
		this.context.close();
	}

	private Jedis startWithSubscription() {
		// As in Spring Boot, the client resources outlive the factory.
		ClientResources resources = ClientResources.create();
		this.opened.add(resources::shutdown);
		this.factory = new LettuceConnectionFactory(this.factory.getStandaloneConfiguration(),
				LettuceClientConfiguration.builder().clientResources(resources).build());
		start();
		Jedis jedis = this.opened.add(this.server.connect());
		jedis.set("redlock:a", "other", SetParams.setParams().ex(60));
		this.redlock.acquireAsync("a", WAIT);
		await().until(() -> !jedis.pubsubChannels().isEmpty());
		return jedis;
	}

	@Test
	void restartedContextCanStillLock() {
		start();
		this.context.stop();
		this.context.start();
		assertThat(lockOnce()).isTrue();
	}

	@Test
	void locksOutliveFactoryForSentinel() {
		SentinelProcess sentinel = this.opened.add(new SentinelProcess(this.server.port()));
		this.factory = new LettuceConnectionFactory(
				new RedisSentinelConfiguration(RedisSentinel.MASTER, Set.of("127.0.0.1:" + sentinel.port())));
		CompletableFuture<Boolean> late = whenStopping(-1, this::lockOnce);
		start();
		this.context.close();
		assertThat(late).isCompletedWithValue(true);
	}

	private record Stopping(int phase, Runnable action) implements Lifecycle, Phased {

		@Override
		public void start() {
		}

		@Override
		public void stop() {
			this.action.run();
		}

		@Override
		public boolean isRunning() {
			return true;
		}

		@Override
		public int getPhase() {
			return this.phase;
		}

	}

}

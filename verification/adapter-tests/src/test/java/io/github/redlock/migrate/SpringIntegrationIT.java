/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.adapter.RedlockLockRegistry;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Test;

import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.integration.aggregator.AggregatingMessageHandler;
import org.springframework.integration.aggregator.DefaultAggregatingMessageGroupProcessor;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.store.MessageGroupStore;
import org.springframework.integration.store.SimpleMessageStore;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.messaging.Message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Verifies the examples of the migration page for Spring Integration. */
class SpringIntegrationIT extends AbstractMigrationIT {

	private static final int GROUPS = 20;

	private static final int SIZE = 10;

	private static final AtomicInteger revoked = new AtomicInteger();

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class Instance {

		@Bean
		Redlock redlock() {
			return instance();
		}

		@Bean
		LockRegistry<Lock> lockRegistry(Redlock redlock) {
			return new RedlockLockRegistry(redlock, "shop");
		}

		@Bean
		LockRegistryLeaderInitiator leader(LockRegistry<Lock> locks) {
			return new LockRegistryLeaderInitiator(locks, new DefaultCandidate("instance", "leader") {

				@Override
				public void onRevoked(Context context) {
					revoked.incrementAndGet();
				}

			});
		}

	}

	private static boolean isLeader(ApplicationContext instance) {
		Context context = instance.getBean(LockRegistryLeaderInitiator.class).getContext();
		return context.isLeader();
	}

	@Test
	void secondInstanceBecomesLeaderWhenFirstStops() {
		try (var first = new AnnotationConfigApplicationContext(Instance.class)) {
			await().until(() -> isLeader(first));
			try (var second = new AnnotationConfigApplicationContext(Instance.class)) {
				assertThat(isLeader(second)).isFalse();
				assertThat(isLeader(first)).isTrue();
				first.getBean(LockRegistryLeaderInitiator.class).stop();
				await().until(() -> isLeader(second));
			}
		}
	}

	@Test
	void leadershipIsRevokedAndRegainedAfterLockLoss() {
		try (var instance = new AnnotationConfigApplicationContext(Instance.class)) {
			await().until(() -> isLeader(instance));
			int before = revoked.get();
			servers.holdAll("redlock:shop:leader", "other-client", 1);
			await().atMost(Duration.ofSeconds(30)).until(() -> revoked.get() > before);
			await().until(() -> isLeader(instance));
		}
	}

	/** Both instances receive messages from every group and share one message store. */
	@Test
	void aggregatorsOnTwoInstancesReleaseEachGroupOnce() throws Exception {
		MessageGroupStore store = new SimpleMessageStore();
		QueueChannel out = new QueueChannel();
		ExecutorService threads = Executors.newFixedThreadPool(4);
		try (var first = new AnnotationConfigApplicationContext(Instance.class);
				var second = new AnnotationConfigApplicationContext(Instance.class)) {
			List<AggregatingMessageHandler> aggregators = new ArrayList<>();
			for (ApplicationContext instance : List.of(first, second)) {
				AggregatingMessageHandler aggregator = new AggregatingMessageHandler(
						new DefaultAggregatingMessageGroupProcessor(), store);
				aggregator.setLockRegistry(instance.getBean(LockRegistry.class));
				aggregator.setOutputChannel(out);
				aggregator.setExpireGroupsUponCompletion(true);
				aggregator.setBeanFactory(instance);
				aggregator.afterPropertiesSet();
				aggregator.start();
				aggregators.add(aggregator);
			}
			List<Future<?>> futures = new ArrayList<>();
			for (int thread = 0; thread < 4; thread++) {
				int part = thread;
				futures.add(threads.submit(() -> IntStream.range(0, GROUPS * SIZE)
					.filter((number) -> number % 4 == part)
					.forEach((number) -> aggregators.get(number % 2).handleMessage(message(number)))));
			}
			for (Future<?> future : futures) {
				future.get(60, TimeUnit.SECONDS);
			}
		}
		finally {
			threads.shutdownNow();
		}
		List<Message<?>> released = out.clear();
		assertThat(released).hasSize(GROUPS)
			.allSatisfy((group) -> assertThat((List<?>) group.getPayload()).hasSize(SIZE).doesNotHaveDuplicates());
	}

	private static Message<?> message(int number) {
		return MessageBuilder.withPayload(number)
			.setCorrelationId("group " + number / SIZE)
			.setSequenceNumber(number % SIZE + 1)
			.setSequenceSize(SIZE)
			.build();
	}

	@Test
	void registryLocksEachKeyIndependently() throws InterruptedException {
		Redlock redlock = instance();
		LockRegistry<Lock> locks = new RedlockLockRegistry(redlock, "shop");
		locks.obtain("a").lock();
		assertThat(CurrentLock.get().resources()).containsExactly("shop:a");
		assertThat(new RedlockLockRegistry(instance(), "shop").obtain("a").tryLock()).isFalse();
		assertThat(locks.obtain("b").tryLock()).isTrue();
		locks.obtain("b").unlock();
		Thread.currentThread().interrupt();
		locks.obtain("a").unlock();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(servers.holding("redlock:shop:a")).isLessThan(2);
		assertThatIllegalArgumentException().isThrownBy(() -> locks.obtain(new Object()))
			.withMessageContaining("must be a string");
	}

	/**
	 * Covers both steps of a rolling migration. First, instances that use the old
	 * registry run alongside instances that use both registries. Then, instances that use
	 * both registries run alongside instances that use only the new registry.
	 */
	@Test
	void preservesMutualExclusionDuringRollingMigration() throws Exception {
		try (RedisServer server = new RedisServer().permit("+@all", "~*", "&*")) {
			JedisConnectionFactory connections = new JedisConnectionFactory(
					new RedisStandaloneConfiguration("localhost", server.port()));
			connections.afterPropertiesSet();
			connections.start();
			RedisLockRegistry old = new RedisLockRegistry(connections, "shop");
			RedlockLockRegistry next = new RedlockLockRegistry(instance(), "shop");
			LockRegistry<Lock> both = (key) -> new BothLocks(old.obtain(key), next.obtain(key));
			assertMutualExclusion(new RedisLockRegistry(connections, "shop").obtain("a"), both.obtain("a"));
			assertMutualExclusion(new RedlockLockRegistry(instance(), "shop").obtain("a"), both.obtain("a"));
			old.destroy();
			connections.destroy();
		}
	}

	@Test
	void lockUsesTtlPassedByCaller() throws InterruptedException {
		Redlock redlock = instance();
		DistributedLock lock = new RedlockLockRegistry(redlock, "shop").obtain("c");
		lock.lock(Duration.ofSeconds(2));
		LockHandle held = CurrentLock.get();
		assertThat(held.ttl()).isEqualTo(Duration.ofSeconds(2));
		assertThat(lock.tryLock(Duration.ZERO, Duration.ofSeconds(5))).as("reentrant acquisition").isTrue();
		lock.unlock();
		servers.holdAll("redlock:shop:c", "other-client", 10_000);
		await().until(() -> !held.isValid());
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeNodes;
import io.github.redlock.support.ShortShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link RedlockEventPublisher}.
 */
@Timeout(60)
class RedlockEventPublisherTests {

	private static final Throwable ERROR = new IllegalStateException("simulated failure");

	private static final LockLostEvent LOSS = new LockLostEvent("set", 1, List.of("a"), OptionalLong.empty(),
			new LockLostException(List.of("a"), "simulated failure", null));

	private final LinkedBlockingQueue<Object> published = new LinkedBlockingQueue<>();

	private final CountDownLatch slow = new CountDownLatch(1);

	private final CountDownLatch listenerBlocked = new CountDownLatch(1);

	private final AtomicBoolean started = new AtomicBoolean();

	private final RedlockEventPublisher first = new RedlockEventPublisher(this::publish, false, this.started::get);

	private final RedlockEventPublisher second = new RedlockEventPublisher(this::publish, false, this.started::get);

	/**
	 * Simulate a faulty listener. It blocks if an event comes from the node named "slow".
	 * It throws an exception if an event comes from the node named "bad".
	 */
	private void publish(Object event) {
		if (event.equals(new NodeUpEvent("set", "slow"))) {
			this.listenerBlocked.countDown();
			try {
				this.slow.await();
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
		}
		if (event.equals(new NodeUpEvent("set", "bad"))) {
			throw new AssertionError("simulated listener failure");
		}
		this.published.add(event);
	}

	private void startPublishing() {
		this.started.set(true);
		this.first.flush();
		this.second.flush();
	}

	private static Thread start(Runnable task) {
		Thread thread = new Thread(task);
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	@AfterEach
	void unblockListener() {
		this.slow.countDown();
	}

	@Test
	void slowListenerDoesNotDelayOtherNodeSets() throws Exception {
		startPublishing();
		start(() -> this.first.onEvent(new NodeUpEvent("set", "slow")));
		this.listenerBlocked.await();
		start(() -> this.second.onEvent(new NodeUpEvent("set", "other")));
		assertThat(this.published.poll(20, TimeUnit.SECONDS)).isEqualTo(new NodeUpEvent("set", "other"));
	}

	@Test
	void slowListenerDuringStartupDoesNotDelayOtherNodeSets() throws Exception {
		this.first.onEvent(new NodeUpEvent("set", "slow"));
		this.second.onEvent(new NodeDownEvent("set", "early", ERROR));
		start(this::startPublishing);
		this.listenerBlocked.await();
		start(() -> this.second.onEvent(new NodeUpEvent("set", "early")));
		assertThat(this.published.poll(20, TimeUnit.SECONDS)).isEqualTo(new NodeDownEvent("set", "early", ERROR));
		assertThat(this.published.poll(20, TimeUnit.SECONDS)).isEqualTo(new NodeUpEvent("set", "early"));
	}

	@Test
	void preservesEventOrderWhileFlushingBuffer() throws Exception {
		this.first.onEvent(new NodeUpEvent("set", "slow"));
		this.first.onEvent(new NodeUpEvent("set", "second"));
		Thread start = start(this::startPublishing);
		this.listenerBlocked.await();
		this.first.onEvent(new NodeUpEvent("set", "third"));
		assertThat(this.published).isEmpty();
		this.slow.countDown();
		start.join();
		assertThat(this.published).containsExactly(new NodeUpEvent("set", "slow"), new NodeUpEvent("set", "second"),
				new NodeUpEvent("set", "third"));
	}

	@Test
	void continuesPublishingAfterListenerThrows() {
		this.first.onEvent(new NodeUpEvent("set", "bad"));
		this.first.onEvent(new NodeUpEvent("set", "early"));
		startPublishing();
		this.first.onEvent(new NodeUpEvent("set", "bad"));
		this.first.onEvent(new NodeUpEvent("set", "late"));
		assertThat(this.published).containsExactly(new NodeUpEvent("set", "early"), new NodeUpEvent("set", "late"));
	}

	@Test
	void dropsAllButLockLostEventsWhenBufferIsFull() {
		this.first.onEvent(new NodeDownEvent("set", "down", ERROR));
		IntStream.range(0, 3 * RedlockEventPublisher.BUFFER_SIZE)
			.forEach((i) -> this.first.onEvent(new NodeErrorEvent("set", "node" + i, ERROR)));
		this.first.onEvent(LOSS);
		startPublishing();
		List<Object> events = new ArrayList<>(this.published);
		assertThat(events).hasSize(RedlockEventPublisher.BUFFER_SIZE + 1)
			.startsWith(new NodeDownEvent("set", "down", ERROR))
			.endsWith(LOSS);
	}

	@Test
	void publishesSuccessfulOperationsOnlyWhenLockEventsAreEnabled() {
		RedlockListener all = new RedlockEventPublisher(this::publish, true, this.started::get);
		assertThat(List.of(LockAcquiredEvent.class, LockExtendedEvent.class, LockReleasedEvent.class))
			.noneMatch(this.first::supportsEventType)
			.allMatch(all::supportsEventType);
	}

	@Test
	void listenerBeanAndApplicationListenerReceiveSameEventIncludingNodeSetName() {
		List<RedlockEvent> direct = new CopyOnWriteArrayList<>();
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "redlock.lock-events=true", "redlock.sets.orders.nodes=a:1")
			.withBean(RedlockListener.class, () -> direct::add)
			.run((context) -> {
				context.addApplicationListener(ApplicationListener.forPayload(this.published::add));
				context.getBean("ordersRedlock", Redlock.class).acquire("a").release();
				await().until(() -> direct.size() == 2 && this.published.size() == 2);
				assertThat(direct).extracting(RedlockEvent::nodeSet).containsOnly("orders");
				assertThat(this.published.poll()).isSameAs(direct.get(0)).isInstanceOf(LockAcquiredEvent.class);
				assertThat(this.published.poll()).isSameAs(direct.get(1)).isInstanceOf(LockReleasedEvent.class);
			});
	}

	@Test
	void startPublishesEarlierEventsOfEachNodeSet() {
		FakeCluster cluster = new FakeCluster(1);
		FakeNodes.apply(new ApplicationContextRunner(), cluster)
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.with(ShortShutdown::apply)
			.withPropertyValues("redlock.lock-events=true", "redlock.sets.orders.nodes=a:1")
			.withInitializer((context) -> {
				context.addApplicationListener(ApplicationListener.forPayload(this.published::add));
				((GenericApplicationContext) context).registerBean(SmartInitializingSingleton.class, () -> () -> {
					context.getBeansOfType(Redlock.class).forEach((name, redlock) -> redlock.acquire(name).release());
					cluster.time().advance(Duration.ofMillis(1));
					assertThat(this.published).isEmpty();
				});
			})
			.run((context) -> assertThat(this.published).extracting("nodeSet").containsOnly("redlock", "orders"));
	}

}

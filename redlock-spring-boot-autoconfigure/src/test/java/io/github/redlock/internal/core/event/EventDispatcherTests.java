/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.event;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockListener;
import io.github.redlock.event.LeaderElectedEvent;
import io.github.redlock.event.LeaderRevokedEvent;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link EventDispatcher}. */
@Timeout(60)
class EventDispatcherTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	/** Tasks that were submitted to the executor and have not run yet. */
	private final Deque<Runnable> tasks = new ArrayDeque<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger(EventDispatcher.class);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@BeforeEach
	void captureLog() {
		this.logger.setLevel(Level.INFO);
		this.logger.setAdditive(false);
		this.logger.addAppender(this.log);
		this.log.start();
	}

	@AfterEach
	void restoreLogger() {
		this.logger.detachAppender(this.log);
		this.logger.setAdditive(true);
		this.logger.setLevel(null);
	}

	private EventDispatcher dispatcher(RedlockListener... listeners) {
		return new EventDispatcher("redlock", List.of(listeners), this.tasks::add, List.of());
	}

	private static LockLostException loss() {
		return new LockLostException(List.of("a"), "simulated loss", null);
	}

	private void runAll() {
		while (!this.tasks.isEmpty()) {
			this.tasks.remove().run();
		}
	}

	private List<ILoggingEvent> logged() {
		BackgroundLogger.flush(Duration.ofMinutes(1));
		return this.log.list;
	}

	@Test
	void blockedListenerDoesNotDelayOtherListeners() {
		Recorder other = new Recorder();
		EventDispatcher events = dispatcher(this.recorder, other);
		events.fire(NodeDownEvent.class, (set) -> new NodeDownEvent(set, "node0", loss()));
		events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "node0"));
		// Simulate that the first listener is blocked by discarding the task that
		// delivers its events.
		this.tasks.remove();
		runAll();
		assertThat(this.recorder.events()).isEmpty();
		assertThat(other.events()).containsExactly("nodeDown node0", "nodeUp node0");
	}

	private static void fill(EventDispatcher events) {
		IntStream.range(0, EventDispatcher.CAPACITY)
			.forEach((i) -> events.fire(NodeDownEvent.class,
					(set) -> new NodeDownEvent(set, String.valueOf(i), loss())));
	}

	@Test
	void fullQueueDropsAllEventsExceptLockLostEvents() {
		EventDispatcher events = dispatcher(this.recorder);
		fill(events);
		events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "dropped"));
		events.fire(LockLostEvent.class,
				(set) -> new LockLostEvent(set, 1, List.of("a"), OptionalLong.empty(), loss()));
		runAll();
		assertThat(this.recorder.events()).hasSize(EventDispatcher.CAPACITY + 1)
			.startsWith("nodeDown 0")
			.endsWith("lost [a]");
	}

	@Test
	void fullQueueKeepsChangesOfLeadership() {
		List<RedlockEvent> received = new ArrayList<>();
		EventDispatcher events = dispatcher(received::add);
		fill(events);
		events.fire(LeaderElectedEvent.class, (set) -> new LeaderElectedEvent(set, "job"));
		events.fire(LeaderRevokedEvent.class, (set) -> new LeaderRevokedEvent(set, "job", "resigned"));
		runAll();
		assertThat(received.subList(EventDispatcher.CAPACITY, received.size()))
			.hasExactlyElementsOfTypes(LeaderElectedEvent.class, LeaderRevokedEvent.class);
	}

	@Test
	void failedDeliveryFreesItsPlaceInQueue() {
		EventDispatcher events = dispatcher((event) -> {
			this.recorder.onEvent(event);
			if (this.recorder.events().size() == 1) {
				throw new IllegalStateException("a bug in the listener");
			}
		});
		events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "node0"));
		runAll();
		fill(events);
		assertThat(logged()).singleElement().asString().contains("failed");
	}

	@Test
	void warnsOnFirstDroppedEventAndLogsNumberOfDroppedEventsAfterQueueDrains() {
		EventDispatcher events = dispatcher(this.recorder);
		for (int round = 0; round < 2; round++) {
			fill(events);
			assertThat(logged()).isEmpty();
			IntStream.range(0, 5)
				.forEach((i) -> events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "node" + i)));
			assertThat(logged()).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN);
			runAll();
			assertThat(logged()).hasSize(2);
			assertThat(logged().get(1).getLevel()).isEqualTo(Level.INFO);
			assertThat(logged().get(1).getFormattedMessage()).contains("5 events", Recorder.class.getName());
			this.log.list.clear();
		}
	}

	@Test
	void unsupportedEventIsNeitherCreatedNorQueued() {
		EventDispatcher events = dispatcher(new Recorder() {

			@Override
			public boolean supportsEventType(Class<? extends RedlockEvent> type) {
				return type == NodeUpEvent.class;
			}

		});
		events.fire(NodeDownEvent.class, (set) -> {
			throw new AssertionError("no listener supports this event");
		});
		assertThat(this.tasks).isEmpty();
		events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "node0"));
		assertThat(this.tasks).hasSize(1);
	}

	@Test
	void everyEventTypeIsDispatchedAndNoneExposesLockHandle() {
		assertThat(EventDispatcher.EVENT_TYPES).containsExactlyInAnyOrder(RedlockEvent.class.getPermittedSubclasses())
			.allSatisfy((type) -> assertThat(type.getRecordComponents())
				.noneMatch((each) -> each.getType() == LockHandle.class));
	}

	@Test
	void lockEventsIdentifyLockWithoutExposingItsValue() {
		List<RedlockEvent> events = new ArrayList<>();
		DefaultRedlock redlock = this.cluster.client((builder) -> builder.name("orders").listener(events::add));
		LockHandle lock = redlock.acquire("a", TTL);
		assertThat(redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		lock.extend();
		this.cluster.time().advance(TTL.multipliedBy(2));
		assertThat(events)
			.hasExactlyElementsOfTypes(LockAcquiredEvent.class, LockNotAcquiredEvent.class, LockExtendedEvent.class,
					LockLostEvent.class)
			.allSatisfy((event) -> {
				assertThat(event.nodeSet()).isEqualTo("orders");
				assertThat(event.toString()).doesNotContain(lock.value());
			});
		LockLostEvent lost = (LockLostEvent) events.get(3);
		assertThat(lost.lockId()).isEqualTo(((LockAcquiredEvent) events.get(0)).lockId());
		assertThat(lost.fencingToken()).hasValue(lock.fencingToken());
		assertThat(events.get(2)).isEqualTo(new LockExtendedEvent("orders", lost.lockId(), List.of("a"),
				lost.fencingToken(), TTL.minusMillis(90 + 2)));
		redlock.acquire("a", TTL);
		this.cluster.time().advance(Duration.ZERO);
		assertThat(((LockAcquiredEvent) events.get(4)).lockId()).isNotEqualTo(lost.lockId());
	}

}

package io.github.redlock.core;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.RedlockListener;
import io.github.redlock.testing.FakeCluster;
import io.github.redlock.testing.FakeCluster.Recorder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.mockito.Mockito;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Events on their way to listeners that are slow, fail, or hear only some of them. */
@Timeout(60)
class EventDispatcherTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Set<EventKind> EVERYTHING = EnumSet.allOf(EventKind.class);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	/** What the executor was given and has not run. */
	private final Deque<Runnable> tasks = new ArrayDeque<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger(EventDispatcher.class);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@BeforeEach
	void listen() {
		this.logger.setLevel(Level.INFO);
		this.logger.setAdditive(false);
		this.logger.addAppender(this.log);
		this.log.start();
	}

	@AfterEach
	void restore() {
		this.logger.detachAppender(this.log);
		this.logger.setAdditive(true);
		this.logger.setLevel(null);
	}

	private EventDispatcher dispatcher(RedlockListener... listeners) {
		return new EventDispatcher(List.of(listeners), this.tasks::add, List.of());
	}

	private LockHandle lock() {
		return this.cluster.client().acquire("a", TTL);
	}

	private static LockLostException loss() {
		return new LockLostException(List.of("a"), "as intended", null);
	}

	private void runAll() {
		while (!this.tasks.isEmpty()) {
			this.tasks.remove().run();
		}
	}

	@Test
	void listenerThatBlocksDelaysNoOther() {
		Recorder other = new Recorder();
		EventDispatcher events = dispatcher(this.recorder, other);
		events.fire(EventKind.NODE_DOWN, (listener) -> listener.nodeDown("node0", loss()));
		events.fire(EventKind.NODE_UP, (listener) -> listener.nodeUp("node0"));
		// The first one does not return.
		this.tasks.remove();
		runAll();
		assertThat(this.recorder.events()).isEmpty();
		assertThat(other.events()).containsExactly("nodeDown node0", "nodeUp node0");
	}

	private static void fill(EventDispatcher events) {
		IntStream.range(0, EventDispatcher.CAPACITY)
			.forEach((i) -> events.fire(EventKind.NODE_DOWN,
					(listener) -> listener.nodeDown(String.valueOf(i), loss())));
	}

	@Test
	void fullQueueDropsEverythingExceptLosses() {
		LockHandle lock = lock();
		EventDispatcher events = dispatcher(this.recorder);
		fill(events);
		events.fire(EventKind.ACQUIRED, (listener) -> listener.acquired(lock));
		events.fire(EventKind.LOST, (listener) -> listener.lost(lock, loss()));
		runAll();
		assertThat(this.recorder.events()).hasSize(EventDispatcher.CAPACITY + 1)
			.startsWith("nodeDown 0")
			.endsWith("lost [a]");
	}

	@Test
	void whatIsDroppedIsSaidWhenItBeginsAndCountedAtTheEnd() {
		EventDispatcher events = dispatcher(this.recorder);
		for (int round = 0; round < 2; round++) {
			fill(events);
			assertThat(this.log.list).isEmpty();
			IntStream.range(0, 5)
				.forEach((i) -> events.fire(EventKind.NODE_UP, (listener) -> listener.nodeUp("node" + i)));
			assertThat(this.log.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN);
			runAll();
			assertThat(this.log.list).hasSize(2);
			assertThat(this.log.list.get(1).getLevel()).isEqualTo(Level.INFO);
			assertThat(this.log.list.get(1).getFormattedMessage()).contains("5 events", Recorder.class.getName());
			this.log.list.clear();
		}
	}

	@Test
	void nothingIsQueuedForAListenerThatDoesNothingWithIt() {
		LockHandle lock = lock();
		EventDispatcher events = dispatcher(new RedlockListener() {

			@Override
			public void lost(LockHandle lost, LockLostException error) {
				EventDispatcherTests.this.recorder.lost(lost, error);
			}

		});
		events.fire(EventKind.ACQUIRED, (listener) -> listener.acquired(lock));
		events.fire(EventKind.ACQUIRE_FAILED, (listener) -> {
			throw new AssertionError("nobody wants the exception");
		});
		events.fire(EventKind.NODE_DOWN, (listener) -> listener.nodeDown("node0", loss()));
		assertThat(this.tasks).isEmpty();
		events.fire(EventKind.LOST, (listener) -> listener.lost(lock, loss()));
		runAll();
		assertThat(this.recorder.events()).containsExactly("lost [a]");
	}

	@Test
	void methodsAreFoundWhereverTheyAreDeclared() {
		assertThat(EventKind.heardBy(new Recorder())).isEqualTo(EVERYTHING);
		assertThat(EventKind.heardBy(new Recorder() {
		})).as("in a superclass").isEqualTo(EVERYTHING);
		assertThat(EventKind.heardBy(new Alarm() {
		})).as("in another interface").containsExactly(EventKind.LOST);
	}

	@Test
	void standInsHearEverything() {
		assertThat(EventKind.heardBy(Mockito.mock(RedlockListener.class))).isEqualTo(EVERYTHING);
		Object proxy = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { RedlockListener.class },
				(self, method, arguments) -> null);
		assertThat(EventKind.heardBy((RedlockListener) proxy)).isEqualTo(EVERYTHING);
		assertThat(EventKind.heardBy(new RedlockListener() {
		})).as("nobody registers a listener for nothing").isEqualTo(EVERYTHING);
	}

	/** A kind whose method is not found would be delivered to everybody. */
	@Test
	void everyMethodHasItsKind() {
		assertThat(RedlockListener.class.getMethods()).hasSameSizeAs(EventKind.values());
		assertThat(EventKind.heardBy(new Alarm() {
		})).as("all others are found by their names").hasSize(1);
	}

	private interface Alarm extends RedlockListener {

		@Override
		default void lost(LockHandle lock, LockLostException error) {
			throw new IllegalStateException("as intended");
		}

	}

}

package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockListener;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.internal.concurrent.CallerContext;
import io.github.redlock.internal.concurrent.StackReserve;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The hand-written concurrent parts under a model checker: Lincheck runs each race again
 * and again, every time with other switches between the threads. Too slow for every
 * build; {@code -Dtest=RaceChecks} runs it, {@code -Drace.invocations} says how often.
 */
class RaceChecks {

	private static final int INVOCATIONS = Integer.getInteger("race.invocations", 100);

	private static final Vote GRANTED = Vote.Granted.INSTANCE;

	private static final LockRequest REQUEST = new LockRequest(List.of("a"), "v", Duration.ofSeconds(10), 1);

	private static final Vote LOST = new Vote.Failed(Vote.Failed.Reason.UNREACHABLE, new IllegalStateException("gone"));

	/** Run actions at the same time. */
	private static void together(Runnable... actions) {
		List<Thread> threads = new ArrayList<>();
		for (Runnable action : actions) {
			Thread thread = new Thread(action);
			threads.add(thread);
			thread.start();
		}
		for (Thread thread : threads) {
			try {
				thread.join();
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
		}
	}

	private static void check(boolean condition, Object what) {
		if (!condition) {
			throw new AssertionError(what);
		}
	}

	@BeforeAll
	static void withoutStackReserve() {
		StackReserve.disable();
	}

	@Test
	void releaseAndExtension() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			DefaultLockHandle lock = fixture.hold();
			CompletableFuture<LockHandle> extension = lock.extendAsync(Duration.ofSeconds(5));
			together(lock::discard, () -> fixture.node.answer("extend", Vote.Missing.INSTANCE));
			fixture.checkNothingFollowsTheRelease();
			check(!lock.isValid(), lock);
			check(extension.isDone(), "the extension ends");
			fixture.node.answer("release", GRANTED);
			fixture.checkEndedOnce();
		});
	}

	@Test
	void releaseAndAnswerThatHeals() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture(3);
			DefaultLockHandle lock = fixture.hold();
			lock.extendAsync(Duration.ofSeconds(5));
			fixture.nodes.get(0).answer("extend", GRANTED);
			together(lock::discard, () -> fixture.nodes.get(1).answer("extend", GRANTED),
					() -> fixture.nodes.get(2).answer("extend", Vote.Missing.INSTANCE));
			fixture.checkNothingFollowsTheRelease();
		});
	}

	@Test
	void releaseAndEndOfTime() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			DefaultLockHandle lock = fixture.hold();
			together(lock::discard, () -> fixture.time.passAndRun(Duration.ofSeconds(11)));
			fixture.node.answerAll(GRANTED);
			check(!lock.isValid(), lock);
			fixture.checkEndedOnce();
		});
	}

	@Test
	void twoReleases() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			DefaultLockHandle lock = fixture.hold();
			together(lock::discard, lock::discard);
			fixture.node.answerAll(GRANTED);
			fixture.checkEndedOnce();
			check(fixture.node.count("release") == 1, fixture.node.log);
		});
	}

	@Test
	void abortAndGrant() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			Acquisition acquisition = fixture.acquire();
			together(() -> acquisition.abort(Reason.INTERRUPTED, "test"),
					() -> fixture.node.answer("acquire", GRANTED));
			boolean granted = fixture.client.active().countHeld() == 1;
			check(granted == (fixture.node.count("release") == 0), fixture.node.log);
			check(fixture.node.log.peek().startsWith("acquire"), fixture.node.log);
		});
	}

	@Test
	void abortAndRefusal() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			Acquisition acquisition = fixture.acquire();
			together(() -> acquisition.abort(Reason.INTERRUPTED, "test"),
					() -> fixture.node.answer("acquire", new Vote.Held(Duration.ofSeconds(1), 0, "", "")),
					() -> fixture.time.passAndRun(Duration.ofSeconds(1)));
			check(acquisition.advance(), "the acquisition ends");
			check(fixture.node.count("release") >= fixture.node.count("acquire"), fixture.node.log);
		});
	}

	/** Nobody else would tell the new caller that the lock is free. */
	@Test
	void releaseAndNextCaller() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			Vote held = new Vote.Held(Duration.ofSeconds(1), 0, "", "");
			Acquisition before = fixture.acquire();
			fixture.node.answer("acquire", held);
			fixture.time.passAndRun(Duration.ZERO);
			before.abort(Reason.INTERRUPTED, "test");
			DefaultLockHandle lock = fixture.hold();
			together(lock::discard, fixture::acquire);
			List<String> log = List.copyOf(fixture.node.log);
			fixture.node.answer("acquire", held);
			fixture.time.passAndRun(Duration.ofMillis(50));
			boolean asksAgain = fixture.node.count("acquire") > log.stream().filter("acquire"::equals).count();
			check(log.lastIndexOf("acquire") > log.lastIndexOf("release") || asksAgain, log);
		});
	}

	@Test
	void closingAndBeginning() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			ActiveLocks active = new ActiveLocks(Runnable::run, false);
			Acquisition acquisition = fixture.acquire();
			DefaultLockHandle lock = fixture.hold();
			together(active::close, () -> active.began(acquisition), () -> active.began(lock));
			check(acquisition.advance(), "the acquisition ends");
			check(!lock.isValid(), lock);
			check(fixture.listener.lost.get() == 1, fixture.listener);
		});
	}

	@Test
	void idleIsSeen() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			ActiveLocks active = new ActiveLocks(Runnable::run, false);
			Acquisition acquisition = fixture.acquire();
			active.began(acquisition);
			List<CompletableFuture<Void>> idle = new ArrayList<>();
			together(() -> idle.add(active.whenIdle()), () -> active.ended(acquisition));
			check(idle.get(0).isDone(), "whoever waits for the end of everything hears of it");
		});
	}

	@Test
	void eventsKeepTheirOrder() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			List<String> heard = new ArrayList<>();
			EventDispatcher events = new EventDispatcher("redlock",
					List.of((event) -> heard.add(((NodeUpEvent) event).node())), Runnable::run, List.of());
			together(() -> {
				events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "1"));
				events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "2"));
			}, () -> events.fire(NodeUpEvent.class, (set) -> new NodeUpEvent(set, "3")));
			check(heard.size() == 3 && heard.indexOf("1") < heard.indexOf("2"), heard);
		});
	}

	@Test
	void tokensAreUnique() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			FencingTokenGenerator tokens = new FencingTokenGenerator(new Time()::wallClockMicros);
			long[] token = new long[2];
			together(() -> token[0] = tokens.next(), () -> token[1] = tokens.next(), () -> tokens.learn(1000));
			check(token[0] != token[1] && tokens.next() > 1000, List.of(token[0], token[1]));
		});
	}

	@Test
	void answerAndTimeout() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			AtomicInteger votes = new AtomicInteger();
			fixture.send(LockCommand.ACQUIRE, (vote) -> votes.incrementAndGet());
			together(() -> fixture.node.answer("acquire", GRANTED),
					() -> fixture.time.passAndRun(Fixture.TIMEOUT.plusMillis(1)));
			check(votes.get() == 1, votes);
		});
	}

	/** However the node comes back, it is told of the release. */
	@Test
	void releaseThatFailsWhileTheNodeComesBack() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			fixture.send(LockCommand.ACQUIRE, (vote) -> {
			});
			fixture.node.answer("acquire", LOST);
			fixture.time.passAndRun(Duration.ofMillis(1));
			together(() -> fixture.node.answer("probe", GRANTED), () -> fixture.send(LockCommand.RELEASE, (vote) -> {
			}));
			for (int i = 0; i < 5; i++) {
				fixture.time.passAndRun(Duration.ofSeconds(1));
				fixture.node.answerAll(GRANTED);
			}
			check(fixture.node.count("release") > 0, fixture.node.log);
		});
	}

	@Test
	void requestsAreWatchedWhoeverSendsThem() {
		Lincheck.runConcurrentTest(INVOCATIONS, () -> {
			Fixture fixture = new Fixture();
			AtomicInteger votes = new AtomicInteger();
			together(() -> fixture.send(LockCommand.ACQUIRE, (vote) -> votes.incrementAndGet()),
					() -> fixture.time.passAndRun(Fixture.TIMEOUT.plusMillis(1)),
					() -> fixture.send(LockCommand.EXTEND, (vote) -> votes.incrementAndGet()));
			fixture.time.passAndRun(Fixture.TIMEOUT.plusMillis(1));
			fixture.time.passAndRun(Fixture.TIMEOUT.plusMillis(1));
			check(votes.get() == 2, votes);
		});
	}

	/**
	 * Nodes that answer when told, and a clock that moves when told.
	 */
	private static final class Fixture {

		private static final Duration TIMEOUT = LockFixtures.TIMEOUT;

		private final Time time = new Time();

		private final Counting listener = new Counting();

		private final List<Wire> nodes = new ArrayList<>();

		private final Wire node;

		private final LockContext client;

		private final LockSettings settings = new LockSettings("", Duration.ofSeconds(5), 0, Duration.ofMillis(100),
				Duration.ZERO, 0.01, false, Duration.ZERO, null, 1, false);

		private final Lease lease;

		private Fixture() {
			this(1);
		}

		private Fixture(int size) {
			for (int i = 0; i < size; i++) {
				this.nodes.add(new Wire());
			}
			this.node = this.nodes.get(0);
			this.client = LockFixtures.client(this.nodes, this.time, this.listener);
			this.lease = new Lease(REQUEST, 0, size);
		}

		private void send(LockCommand command, Consumer<Vote> onVote) {
			NodeGroup group = this.client.nodes();
			group.sendTo(0, group.open(command, REQUEST, this.lease, (round, node, vote) -> onVote.accept(vote)));
		}

		private DefaultLockHandle hold() {
			VotingRound round = this.client.nodes().open(LockCommand.ACQUIRE, REQUEST, this.lease, null);
			DefaultLockHandle lock = new DefaultLockHandle(this.client, round, REQUEST.resources(), REQUEST.ttl(),
					round.start, this.settings, List.of(round), new CallerContext(Runnable::run));
			lock.start();
			return lock;
		}

		private Acquisition acquire() {
			Acquisition acquisition = new Acquisition(this.client, List.of("a"), Duration.ofSeconds(10), this.settings,
					(ended) -> {
					});
			acquisition.advance();
			return acquisition;
		}

		private void checkNothingFollowsTheRelease() {
			for (Wire wire : this.nodes) {
				List<String> log = List.copyOf(wire.log);
				int release = log.indexOf("release");
				check(release < 0 || log.lastIndexOf("extend") < release && log.lastIndexOf("heal") < release, log);
			}
		}

		private void checkEndedOnce() {
			// The timer finds out how a release has ended for which nobody waits.
			this.time.passAndRun(Duration.ZERO);
			check(this.listener.lost.get() + this.listener.released.get() == 1, this.listener);
		}

	}

	private static final class Counting implements RedlockListener {

		private final AtomicInteger lost = new AtomicInteger();

		private final AtomicInteger released = new AtomicInteger();

		@Override
		public boolean supportsEventType(Class<? extends RedlockEvent> type) {
			return type == LockLostEvent.class || type == LockReleasedEvent.class
					|| type == LockReleaseFailedEvent.class;
		}

		@Override
		public void onEvent(RedlockEvent event) {
			((event instanceof LockLostEvent) ? this.lost : this.released).incrementAndGet();
		}

		@Override
		public String toString() {
			return "lost " + this.lost + ", released " + this.released;
		}

	}

	private static final class Wire implements LockNode {

		private final Queue<String> log = new ConcurrentLinkedQueue<>();

		private final Queue<Open> open = new ConcurrentLinkedQueue<>();

		private long count(String command) {
			return this.log.stream().filter(command::equals).count();
		}

		private void answer(String command, Vote vote) {
			for (Open one : this.open) {
				if (one.command.equals(command) && this.open.remove(one)) {
					one.callback.accept(vote);
				}
			}
		}

		private void answerAll(Vote vote) {
			for (Open one = this.open.poll(); one != null; one = this.open.poll()) {
				one.callback.accept(vote);
			}
		}

		@Override
		public String name() {
			return "node";
		}

		@Override
		public void send(LockCommand command, LockRequest request, Consumer<Vote> callback) {
			String name = switch (command) {
				case ACQUIRE -> "acquire";
				case RELEASE, ROLLBACK -> "release";
				default -> command.name().toLowerCase(Locale.ROOT);
			};
			this.log.add(name);
			this.open.add(new Open(name, callback));
		}

		@Override
		public void close() {
		}

		private record Open(String command, Consumer<Vote> callback) {
		}

	}

	private static final class Time implements TimeSource {

		private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();

		private volatile long now;

		@Override
		public long nanoTime() {
			return this.now;
		}

		@Override
		public long wallClockMicros() {
			return 7;
		}

		@Override
		public void execute(Runnable task) {
			task.run();
		}

		@Override
		public Cancellable schedule(long delayNanos, Runnable action) {
			Task task = new Task(this.now + delayNanos, action);
			this.tasks.add(task);
			return () -> this.tasks.remove(task);
		}

		/** Let time pass, and run what is due by then. */
		private void passAndRun(Duration duration) {
			this.now += duration.toNanos();
			for (Task task : this.tasks) {
				if (task.at - this.now <= 0 && this.tasks.remove(task)) {
					task.action.run();
				}
			}
		}

		@Override
		public void await(Operation operation) {
			throw new UnsupportedOperationException("nobody waits here");
		}

		private record Task(long at, Runnable action) {
		}

	}

}

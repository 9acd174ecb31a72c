package io.github.redlock.redis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.spi.Awaiter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Input and output for the connections of one client. One thread at a time leads: it
 * writes what was handed over, waits for input, and reads the answers for all.
 * <p>
 * A caller that finds nobody leading leads until its own operation has ended: it has then
 * woken nobody and was woken by nobody. Where several callers wait, and for what no
 * caller waits for, such as the extension of a lock, a background thread leads, and goes
 * on with it as long as there is much to do. It also notices when a connection ends.
 * <p>
 * Virtual threads never lead. Before Java 24, a selector keeps their carrier. Since then,
 * a leader may get no carrier while others compute, and would hold up everybody.
 * <p>
 * A caller that reads an answer writes the vote down and wakes its owner, no more. Should
 * an error strike it nevertheless, perhaps because its stack ends, it is the error of
 * that caller. The connection that it was busy with is opened again by the next leader.
 * <p>
 * The file is long because every way to take the lead and to give it up must be read
 * together.
 */
final class IoLoop implements Awaiter {

	/**
	 * A connection on which nothing has arrived for this long is tried: well below the
	 * idle timeouts of firewalls, which begin at a minute.
	 */
	private static final Duration IDLE_CHECK = Duration.ofSeconds(15);

	/**
	 * Everything that could happen ends a leader's wait. Should that ever fail, this is
	 * how long it lasts.
	 */
	private static final long MAX_WAIT_MILLIS = 100;

	/**
	 * Somebody wakes every thread that sleeps. Should an error strike that one, this is
	 * how long the sleep lasts.
	 */
	private static final long MAX_SLEEP_NANOS = Duration.ofSeconds(10).toNanos();

	/**
	 * How long no caller has to have led before the background thread waits for input.
	 */
	private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

	/** With so many commands unanswered on a connection, several callers are at work. */
	private static final int MANY = 3;

	/**
	 * After so many turns with fewer, the background thread leaves the lead to callers.
	 */
	private static final int CALM_TURNS = 50;

	/**
	 * How soon after the last command the next one is written without a look, which is a
	 * system call, at whether connections have ended.
	 */
	private static final long IN_USE_NANOS = Duration.ofMillis(1).toNanos();

	/** One look reads at most so often: what arrives later is not old. */
	private static final int MAX_READS = 100;

	/** How long closing waits for the last answers. A healthy node needs a round trip. */
	private static final Duration LAST_ANSWERS = Duration.ofMillis(200);

	private static final Logger logger = LoggerFactory.getLogger(IoLoop.class);

	private static final AtomicReferenceFieldUpdater<IoLoop, Thread> LEADER = AtomicReferenceFieldUpdater
		.newUpdater(IoLoop.class, Thread.class, "leader");

	private final Selector selector;

	private final CallEncoder encoder = new CallEncoder();

	/** The calls for all channels that no leader has taken yet. */
	@GuardedBy("this")
	private Deque<ScriptCall> queued = new ArrayDeque<>();

	/** Those that the leader has taken, and is writing. */
	private Deque<ScriptCall> taken = new ArrayDeque<>();

	private final Thread background = IoThreads.daemon(this::runInBackground, "redlock-io");

	/**
	 * Not an {@code AtomicReference}: where the stack has ended, nothing can be called.
	 */
	private volatile @Nullable Thread leader;

	/**
	 * A thread that will wait for the answers to what it sends now. Where several begin
	 * at once, it is the last one, or none.
	 */
	private volatile @Nullable Thread leadCandidate;

	/** Copied when one is added: each turn of a leader goes through it several times. */
	private volatile NodeChannel[] channels = {};

	/** The same, in the order in which they are written to. */
	private volatile NodeChannel[] writeOrder = {};

	/** Who wants to know when everything that has arrived is read. */
	private final Queue<CompletableFuture<Void>> catchingUp = new ConcurrentLinkedQueue<>();

	/** There is something to do besides waiting for input. */
	private volatile boolean work;

	/** The leader waits in {@link Selector#select}, or is about to. */
	private volatile boolean selecting;

	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	/** A caller has led since the background thread looked last. */
	private volatile boolean ledByCaller;

	/** The background thread is to lead as soon as nobody else does. */
	private volatile boolean backgroundRequested;

	private volatile boolean closed;

	/** When commands were written last, by {@link System#nanoTime()}. */
	private long writtenAt = System.nanoTime();

	private final long timeoutNanos;

	private final Duration idleCheck;

	/**
	 * Create it with no nodes.
	 * @param commandTimeout after which an answer is taken for missing
	 */
	IoLoop(Duration commandTimeout) {
		this(commandTimeout, IDLE_CHECK);
	}

	IoLoop(Duration commandTimeout, Duration idleCheck) {
		this.timeoutNanos = commandTimeout.toNanos();
		this.idleCheck = idleCheck;
		try {
			this.selector = Selector.open();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.background.start();
	}

	/**
	 * Add a node.
	 * @param name its name
	 * @param opener opens a blocking connection, logged in and ready
	 */
	synchronized NodeChannel add(String name, Callable<NodeConnection> opener) {
		NodeChannel channel = new NodeChannel(name, this.channels.length, this.encoder, opener, this::signalWork);
		NodeChannel[] more = Arrays.copyOf(this.channels, this.channels.length + 1);
		more[this.channels.length] = channel;
		this.channels = more;
		this.writeOrder = more;
		return channel;
	}

	/**
	 * Write to the nodes in the order of what this makes of their names: who hears of a
	 * release from the last one finds the others free.
	 */
	synchronized void sort(UnaryOperator<String> key) {
		NodeChannel[] sorted = this.channels.clone();
		Arrays.sort(sorted, Comparator.comparing((channel) -> key.apply(channel.name())));
		this.writeOrder = sorted;
	}

	/**
	 * Send a command. A caller that finds nobody leading, and will wait for the answer,
	 * leads from here on.
	 */
	void send(NodeChannel channel, ScriptCall call) {
		Thread current = Thread.currentThread();
		boolean leading = this.leader == current || (this.leadCandidate == current && tryToLead(current));
		call.needsReader = !leading;
		call.channel = channel.index;
		if (!enqueue(channel, call)) {
			call.fail(NodeErrors.unreachable(channel.closedError()));
		}
		else if (!leading) {
			signalWork();
		}
	}

	private synchronized boolean enqueue(NodeChannel channel, ScriptCall call) {
		if (!channel.isOpen()) {
			return false;
		}
		try {
			this.queued.add(call);
		}
		catch (OutOfMemoryError ex) {
			// A deque that fails to grow keeps the element, and then takes itself for
			// empty.
			this.queued.pollLast();
			throw ex;
		}
		this.work = true;
		return true;
	}

	private synchronized void takeQueued() {
		Deque<ScriptCall> spare = this.taken;
		if (spare.isEmpty()) {
			this.taken = this.queued;
			this.queued = spare;
		}
		else {
			// An error ended the last turn. Its calls go first, and another turn follows.
			this.work = true;
		}
	}

	private boolean isLedBy(Thread thread) {
		return this.leader == thread;
	}

	/**
	 * There is something to do: see to it that a thread notices. Any thread.
	 */
	private void signalWork() {
		this.work = true;
		if (this.leader != null) {
			wakeSelector();
		}
		else {
			callBackground();
		}
	}

	private void callBackground() {
		this.backgroundRequested = true;
		// Else it would not sleep the next time.
		if (!isBackgroundThread()) {
			LockSupport.unpark(this.background);
		}
	}

	private void wakeSelector() {
		if (this.selecting) {
			this.selector.wakeup();
		}
	}

	@Override
	public void wake(Thread thread) {
		if (Thread.currentThread() != thread) {
			LockSupport.unpark(thread);
			if (isLedBy(thread)) {
				wakeSelector();
			}
		}
	}

	@Override
	public boolean isBackgroundThread() {
		return Thread.currentThread() == this.background;
	}

	@Override
	public void await(Operation operation) throws InterruptedException {
		Thread current = Thread.currentThread();
		// An operation may begin another one, such as that of an observer.
		boolean nested = isLedBy(current);
		try {
			while (!advance(operation, current)) {
				while (!operation.isReady()) {
					if (Thread.interrupted()) {
						throw new InterruptedException();
					}
					if (!isLedBy(current)) {
						LockSupport.parkNanos(this, MAX_SLEEP_NANOS);
					}
					else if (nested || isAnythingUnderWay()) {
						turn(MAX_WAIT_MILLIS, operation);
					}
					else {
						// The operation waits in a queue, or pauses.
						stopLeading();
					}
				}
			}
		}
		finally {
			// No call before the lead is given up: where the stack has ended, it would
			// fail.
			if (!nested && this.leader == current) {
				try {
					stopLeading();
				}
				finally {
					if (this.leader == current) {
						this.leader = this.background;
					}
				}
			}
		}
	}

	private boolean advance(Operation operation, Thread current) {
		if (VirtualThreads.isVirtual(current)) {
			return operation.advance();
		}
		this.leadCandidate = current;
		try {
			return operation.advance();
		}
		finally {
			this.leadCandidate = null;
		}
	}

	private boolean tryToLead(Thread thread) {
		if (this.leader != null || !LEADER.compareAndSet(this, null, thread)) {
			return false;
		}
		if (thread != this.background && !this.ledByCaller) {
			this.ledByCaller = true;
		}
		return true;
	}

	/**
	 * Lead no more, whatever is thrown on the way. If anything is left that somebody
	 * waits for, the background thread leads from here on: it would hardly find the lead
	 * free where callers come and go.
	 */
	private void stopLeading() {
		boolean left = true;
		try {
			if (this.work) {
				write();
			}
			left = needsLeader();
		}
		finally {
			this.leader = left ? this.background : null;
			if (left || this.work) {
				callBackground();
			}
		}
	}

	private void runInBackground() {
		while (!this.closed) {
			boolean needed = this.backgroundRequested || !this.ledByCaller;
			this.backgroundRequested = false;
			this.ledByCaller = false;
			if (isLedBy(this.background) || (needed && tryToLead(this.background))) {
				leadInBackground();
			}
			if (!this.backgroundRequested && !this.closed) {
				LockSupport.parkNanos(this, PAUSE_NANOS);
			}
			// An interrupt means nothing to this thread; with the flag set it would never
			// sleep.
			Thread.interrupted();
		}
		end();
	}

	/**
	 * Lead as long as somebody waits for anything, and a little longer where there are
	 * many; else until something happens.
	 */
	private void leadInBackground() {
		try {
			int calm = isCrowded() ? 0 : CALM_TURNS;
			do {
				// A connection that is to be closed waits for answers and for the clock.
				this.work = true;
				turn(needsLeader() ? MAX_WAIT_MILLIS : this.idleCheck.toMillis(), null);
				checkConnections();
				calm = isCrowded() ? 0 : calm + 1;
			}
			while (!this.closed && (this.work || needsLeader() || calm < CALM_TURNS));
		}
		catch (Throwable ex) {
			report(ex);
		}
		finally {
			stopLeading();
		}
	}

	private static void report(Throwable error) {
		IoThreads.report(logger, "The input and output of a lock failed unexpectedly; it goes on", error);
	}

	private boolean isAnythingUnderWay() {
		for (NodeChannel channel : this.channels) {
			if (channel.isBusy()) {
				return true;
			}
		}
		return this.work || !this.catchingUp.isEmpty();
	}

	/**
	 * Whether anything is to be done for somebody who does not lead.
	 */
	private boolean needsLeader() {
		for (NodeChannel channel : this.channels) {
			if (channel.needsLeader()) {
				return true;
			}
		}
		return !this.catchingUp.isEmpty();
	}

	/**
	 * A minority of the nodes may be slow to answer a single caller.
	 */
	private boolean isCrowded() {
		int busy = 0;
		for (NodeChannel channel : this.channels) {
			busy += (channel.countUnanswered() >= MANY) ? 1 : 0;
		}
		return busy > this.channels.length / 2;
	}

	/**
	 * Write what was handed over, wait for input, and read what has arrived.
	 * @param timeoutMillis how long to wait at most
	 * @param own the operation of a caller that leads; the wait ends when it is ready
	 */
	private void turn(long timeoutMillis, @Nullable Operation own) {
		boolean whole = false;
		try {
			if (this.work) {
				write();
			}
			if (this.catchingUp.isEmpty()) {
				select(timeoutMillis, own);
			}
			else {
				readForThoseWhoWait();
			}
			whole = true;
		}
		finally {
			if (!whole) {
				// An error has ended it, and may have left a connection broken.
				this.work = true;
			}
		}
	}

	/**
	 * The clock and the queue are read before the sockets: this process may pause at any
	 * moment, and what arrives meanwhile is not late.
	 */
	private void readForThoseWhoWait() {
		int waiting = this.catchingUp.size();
		long lately = System.nanoTime() - this.timeoutNanos / 2;
		readAll();
		checkConnections();
		for (NodeChannel channel : this.channels) {
			channel.restartTimeoutsIfWrittenAfter(lately);
		}
		for (int i = 0; i < waiting; i++) {
			this.catchingUp.element().complete(null);
			this.catchingUp.poll();
		}
	}

	/**
	 * Write, but not to connections that have ended since the last command: an end that
	 * has arrived by then is seen first, unless that command was written just now.
	 */
	private void write() {
		this.work = false;
		long now = System.nanoTime();
		for (NodeChannel channel : this.channels) {
			channel.beginTurn(this.selector, now);
		}
		takeQueued();
		if (!this.taken.isEmpty()) {
			if (now - this.writtenAt > IN_USE_NANOS) {
				readAll();
			}
			this.writtenAt = now;
		}
		for (ScriptCall call = this.taken.poll(); call != null; call = this.taken.poll()) {
			this.channels[call.channel].buffer(call, now);
		}
		for (NodeChannel channel : this.writeOrder) {
			channel.flushAndEndTurn(now);
		}
		long end = System.nanoTime();
		if (end - now > this.timeoutNanos / 4) {
			// This process has paused, and the nodes may have got the commands only now.
			for (NodeChannel channel : this.channels) {
				channel.correctWriteTime(now, end);
			}
		}
	}

	/**
	 * Read what has arrived. The end of a stream may be behind the last answer.
	 */
	private void readAll() {
		for (int i = 0; i < MAX_READS && select(0, null) > 0; i++) {
			// Each look reads what there is.
		}
	}

	/**
	 * Cut connections that are dead, and try those that were silent for long.
	 */
	private void checkConnections() {
		long now = System.nanoTime();
		long longAgo = now - 2 * this.timeoutNanos;
		for (NodeChannel channel : this.channels) {
			if (channel.owesAnswerSince(longAgo)) {
				// This process may have paused, with the answer in its socket.
				readAll();
			}
			channel.check(now, longAgo, this.idleCheck.toNanos());
		}
	}

	/**
	 * Wait for input and take what has arrived.
	 * @return how many connections were ready
	 */
	private int select(long timeoutMillis, @Nullable Operation own) {
		try {
			if (timeoutMillis == 0) {
				return this.selector.selectNow(IoLoop::read);
			}
			this.selecting = true;
			int ready = (this.work || ((own != null) ? own.isReady() : this.closed))
					? this.selector.selectNow(IoLoop::read) : this.selector.select(IoLoop::read, timeoutMillis);
			this.selecting = false;
			return ready;
		}
		catch (IOException ex) {
			logger.error("Selecting failed; the connections are opened again", ex);
			Arrays.asList(this.channels).forEach((channel) -> channel.cut(ex));
			return 0;
		}
	}

	private static void read(SelectionKey key) {
		((NodeChannel) key.attachment()).ready(key, System.nanoTime());
	}

	/**
	 * Read everything that has arrived.
	 * @return completes when it was delivered
	 */
	CompletableFuture<Void> catchUp() {
		CompletableFuture<Void> caughtUp = new CompletableFuture<>();
		this.catchingUp.add(caughtUp);
		if (this.ended.isDone()) {
			caughtUp.complete(null);
		}
		else {
			signalWork();
		}
		return caughtUp;
	}

	/**
	 * Close a connection when what was handed over has been answered, or after a short
	 * time, and wait for that.
	 * @param forGood whether no other one is to be opened; the last one that is closed
	 * for good takes the threads with it
	 */
	void close(NodeChannel channel, boolean forGood) {
		CompletableFuture<Void> done = channel.beginClosing(forGood, System.nanoTime() + LAST_ANSWERS.toNanos());
		signalWork();
		awaitShortly(done);
		if (forGood && Arrays.stream(this.channels).noneMatch(NodeChannel::isOpen)) {
			this.closed = true;
			LockSupport.unpark(this.background);
			wakeSelector();
			awaitShortly(this.ended);
		}
	}

	/**
	 * An interrupt is kept for later.
	 */
	private static void awaitShortly(CompletableFuture<?> future) {
		try {
			future.get(2 * LAST_ANSWERS.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.debug("A connection is closed later", ex);
		}
	}

	/**
	 * The end of the background thread, after which nobody leads.
	 */
	private void end() {
		while (!isLedBy(this.background) && !tryToLead(this.background)) {
			wakeSelector();
			LockSupport.parkNanos(this, PAUSE_NANOS);
		}
		try {
			write();
			Arrays.asList(this.channels).forEach(NodeChannel::close);
			this.selector.close();
		}
		catch (IOException | RuntimeException | Error ex) {
			report(ex);
		}
		this.ended.complete(null);
		this.catchingUp.forEach((caughtUp) -> caughtUp.complete(null));
	}

}

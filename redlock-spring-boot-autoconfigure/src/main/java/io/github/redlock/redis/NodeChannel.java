package io.github.redlock.redis;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one connection to one node, non-blocking: what is written and what arrives.
 * <p>
 * Unless a method says otherwise, it belongs to the thread that leads ({@link IoLoop}),
 * one at a time, each of which sees what the last one did. Where a leader has thrown in
 * the middle of something, the next one replaces the connection, because commands and
 * answers may no longer belong together.
 * <p>
 * A connection that ends while nothing is on its way is opened again ahead of the next
 * command, once. A command that was not written when the end was seen waits for the next
 * connection; one that was written has an unknown fate and fails.
 * <p>
 * The file is long because opening, writing, reading and closing change the same few
 * fields.
 */
final class NodeChannel {

	private static final Logger logger = LoggerFactory.getLogger(NodeChannel.class);

	private final String name;

	/** Its position among the channels of its loop. */
	final int index;

	private final CallEncoder encoder;

	private final Callable<NodeConnection> opener;

	/** Told when there is something to do here. */
	private final Runnable onWork;

	/** Calls that wait for a connection. */
	private final Deque<ScriptCall> waiting = new ConcurrentLinkedDeque<>();

	private final ScriptPipeline pipeline = new ScriptPipeline();

	private final ReplyReader replies = new ReplyReader();

	private final OutgoingBytes out = new OutgoingBytes();

	/**
	 * Told when no connection is being opened any more, and by
	 * {@link #restartTimeoutsIfWrittenAfter}.
	 */
	private final List<Runnable> connectingEnded = new CopyOnWriteArrayList<>();

	/** The connection in use, {@code null} if there is none. */
	private @Nullable NodeConnection connection;

	private @Nullable SelectionKey key;

	/** A leader is at work here, or has thrown while it was. */
	private boolean dirty;

	/** Nothing was written to the connection yet, and nothing has arrived. */
	private boolean unused;

	/** An answer is on its way that no caller reads for itself. */
	private boolean needsReader;

	/** When something has arrived last, or the connection was opened. */
	private long heardAt;

	/** The time of the turn that took the connection over. */
	private long attachedAt;

	private volatile boolean connecting;

	/** What the opening of a connection has led to. */
	private final AtomicReference<@Nullable NodeConnection> opened = new AtomicReference<>();

	private volatile @Nullable Throwable failure;

	private final AtomicReference<@Nullable Closing> closing = new AtomicReference<>();

	/** What that was before this turn took its calls: closing must come behind them. */
	private @Nullable Closing closingSeen;

	private volatile boolean closed;

	/**
	 * Create a channel that is not connected.
	 * @param opener opens a connection; may block, but not for ever
	 * @param onWork told when there is something to do here, on any thread
	 */
	NodeChannel(String name, int index, CallEncoder encoder, Callable<NodeConnection> opener, Runnable onWork) {
		this.name = name;
		this.index = index;
		this.encoder = encoder;
		this.opener = opener;
		this.onWork = onWork;
	}

	String name() {
		return this.name;
	}

	/**
	 * Whether anything is on its way or to be sent.
	 */
	boolean isBusy() {
		return !this.waiting.isEmpty() || this.pipeline.size() > 0 || this.connecting;
	}

	/**
	 * Whether somebody has to lead for this node.
	 */
	boolean needsLeader() {
		return this.needsReader || this.dirty || this.closing.get() != null;
	}

	/**
	 * How many commands were written and not answered.
	 */
	int countUnanswered() {
		return this.pipeline.size();
	}

	/**
	 * Before anything is written: replace a connection that an error has left in an
	 * unknown state, and take a new one over.
	 */
	void beginTurn(Selector selector, long now) {
		if (this.dirty) {
			logger.error("The connection to node {} is broken by an error and opened again", this.name);
			cut(new IOException(
					"an error ended what was done for node " + this.name + "; its connection is opened again"));
		}
		this.dirty = true;
		this.closingSeen = this.closing.get();
		NodeConnection next = this.opened.getAndSet(null);
		if (next != null) {
			attach(next, selector, now);
		}
		Throwable error = this.failure;
		if (error != null) {
			connectingEnds();
			this.failure = null;
			failWaiting(NodeErrors.unreachable(error));
		}
		for (ScriptCall call = this.waiting.poll(); call != null; call = this.waiting.poll()) {
			if (!tryToBuffer(call, now)) {
				this.waiting.addFirst(call);
				break;
			}
		}
		this.dirty = false;
	}

	/**
	 * Put a call into the output buffer, or keep it until there is a connection.
	 */
	void buffer(ScriptCall call, long now) {
		this.dirty = true;
		if (!this.waiting.isEmpty() || !tryToBuffer(call, now)) {
			this.waiting.add(call);
		}
		this.dirty = false;
	}

	private boolean tryToBuffer(ScriptCall call, long now) {
		NodeConnection current = this.connection;
		if (current == null) {
			return false;
		}
		Vote.Failed withheld = current.withheld();
		if (withheld != null && call.script() == LockScript.PROBE && now != this.attachedAt) {
			// The server is checked anew with the next connection.
			cut(new IOException("the connection to node " + this.name + " was replaced"));
			return false;
		}
		if (withheld != null && call.isVote()) {
			call.fail(withheld);
			return true;
		}
		if (call instanceof VoteCall voting && !current.scriptsOnly()) {
			voting.allowPlainCommands();
		}
		call.writtenAt = now;
		this.unused = false;
		this.needsReader |= call.needsReader;
		this.pipeline.sent(call);
		this.encoder.write(call, this.out);
		return true;
	}

	/**
	 * After the calls of a turn: send them, connect if they need that, or close.
	 */
	void flushAndEndTurn(long now) {
		this.dirty = true;
		if (!this.waiting.isEmpty()) {
			connect();
		}
		flush();
		Closing end = this.closingSeen;
		if (end != null && (!isBusy() || (end.forGood && now - end.until >= 0))) {
			close(end);
		}
		this.dirty = false;
	}

	IllegalStateException closedError() {
		return new IllegalStateException("node " + this.name + " is closed");
	}

	private void connect() {
		if (!isOpen()) {
			failWaiting(NodeErrors.unreachable(closedError()));
		}
		else if (!this.connecting) {
			this.connecting = true;
			try {
				IoThreads.daemon(this::open, "redlock-connect").start();
			}
			catch (RuntimeException | Error ex) {
				this.failure = ex;
				this.onWork.run();
			}
		}
	}

	/**
	 * On a thread of its own, because it blocks.
	 */
	private void open() {
		try {
			this.opened.set(this.opener.call());
			if (this.closed) {
				closeOpened();
			}
		}
		catch (Throwable ex) {
			this.failure = ex;
		}
		this.onWork.run();
	}

	private void connectingEnds() {
		this.connecting = false;
		this.connectingEnded.forEach(Runnable::run);
	}

	private void attach(NodeConnection next, Selector selector, long now) {
		connectingEnds();
		try {
			SocketChannel socket = next.transport().socket();
			socket.configureBlocking(false);
			this.replies.reset();
			this.key = socket.register(selector, SelectionKey.OP_READ, this);
			this.connection = next;
			this.unused = true;
			this.attachedAt = now;
			this.heardAt = now;
			if (next.transport().hasMore()) {
				read(now);
			}
		}
		catch (IOException ex) {
			close(next.transport());
			cut(ex);
		}
	}

	private void flush() {
		NodeConnection current = this.connection;
		SelectionKey used = this.key;
		if (current == null || used == null || (this.out.isEmpty() && !current.transport().hasUnsent())) {
			return;
		}
		try {
			int interest = current.transport().write(this.out) ? SelectionKey.OP_READ
					: SelectionKey.OP_READ | SelectionKey.OP_WRITE;
			if (used.interestOps() != interest) {
				used.interestOps(interest);
			}
		}
		catch (IOException ex) {
			cut(ex);
		}
	}

	/**
	 * The connection can be read from, or written to again.
	 * @param now the time by the monotonic clock
	 */
	void ready(SelectionKey selected, long now) {
		if (this.dirty) {
			// It is replaced as soon as somebody works here.
			return;
		}
		this.dirty = true;
		if (selected.isValid() && selected.isReadable()) {
			read(now);
		}
		flush();
		this.dirty = false;
	}

	private void read(long now) {
		NodeConnection current = this.connection;
		if (current == null) {
			return;
		}
		try {
			Throwable misplaced = null;
			do {
				int length = current.transport().read(this.replies.buffer());
				if (length < 0) {
					throw new EOFException("node " + this.name + " closed the connection");
				}
				this.heardAt = now;
				misplaced = takeReplies();
			}
			while (misplaced == null && current.transport().hasMore());
			this.needsReader &= this.pipeline.size() > 0;
			if (misplaced != null) {
				// The next connection may lead to another server.
				cut(misplaced);
			}
		}
		catch (IOException | RuntimeException ex) {
			// Also where what has arrived is not the protocol, or answers nothing.
			boolean idle = this.pipeline.size() == 0 && !this.unused;
			cut(ex);
			if (idle && isOpen()) {
				logger.debug("Node {} closed a connection that was idle; it is opened again", this.name);
				connect();
			}
		}
	}

	/**
	 * Take the replies that are complete.
	 * @return one that shows that this connection leads to the wrong server, if any does
	 */
	private @Nullable Throwable takeReplies() {
		Throwable misplaced = null;
		Object reply = this.replies.next();
		while (!ReplyReader.INCOMPLETE.equals(reply)) {
			if (NodeErrors.isMisplaced(reply)) {
				misplaced = (Throwable) reply;
			}
			ScriptCall again = this.pipeline.answered(reply);
			if (again != null) {
				this.pipeline.sent(again);
				this.encoder.write(again, this.out);
			}
			reply = this.replies.next();
		}
		return misplaced;
	}

	/**
	 * Whether a connection is being opened. Any thread.
	 */
	boolean isConnecting() {
		return this.connecting;
	}

	/**
	 * Tell when no connection is being opened any more, or when commands had to wait for
	 * this process. Any thread.
	 */
	void onConnectingEnded(Runnable listener) {
		this.connectingEnded.add(listener);
	}

	/**
	 * Begin the timeouts anew, as after the opening of a connection, if every unanswered
	 * command was written after that time: it had waited for this process, and the node
	 * is not late. Called when everything that has arrived was read.
	 */
	void restartTimeoutsIfWrittenAfter(long time) {
		if (!this.pipeline.isWaitingSince(time)) {
			this.connectingEnded.forEach(Runnable::run);
		}
	}

	/**
	 * Close the connection: what was sent has an unknown fate, and answers could no
	 * longer be told apart. The next command opens another one.
	 */
	void cut(Throwable error) {
		NodeConnection current = this.connection;
		this.connection = null;
		this.key = null;
		this.needsReader = false;
		this.out.clear();
		if (current != null) {
			close(current.transport());
		}
		this.pipeline.lost(NodeErrors.unreachable(error));
	}

	/**
	 * Fail the calls that wait for a connection.
	 */
	private void failWaiting(Vote.Failed failed) {
		while (!this.waiting.isEmpty()) {
			this.waiting.remove().fail(failed);
		}
	}

	private static void close(ByteTransport transport) {
		try {
			transport.close();
		}
		catch (IOException ex) {
			logger.debug("Closing a connection failed", ex);
		}
	}

	private void closeOpened() {
		NodeConnection late = this.opened.getAndSet(null);
		if (late != null) {
			close(late.transport());
		}
	}

	/**
	 * Cut the connection if nothing has arrived since a command was written long ago, and
	 * use one that was silent for long: a firewall may have forgotten it, which would
	 * otherwise be found out by the next lock.
	 * @param now the time by the monotonic clock
	 * @param longAgo a command that was written before this should have its answer
	 * @param idle how long nothing may arrive
	 */
	void check(long now, long longAgo, long idle) {
		if (this.connection == null || this.dirty) {
			return;
		}
		if (owesAnswerSince(longAgo)) {
			cut(new SocketTimeoutException("node " + this.name + " does not answer; its connection was cut"));
		}
		else if (now - this.heardAt >= idle && !isBusy() && isOpen()) {
			ScriptCall ping = new QueryCall(LockScript.PING, List.of());
			ping.needsReader = true;
			buffer(ping, now);
			this.onWork.run();
		}
	}

	/** Whether a command was written before that time, and nothing has arrived since. */
	boolean owesAnswerSince(long time) {
		return this.heardAt - time <= 0 && this.pipeline.isWaitingSince(time);
	}

	/** The commands of a turn were written much later than the turn began. */
	void correctWriteTime(long assumed, long actual) {
		this.pipeline.correctWriteTime(assumed, actual);
	}

	/**
	 * Have the connection closed as soon as everything is answered.
	 * @param forGood whether no other one is to be opened
	 * @param until when to wait no longer, by the monotonic clock
	 * @return completes when it is closed
	 */
	CompletableFuture<Void> beginClosing(boolean forGood, long until) {
		Closing begun = new Closing(forGood, until, new CompletableFuture<>());
		if (this.closed) {
			begun.done.complete(null);
		}
		else {
			// A pause must not replace the final closing.
			this.closing.updateAndGet((earlier) -> (earlier != null && earlier.forGood) ? earlier : begun);
		}
		return begun.done;
	}

	/**
	 * Close the connection in order: what was written last is not to be thrown away.
	 */
	private void close(Closing end) {
		NodeConnection current = this.connection;
		if (current != null) {
			try {
				current.transport().socket().setOption(StandardSocketOptions.SO_LINGER, -1);
				current.transport().end();
			}
			catch (IOException | RuntimeException ex) {
				logger.debug("A connection to be closed is broken already", ex);
			}
		}
		if (end.forGood) {
			this.closed = true;
		}
		cut(end.forGood ? closedError() : new IOException("the connection to node " + this.name + " was not needed"));
		this.closing.compareAndSet(end, null);
		if (end.forGood) {
			closeOpened();
			failWaiting(NodeErrors.unreachable(closedError()));
		}
		end.done.complete(null);
	}

	/**
	 * Close for good, at once.
	 */
	void close() {
		Closing begun = this.closing.get();
		if (!this.closed) {
			close((begun != null && begun.forGood) ? begun : new Closing(true, 0, new CompletableFuture<>()));
		}
	}

	/**
	 * Whether it has not begun to close for good.
	 */
	boolean isOpen() {
		Closing begun = this.closing.get();
		return !this.closed && (begun == null || !begun.forGood);
	}

	@Override
	public String toString() {
		return this.name;
	}

	/**
	 * The connection is to be closed.
	 *
	 * @param forGood whether no other one is to be opened
	 * @param until when to wait no longer for answers
	 * @param done completes when it is closed
	 */
	private record Closing(boolean forGood, long until, CompletableFuture<Void> done) {
	}

}

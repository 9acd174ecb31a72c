package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.RedisSystemException;

/**
 * Sends script calls to one node. A calling thread only adds its call to a queue. A
 * dedicated dispatcher thread owns the connection, sends the queued calls as a pipelined
 * {@link Batch} and delivers the replies. As a result, calls are sent in order, and an
 * unresponsive node blocks only the dispatcher thread.
 * <p>
 * An idle connection is not validated before use. If the connection turns out to be
 * closed, the calls are sent once more on a new connection.
 */
final class NodeDispatcher {

	/**
	 * The maximum number of calls in a batch. A batch must fit into the socket's send
	 * buffer, because a write that blocks has no timeout.
	 */
	private static final int MAX_BATCH = 256;

	private static final int MAX_QUEUED = 100_000;

	private static final long LINGER_NANOS = 200_000;

	private final Supplier<DriverConnection> opener;

	private final String node;

	private final String probeKey;

	private final ServerCheck check;

	private final BlockingQueue<ScriptCall> queue = new LinkedBlockingQueue<>(MAX_QUEUED);

	private final Thread thread;

	/** The listeners that are called before each round trip to the server. */
	final List<Runnable> progressListeners = new CopyOnWriteArrayList<>();

	volatile boolean connecting;

	volatile boolean cluster;

	/**
	 * Whether to wait briefly for a second call when only one call is queued, so that
	 * both calls can be sent together.
	 */
	volatile boolean linger;

	private volatile boolean disconnectRequested;

	private volatile boolean closed;

	private @Nullable DriverConnection connection;

	/**
	 * The failure to report instead of the server's votes if the server has failed the
	 * {@link ServerCheck}, or {@code null} otherwise.
	 */
	private Vote.@Nullable Failed rejection;

	NodeDispatcher(String node, String probeKey, Supplier<DriverConnection> opener, ServerCheck check) {
		this.node = node;
		this.probeKey = probeKey;
		this.opener = opener;
		this.check = check;
		this.thread = DaemonThreads.create("redlock-node-" + node, this::run);
		this.thread.start();
	}

	void send(ScriptCall call) {
		boolean accepted;
		synchronized (this) {
			accepted = !this.closed && this.queue.offer(call);
		}
		if (accepted) {
			LockSupport.unpark(this.thread);
		}
		else {
			call.fail(NodeErrors.unreachable(new IllegalStateException(
					"Node " + this.node + (this.closed ? " is closed" : " has too many queued requests"))));
		}
	}

	private void run() {
		while (!this.closed || !this.queue.isEmpty()) {
			List<ScriptCall> calls = new ArrayList<>();
			if (this.linger && this.queue.size() == 1) {
				LockSupport.parkNanos(this, LINGER_NANOS);
			}
			if (this.queue.drainTo(calls, MAX_BATCH) > 0) {
				this.linger = false;
				dispatch(calls);
			}
			else if (this.disconnectRequested) {
				this.disconnectRequested = false;
				disconnect();
			}
			else if (!Thread.interrupted() && !this.closed && !this.disconnectRequested && this.queue.isEmpty()) {
				LockSupport.park(this);
			}
		}
		disconnect();
	}

	private void dispatch(List<ScriptCall> calls) {
		if (this.connection != null && (this.connection.isStale() || needsNewServerCheck(calls))) {
			disconnect();
		}
		boolean reused = this.connection != null;
		Batch batch = execute(calls);
		Throwable error = batch.findConnectionError();
		if (error != null && reused && !NodeErrors.isTimeout(error)) {
			disconnect();
			batch = execute(calls);
			error = batch.findConnectionError();
		}
		if (error == null) {
			batch.complete(this.rejection);
			return;
		}
		// Also fail the calls that are still queued. Otherwise, they would be sent after
		// their callers have already timed out.
		List<ScriptCall> queued = new ArrayList<>();
		this.queue.drainTo(queued);
		Vote.Failed failure = NodeErrors.unreachable(error);
		batch.complete(this.rejection);
		queued.forEach((call) -> call.fail(failure));
		disconnect();
	}

	/**
	 * Return whether to reconnect to a server that has failed the {@link ServerCheck}.
	 * The quarantine may have ended, or the node's address may now resolve to a different
	 * server.
	 */
	private boolean needsNewServerCheck(List<ScriptCall> calls) {
		return this.rejection != null && calls.stream()
			.anyMatch((call) -> call.script == LockScript.PROBE || call.script == LockScript.INSPECT);
	}

	private Batch execute(List<ScriptCall> calls) {
		try {
			DriverConnection open = (this.connection != null) ? this.connection : connect();
			failRejectedCalls(calls);
			Batch batch = new Batch(calls);
			while (!batch.pending().isEmpty()) {
				this.progressListeners.forEach(Runnable::run);
				batch.accept(roundTrip(open, batch.pending()), this.cluster);
			}
			return batch;
		}
		catch (RuntimeException | Error ex) {
			return Batch.failed(calls, ex);
		}
	}

	private void failRejectedCalls(List<ScriptCall> calls) {
		Vote.Failed failure = this.rejection;
		if (failure != null) {
			calls.stream().filter(ScriptCall::requiresServerCheck).forEach((call) -> call.fail(failure));
			calls.removeIf(ScriptCall::requiresServerCheck);
		}
	}

	/**
	 * Send the calls and wait for their replies. Some drivers can reconnect to a
	 * restarted server without reporting an error. For those drivers, an {@code INFO}
	 * call is added to the pipeline to check that the server is not in its restart
	 * quarantine.
	 */
	private List<?> roundTrip(DriverConnection open, List<ScriptCall> calls) {
		if (this.cluster || this.check.quarantine().isZero() || !open.reconnectsSilently()) {
			return open.execute(calls);
		}
		List<?> replies = open.execute(Stream.concat(calls.stream(), Stream.of(infoCall("server"))).toList());
		if (this.rejection == null) {
			this.rejection = this.check.checkIdentity(this.node, parseInfo(replies.get(calls.size())));
		}
		return replies.subList(0, calls.size());
	}

	private ScriptCall infoCall(String section) {
		ScriptCall call = new QueryCall(LockScript.INFO, List.of(this.probeKey), section);
		call.withSource = true;
		return call;
	}

	/**
	 * Parse the reply to the {@code INFO} command. If the server denies the command or
	 * does not support it, the result has no fields. Any other known error is thrown as a
	 * connection failure, so that the server is not used without having been checked.
	 */
	private static ServerInfo parseInfo(@Nullable Object reply) {
		if (reply instanceof Throwable error && (NodeErrors.endsConnection(error) || NodeErrors.isTemporary(error))) {
			throw new RedisSystemException("INFO failed", error);
		}
		return ServerInfo.parse(String.join("\n", QueryCall.texts(reply)));
	}

	private DriverConnection connect() {
		this.connecting = true;
		this.rejection = null;
		try {
			DriverConnection opened = this.opener.get();
			this.connection = opened;
			this.cluster = opened.isCluster();
			Object info = this.cluster ? opened.execute(List.of(infoCall("default"))).get(0) : opened.info();
			this.rejection = this.check.check(this.node, parseInfo(info), this.cluster);
			return opened;
		}
		finally {
			this.connecting = false;
			this.check.identities().recordAttempt(this.node);
		}
	}

	private void disconnect() {
		if (this.connection != null) {
			this.connection.close();
			this.connection = null;
		}
	}

	/**
	 * Close the connection as soon as no calls are queued. The next call opens a new
	 * connection.
	 */
	void disconnectWhenIdle() {
		this.disconnectRequested = true;
		LockSupport.unpark(this.thread);
	}

	/** Reject new calls, and wait up to the timeout for the queued calls to complete. */
	void close(Duration timeout) {
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.closed = true;
		}
		LockSupport.unpark(this.thread);
		try {
			this.thread.join(timeout.toMillis());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}

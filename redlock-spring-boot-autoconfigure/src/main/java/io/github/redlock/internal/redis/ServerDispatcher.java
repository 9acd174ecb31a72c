package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.Pipeline.Outcome;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * Runs a {@link Pipeline} on a connection to one server. A calling thread only adds its
 * call to the queue, so an unresponsive server blocks no caller.
 * <p>
 * The <em>dispatcher thread</em> opens the connection, reads the replies and delivers
 * them. If no batch is in flight, this thread also sends the next one. While it waits for
 * replies, the <em>writer thread</em> of the connection sends further batches. Neither
 * thread holds the lock during I/O or while it delivers a reply.
 * <p>
 * An idle connection is pinged regularly, so that new replicas are counted, firewalls
 * keep it open, and a dropped connection is discarded before it is needed. If a
 * connection turns out to be closed, its calls are sent once more on a new connection.
 */
final class ServerDispatcher implements Dispatcher {

	private static final long LINGER_NANOS = 200_000;

	/** Longer than the heartbeat interval, so most connections never need a ping. */
	private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(6).toNanos();

	private final String node;

	private final ReplicaRequirement replicas;

	private final Supplier<ServerSession> opener;

	private final LongSupplier clock;

	private final Listener listener;

	private final Thread thread;

	/** Guards the fields below that are not volatile. */
	private final ReentrantLock lock = new ReentrantLock();

	private final Condition dispatcherWork = this.lock.newCondition();

	private final Condition writerWork = this.lock.newCondition();

	private final Pipeline pipeline = new Pipeline();

	private final Pacing pacing = new Pacing();

	/** The batches that have been written to the current connection, oldest first. */
	private final Queue<Flight> flights = new ArrayDeque<>();

	private volatile @Nullable ServerSession session;

	/** Whether a thread is writing a batch to the current connection. */
	private boolean writing;

	/** Whether the current connection has answered a batch. */
	private boolean established;

	private boolean disconnectRequested;

	private boolean closed;

	private volatile boolean connecting;

	private volatile boolean linger;

	ServerDispatcher(String node, ReplicaRequirement replicas, Supplier<ServerSession> opener, LongSupplier clock,
			Listener listener) {
		this.node = node;
		this.replicas = replicas;
		this.opener = opener;
		this.clock = clock;
		this.listener = listener;
		this.thread = DaemonThreads.create("redlock-node-" + node, this::run);
		this.thread.start();
	}

	@Override
	public void send(ScriptCall call) {
		Vote.Failed failure = locked(() -> enqueue(call));
		if (failure != null) {
			call.fail(failure);
		}
	}

	private Vote.@Nullable Failed enqueue(ScriptCall call) {
		if (this.closed) {
			return NodeErrors.unreachable(new IllegalStateException("Node " + this.node + " is closed"));
		}
		if (!this.pipeline.add(call)) {
			return new Vote.Failed(FailureReason.DOWN,
					new IllegalStateException("This instance has too many queued requests for node " + this.node));
		}
		if (!this.pipeline.hasInFlight()) {
			this.dispatcherWork.signal();
		}
		else if (this.pipeline.queueLength() == 1) {
			this.writerWork.signalAll();
		}
		return null;
	}

	private void run() {
		for (Runnable step = locked(this::awaitStep); step != null; step = locked(this::awaitStep)) {
			try {
				step.run();
			}
			catch (RuntimeException | Error ex) {
				// Use the root cause as the message, because driver messages such as
				// "Cannot get Jedis connection" do not say why the connection failed.
				recover(new RedisConnectionFailureException(NestedExceptionUtils.getMostSpecificCause(ex).toString(),
						ex));
			}
		}
		disconnect();
	}

	/** Wait for the dispatcher thread's next task, or return {@code null} to end it. */
	private @Nullable Runnable awaitStep() {
		while (true) {
			Flight oldest = this.flights.peek();
			if (oldest != null) {
				if (this.pipeline.canSend()) {
					this.writerWork.signalAll();
				}
				return () -> receive(oldest);
			}
			if (!this.writing && this.pipeline.canSend()) {
				await(this.dispatcherWork, LINGER_NANOS, () -> this.linger && this.pipeline.queueLength() == 1);
				return this::connectAndSend;
			}
			if (!this.writing && this.closed) {
				return null;
			}
			if (!this.writing && this.disconnectRequested) {
				this.disconnectRequested = false;
				return this::disconnect;
			}
			if (this.writing || this.session == null) {
				this.dispatcherWork.awaitUninterruptibly();
				continue;
			}
			long interval = this.replicas.isAutomatic() ? ReplicaRequirement.REFRESH_NANOS : KEEP_ALIVE_NANOS;
			await(this.dispatcherWork, interval, this::isIdle);
			if (isIdle()) {
				this.pipeline.add(new QueryCall(LockScript.PING, List.of()));
			}
		}
	}

	private boolean isIdle() {
		return !this.pipeline.canSend() && !this.closed && !this.disconnectRequested;
	}

	private void connectAndSend() {
		ServerSession current = this.session;
		if (current != null && (current.isStale() || needsNewServerCheck(current))) {
			disconnect();
			current = null;
		}
		ServerSession open = (current != null) ? current : connect();
		locked(() -> takeBatch(open)).run();
	}

	/**
	 * Return whether to reconnect to a server that has failed the {@link ServerCheck}.
	 * The quarantine may have ended, or the node's address may now resolve to a different
	 * server.
	 */
	private boolean needsNewServerCheck(ServerSession current) {
		return current.rejection() != null && locked(() -> this.pipeline
			.hasQueued((call) -> call.script == LockScript.PROBE || call.script == LockScript.INSPECT));
	}

	private ServerSession connect() {
		this.connecting = true;
		try {
			ServerSession opened = this.opener.get();
			this.session = opened;
			update(() -> this.pipeline.connected(opened.target));
			this.listener.onProgress();
			// At the thread limit, the dispatcher thread sends one batch at a time.
			DaemonThreads.tryStart("redlock-writer-" + this.node, () -> sendAhead(opened));
			return opened;
		}
		finally {
			this.connecting = false;
		}
	}

	private void sendAhead(ServerSession own) {
		for (Runnable write = locked(() -> awaitBatch(own)); write != null; write = locked(() -> awaitBatch(own))) {
			write.run();
		}
	}

	/** Wait for the writer thread's next task, or return {@code null} to end it. */
	private @Nullable Runnable awaitBatch(ServerSession own) {
		while (this.session == own) {
			if (this.writing || this.flights.isEmpty() || !this.pipeline.canSend() || !own.canSendAhead()) {
				this.writerWork.awaitUninterruptibly();
			}
			else if (isBatchEarly()) {
				await(this.writerWork, this.pacing.delay(this.clock.getAsLong()),
						() -> this.session == own && isBatchEarly());
			}
			else {
				return takeBatch(own);
			}
		}
		return null;
	}

	private boolean isBatchEarly() {
		return this.pacing.delay(this.clock.getAsLong()) > 0 && this.pipeline.queueLength() < Pipeline.MAX_BATCH;
	}

	/** Take the next batch from the pipeline, and return the task that writes it. */
	private Runnable takeBatch(ServerSession open) {
		List<Outcome> unsent = new ArrayList<>();
		boolean replay = this.pipeline.hasReplays();
		List<Invocation> batch = this.pipeline.nextBatch(open.rejection(), unsent);
		long now = this.clock.getAsLong();
		this.pacing.recordBatch(now);
		this.writing = !batch.isEmpty();
		this.linger = false;
		return () -> {
			if (replay) {
				this.listener.onProgress();
			}
			if (!batch.isEmpty()) {
				register(open, new Flight(now, open.send(batch)));
			}
			deliver(unsent);
		};
	}

	private void register(ServerSession open, Flight flight) {
		boolean abandoned = locked(() -> {
			if (this.session != open) {
				return true;
			}
			this.writing = false;
			this.flights.add(flight);
			this.dispatcherWork.signal();
			return false;
		});
		if (abandoned) {
			open.close();
		}
	}

	private void receive(Flight flight) {
		ServerSession open = Objects.requireNonNull(this.session);
		List<?> replies = flight.replies.get();
		List<Outcome> outcomes = new ArrayList<>();
		Throwable error = locked(() -> {
			Throwable failure = this.pipeline.accept(replies, open.rejection(), outcomes);
			if (failure == null) {
				this.flights.remove();
				this.established = true;
				this.pacing.recordRoundTrip(this.clock.getAsLong() - flight.sentAt);
			}
			return failure;
		});
		deliver(outcomes);
		if (error != null) {
			recover(error);
		}
		else if (open.isUnreplicated()) {
			// A new connection can lead to a promoted replica. It also avoids waiting for
			// the missing replica once for each remaining batch.
			ServerSession detached = locked(this::detachSession);
			update(this.pipeline::replayAll);
			Optional.ofNullable(detached).ifPresent(ServerSession::close);
		}
	}

	/** Discard a failed connection, and either repeat or fail its calls. */
	private void recover(Throwable error) {
		boolean replay = locked(() -> this.established) && !NodeErrors.isTimeout(error);
		ServerSession failed = locked(this::detachSession);
		List<Outcome> outcomes = new ArrayList<>();
		if (replay) {
			update(this.pipeline::replayAll);
		}
		else {
			Vote.Failed failure = NodeErrors.unreachable(error);
			this.listener.onConnectionFailure(failure);
			update(() -> this.pipeline.failAll(failure, outcomes));
		}
		deliver(outcomes);
		if (failed != null) {
			failed.close();
		}
	}

	private void disconnect() {
		ServerSession open = locked(this::detachSession);
		if (open != null) {
			open.close();
		}
	}

	/**
	 * Stop using the current connection, and return it if the caller must close it. If
	 * the writer thread is still writing, that thread closes the connection afterward. A
	 * write can block indefinitely, and Jedis would reopen a socket that was closed.
	 */
	private @Nullable ServerSession detachSession() {
		ServerSession unused = this.writing ? null : this.session;
		this.session = null;
		this.writing = false;
		this.established = false;
		this.flights.clear();
		this.writerWork.signalAll();
		return unused;
	}

	private void deliver(List<Outcome> outcomes) {
		for (Outcome outcome : outcomes) {
			if (!(outcome.reply() instanceof Throwable error && this.listener.redirect(outcome.call(), error))) {
				outcome.deliver();
			}
		}
	}

	@Override
	public void linger() {
		this.linger = true;
	}

	@Override
	public boolean isConnecting() {
		return this.connecting;
	}

	@Override
	public boolean isCluster() {
		ServerSession open = this.session;
		return open != null && open.target == Pipeline.Target.ANY_SERVER;
	}

	@Override
	public List<String> warnings() {
		return this.replicas.warnings();
	}

	@Override
	public void disconnectWhenIdle() {
		update(() -> {
			this.disconnectRequested = true;
			this.dispatcherWork.signal();
		});
	}

	@Override
	public void close(Duration timeout) {
		update(() -> {
			this.closed = true;
			this.dispatcherWork.signal();
		});
		try {
			TimeUnit.NANOSECONDS.timedJoin(this.thread, timeout.toNanos());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private <T extends @Nullable Object> T locked(Supplier<T> action) {
		this.lock.lock();
		try {
			return action.get();
		}
		finally {
			this.lock.unlock();
		}
	}

	private void update(Runnable action) {
		this.lock.lock();
		try {
			action.run();
		}
		finally {
			this.lock.unlock();
		}
	}

	/** Wait while a predicate is true, for at most the given time. */
	private static void await(Condition condition, long nanos, BooleanSupplier waiting) {
		try {
			long remaining = nanos;
			while (remaining > 0 && waiting.getAsBoolean()) {
				remaining = condition.awaitNanos(remaining);
			}
		}
		catch (InterruptedException ex) {
			// Only closing the dispatcher ends its threads. An interrupt ends this wait.
		}
	}

	/** A batch that has been written, with the function that waits for its replies. */
	private record Flight(long sentAt, Supplier<List<?>> replies) {
	}

	/** Receives the events of a dispatcher on its threads. Methods must not block. */
	@FunctionalInterface
	interface Listener {

		/** See {@link LockNode#onProgress}. */
		void onProgress();

		/** Called before the pending calls fail because there is no connection. */
		default void onConnectionFailure(Vote.Failed failure) {
		}

		/** Take over a call that has received an error reply, or return {@code false}. */
		default boolean redirect(ScriptCall call, Throwable error) {
			return false;
		}

	}

}

package io.github.redlock.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.data.redis.connection.RedisClusterConnection;
import org.springframework.data.redis.connection.RedisConnection;

/**
 * A node reached through one connection factory, whatever its driver.
 * <p>
 * Callers put requests into a queue; one dispatcher thread takes all that have gathered
 * and sends them together, so that they take one round trip, and those for one lock reach
 * the node in the order in which they were handed over. No caller ever blocks. A
 * connection that fails in any way, or leads to the wrong server, is closed: the fate of
 * what was sent on it is unknown. The next request opens another.
 * <p>
 * A driver does not tell when an idle connection ends. So a connection that was idle is
 * tried first, and replaced if it is dead, before anything that counts is written to it.
 * Once in a while it is used anyway, because a firewall forgets connections.
 * <p>
 * The file is long because one thread owns the queue, the connection and its checks.
 */
final class RedisLockNode extends ServerNode {

	/** A connection that was not used for this long is tried before it is used. */
	static final Duration IDLE = Duration.ofMillis(200);

	/**
	 * Well below the idle timeouts of firewalls, which begin at a minute.
	 */
	private static final Duration IDLE_CHECK = Duration.ofSeconds(15);

	private static final int MAX_BATCH = 256;

	/**
	 * How long closing waits for the last requests. A healthy node needs a round trip.
	 */
	private static final Duration LAST_REQUESTS = Duration.ofMillis(200);

	private static final Logger logger = LoggerFactory.getLogger(RedisLockNode.class);

	private final Supplier<RedisConnection> opener;

	private final @Nullable ServerCheck check;

	private final BlockingQueue<ScriptCall> queue = new LinkedBlockingQueue<>();

	/** No connection is opened any more. */
	private volatile boolean closing;

	/** The dispatcher takes no more requests. */
	private volatile boolean ended;

	private final Thread dispatcher;

	private final DriverPipeline pipeline;

	private @Nullable RedisConnection connection;

	/** What takes the place of the votes of the server behind the connection. */
	private Vote.@Nullable Failed withheld;

	private volatile boolean cluster;

	private volatile boolean connecting;

	private final List<Runnable> connectingEnded = new CopyOnWriteArrayList<>();

	/**
	 * Create a node.
	 * @param opener opens a connection; called for each new one, by the dispatcher
	 * @param check looks at the server behind a new connection, {@code null} where that
	 * is not one server
	 * @param connectTime how long opening a connection may take
	 * @param notices hears of releases
	 */
	RedisLockNode(String name, Supplier<RedisConnection> opener, LockKeys keys, @Nullable ServerCheck check,
			Duration connectTime, @Nullable ReleaseSubscription notices) {
		super(name, keys, notices, (check != null) ? check.identities() : new ServerIdentities(), connectTime);
		this.opener = opener;
		this.check = check;
		this.pipeline = new DriverPipeline(name);
		this.dispatcher = IoThreads.daemon(this::dispatch, "redlock-node-" + name);
		this.dispatcher.start();
	}

	@Override
	void send(ScriptCall call) {
		this.queue.add(call);
		boolean late = this.ended || (this.closing && !(call instanceof Mark));
		if (late && this.queue.remove(call)) {
			failAll(List.of(call), closedError());
		}
	}

	private IllegalStateException closedError() {
		return new IllegalStateException("node " + name() + " is closed");
	}

	private void dispatch() {
		try {
			while (!this.ended) {
				dispatchNext();
			}
			logger.debug("Dispatcher of node {} ends", name());
		}
		finally {
			this.ended = true;
			disconnect();
			this.pipeline.close();
			List<ScriptCall> late = new ArrayList<>();
			this.queue.drainTo(late);
			failAll(late, closedError());
		}
	}

	/**
	 * Wait for a request, and send it with all that have gathered behind it. Whatever is
	 * thrown concerns these alone: without its dispatcher the node would be gone for
	 * good.
	 */
	private void dispatchNext() {
		List<ScriptCall> batch = new ArrayList<>();
		try {
			ScriptCall first = this.queue.poll(IDLE.toMillis(), TimeUnit.MILLISECONDS);
			if (first == null) {
				first = this.queue.poll(IDLE_CHECK.toMillis(), TimeUnit.MILLISECONDS);
				tryConnection();
			}
			while (first != null && !(first instanceof Mark) && batch.size() < MAX_BATCH) {
				batch.add(first);
				first = this.queue.poll();
			}
			if (!batch.isEmpty()) {
				execute(batch);
				batch.clear();
			}
			if (first instanceof Mark mark) {
				mark.action.run();
			}
			else if (first != null) {
				batch.add(first);
				execute(batch);
			}
		}
		catch (InterruptedException ex) {
			// The end, or somebody else's interrupt, which means nothing here.
			this.ended |= this.closing;
		}
		catch (RuntimeException | Error ex) {
			giveUp(batch, ex);
		}
	}

	private void giveUp(List<ScriptCall> batch, Throwable error) {
		try {
			disconnect();
			failAll(batch, error);
			logger.error("Requests to node {} have failed unexpectedly; the next ones are sent on another connection",
					name(), error);
		}
		catch (RuntimeException | Error ex) {
			// There may be no memory left. The timers of the requests give them up.
		}
	}

	/**
	 * Find out whether a connection that was idle is still there.
	 */
	private void tryConnection() {
		RedisConnection connection = this.connection;
		if (connection != null) {
			try {
				connection.ping();
				look(connection);
			}
			catch (RuntimeException | Error ex) {
				logger.debug("The idle connection to node {} is dead; the next request opens another", name(), ex);
				disconnect();
			}
		}
	}

	private void execute(List<ScriptCall> calls) {
		RedisConnection connection;
		try {
			connection = connect(calls);
		}
		catch (RuntimeException | Error ex) {
			disconnect();
			failAll(calls, ex);
			return;
		}
		ScriptPipeline sent = new ScriptPipeline();
		List<ScriptCall> next = List.of();
		try {
			next = withoutVotes(calls);
			for (boolean bySha = true; !next.isEmpty(); bySha = false) {
				next.forEach(sent::sent);
				List<?> answers = this.pipeline.send(connection, next.stream().map(DriverCommand::of).toList(), bySha);
				if (answers.stream().anyMatch(NodeErrors::endsConnection)) {
					disconnect();
				}
				next = settle(sent, answers);
				if (!next.isEmpty()) {
					// It has forgotten a script, perhaps because it was restarted.
					look(connection);
					next = withoutVotes(next);
				}
			}
		}
		catch (RuntimeException | Error ex) {
			disconnect();
			sent.lost(NodeErrors.unreachable(ex));
			// Some were to be sent again. The others have their votes, and keep them.
			failAll(next, ex);
		}
	}

	/**
	 * Take the answers to what was sent.
	 * @return what has to be sent again, by text
	 */
	static List<ScriptCall> settle(ScriptPipeline sent, List<?> answers) {
		List<ScriptCall> again = new ArrayList<>();
		for (Object answer : answers) {
			ScriptCall call = sent.answered((answer != null) ? answer : ReplyReader.NULL);
			if (call != null) {
				again.add(call);
			}
		}
		return again;
	}

	private List<ScriptCall> withoutVotes(List<ScriptCall> calls) {
		Vote.Failed withheld = this.withheld;
		if (withheld == null) {
			return calls;
		}
		List<ScriptCall> rest = new ArrayList<>();
		for (ScriptCall call : calls) {
			if (call.isVote()) {
				call.fail(withheld);
			}
			else {
				rest.add(call);
			}
		}
		return rest;
	}

	/**
	 * A server that must not vote is connected to anew by each probe, and checked again.
	 */
	private RedisConnection connect(List<ScriptCall> calls) {
		boolean probe = calls.stream().anyMatch((call) -> call.script() == LockScript.PROBE);
		if (probe && this.withheld != null) {
			disconnect();
		}
		RedisConnection connection = this.connection;
		if (connection == null) {
			if (this.closing) {
				throw closedError();
			}
			return open();
		}
		if (probe) {
			look(connection);
		}
		return connection;
	}

	private RedisConnection open() {
		this.connecting = true;
		try {
			RedisConnection opened = this.opener.get();
			this.connection = opened;
			this.cluster = opened instanceof RedisClusterConnection;
			look(opened);
			return opened;
		}
		finally {
			this.connecting = false;
			this.connectingEnded.forEach(Runnable::run);
			this.identities.tried(name());
		}
	}

	/**
	 * Find out whether the server behind a connection may vote. Done again now and then:
	 * a driver may have connected by itself to one that was restarted.
	 */
	private void look(RedisConnection connection) {
		this.withheld = (this.check != null) ? this.check.check(name(), () -> serverInfo(connection)).withheld() : null;
	}

	@Override
	public boolean isConnecting() {
		return this.connecting;
	}

	@Override
	public void onConnectingEnded(Runnable listener) {
		this.connectingEnded.add(listener);
	}

	/**
	 * A driver does not tell what has arrived. So this waits for everything that was
	 * handed over: a pause of this process, or a dispatcher that is loading classes, ends
	 * well before the timeout of the driver.
	 */
	@Override
	public CompletionStage<Void> catchUp() {
		CompletableFuture<Void> reached = new CompletableFuture<>();
		send(new Mark(() -> reached.complete(null)));
		return reached;
	}

	private static String serverInfo(RedisConnection connection) {
		Properties info = connection.serverCommands().info("server");
		StringBuilder text = new StringBuilder();
		if (info != null) {
			info.forEach((key, value) -> text.append(key).append(':').append(value).append('\n'));
		}
		return text.toString();
	}

	/**
	 * A server of a cluster knows only those who listen there.
	 */
	@Override
	boolean countsListeners() {
		return !this.cluster;
	}

	@Override
	void closeConnection() {
		send(new Mark(() -> {
			disconnect();
			if (this.opener instanceof LazyConnectionFactory own) {
				own.destroy();
			}
		}));
	}

	private void disconnect() {
		RedisConnection connection = this.connection;
		this.connection = null;
		if (connection != null) {
			try {
				connection.close();
			}
			catch (RuntimeException ex) {
				logger.debug("Closing a broken connection to node {} failed", name(), ex);
			}
		}
	}

	private static void failAll(List<ScriptCall> calls, Throwable error) {
		Vote.Failed failed = NodeErrors.unreachable(error);
		calls.forEach((call) -> call.fail(failed));
	}

	/**
	 * Stop the dispatcher, after it has sent what it was given. The connection factory
	 * stays open. Waits for a short time, for a node that does not answer.
	 */
	@Override
	public void close() {
		close(LAST_REQUESTS);
	}

	/**
	 * Close.
	 * @param patience how long the last requests may take
	 */
	void close(Duration patience) {
		closeNotices();
		this.closing = true;
		send(new Mark(() -> this.ended = true));
		if (Thread.currentThread() == this.dispatcher) {
			return;
		}
		try {
			this.dispatcher.join(patience.toMillis());
			this.dispatcher.interrupt();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * What is done when everything in front of it was sent and answered, or has failed.
	 */
	private static final class Mark extends QueryCall {

		private final Runnable action;

		private Mark(Runnable action) {
			super(LockScript.PING, List.of());
			this.action = action;
		}

		@Override
		void fail(Vote.Failed failure) {
			this.action.run();
		}

	}

}

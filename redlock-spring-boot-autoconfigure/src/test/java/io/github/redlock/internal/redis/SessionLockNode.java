/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import io.github.redlock.internal.redis.script.ScriptCall;

import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * A node that takes the steps of {@link ServerDispatcher} in virtual time, with one batch
 * in flight. The production classes make all decisions about replicas and repetitions.
 */
public final class SessionLockNode extends ScriptLockNode {

	/** The shortest interval at which the replicas are counted. */
	private static final long TICK_NANOS = Duration.ofMillis(250).toNanos();

	private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(1);

	private final Pipeline pipeline = new Pipeline();

	private final ServerCheck check;

	private final TimeSource time;

	private final Topology topology;

	private final Supplier<Connection> opener;

	private final ReplicaRequirement replicas;

	private final RestartPause pause;

	private Runnable onProgress;

	private Runnable onRestart;

	private Connection connection;

	private ServerSession session;

	private int generation;

	private boolean established;

	private boolean waiting;

	private boolean closed;

	public SessionLockNode(String name, ServerPolicy policy, TimeSource time, Topology topology,
			Supplier<Connection> opener) {
		super(name, new LockKeys(""));
		this.check = new ServerCheck(policy, new ServerIdentities(), true);
		this.time = time;
		this.topology = topology;
		this.opener = opener;
		this.replicas = new ReplicaRequirement("node", null, REPLICA_TIMEOUT, time::nanoTime, () -> this.generation++);
		this.pause = new RestartPause(name, policy, time::nanoTime, () -> this.onRestart.run());
		keepAlive();
	}

	private void keepAlive() {
		if ((this.session != null) ? this.replicas.nanosUntilRefresh() <= 0 : this.connection != null) {
			pingIfIdle();
		}
		if (!this.closed) {
			this.time.schedule(TICK_NANOS, this::keepAlive);
		}
	}

	private void pingIfIdle() {
		if (!this.pipeline.canSend() && !this.pipeline.hasInFlight()) {
			send(new QueryCall(LockScript.PING, List.of()));
		}
	}

	@Override
	void send(ScriptCall call) {
		this.pipeline.add(call);
		this.time.schedule(0, this::sendNext);
	}

	private void sendNext() {
		if (this.closed || this.pipeline.hasInFlight() || !this.pipeline.canSend()) {
			return;
		}
		try {
			if (this.session == null || this.session.isStale()) {
				connect();
			}
		}
		catch (DataAccessResourceFailureException ex) {
			recover(ex);
			return;
		}
		List<Pipeline.Outcome> unsent = new ArrayList<>();
		List<Invocation> batch = this.pipeline.nextBatch(this.session.rejectionOrPause(), true, unsent);
		if (!batch.isEmpty()) {
			Wait wait = batch.stream().anyMatch(Invocation::requiresReplicas) ? this.replicas.nextWait() : null;
			this.waiting = wait != null;
			Supplier<List<?>> replies = this.session.send(batch, wait);
			this.connection.onReplies = () -> receive(replies);
		}
		unsent.forEach(Pipeline.Outcome::deliver);
	}

	private void connect() {
		disconnect();
		this.connection = this.opener.get();
		this.session = ServerSession.open("node", () -> this.connection, this.check, this.topology, this.replicas,
				this.pause, new DataMarker(this.keys::markerKey));
		this.pipeline.connected(Pipeline.Target.SINGLE_REQUESTS);
		this.onProgress.run();
	}

	private void receive(Supplier<List<?>> sent) {
		if (this.waiting) {
			this.waiting = false;
			this.onProgress.run();
		}
		try {
			accept(sent.get());
		}
		catch (DataAccessException ex) {
			recover(ex);
		}
		sendNext();
	}

	private void accept(List<?> replies) {
		if (this.session.isWorthRepeating()) {
			this.pipeline.keepRepliesToReleases(replies);
			this.pipeline.replayAll();
			disconnect();
			return;
		}
		List<Pipeline.Outcome> outcomes = new ArrayList<>();
		Throwable error = this.pipeline.accept(replies, this.session.rejectionOrPause(), outcomes);
		this.established |= error == null;
		outcomes.forEach(Pipeline.Outcome::deliver);
		if (error != null) {
			recover(error);
		}
		else if (this.session.isUnreplicated()) {
			disconnect();
			pingIfIdle();
		}
	}

	private void recover(Throwable error) {
		List<Pipeline.Outcome> outcomes = new ArrayList<>();
		if (this.established) {
			this.pipeline.replayAll();
		}
		else {
			this.pipeline.failAll(NodeErrors.unreachable(error), outcomes);
		}
		disconnect();
		outcomes.forEach(Pipeline.Outcome::deliver);
	}

	private void disconnect() {
		Optional.ofNullable(this.session).ifPresent(ServerSession::close);
		this.session = null;
		this.established = false;
	}

	@Override
	public int generation() {
		return this.generation;
	}

	@Override
	public boolean isDelayed() {
		return this.waiting;
	}

	@Override
	public Duration maxDelay() {
		return REPLICA_TIMEOUT.multipliedBy(2);
	}

	@Override
	public void onProgress(Runnable listener) {
		this.onProgress = listener;
	}

	@Override
	public void onRestart(Runnable listener) {
		this.onRestart = listener;
	}

	@Override
	public Optional<Pause> restartPause(Duration ttl) {
		return this.pause.current(ttl);
	}

	@Override
	public void close() {
		this.closed = true;
		disconnect();
	}

	/** A simulated connection, which reports when the replies to a batch have arrived. */
	public abstract static class Connection extends StubConnection {

		private Runnable onReplies;

		/** Let the node read the replies, if it is still waiting for them. */
		protected final void repliesArrived() {
			Runnable action = this.onReplies;
			this.onReplies = null;
			Optional.ofNullable(action).ifPresent(Runnable::run);
		}

		@Override
		public void close() {
			this.onReplies = null;
		}

	}

}

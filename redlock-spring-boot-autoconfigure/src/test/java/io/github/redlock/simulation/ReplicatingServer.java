/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.SessionLockNode;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.support.VirtualTime;

import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * A model of a Redis server that replicates exclusive locks. It reports its state in the
 * format of {@code INFO}.
 */
final class ReplicatingServer {

	/** The {@code repl-timeout} that the documentation recommends. */
	static final long REPLICATION_TIMEOUT = 10_000;

	final Address address;

	private final VirtualTime time;

	private final Random random;

	private final boolean monitored;

	private final List<Feed> feeds = new ArrayList<>();

	private final List<Connection> connections = new ArrayList<>();

	private Data data = new Data(new HashMap<>(), "", 0);

	private Data snapshot;

	private String runId;

	private long startedAt;

	private String formerId = "0";

	private long formerOffset = -1;

	private boolean running;

	private long stalledUntil;

	/** The server that this one is configured to replicate, if any. */
	private ReplicatingServer master;

	/** The connection to that server, if it is open. */
	private Feed upstream;

	ReplicatingServer(VirtualTime time, Random random, int port, boolean monitored) {
		this.time = time;
		this.random = random;
		this.address = new Address("server", port);
		this.monitored = monitored;
		start(Restart.EMPTY);
		everySecond();
	}

	private long now() {
		return this.time.elapsed().toMillis();
	}

	/** Run an action of this server after a delay, or else when its stall has ended. */
	private void later(long millis, Runnable action) {
		this.time.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> {
			if (now() < this.stalledUntil) {
				later(this.stalledUntil - now(), action);
			}
			else {
				action.run();
			}
		});
	}

	private void everySecond() {
		if (this.running && this.master != null && this.upstream == null && this.master.running) {
			this.upstream = this.master.new Feed(this);
		}
		Optional.ofNullable(this.upstream).ifPresent(Feed::acknowledge);
		List.copyOf(this.feeds)
			.stream()
			.filter((feed) -> now() - feed.heardAt > REPLICATION_TIMEOUT)
			.forEach(Feed::close);
		if (this.running && this.master == null && this.random.nextBoolean()) {
			write("cache", null);
		}
		later(1000, this::everySecond);
	}

	void start(Restart restart) {
		this.running = true;
		this.runId = "run" + this.random.nextLong();
		this.startedAt = now();
		this.formerId = (restart == Restart.SNAPSHOT) ? this.snapshot.id : "0";
		this.formerOffset = (restart == Restart.SNAPSHOT) ? this.snapshot.offset + 1 : -1;
		this.data = switch (restart) {
			case EMPTY -> new Data(new HashMap<>(), this.runId, 0);
			case SNAPSHOT -> this.snapshot.copy(this.runId);
			case APPEND_ONLY_FILE -> new Data(this.data.locks, this.runId, 0);
		};
	}

	void save() {
		this.snapshot = this.data.copy(this.data.id);
	}

	/** Replace the AOF with the copy from the latest {@link #save()}. */
	void restoreBackup() {
		this.data = this.snapshot.copy(this.data.id);
	}

	void crash() {
		this.running = false;
		disconnectClients();
		follow(this.master);
	}

	void stall(long millis) {
		this.stalledUntil = now() + millis;
	}

	/** Stop acknowledging, without closing the connection to the master. */
	void hang() {
		this.upstream.silent = true;
		this.running = false;
	}

	/** Become the replica of a server, after ending all current replication. */
	void follow(ReplicatingServer master) {
		List.copyOf(this.feeds).forEach(Feed::close);
		Optional.ofNullable(this.upstream).ifPresent(Feed::close);
		this.master = master;
	}

	void promote() {
		follow(null);
		this.formerId = this.data.id;
		this.formerOffset = this.data.offset + 1;
		this.data = this.data.copy("history" + this.random.nextLong());
	}

	/** Return the value of a lock, or {@code null} if it is free. */
	String get(String resource) {
		Key key = this.data.locks.get(resource);
		return (key != null && key.expiresAt > now()) ? key.value : null;
	}

	private void write(String resource, Key key) {
		this.data.apply(resource, key);
		this.feeds.forEach((feed) -> feed.send(resource, key));
	}

	private String info() {
		StringBuilder info = new StringBuilder("""
				redis_mode:standalone
				run_id:%s
				uptime_in_seconds:%d
				role:%s
				master_replid:%s
				master_replid2:%s
				master_repl_offset:%d
				second_repl_offset:%d
				connected_slaves:%d
				""".formatted(this.runId, now() / 1000 - this.startedAt / 1000,
				(this.master != null) ? "slave" : "master", this.data.id, this.formerId, this.data.offset,
				this.formerOffset, this.feeds.size()));
		for (Feed feed : this.feeds) {
			info.append("slave%d:ip=server,port=%d,state=%s,offset=%d,lag=%d\n".formatted(this.feeds.indexOf(feed),
					feed.replica.address.port(), feed.online ? "online" : "wait_bgsave", feed.acknowledged,
					now() / 1000 - feed.heardAt / 1000));
		}
		return info.toString();
	}

	private Object execute(Invocation invocation) {
		List<String> arguments = invocation.arguments();
		boolean writes = invocation.script == LockScript.LOCK || invocation.script == LockScript.PROBE;
		if (writes && this.master != null) {
			return new IllegalStateException("READONLY You can't write against a read only replica.");
		}
		return switch (invocation.script) {
			case INFO -> List.of(info());
			case MARKER -> marker(invocation.keys(), arguments);
			case SENTINELS -> List.of("channel", this.monitored ? 3L : 0L);
			case LOCK -> List.of(arguments.get(0),
					lock(arguments.get(1).split(" "), invocation.keys().get(0), arguments.get(2)));
			case PROBE -> {
				write("probe", null);
				yield List.of("GRANTED");
			}
			default -> List.of("PONG");
		};
	}

	/** Follow {@code marker.lua}, with one key for each member of the marker. */
	private List<?> marker(List<String> keys, List<String> arguments) {
		String marker = keys.getFirst();
		long found = count(marker + arguments.get(1));
		Key notice = this.data.locks.get(keys.getLast());
		long storedAge = (get(keys.getLast()) != null) ? Long.parseLong(notice.value) - (notice.expiresAt - now()) : -1;
		long age = Long.parseLong(arguments.get(2));
		if (this.master == null) {
			write(marker + arguments.getFirst(),
					new Key(Long.toString(count(marker + arguments.getFirst()) + 1), Long.MAX_VALUE));
			if (age >= 0 && (storedAge < 0 || storedAge - age > Long.parseLong(arguments.get(4)))) {
				write(keys.getLast(), new Key(arguments.get(3), now() + Long.parseLong(arguments.get(3)) - age));
			}
		}
		return List.of(count(marker + arguments.getFirst()), found, storedAge);
	}

	private long count(String key) {
		return (get(key) != null) ? Long.parseLong(get(key)) : 0;
	}

	private Object lock(String[] options, String resource, String value) {
		String holder = get(resource);
		boolean acquires = options[0].equals("ACQUIRE") || options[0].equals("REPAIR");
		if (value.equals(holder) || (acquires && holder == null)) {
			long expiresAt = now() + Long.parseLong(options[3]);
			boolean keepsLonger = holder != null && !options[0].equals("RELEASE");
			write(resource, new Key(value,
					keepsLonger ? Math.max(expiresAt, this.data.locks.get(resource).expiresAt) : expiresAt));
			return List.of("GRANTED");
		}
		return acquires ? List.of("HELD", 0L, 1000L, holder) : List.of("MISSING");
	}

	/**
	 * Open a connection.
	 * @param stale whether the client knows that this server is no longer the master
	 */
	SessionLockNode.Connection connect(BooleanSupplier stale) {
		if (!this.running) {
			throw new RedisConnectionFailureException("connection refused");
		}
		Connection connection = new Connection(stale);
		this.connections.add(connection);
		return connection;
	}

	void disconnectClients() {
		List.copyOf(this.connections).forEach(Connection::reset);
	}

	/** What a server loads when it starts. */
	enum Restart {

		EMPTY, SNAPSHOT, APPEND_ONLY_FILE

	}

	private record Key(String value, long expiresAt) {
	}

	/** The keys, and their position in a replication history. */
	private static final class Data {

		private final Map<String, Key> locks;

		private final String id;

		private long offset;

		Data(Map<String, Key> locks, String id, long offset) {
			this.locks = locks;
			this.id = id;
			this.offset = offset;
		}

		Data copy(String id) {
			return new Data(new HashMap<>(this.locks), id, this.offset);
		}

		void apply(String resource, Key key) {
			this.locks.put(resource, key);
			this.offset += 10;
		}

	}

	/** The connection of a replica to this server. */
	private final class Feed {

		private final ReplicatingServer replica;

		private final long latency = ReplicatingServer.this.random.nextLong(1, 20);

		private boolean online;

		private boolean silent;

		private long acknowledged;

		private long heardAt = now();

		Feed(ReplicatingServer replica) {
			this.replica = replica;
			ReplicatingServer.this.feeds.add(this);
			later(ReplicatingServer.this.random.nextBoolean() ? 50 : 2500, () -> {
				if (isOpen()) {
					this.online = true;
					replica.data = ReplicatingServer.this.data.copy(ReplicatingServer.this.data.id);
					replica.formerId = "0";
					replica.formerOffset = -1;
					acknowledge();
				}
			});
		}

		private boolean isOpen() {
			return this.replica.upstream == this && !this.silent;
		}

		void send(String resource, Key key) {
			if (this.online) {
				this.replica.later(this.latency, () -> {
					if (isOpen()) {
						this.replica.data.apply(resource, key);
						acknowledge();
					}
				});
			}
		}

		void acknowledge() {
			long offset = this.online ? this.replica.data.offset : 0;
			later(this.latency, () -> {
				if (isOpen()) {
					this.acknowledged = Math.max(this.acknowledged, offset);
					this.heardAt = now();
					List.copyOf(ReplicatingServer.this.connections).forEach(Connection::checkWait);
				}
			});
		}

		void close() {
			ReplicatingServer.this.feeds.remove(this);
			this.replica.upstream = null;
		}

	}

	/**
	 * The connection of a client, which notices a reset only when it waits for replies.
	 */
	private final class Connection extends SessionLockNode.Connection {

		private final long latency = ReplicatingServer.this.random.nextLong(1, 10);

		private final BooleanSupplier stale;

		private boolean open = true;

		private List<Object> replies;

		private Wait wait;

		private long waitUntil;

		private long written;

		Connection(BooleanSupplier stale) {
			this.stale = stale;
		}

		@Override
		public Object info() {
			return List.of(ReplicatingServer.this.info());
		}

		@Override
		public boolean isStale() {
			return this.stale.getAsBoolean();
		}

		@Override
		public Supplier<List<?>> send(List<Invocation> batch, Wait wait) {
			Invocation first = batch.get(0);
			if (first.script == LockScript.MARKER) {
				// Like INFO, this is part of opening the connection, which takes no time.
				return () -> List.of(execute(first));
			}
			later(this.latency, () -> {
				if (!this.open) {
					repliesArrived();
					return;
				}
				long before = ReplicatingServer.this.data.offset;
				this.replies = new ArrayList<>(batch.stream().map(ReplicatingServer.this::execute).toList());
				this.written = (ReplicatingServer.this.data.offset > before) ? ReplicatingServer.this.data.offset
						: this.written;
				if (wait == null) {
					reply();
					return;
				}
				this.wait = wait;
				this.waitUntil = now() + wait.timeoutMillis();
				later(wait.timeoutMillis(), this::checkWait);
				checkWait();
			});
			return () -> {
				if (!this.open) {
					throw new RedisConnectionFailureException("connection reset");
				}
				return this.replies;
			};
		}

		void checkWait() {
			long acknowledged = ReplicatingServer.this.feeds.stream()
				.filter((feed) -> feed.online && feed.acknowledged >= this.written)
				.count();
			if (this.wait != null && (acknowledged >= this.wait.replicas() || now() >= this.waitUntil)) {
				// After a stall, Redis ends an overdue WAIT before it reads from its
				// replicas.
				this.replies.add((now() > this.waitUntil) ? 0 : acknowledged);
				this.wait = null;
				reply();
			}
		}

		private void reply() {
			ReplicatingServer.this.time.schedule(TimeUnit.MILLISECONDS.toNanos(this.latency), this::repliesArrived);
		}

		void reset() {
			this.open = false;
			this.wait = null;
			ReplicatingServer.this.connections.remove(this);
			reply();
		}

		@Override
		public void close() {
			super.close();
			ReplicatingServer.this.connections.remove(this);
		}

	}

}

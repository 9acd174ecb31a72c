/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.RedlockStatus.MembershipStatus;
import io.github.redlock.event.NodeListConflictEvent;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.lock.ActiveLocks;
import io.github.redlock.internal.core.membership.Heartbeat.State;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.internal.core.quorum.NodeGroup;
import org.slf4j.Logger;

/**
 * Detects instances whose node list is incompatible with this instance's list, and
 * reports when a change of the node list is complete. Nodes must be added or removed one
 * at a time, as in Raft (Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter
 * 4). Otherwise, with the lists 1, 2, 3 and 1, 2, 4, one instance could lock nodes 1 and
 * 3 while another locks 2 and 4.
 * <p>
 * Every instance periodically writes a {@link Heartbeat} to its nodes and reads the
 * heartbeats of its {@link Peer peers}. After the startup, this check is only diagnostic,
 * and never delays or rejects a lock call. A confirmed conflict either fails the startup
 * or is reported through an error log and an event.
 * <p>
 * Thread-safe.
 */
public final class Membership implements ActiveLocks.KeyListener {

	public static final Duration PERIOD = Duration.ofSeconds(5);

	private static final int RECORD_LIFETIME_PERIODS = 5;

	private static final int MAX_STARTUP_PERIODS = 3;

	/**
	 * The number of heartbeats that a starting instance sends per regular heartbeat
	 * interval.
	 */
	private static final int STARTUP_RATE = 5;

	/**
	 * The number of further heartbeats from another instance that must show a node list
	 * conflict before the conflict counts as confirmed.
	 */
	private static final int HEARTBEATS_TO_PROVE = 2;

	/**
	 * The advice for a first heartbeat that has neither succeeded nor failed. The errors
	 * that follow can only report a timeout, which points to Redis.
	 */
	private static final String STALL_ADVICE = ". The nodes have not responded. If they are healthy, a bean probably"
			+ " uses Redlock while it is created, and the connections are waiting for Spring's bean factory. Move that"
			+ " call to an ApplicationRunner (see Troubleshooting in the reference documentation)";

	private static final String UNVERIFIED_ADVICE = ". Check that all nodes are reachable, that the Redis user has the"
			+ " required permissions, and that all instances list the same nodes";

	private static final Logger logger = BackgroundLogger.of(Membership.class);

	/**
	 * Completes when the startup check of the node list ends. The result describes the
	 * conflict if the startup must fail, and is empty otherwise.
	 */
	public final CompletableFuture<Optional<String>> startup = new CompletableFuture<>();

	private final String name;

	private final NodeGroup nodes;

	private final Settings settings;

	private final ActiveLocks active;

	private final List<MembershipStore> stores;

	private final List<String> addresses;

	private final String id;

	private final long periodNanos;

	private final FencingCounterSync counterSync;

	/**
	 * For each other instance whose node list appears incompatible, the sequence number
	 * of the first heartbeat that showed the conflict.
	 */
	private final Map<String, Long> suspects = new HashMap<>();

	/** The nodes that have stored a heartbeat of this instance at least once. */
	private final Set<MembershipStore> written = new HashSet<>();

	private State state = State.STARTING;

	private long sequence;

	private long evaluated;

	/** The latest heartbeat whose successor is scheduled. */
	private long followedUp;

	private int reached;

	private boolean changing;

	private boolean beating;

	/**
	 * The time by which all keys of released locks will have expired on the nodes.
	 */
	private long leftKeysUntil;

	/** The time at which this instance's heartbeat record expires on the nodes. */
	private volatile long recordUntil;

	private volatile boolean paused;

	private volatile MembershipStatus status;

	public Membership(String name, NodeGroup nodes, Settings settings, ActiveLocks active) {
		this.name = name;
		this.nodes = nodes;
		this.settings = settings;
		this.active = active;
		this.stores = nodes.members.stream()
			.map((member) -> member.node)
			.filter(MembershipStore.class::isInstance)
			.map(MembershipStore.class::cast)
			.toList();
		this.addresses = this.stores.stream().map((store) -> store.address().replaceAll("[|,]", "_")).sorted().toList();
		this.id = isSupported() ? Long.toHexString(nodes.random.nextLong()) : "";
		this.periodNanos = Nanos.of(settings.period());
		this.counterSync = new FencingCounterSync(nodes.time, heartbeat().list());
		this.leftKeysUntil = nodes.time.nanoTime();
		this.status = new MembershipStatus(Optional.empty(),
				isSupported() ? Optional.of("no node has responded yet") : Optional.empty());
	}

	private boolean isSupported() {
		return this.stores.size() == this.nodes.members.size();
	}

	public MembershipStatus status() {
		return this.status;
	}

	public synchronized void start() {
		if (!isSupported()) {
			close();
			return;
		}
		this.active.setKeyListener(this);
		// Schedule this first, so that it finds a stalled heartbeat still unevaluated.
		this.nodes.time.schedule(MAX_STARTUP_PERIODS * this.periodNanos, this::startUndecided);
		beat();
	}

	/**
	 * Suspend heartbeats until {@link #resume()} is called. Heartbeats continue for as
	 * long as a lock is held or a caller is waiting.
	 */
	public void pause() {
		this.paused = true;
	}

	public void resume() {
		if (this.paused) {
			synchronized (this) {
				this.paused = false;
				if (!this.beating) {
					beat();
				}
			}
		}
	}

	/**
	 * Stop sending heartbeats. The last heartbeat record stays on the nodes only until
	 * this instance's lock keys have expired.
	 */
	public synchronized void close() {
		this.state = State.STOPPED;
		if (this.beating) {
			this.beating = false;
			resetRecordExpiry(0);
			this.stores.forEach(this::write);
		}
		this.startup.complete(Optional.empty());
	}

	@Override
	public void keysRemain(Duration remaining, boolean released) {
		long until = this.nodes.time.nanoTime() + Nanos.of(remaining);
		if (released || until - this.recordUntil > 0) {
			synchronized (this) {
				if (released && until - this.leftKeysUntil > 0) {
					this.leftKeysUntil = until;
				}
				if (until - this.recordUntil > 0) {
					// Add one heartbeat interval, so that locks acquired before the next
					// heartbeat do not each require another write.
					this.recordUntil = until + this.periodNanos;
					this.stores.forEach(this::write);
				}
			}
		}
	}

	private void resetRecordExpiry(long minimumNanos) {
		long now = this.nodes.time.nanoTime();
		// Lower the record's expiry time before reading the held locks. If a lock is
		// acquired concurrently and is missed here, its call to 'keysRemain()' raises the
		// expiry time again.
		this.recordUntil = now + minimumNanos;
		long held = this.active.longestValidity().toNanos();
		this.recordUntil = now + Math.max(Math.max(held, this.leftKeysUntil - now), minimumNanos);
	}

	private Heartbeat heartbeat() {
		return new Heartbeat(this.state, this.sequence, this.reached, this.addresses);
	}

	private CompletionStage<List<String>> write(MembershipStore store) {
		Duration lifetime = Duration.ofNanos(Math.max(this.recordUntil - this.nodes.time.nanoTime(), 0));
		return store.exchange(this.name, this.id, heartbeat().format(), lifetime, this.counterSync.takeMarker(store));
	}

	/**
	 * Send a heartbeat to all nodes and schedule the evaluation of their responses. Once
	 * a quorum has responded, the remaining nodes get only a short time to respond.
	 */
	private synchronized void beat() {
		this.beating = this.state != State.STOPPED
				&& (!this.paused || this.active.countHeld() + this.active.countWaiting() > 0);
		if (!this.beating) {
			return;
		}
		long number = ++this.sequence;
		long sentAt = this.nodes.time.nanoTime();
		resetRecordExpiry(RECORD_LIFETIME_PERIODS * this.periodNanos);
		Map<MembershipStore, Reply> replies = new ConcurrentHashMap<>();
		AtomicInteger pending = new AtomicInteger(this.stores.size());
		Runnable finish = () -> finish(number, sentAt, Map.copyOf(replies));
		// The first heartbeat waits for the connections, which a cold JVM opens slowly.
		// If the startup ended before, the application's first locks would time out.
		this.nodes.time.schedule(((number == 1) ? MAX_STARTUP_PERIODS : 1) * this.periodNanos, finish);
		for (MembershipStore store : this.stores) {
			write(store).thenAccept((texts) -> replies.put(store, Reply.parse(texts))).whenComplete((_, error) -> {
				if (error != null) {
					logger.debug("Failed to send a heartbeat to {}", store.address(), error);
				}
				boolean all = pending.decrementAndGet() == 0;
				if (all || replies.size() >= this.nodes.quorum.size) {
					this.nodes.time.schedule(all ? 0 : this.periodNanos / STARTUP_RATE, finish);
				}
			});
		}
	}

	private synchronized void finish(long number, long sentAt, Map<MembershipStore, Reply> replies) {
		if (number == this.sequence && number > this.followedUp && this.state != State.STOPPED) {
			this.evaluated = number;
			try {
				evaluate(replies);
			}
			finally {
				long interval = (this.state == State.STARTING) ? this.periodNanos / STARTUP_RATE : this.periodNanos;
				this.nodes.time.schedule(sentAt + interval - this.nodes.time.nanoTime(), this::beat);
				this.followedUp = number;
			}
		}
	}

	private void evaluate(Map<MembershipStore, Reply> replies) {
		Map<String, Peer> byId = new TreeMap<>();
		Map<MembershipStore, String> markers = new LinkedHashMap<>();
		int unknown = this.stores.size();
		for (MembershipStore store : this.stores) {
			Reply reply = replies.get(store);
			if (reply != null) {
				markers.put(store, reply.marker);
				reply.peers.forEach((peer) -> byId.merge(peer.id(), peer, Peer::merge));
				// If a node has lost this instance's previous heartbeat, it has also
				// lost the heartbeats of other instances, so its response proves nothing
				// about them.
				boolean intact = byId.remove(this.id) != null;
				unknown -= (this.written.add(store) || intact) ? 1 : 0;
			}
		}
		this.reached = replies.size();
		List<Peer> running = byId.values().stream().filter(this::isRunning).toList();
		Optional<String> conflict = findConflict(running, unknown).map(this::describe);
		Optional<String> unfinished = checkChange(byId.values(), running, markers);
		if (this.state == State.STARTING) {
			checkStartup(conflict, running);
		}
		if (this.state == State.RUNNING) {
			report(conflict, unfinished);
		}
	}

	/**
	 * Return whether another instance is running. Its last heartbeat may be up to 2.5
	 * heartbeat intervals old. This limit allows for one lost and one late heartbeat.
	 */
	private boolean isRunning(Peer peer) {
		return peer.heartbeat().state() == State.RUNNING && Nanos.of(peer.age()) < this.periodNanos * 5 / 2;
	}

	private Optional<Peer> findConflict(List<Peer> running, int unknown) {
		List<Peer> incompatible = running.stream()
			.filter((peer) -> !peer.mayBeCompatibleWith(this.addresses, unknown))
			.toList();
		this.suspects.keySet().retainAll(incompatible.stream().map(Peer::id).toList());
		incompatible.forEach((peer) -> this.suspects.putIfAbsent(peer.id(), peer.heartbeat().sequence()));
		return incompatible.stream()
			.filter((peer) -> peer.heartbeat().sequence()
					- Objects.requireNonNull(this.suspects.get(peer.id())) >= HEARTBEATS_TO_PROVE)
			.findFirst();
	}

	private String describe(Peer peer) {
		return "The node list " + this.addresses + " is incompatible with the list " + peer.heartbeat().addresses()
				+ " of a running instance, so both instances could hold the same lock";
	}

	private void checkStartup(Optional<String> conflict, List<Peer> running) {
		if (this.suspects.isEmpty() && this.reached < this.nodes.quorum.size) {
			// Finding no conflict proves nothing, but an outage must not stop the
			// startup.
			startUndecided();
		}
		else if (this.suspects.isEmpty() || !this.settings.failOnConflict()
				|| running.stream().anyMatch((peer) -> peer.uses(this.addresses))) {
			completeStartup();
		}
		else if (conflict.isPresent()) {
			this.startup.complete(conflict);
			close();
		}
		else if (this.sequence == 1) {
			logger.info("{}: another instance uses different nodes; waiting up to {}s to check compatibility",
					this.name, this.settings.period().multipliedBy(MAX_STARTUP_PERIODS).toSeconds());
		}
	}

	private synchronized void startUndecided() {
		if (this.state == State.STARTING) {
			logger.warn(
					"{}: could not verify that the node list {} is compatible with other instances; starting anyway{}",
					this.name, this.addresses, (this.evaluated == 0) ? STALL_ADVICE : UNVERIFIED_ADVICE);
			completeStartup();
		}
	}

	private void completeStartup() {
		this.state = State.RUNNING;
		this.stores.forEach(this::write);
		this.startup.complete(Optional.empty());
	}

	/**
	 * Return the reason why the node list must not be changed again yet, if there is one.
	 */
	private Optional<String> checkChange(Collection<Peer> peers, List<Peer> running,
			Map<MembershipStore, String> markers) {
		Optional<Peer> different = peers.stream().filter((peer) -> !peer.uses(this.addresses)).findFirst();
		if (different.isPresent()) {
			this.changing = true;
			this.counterSync.invalidate(markers.keySet());
			return Optional.of("an instance with the nodes " + different.get().heartbeat().addresses()
					+ " is running, or its locks have not expired");
		}
		if (markers.size() < this.nodes.quorum.size) {
			this.counterSync.interrupt();
			return Optional.of("too few nodes respond to heartbeats; check their availability and permissions");
		}
		// Among the instances that reach the most nodes, the one with the lowest ID
		// copies the counters.
		boolean responsible = running.stream()
			.allMatch((peer) -> (peer.heartbeat().reached() == this.reached) ? peer.id().compareTo(this.id) > 0
					: peer.heartbeat().reached() < this.reached);
		return this.counterSync.advance(markers, peers.stream().map((peer) -> peer.heartbeat().list()).toList(),
				responsible);
	}

	private void report(Optional<String> conflict, Optional<String> unfinished) {
		MembershipStatus before = this.status;
		this.status = new MembershipStatus(conflict, unfinished);
		if (conflict.isPresent() && before.conflict().isEmpty()) {
			logger.error(
					"{}: {}. Correct the wrong list, and add or remove only one node per rolling update."
							+ " Before the next update, wait until the locks of the old list have ended.",
					this.name, conflict.get());
			this.nodes.events.fire(NodeListConflictEvent.class,
					(set) -> new NodeListConflictEvent(set, conflict.get()));
		}
		if (conflict.isEmpty() && before.conflict().isPresent()) {
			logger.info("{}: the node list conflict is no longer detected", this.name);
		}
		if (unfinished.isEmpty() && this.changing) {
			this.changing = false;
			logger.info("{}: all instances use the nodes {}; the next change of nodes may begin", this.name,
					this.addresses);
		}
	}

	/**
	 * The settings of the node list check.
	 *
	 * @param period the heartbeat interval, which must be the same for all instances
	 * @param failOnConflict whether a confirmed conflict fails the startup
	 */
	public record Settings(Duration period, boolean failOnConflict) {
	}

	private record Reply(String marker, List<Peer> peers) {
		static Reply parse(List<String> texts) {
			return new Reply(texts.getFirst(), texts.stream().skip(1).map(Peer::parse).toList());
		}
	}

}

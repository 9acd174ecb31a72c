/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.github.redlock.LockAttempt;
import io.github.redlock.LockHandle;
import io.github.redlock.NodeResult;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.event.RedlockObserver;
import io.github.redlock.support.Permits;

import org.springframework.test.util.ReflectionTestUtils;

/** Checks the invariants after every step of a simulation. */
final class Oracle {

	/**
	 * The maximum difference between wall clocks. This limit applies if nodes can lose
	 * their fencing counters.
	 */
	static final long MAX_SKEW_NANOS = Duration.ofMillis(100).toNanos();

	/** How long after a fault a lock may still be lost. */
	private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

	private static final long SLACK_NANOS = Duration.ofMillis(100).toNanos();

	private static final int MAX_ATTEMPTS_PER_INSTANT = 1000;

	private final World world;

	private final Scenario scenario;

	private final List<SimulatedServer> servers;

	private final Statistics statistics;

	private final List<Holder> holders = new ArrayList<>();

	private final List<Call> calls = new ArrayList<>();

	private final Map<String, Long> requested = new HashMap<>();

	private final Map<String, List<Grant>> grants = new HashMap<>();

	private final Map<String, SimulatedProcess> owners = new HashMap<>();

	/**
	 * The lock holders, keyed by lock value. A lock value has several holders if the lock
	 * was handed off within a process.
	 */
	private final Map<String, List<Holder>> byValue = new HashMap<>();

	private final Map<String, Long> longestTtl = new HashMap<>();

	/** The highest fencing token that was sent to a node, by lock value. */
	private final Map<String, Long> highestToken = new HashMap<>();

	/** The time of the most recent acquire or extend request, keyed by lock value. */
	private final Map<String, Long> lastRequestedAt = new HashMap<>();

	private final Map<Long, Events> events = new LinkedHashMap<>();

	/** The lock handles, keyed by the lock ID that appears in events. */
	private final Map<Long, LockHandle> handles = new HashMap<>();

	private long faultsUntil;

	private long attemptedAt;

	private int attemptsNow;

	Oracle(World world, Scenario scenario, List<SimulatedServer> servers, Statistics statistics) {
		this.world = world;
		this.scenario = scenario;
		this.servers = servers;
		this.statistics = statistics;
		this.faultsUntil = scenario.isFaultFree() ? -RECOVERY_NANOS - 1 : 0;
	}

	/**
	 * Record an acquisition attempt, and fail if a process keeps retrying without any
	 * delay.
	 */
	void attempt(SimulatedProcess process, String value) {
		this.attemptsNow = (this.attemptedAt == this.world.now()) ? this.attemptsNow + 1 : 1;
		this.attemptedAt = this.world.now();
		if (this.attemptsNow > MAX_ATTEMPTS_PER_INSTANT) {
			this.world.fail("loop: " + process + " retries without a delay");
			throw new IllegalStateException("Endless retry loop");
		}
		this.requested.put(value, this.world.now());
		this.owners.put(value, process);
	}

	/** Record the TTL of a request. */
	void recordRequest(String value, Duration ttl) {
		this.longestTtl.merge(value, ttl.toMillis(), Math::max);
		this.lastRequestedAt.put(value, this.world.now());
	}

	/** Record the last fencing token that a request asks the nodes to reserve. */
	void recordToken(String value, long token) {
		this.highestToken.merge(value, token, Math::max);
	}

	/** Record a repair, which is the first request for the copy of a shared read lock. */
	void recordRepair(String value, Duration ttl) {
		if (!this.longestTtl.containsKey(value)) {
			recordRequest(value, ttl);
		}
	}

	/**
	 * Check that a key does not get a longer TTL than was requested. If a server's clock
	 * jumps back, the remaining TTL grows, and an extension writes that TTL unchanged.
	 */
	void checkTtl(String value, long millis, String where) {
		if (millis > this.longestTtl.getOrDefault(value, 0L) && !this.scenario.has(Fault.SERVER_CLOCK_JUMP)) {
			this.world.fail("ttl: " + value + " has a TTL of " + millis + " ms on " + where
					+ ", which exceeds the requested TTL");
		}
	}

	/** Record the start of a call that must complete within the given time. */
	Call waiting(SimulatedProcess process, String what, Duration bound) {
		Call call = new Call(process, what, bound.toNanos() + SLACK_NANOS, process.activeNanos());
		this.calls.add(call);
		return call;
	}

	/** Record the completion of a call. */
	void waited(Call call) {
		if (this.calls.remove(call) && !call.process.hasEnded()) {
			this.statistics.waited(call.process.activeNanos() - call.since);
		}
	}

	List<Call> calls() {
		return this.calls.stream().filter((call) -> !call.process.hasEnded()).toList();
	}

	/**
	 * Record a granted lock.
	 * @param caller the holding thread, or {@code null} for an asynchronous holder
	 */
	Holder granted(SimulatedProcess process, Caller caller, LockHandle lock, boolean autoExtended) {
		this.statistics.granted();
		this.world.trace(() -> process + " acquired " + lock.resources() + " with " + lock.value()
				+ (isFenced(lock) ? ", token " + lock.fencingToken() : ", permits " + Permits.of(lock)));
		Holder holder = new Holder(process, caller, lock, autoExtended, this.world.now());
		this.holders.add(holder);
		this.byValue.computeIfAbsent(holder.value, (value) -> new ArrayList<>()).add(holder);
		checkInTime(lock);
		if (isFenced(lock)) {
			checkToken(lock);
		}
		return holder;
	}

	private static boolean isFenced(LockHandle lock) {
		return Permits.of(lock) == 1;
	}

	/** Check that the quorum was reached before the TTL elapsed. */
	private void checkInTime(LockHandle lock) {
		List<LockAttempt> attempts = lock.attempts();
		long[] latencies = attempts.get(attempts.size() - 1)
			.results()
			.stream()
			.filter((vote) -> vote.status() == NodeResult.Status.GRANTED)
			.mapToLong((vote) -> vote.latency().toNanos())
			.sorted()
			.toArray();
		if (latencies.length < this.scenario.quorum()) {
			this.world.fail("no quorum: " + lock.value() + " was granted by " + latencies.length + " of "
					+ this.scenario.nodes() + " nodes");
			return;
		}
		long decided = latencies[this.scenario.quorum() - 1];
		if (decided >= lock.ttl().toNanos()) {
			this.world.fail("late: " + lock.value() + " was granted " + Duration.ofNanos(decided)
					+ " after it was requested, with a TTL of " + lock.ttl());
		}
	}

	private void checkToken(LockHandle lock) {
		long token = lock.fencingToken();
		if (token > this.highestToken.getOrDefault(lock.value(), token)) {
			this.world.fail("tokens: " + token + " of " + lock.value() + " was not reserved on any node");
		}
		long requested = this.requested.get(lock.value()) - (this.scenario.countersMayBeLost() ? MAX_SKEW_NANOS : 0);
		for (String resource : lock.resources()) {
			List<Grant> earlier = this.grants.computeIfAbsent(resource, (key) -> new ArrayList<>());
			for (Grant grant : earlier) {
				if (grant.at <= requested && grant.token >= token) {
					this.world.fail("tokens: " + token + " of " + lock.value() + " for " + resource + " is not above "
							+ grant.token + " of " + grant.value + ", which was granted before it was requested");
				}
				if (grant.token == token && !this.scenario.countersMayBeLost()) {
					this.world.fail("tokens: " + token + " for " + resource + " was given to " + grant.value + " and "
							+ lock.value());
				}
				if (grant.value.equals(lock.value())) {
					this.statistics.handedOff();
					if (grant.token >= token) {
						this.world.fail("tokens: " + token + " of " + lock.value() + " for " + resource
								+ " is not above " + grant.token + " of the previous holder");
					}
				}
			}
			earlier.add(new Grant(this.requested.get(lock.value()), this.world.now(), token, lock.value()));
		}
	}

	/** Record that a holder has started its release. */
	void releasing(Holder holder) {
		this.holders.remove(holder);
		holder.releases++;
	}

	/** Check that a lock is invalid by the time its release is sent. */
	void releaseSent(String value) {
		for (Holder holder : this.byValue.getOrDefault(value, List.of())) {
			if (!holder.process.hasEnded()) {
				holder.process.observe(() -> {
					if (holder.lock.isValid()) {
						this.world.fail("order: the release of " + value + " is sent while it is valid");
					}
				});
			}
		}
	}

	/** Record a delivered notification. */
	void batchSent(boolean merged, boolean overlapping) {
		this.statistics.batchSent(merged, overlapping);
	}

	void notified() {
		this.statistics.notified();
	}

	/** Check the result of a release. */
	void released(Holder holder, boolean wasValid, boolean validBefore) {
		if (holder.process.isClosed() || holder.releases > 1) {
			return;
		}
		if (wasValid && !validBefore) {
			this.world.fail("release: " + holder + " was lost, and its release reported it as valid");
		}
		if (!wasValid && validBefore && this.scenario.isFaultFree()) {
			this.world.fail("release: " + holder + " was valid, and its release reported it as lost");
		}
	}

	boolean isValid(Holder holder) {
		holder.refresh();
		return holder.valid;
	}

	List<Holder> holders() {
		return this.holders.stream().filter((holder) -> !holder.process.hasEnded()).toList();
	}

	/** Check all invariants. */
	void check() {
		if (this.world.failed()) {
			return;
		}
		for (Call call : this.calls) {
			if (!call.process.hasEnded() && call.process.activeNanos() - call.since > call.bound) {
				this.world.fail("hang: " + call.what + " in " + call.process + " takes longer than "
						+ Duration.ofNanos(call.bound));
			}
		}
		for (Holder holder : this.holders) {
			holder.refresh();
		}
		for (int i = 0; i < this.holders.size(); i++) {
			check(this.holders.get(i), i);
		}
	}

	private void check(Holder holder, int index) {
		if (!holder.valid) {
			checkReported(holder);
			return;
		}
		if (holder.invalidSince != Long.MIN_VALUE) {
			this.world.fail("resurrection: " + holder + " became valid again");
		}
		checkExtension(holder);
		if (!this.scenario.assumptionsHold()) {
			return;
		}
		for (int i = 0; i < index; i++) {
			Holder other = this.holders.get(i);
			if (other.valid && other.conflictsWith(holder)) {
				this.world.fail("mutual exclusion: " + other + " and " + holder);
			}
		}
		for (String resource : holder.lock.resources()) {
			long counted = this.holders.stream()
				.filter((each) -> each.valid && Permits.of(each.lock) == Scenario.PERMITS)
				.map((each) -> each.lock)
				.filter((lock) -> lock.resources().contains(resource))
				.distinct()
				.count();
			if (counted > Scenario.PERMITS) {
				this.world.fail("permits: " + counted + " hold " + resource + ", one of them " + holder);
			}
			long keys = this.servers.stream()
				.filter((server) -> server.redis().values(resource).contains(holder.value))
				.count();
			if (keys < this.scenario.quorum()) {
				this.world.fail("no quorum: " + holder + " is valid, but only " + keys + " nodes hold " + resource);
			}
		}
	}

	/**
	 * When a lock is extended, check that no other caller has held the resource since the
	 * lock was acquired. This rule applies under all faults. Keys that were recreated by
	 * an out-of-order request are exempt, because the mutual exclusion check covers those
	 * keys.
	 */
	private void checkExtension(Holder holder) {
		long deadline = holder.deadline();
		if (deadline - holder.lastDeadline <= 1000) {
			return;
		}
		long start = holder.extensionStart(deadline);
		if (start - this.lastRequestedAt.getOrDefault(holder.value, start) > 1000) {
			this.world.fail("validity: " + holder + " measures its validity from after its request");
		}
		if (holder.lastDeadline != 0
				&& this.servers.stream().noneMatch((server) -> server.reorderedValues().contains(holder.value))) {
			for (String resource : holder.lock.resources()) {
				for (Grant grant : this.grants.getOrDefault(resource, List.of())) {
					if (grant.requested > holder.grantedAt && grant.at < start && !grant.value.equals(holder.value)) {
						this.world.fail("resurrection: " + holder + " was extended although " + grant.value
								+ " was granted in the meantime");
					}
				}
			}
		}
		holder.lastDeadline = deadline;
		// Schedule an empty event so that the invariants are checked again immediately
		// before the lock expires.
		this.world.schedule(deadline - 1000 - this.world.now(), () -> {
		});
	}

	/** Record a fault that lasts for the given time. */
	void recordFault(long nanos) {
		this.faultsUntil = Math.max(this.faultsUntil, this.world.now() + nanos);
	}

	private void checkReported(Holder holder) {
		SimulatedProcess process = holder.process;
		if (process.hasEnded()) {
			return;
		}
		if (holder.invalidSince == Long.MIN_VALUE) {
			holder.invalidSince = process.activeNanos();
			if (holder.autoExtended && this.scenario.assumptionsHold() && !process.isClosed()
					&& this.world.now() - this.faultsUntil > RECOVERY_NANOS) {
				this.world
					.fail("needless loss: " + holder + " is invalid although it is renewed and there is no fault");
			}
		}
		Events events = this.events.get(idOf(holder.lock));
		if (process.activeNanos() - holder.invalidSince > SLACK_NANOS && (events == null || events.lost == 0)) {
			this.world.fail("silent loss: " + holder + " is invalid, but no loss was reported");
		}
	}

	/**
	 * Return an observer that records the handles of a client's locks, because lock
	 * events do not provide access to a handle.
	 */
	RedlockObserver observer(Supplier<DefaultRedlock> client) {
		return new RedlockObserver() {

			@Override
			public void acquired(String name, Duration took, Duration queued) {
				client.get().held().forEach((lock) -> Oracle.this.handles.putIfAbsent(idOf(lock), lock));
			}

		};
	}

	private static long idOf(LockHandle lock) {
		Object reporter = ReflectionTestUtils.getField(ReflectionTestUtils.getField(lock, "state"), "reporter");
		return (Long) Objects.requireNonNull(ReflectionTestUtils.getField(reporter, "id"));
	}

	/** Record an event that a process has received. */
	void onEvent(SimulatedProcess process, RedlockEvent event) {
		if (event instanceof LockAcquiredEvent acquired) {
			eventsOf(process, acquired.lockId()).acquired++;
		}
		else if (event instanceof LockExtendedEvent extended) {
			this.statistics.extended();
			this.world.trace(() -> process + " extended " + valueOf(extended.lockId()));
		}
		else if (event instanceof LockLostEvent lost) {
			this.statistics.lost();
			this.world.trace(() -> process + " lost " + valueOf(lost.lockId()) + ": " + lost.error().getMessage());
			eventsOf(process, lost.lockId()).lost++;
			process.observe(() -> {
				LockHandle lock = this.handles.get(lost.lockId());
				if (lock != null && lock.isValid()) {
					this.world.fail("a lock that is reported lost is valid: " + lock.value());
				}
			});
		}
		else if (event instanceof LockReleasedEvent released) {
			this.world.trace(
					() -> process + " released " + valueOf(released.lockId()) + ", was valid: " + released.wasValid());
			Events events = eventsOf(process, released.lockId());
			events.released++;
			events.releasedLost += released.wasValid() ? 0 : 1;
		}
		else if (event instanceof LockReleaseFailedEvent failed) {
			this.world.trace(() -> process + " could not release " + valueOf(failed.lockId()));
			eventsOf(process, failed.lockId()).releaseFailed++;
		}
		else if (event instanceof NodeDownEvent down) {
			this.world.trace(() -> process + " marked " + down.node() + " down: " + down.error().getMessage());
		}
		else if (event instanceof NodeUpEvent up) {
			this.world.trace(() -> process + " marked " + up.node() + " up");
		}
	}

	private Events eventsOf(SimulatedProcess process, long lockId) {
		return this.events.computeIfAbsent(lockId, (key) -> new Events(process));
	}

	private String valueOf(long lockId) {
		LockHandle lock = this.handles.get(lockId);
		return (lock != null) ? lock.value() : "an unknown lock";
	}

	/**
	 * After all faults have stopped, check that the running processes have left no keys
	 * on the servers.
	 */
	void checkNothingLeft() {
		for (SimulatedServer server : this.servers) {
			for (String key : lockKeys(server)) {
				for (String value : server.redis().values(key)) {
					SimulatedProcess owner = this.owners.get(value);
					if (!server.reorderedValues().contains(value) && !owner.hasEnded() && !owner.isClosed()) {
						this.world.fail("leftover: " + key + " of " + value + " is still on " + server);
					}
				}
			}
		}
	}

	/** Check that all keys have expired after the longest TTL. */
	void checkNoKeys() {
		for (SimulatedServer server : this.servers) {
			List<String> keys = lockKeys(server);
			if (!keys.isEmpty()) {
				this.world.fail("a key outlives its TTL: " + keys + " on " + server);
			}
		}
	}

	private static List<String> lockKeys(SimulatedServer server) {
		return server.redis().keys().stream().filter((key) -> !key.startsWith("fence:")).toList();
	}

	/**
	 * Check that exactly one outcome, such as a release or a loss, was reported for each
	 * acquired lock.
	 */
	void checkEvents() {
		this.events.forEach((id, events) -> {
			LockHandle lock = this.handles.get(id);
			boolean lostIsDone = (lock != null) ? lock.lost().toCompletableFuture().isDone() : events.lost == 1;
			if (!events.process.hasEnded() && !(events.areConsistent() && lostIsDone == (events.lost == 1))) {
				this.world.fail("events: " + valueOf(id) + " was reported " + events);
			}
		});
	}

	private record Grant(long requested, long at, long token, String value) {
	}

	/** A call in progress. */
	static final class Call {

		private final SimulatedProcess process;

		private final String what;

		private final long bound;

		private final long since;

		private Call(SimulatedProcess process, String what, long bound, long since) {
			this.process = process;
			this.what = what;
			this.bound = bound;
			this.since = since;
		}

		@Override
		public String toString() {
			return this.what + " in " + this.process;
		}

	}

	/** A caller inside a critical section. */
	static final class Holder {

		private final SimulatedProcess process;

		private final Caller caller;

		private final boolean autoExtended;

		private final LockHandle lock;

		private final String value;

		private final long grantedAt;

		private boolean valid;

		private int releases;

		private long remaining;

		private long lastDeadline;

		private long invalidSince = Long.MIN_VALUE;

		private Holder(SimulatedProcess process, Caller caller, LockHandle lock, boolean autoExtended, long now) {
			this.grantedAt = now;
			this.process = process;
			this.caller = caller;
			this.autoExtended = autoExtended;
			this.lock = lock;
			this.value = lock.value();
		}

		SimulatedProcess process() {
			return this.process;
		}

		LockHandle lock() {
			return this.lock;
		}

		private void refresh() {
			this.process.observe(() -> {
				this.valid = !this.process.hasEnded() && this.lock.isValid();
				this.remaining = this.lock.remainingValidity().toNanos();
			});
		}

		/** Return the simulation time at which the lock expires. */
		private long deadline() {
			return this.process.now() + (long) (this.remaining / this.process.rate());
		}

		/** Return the start time of the extension that produced the given deadline. */
		private long extensionStart(long deadline) {
			double validity = this.lock.ttl().toNanos() * 0.99 - 2_000_000;
			return deadline - (long) (validity / this.process.rate());
		}

		private boolean conflictsWith(Holder other) {
			return (Permits.of(this.lock) == 1 || Permits.of(other.lock) == 1)
					&& (this.lock != other.lock || this.caller != other.caller)
					&& this.lock.resources().stream().anyMatch(other.lock.resources()::contains);
		}

		@Override
		public String toString() {
			return this.value + " of " + this.process;
		}

	}

	/** The number of events of each type for one lock. */
	private static final class Events {

		private final SimulatedProcess process;

		private int acquired;

		private int lost;

		private int released;

		private int releasedLost;

		private int releaseFailed;

		private Events(SimulatedProcess process) {
			this.process = process;
		}

		private boolean areConsistent() {
			if (this.acquired != 1 || this.lost > 1) {
				return false;
			}
			int ends = this.released + this.releaseFailed;
			return (ends == 0) ? this.lost == 1 : ends == 1 && this.lost == this.releasedLost;
		}

		@Override
		public String toString() {
			return "acquired " + this.acquired + ", lost " + this.lost + ", released " + this.released
					+ " (of which lost " + this.releasedLost + "), release failed " + this.releaseFailed + " times";
		}

	}

}

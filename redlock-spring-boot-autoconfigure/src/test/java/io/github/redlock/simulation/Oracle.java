package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
import io.github.redlock.internal.event.RedlockObserver;
import io.github.redlock.testing.Permits;

import org.springframework.test.util.ReflectionTestUtils;

/**
 * What must always hold, looked at after every step.
 */
final class Oracle {

	/** Wall clocks differ by less than this where fences may be lost. */
	static final long MAX_SKEW_NANOS = Duration.ofMillis(100).toNanos();

	/** How long after a trouble a lock must be safe again. */
	private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

	private static final long SLACK_NANOS = Duration.ofMillis(100).toNanos();

	private static final int MAX_ATTEMPTS_AT_ONCE = 1000;

	private final World world;

	private final Scenario scenario;

	private final List<SimulatedServer> servers;

	private final Statistics statistics;

	private final List<Holder> holders = new ArrayList<>();

	private final List<Call> calls = new ArrayList<>();

	private final Map<String, Long> asked = new HashMap<>();

	private final Map<String, List<Grant>> grants = new HashMap<>();

	private final Map<String, SimulatedProcess> owners = new HashMap<>();

	/**
	 * Who has ever held a lock by this value: one after the other, if it was handed over.
	 */
	private final Map<String, List<Holder>> byValue = new HashMap<>();

	private final Map<String, Long> longestTtl = new HashMap<>();

	/** By value, when a node was last asked to keep it. */
	private final Map<String, Long> lastAsked = new HashMap<>();

	private final Map<Long, Events> events = new LinkedHashMap<>();

	/** The handles by the ID that events use. */
	private final Map<Long, LockHandle> handles = new HashMap<>();

	private long troubleUntil;

	private long attemptedAt;

	private int attemptsNow;

	Oracle(World world, Scenario scenario, List<SimulatedServer> servers, Statistics statistics) {
		this.world = world;
		this.scenario = scenario;
		this.servers = servers;
		this.statistics = statistics;
		this.troubleUntil = scenario.isCalm() ? -RECOVERY_NANOS - 1 : 0;
	}

	/** An attempt with a fresh value begins. Too many of them at one time have no end. */
	void attempt(SimulatedProcess process, String value) {
		this.attemptsNow = (this.attemptedAt == this.world.now()) ? this.attemptsNow + 1 : 1;
		this.attemptedAt = this.world.now();
		if (this.attemptsNow > MAX_ATTEMPTS_AT_ONCE) {
			this.world.fail("loop: " + process + " asks again and again in no time");
			throw new IllegalStateException("asks without end");
		}
		this.asked.put(value, this.world.now());
		this.owners.put(value, process);
	}

	/** A request asks for this ttl. */
	void asksFor(String value, Duration ttl) {
		this.longestTtl.merge(value, ttl.toMillis(), Math::max);
		this.lastAsked.put(value, this.world.now());
	}

	/** A key lives that long from now. */
	void lives(String value, long millis, String where) {
		if (millis > this.longestTtl.getOrDefault(value, 0L)) {
			this.world.fail("ttl: " + value + " lives for " + millis + " ms on " + where + ", which nobody asked for");
		}
	}

	/** Somebody starts to wait for something that must end within a bound. */
	Call waiting(SimulatedProcess process, String what, Duration bound) {
		Call call = new Call(process, what, bound.toNanos() + SLACK_NANOS, process.activeNanos());
		this.calls.add(call);
		return call;
	}

	/** The wait is over. */
	void waited(Call call) {
		if (this.calls.remove(call) && !call.process.hasEnded()) {
			this.statistics.waited(call.process.activeNanos() - call.since);
		}
	}

	List<Call> calls() {
		return this.calls.stream().filter((call) -> !call.process.hasEnded()).toList();
	}

	/**
	 * A caller has got a lock.
	 * @param caller whose critical section it is, or {@code null} for one of no thread
	 */
	Holder granted(SimulatedProcess process, Caller caller, LockHandle lock, boolean autoExtended) {
		this.statistics.granted();
		this.world.trace(() -> process + " has got " + lock.resources() + " with " + lock.value()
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

	private boolean isFenced(LockHandle lock) {
		return this.scenario.fencing() && Permits.of(lock) == 1;
	}

	/** The vote that made the quorum came while there was validity left. */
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
					+ " after it was asked for, with a ttl of " + lock.ttl());
		}
	}

	private void checkToken(LockHandle lock) {
		long token = lock.fencingToken();
		long asked = this.asked.get(lock.value()) - (this.scenario.fencesMayBeLost() ? MAX_SKEW_NANOS : 0);
		for (String resource : lock.resources()) {
			List<Grant> earlier = this.grants.computeIfAbsent(resource, (key) -> new ArrayList<>());
			for (Grant grant : earlier) {
				if (grant.at <= asked && grant.token >= token) {
					this.world.fail("tokens: " + token + " of " + lock.value() + " for " + resource + " is not above "
							+ grant.token + " of " + grant.value + ", which was granted before it was asked for");
				}
				if (grant.token == token && !this.scenario.fencesMayBeLost()) {
					this.world.fail("tokens: " + token + " for " + resource + " was given to " + grant.value + " and "
							+ lock.value());
				}
				if (grant.value.equals(lock.value())) {
					this.statistics.handedOver();
					if (grant.token >= token) {
						this.world.fail("tokens: " + token + " of " + lock.value() + " for " + resource
								+ " is not above " + grant.token + " of its holder before");
					}
				}
			}
			earlier.add(new Grant(this.asked.get(lock.value()), this.world.now(), token, lock.value()));
		}
	}

	/** The holder begins to release. */
	void releasing(Holder holder) {
		this.holders.remove(holder);
		holder.releases++;
	}

	/**
	 * A request to release has left: the lock must not be valid for its holder any more.
	 */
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

	/** Somebody was told of a release. */
	void noticed() {
		this.statistics.noticed();
	}

	/** A release has ended. */
	void released(Holder holder, boolean wasValid, boolean validBefore) {
		if (holder.process.isClosed() || holder.releases > 1) {
			return;
		}
		if (wasValid && !validBefore) {
			this.world.fail("release: " + holder + " was lost, and its release says it was valid");
		}
		if (!wasValid && validBefore && this.scenario.isCalm()) {
			this.world.fail("release: " + holder + " was valid, and its release says it was lost");
		}
	}

	/** Whether a lock is valid for its holder now. */
	boolean isValid(Holder holder) {
		holder.look();
		return holder.valid;
	}

	List<Holder> holders() {
		return this.holders.stream().filter((holder) -> !holder.process.hasEnded()).toList();
	}

	/** After every step. */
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
			holder.look();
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
			this.world.fail("resurrection: " + holder + " was not valid any more, and now it is");
		}
		checkExtension(holder);
		if (!this.scenario.assumptionsHold()) {
			return;
		}
		for (int i = 0; i < index; i++) {
			Holder other = this.holders.get(i);
			if (other.valid && other.isRivalOf(holder)) {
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
				this.world
					.fail("no quorum behind it: " + holder + " is valid, but only " + keys + " nodes hold " + resource);
			}
		}
	}

	/**
	 * If it was extended, nobody else held it in the meantime, whatever has gone wrong. A
	 * request that arrives out of order can set a key again; where that is harmless,
	 * mutual exclusion says so.
	 */
	private void checkExtension(Holder holder) {
		long deadline = holder.deadline();
		if (deadline - holder.lastDeadline <= 1000) {
			return;
		}
		long start = holder.extensionStart(deadline);
		if (start - this.lastAsked.getOrDefault(holder.value, start) > 1000) {
			this.world.fail("validity: " + holder + " counts from later than its request");
		}
		if (holder.lastDeadline != 0
				&& this.servers.stream().noneMatch((server) -> server.strays().contains(holder.value))) {
			for (String resource : holder.lock.resources()) {
				for (Grant grant : this.grants.getOrDefault(resource, List.of())) {
					if (grant.asked > holder.grantedAt && grant.at < start && !grant.value.equals(holder.value)) {
						this.world.fail("resurrection: " + holder + " was extended although " + grant.value
								+ " was granted in the meantime");
					}
				}
			}
		}
		holder.lastDeadline = deadline;
		// Look again at the last moment.
		this.world.schedule(deadline - 1000 - this.world.now(), () -> {
		});
	}

	/** Something is wrong for a while. */
	void trouble(long nanos) {
		this.troubleUntil = Math.max(this.troubleUntil, this.world.now() + nanos);
	}

	private void checkReported(Holder holder) {
		SimulatedProcess process = holder.process;
		if (process.hasEnded()) {
			return;
		}
		if (holder.invalidSince == Long.MIN_VALUE) {
			holder.invalidSince = process.activeNanos();
			if (holder.autoExtended && this.scenario.assumptionsHold() && !process.isClosed()
					&& this.world.now() - this.troubleUntil > RECOVERY_NANOS) {
				this.world.fail("lost for nothing: " + holder + " is extended, nothing is wrong, and it is not valid");
			}
		}
		Events events = this.events.get(idOf(holder.lock));
		if (process.activeNanos() - holder.invalidSince > SLACK_NANOS && (events == null || events.lost == 0)) {
			this.world.fail("silent loss: " + holder + " is not valid, and nobody was told");
		}
	}

	/** Return an observer that records the handles, which events do not expose. */
	RedlockObserver observer() {
		return new RedlockObserver() {

			@Override
			public void acquired(String name, LockHandle lock, Duration took, Duration queued) {
				Oracle.this.handles.put(idOf(lock), lock);
			}

		};
	}

	private static long idOf(LockHandle lock) {
		return (Long) Objects.requireNonNull(ReflectionTestUtils.getField(lock, "id"));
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
	 * All is well again and nothing is in use: no key is left that its owner, who is
	 * still there, should have released.
	 */
	void checkNothingLeft() {
		for (SimulatedServer server : this.servers) {
			for (String key : lockKeys(server)) {
				for (String value : server.redis().values(key)) {
					SimulatedProcess owner = this.owners.get(value);
					if (!server.strays().contains(value) && !owner.hasEnded() && !owner.isClosed()) {
						this.world.fail("leftover: " + key + " of " + value + " is still on " + server);
					}
				}
			}
		}
	}

	/** The longest ttl has passed since anybody did anything. */
	void checkNoKeys() {
		for (SimulatedServer server : this.servers) {
			List<String> keys = lockKeys(server);
			if (!keys.isEmpty()) {
				this.world.fail("a key outlives its ttl: " + keys + " on " + server);
			}
		}
	}

	private static List<String> lockKeys(SimulatedServer server) {
		return server.redis().keys().stream().filter((key) -> !key.startsWith("fence:")).toList();
	}

	/** Every lock that was acquired has ended once, and its owner was told how. */
	void checkEvents() {
		this.events.forEach((id, events) -> {
			LockHandle lock = this.handles.get(id);
			boolean lostIsDone = (lock != null) ? lock.lost().toCompletableFuture().isDone() : events.lost == 1;
			if (!events.process.hasEnded() && !(events.areRight() && lostIsDone == (events.lost == 1))) {
				this.world.fail("events: " + valueOf(id) + " was reported " + events);
			}
		});
	}

	private record Grant(long asked, long at, long token, String value) {
	}

	/**
	 * Somebody who waits.
	 */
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

	/**
	 * Somebody in a critical section.
	 */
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

		private void look() {
			this.process.observe(() -> {
				this.valid = !this.process.hasEnded() && this.lock.isValid();
				this.remaining = this.lock.remainingValidity().toNanos();
			});
		}

		/** When the lock stops being valid, in the time of the world. */
		private long deadline() {
			return this.process.now() + (long) (this.remaining / this.process.rate());
		}

		/** When the extension began that led to this deadline. */
		private long extensionStart(long deadline) {
			double validity = this.lock.ttl().toNanos() * 0.99 - 2_000_000;
			return deadline - (long) (validity / this.process.rate());
		}

		private boolean isRivalOf(Holder other) {
			return (Permits.of(this.lock) == 1 || Permits.of(other.lock) == 1)
					&& (this.lock != other.lock || this.caller != other.caller)
					&& this.lock.resources().stream().anyMatch(other.lock.resources()::contains);
		}

		@Override
		public String toString() {
			return this.value + " of " + this.process;
		}

	}

	/**
	 * What was reported of one lock.
	 */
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

		private boolean areRight() {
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

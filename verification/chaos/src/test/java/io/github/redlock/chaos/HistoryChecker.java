/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.github.redlock.chaos.Event.Type;

/** Checks a chaos history for violations of safety, availability and fairness. */
final class HistoryChecker {

	static final int NODES = 5;

	/**
	 * The number of nodes that have a replica. They are the first ones, and a majority.
	 */
	static final int REPLICATED_NODES = 3;

	/** The default time after which the applications replace a silent connection. */
	private static final Duration READ_TIMEOUT = Duration.ofMillis(1200);

	/**
	 * The time within which a healthy node responds, although all processes share the
	 * CPUs and disk of one host.
	 */
	private static final Duration RESPONSE_TIME = Duration.ofMillis(500);

	/**
	 * The time that a client needs to detect that a node has recovered. This time covers
	 * a pending connection attempt and the delay before the next health probe.
	 */
	static final Duration RECOVERY = Duration.ofSeconds(4);

	/** The maximum duration of an attempt: connecting, the handshake and one command. */
	private static final long ATTEMPT_NANOS = RESPONSE_TIME.plusSeconds(2).toNanos();

	/**
	 * The time within which a call must end after a node with a replica has fallen
	 * silent. A connection that waits for the replica is replaced after the read timeout
	 * and the replica timeout, and the handshake of the new connection fails after the
	 * connect timeout. One more response time remains for a retry on the other nodes, for
	 * example with another permit index.
	 */
	private static final long SILENCE_NANOS = READ_TIMEOUT.plus(RESPONSE_TIME).plusSeconds(2).toNanos();

	/** The maximum time that the nodes need to add a new caller to their wait queues. */
	private static final long ENQUEUE_NANOS = Duration.ofMillis(250).toNanos();

	/**
	 * The number of callers that may overtake a waiter. Another process can hand off one
	 * lock value to this many of its own callers.
	 */
	static final int MAX_OVERTAKES = 16;

	/**
	 * The longest time that a lock may stay free while a caller waits. The limit is the
	 * sum of the lifetime of a wait queue entry, one poll interval, and one response
	 * time.
	 */
	private static final long MAX_IDLE_NANOS = RESPONSE_TIME.plusSeconds(1).toNanos();

	/** Faults that must not make a node unavailable. */
	private static final Set<String> HARMLESS = Set.of("DELAY", "FLUSH_SCRIPTS");

	/** Faults during which a node neither responds nor closes its connections. */
	private static final Set<String> SILENT = Set.of("BLACK_HOLE", "PAUSE");

	private final Map<Type, List<Event>> byType;

	private final Collection<Call> calls;

	private final List<String> violations = new ArrayList<>();

	private long longestOverrun;

	private long checkedWaits;

	private long mostOvertakes;

	private long longestIdle;

	HistoryChecker(List<Event> history) {
		this.byType = history.stream().collect(Collectors.groupingBy(Event::type));
		Map<String, Call> calls = new LinkedHashMap<>();
		history.stream()
			.filter((event) -> event.call() != 0)
			.filter((event) -> event.type() != Type.BOOKED)
			.forEach((event) -> calls.computeIfAbsent(event.source() + "/" + event.call(),
					(key) -> new Call(new EnumMap<>(Type.class))).events
				.put(event.type(), event));
		this.calls = calls.values();
	}

	/**
	 * Return the violations found in the history. Each description starts with the kind
	 * of violation, followed by a colon.
	 */
	List<String> check() {
		Map<String, List<Call>> byResource = this.calls.stream()
			.filter((call) -> call.has(Type.VALID))
			.sorted(Comparator.comparingLong((call) -> call.time(Type.GRANTED)))
			.collect(Collectors.groupingBy((call) -> call.get(Type.CALL).text()));
		for (List<Call> holders : byResource.values()) {
			checkExclusion(holders);
			checkTokens(holders);
		}
		for (Call call : this.calls) {
			checkDuration(call);
			checkQuorum(call);
			checkLoss(call);
			checkWaiting(call, byResource.getOrDefault(call.get(Type.CALL).text(), List.of()));
		}
		all(Type.QUORUM_ALARM)
			.forEach((alarm) -> require(faultyNodes(alarm.source(), alarm.time(), alarm.time()) > NODES / 2,
					"false alarm", alarm));
		Map.of(Type.CONFLICT_ALARM, "false alarm", Type.LEFTOVER, "leftover key", Type.LEAK, "leak", Type.ERROR,
				"error")
			.forEach((type, kind) -> all(type).forEach((event) -> require(false, kind, event)));
		return this.violations;
	}

	private void checkExclusion(List<Call> holders) {
		List<Call> current = new ArrayList<>();
		for (Call next : holders) {
			current.removeIf((earlier) -> earlier.time(Type.VALID) < next.time(Type.GRANTED));
			current.add(next);
			long permits = current.stream()
				.mapToLong((holder) -> holder.get(Type.GRANTED).number())
				.min()
				.orElseThrow();
			require(current.size() <= permits, (permits == 1) ? "overlapping holders" : "too many permits", current);
		}
	}

	private void checkTokens(List<Call> holders) {
		List<Event> tokens = holders.stream().map((holder) -> holder.get(Type.TOKEN)).filter(Objects::nonNull).toList();
		for (int i = 1; i < tokens.size(); i++) {
			require(tokens.get(i).number() > tokens.get(i - 1).number(), "token order", tokens.subList(i - 1, i + 1));
		}
	}

	private void checkDuration(Call call) {
		long end = endOf(call, Type.GRANTED, Type.REJECTED);
		long overrun = runningTime(call.source(), call.time(Type.CALL), end) - call.get(Type.CALL).number();
		this.longestOverrun = Math.max(this.longestOverrun, overrun);
		require(endedInTime(call.source(), overrun, end), "blocked call", call);
		if (call.has(Type.VALID)) {
			long released = endOf(call, Type.RELEASED);
			long duration = runningTime(call.source(), call.time(Type.VALID), released);
			require(endedInTime(call.source(), duration, released), "blocked release", call);
		}
	}

	/**
	 * Return whether a call or a release ended in time. If the other nodes disagree, it
	 * needs the vote of a silent node. Only a node with a replica can withhold that vote
	 * for longer than {@link #ATTEMPT_NANOS}, and only at the start of its silence. The
	 * silence is no excuse if it was too short for a connection to be replaced, or if the
	 * call was already more than one response time overdue when it began.
	 */
	private boolean endedInTime(String process, long overrun, long end) {
		return overrun <= ATTEMPT_NANOS || all(Type.NODE_FAULT).stream()
			.filter((fault) -> SILENT.contains(fault.text()) && hasReplica(fault.source()))
			.filter((fault) -> fault.number() - fault.time() >= READ_TIMEOUT.toNanos())
			.mapToLong((fault) -> runningTime(process, fault.time(), end))
			.anyMatch((silence) -> silence <= SILENCE_NANOS && overrun - silence <= RESPONSE_TIME.toNanos());
	}

	/** Return the name under which a history records the node with the given index. */
	static String nodeName(int index) {
		return "node" + index;
	}

	private static boolean hasReplica(String node) {
		return IntStream.range(0, REPLICATED_NODES).mapToObj(HistoryChecker::nodeName).anyMatch(node::equals);
	}

	/**
	 * Check that a waiting caller was treated fairly, provided that a quorum of nodes and
	 * all applications were healthy during the wait.
	 */
	private void checkWaiting(Call waiter, List<Call> holders) {
		long from = waiter.time(Type.CALL);
		long to = endOf(waiter, Type.GRANTED, Type.REJECTED);
		if (to - from < ENQUEUE_NANOS || faultyNodes(waiter.source(), from, to) > NODES / 2
				|| wasAnyApplicationFaulty(from - ChaosApplication.TTL.plusSeconds(1).toNanos(), to)) {
			return;
		}
		long overtakes = holders.stream()
			.filter((holder) -> holder.time(Type.CALL) > from + ENQUEUE_NANOS && holder.time(Type.GRANTED) < to)
			.count();
		long idle = 0;
		long freeSince = from;
		for (Call holder : holders.stream().takeWhile((holder) -> holder.time(Type.GRANTED) < to).toList()) {
			idle = Math.max(idle, holder.time(Type.GRANTED) - freeSince);
			freeSince = Math.max(freeSince, holder.time(Type.VALID));
		}
		idle = Math.max(idle, to - freeSince);
		require(overtakes <= MAX_OVERTAKES, "overtaken waiter", waiter);
		require(idle <= MAX_IDLE_NANOS, "idle lock", waiter);
		this.checkedWaits++;
		this.mostOvertakes = Math.max(this.mostOvertakes, overtakes);
		this.longestIdle = Math.max(this.longestIdle, idle);
	}

	private boolean wasAnyApplicationFaulty(long from, long to) {
		return Stream.concat(all(Type.PAUSED).stream(), all(Type.ENDED).stream())
			.anyMatch((fault) -> fault.time() <= to && Math.max(fault.time(), fault.number()) >= from);
	}

	private void checkQuorum(Call call) {
		for (Event event : call.events.values()) {
			if (event.text().startsWith("NO_QUORUM")) {
				require(faultyNodes(call.source(), call.time(Type.CALL), event.time()) > NODES / 2, "no quorum", call);
			}
		}
	}

	private void checkLoss(Call call) {
		String released = call.has(Type.RELEASED) ? call.get(Type.RELEASED).text() : "";
		if (call.has(Type.INVALID) || released.equals("false")) {
			long noticed = endOf(call, Type.INVALID, Type.RELEASED);
			require(!released.equals("true")
					&& runningTime(call.source(), noticed, endOf(call, Type.LOST)) <= ATTEMPT_NANOS, "silent loss",
					call);
		}
		if (call.has(Type.LOST)) {
			long to = call.time(Type.LOST);
			// Accept a lost lock only if its process was paused, or if a majority of the
			// nodes was faulty at once, within the TTL and one failed attempt before the
			// loss.
			long from = Math.max(call.time(Type.CALL), to - ChaosApplication.TTL.toNanos() - ATTEMPT_NANOS);
			require(runningTime(call.source(), from, to) < to - from
					|| mostFaultyNodes(call.source(), from, to) > NODES / 2, "needless loss", call);
		}
	}

	/** Return the most nodes that were faulty at the same time during the interval. */
	private long mostFaultyNodes(String process, long from, long to) {
		return LongStream.concat(LongStream.of(from), all(Type.NODE_FAULT).stream().mapToLong(Event::time))
			.filter((time) -> time >= from && time <= to)
			.map((time) -> faultyNodes(process, time, time))
			.max()
			.orElseThrow();
	}

	/**
	 * Find the first of the given event types that occurred during the call, and return
	 * the time of that event. If the call has no such event, return the time at which its
	 * process ended.
	 */
	private long endOf(Call call, Type... types) {
		return Stream
			.concat(Stream.of(types).filter(call::has).map(call::get),
					all(Type.ENDED).stream().filter((end) -> end.source().equals(call.source())))
			.mapToLong(Event::time)
			.findFirst()
			.orElse(Long.MAX_VALUE);
	}

	private long runningTime(String process, long from, long to) {
		return to - from
				- all(Type.PAUSED).stream()
					.filter((pause) -> pause.source().equals(process))
					.mapToLong((pause) -> Math.max(Math.min(to, pause.number()) - Math.max(from, pause.time()), 0))
					.sum();
	}

	/**
	 * Count the nodes that the process could regard as unavailable during the interval.
	 */
	private long faultyNodes(String process, long from, long to) {
		return all(Type.NODE_FAULT).stream()
			.filter((fault) -> !HARMLESS.contains(fault.text()) && fault.time() <= to
					&& runningTime(process, fault.number(), from) <= RECOVERY.toNanos())
			.map(Event::source)
			.distinct()
			.count();
	}

	List<Event> all(Type type) {
		return this.byType.getOrDefault(type, List.of());
	}

	private void require(boolean condition, String kind, Object evidence) {
		if (!condition) {
			this.violations.add(kind + ": " + evidence);
		}
	}

	String summary() {
		return "%d calls, %d granted, rejected %s, %d lost; node faults %s, %d application pauses, ends %s; longest overrun of a wait time %d ms; %d long waits checked, overtaken at most %d times, idle for at most %d ms"
			.formatted(this.calls.size(), all(Type.GRANTED).size(), count(Type.REJECTED), all(Type.LOST).size(),
					count(Type.NODE_FAULT), all(Type.PAUSED).size(), count(Type.ENDED), this.longestOverrun / 1_000_000,
					this.checkedWaits, this.mostOvertakes, this.longestIdle / 1_000_000);
	}

	private Map<String, Long> count(Type type) {
		return all(type).stream()
			.collect(Collectors.groupingBy((event) -> event.text().split(" ")[0], Collectors.counting()));
	}

	/** The events of one lock call. Only the last event of each type is kept. */
	private record Call(Map<Type, Event> events) {
		boolean has(Type type) {
			return this.events.containsKey(type);
		}

		Event get(Type type) {
			return this.events.get(type);
		}

		long time(Type type) {
			return get(type).time();
		}

		String source() {
			return get(Type.CALL).source();
		}
	}

}

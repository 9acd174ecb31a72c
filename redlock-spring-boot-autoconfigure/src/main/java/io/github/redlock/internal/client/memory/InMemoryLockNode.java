/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client.memory;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.node.VoteCallback;
import org.jspecify.annotations.Nullable;

/**
 * A node that keeps holders and waiters in memory and behaves like the Lua scripts. This
 * class is thread-safe.
 */
final class InMemoryLockNode implements LockNode, NotificationSource, Inspectable {

	/**
	 * The number of requests between two cleanups. A cleanup removes the resources that
	 * have no holders and no waiters.
	 */
	private static final int SWEEP_INTERVAL = 1000;

	private static final int FENCING_COUNTERS = 1 << 14;

	private static final Comparator<Ticket> TICKET_ORDER = Comparator.comparingLong(Ticket::number)
		.thenComparing(Ticket::subscriber);

	/**
	 * Matches a lock value that has an owner label, as described in {@code owner.lua}.
	 */
	private static final Pattern VALUE = Pattern.compile("([!-~]{1,100}):[0-9a-f]{32}");

	private final String name;

	private final LongSupplier nanoTime;

	private final Map<String, Resource> resources = new HashMap<>();

	/**
	 * The fencing counters by slot. As on a Redis node, all resources in the same slot
	 * share one counter.
	 */
	private final Map<Integer, Long> fencingCounters = new HashMap<>();

	private final Map<String, Listener> listeners = new HashMap<>();

	private int requests;

	private boolean down;

	InMemoryLockNode(String name, LongSupplier nanoTime) {
		this.name = name;
		this.nanoTime = nanoTime;
	}

	@Override
	public String name() {
		return this.name;
	}

	@Override
	public void send(LockMessage message, VoteCallback callback) {
		callback.accept(execute(message.command(), message.request()));
	}

	private synchronized Vote execute(LockCommand command, LockRequest request) {
		if (this.down) {
			// Use the reason 'DOWN', because it does not cause the client to mark the
			// node as down. The node is therefore usable as soon as the simulated outage
			// ends.
			return new Vote.Failed(FailureReason.DOWN, new IllegalStateException("simulated outage"));
		}
		if (++this.requests % SWEEP_INTERVAL == 0) {
			this.resources.values().removeIf((each) -> each.purge().holders.isEmpty() && each.waiters.isEmpty());
		}
		List<Resource> all = request.resources().stream().map(this::resource).toList();
		Vote vote = switch (command) {
			case ACQUIRE -> acquire(request, all);
			case EXTEND, REPAIR -> extend(request, all, command == LockCommand.REPAIR);
			case RELEASE, RELEASE_LATER, ROLLBACK -> release(command, request, all);
			case PROBE -> Vote.Granted.INSTANCE;
		};
		all.forEach(Resource::notifyWaiters);
		return vote;
	}

	private Vote acquire(LockRequest request, List<Resource> all) {
		Vote rejection = reject(request, all, (each) -> !each.isEligible(request));
		if (rejection != null) {
			// As on Redis, a large request waits only at its first busy resource.
			boolean mayQueue = true;
			for (Resource each : all) {
				boolean waits = mayQueue && (!each.isEligible(request) || each.isIndexTaken(request));
				each.setWaiting(request, waits);
				mayQueue = mayQueue && (!waits || all.size() <= LockRequest.MAX_SMALL_WORK);
			}
			return rejection;
		}
		long counter = request.resources().stream().mapToLong(this::fencingCounterOf).max().orElse(0);
		boolean stale = request.isFenced() && counter >= request.firstToken();
		hold(stale ? request.withTokens(LockRequest.NO_TOKEN, 1) : request, all);
		return stale ? new Vote.Stale(counter) : new Vote.Granted(highestTicket(all));
	}

	private Vote extend(LockRequest request, List<Resource> all, boolean repair) {
		Vote rejection = reject(request, all, (each) -> each.conflicts(request));
		if (rejection instanceof Vote.Held || (repair && rejection != null)) {
			return rejection;
		}
		if (!repair && !all.stream().allMatch((each) -> each.isHeldBy(request))) {
			return Vote.Missing.INSTANCE;
		}
		hold(request, all);
		return Vote.Granted.INSTANCE;
	}

	private @Nullable Vote reject(LockRequest request, List<Resource> all, Predicate<Resource> blocked) {
		Duration retry = all.stream()
			.filter(blocked)
			.map((each) -> each.timeUntilRetry(request))
			.max(Duration::compareTo)
			.orElse(null);
		if (retry != null) {
			String owner = all.stream()
				.filter(blocked)
				.flatMap((each) -> each.holders.values().stream())
				.filter((holder) -> holder.request.isExclusive())
				.map((holder) -> describe(holder).owner())
				.reduce("", (known, next) -> next.isEmpty() ? known : next);
			return new Vote.Held(retry, highestTicket(all), "", owner);
		}
		return all.getFirst().isIndexTaken(request) ? new Vote.Taken(
				all.getFirst().takenPermits().boxed().reduce(BigInteger.ZERO, BigInteger::setBit, BigInteger::or),
				highestTicket(all)) : null;
	}

	private static long highestTicket(List<Resource> all) {
		return all.stream().flatMap((each) -> each.waiters.keySet().stream()).mapToLong(Ticket::number).max().orElse(0);
	}

	/**
	 * Add the caller as a holder of the resources, without ever shortening a TTL or
	 * lowering a fencing counter.
	 */
	private void hold(LockRequest request, List<Resource> all) {
		for (Resource each : all) {
			each.holders.merge(request.value(), entry(request, request.ttl(), false), (known,
					added) -> (known.expiry - added.expiry > 0) ? new Entry(request, known.expiry, false) : added);
			each.setWaiting(request, false);
		}
		request.resources()
			.forEach((resource) -> this.fencingCounters.merge(slot(resource), request.token(), Math::max));
	}

	private Vote release(LockCommand command, LockRequest request, List<Resource> all) {
		boolean heldAll = all.stream().allMatch((each) -> each.isHeldBy(request));
		for (Resource each : all) {
			boolean held = each.isHeldBy(request) && each.holders.remove(request.value()) != null;
			if (held && command == LockCommand.RELEASE_LATER) {
				each.holders.put(request.value(), entry(request, request.ttl(), false));
			}
			if (command != LockCommand.ROLLBACK || (held && all.size() == 1)) {
				each.setWaiting(request, command == LockCommand.ROLLBACK);
			}
		}
		return heldAll ? Vote.Granted.INSTANCE : Vote.Missing.INSTANCE;
	}

	@Override
	public synchronized Cancellable subscribe(String subscriber, Listener listener) {
		this.listeners.put(subscriber, listener);
		listener.onSubscribed();
		return () -> {
			// Unsubscribing is unnecessary, because an idle listener uses no resources.
		};
	}

	@Override
	public Inspectable inspector() {
		return this;
	}

	@Override
	public synchronized CompletableFuture<State> inspect(String resource) {
		Resource state = this.resources.getOrDefault(resource, new Resource()).purge();
		return respond(new State(state.holders.values().stream().map(this::describe).toList(), state.waiters.size()));
	}

	@Override
	public CompletableFuture<State> inspectInOrder(String resource) {
		return inspect(resource);
	}

	@Override
	public synchronized CompletableFuture<?> revoke(String resource, List<Holder> holders) {
		if (!this.down) {
			holders.forEach((holder) -> delete(resource, holder.id()));
		}
		return respond(true);
	}

	@Override
	public synchronized CompletableFuture<Page> scan(String prefix) {
		return respond(
				new Page(this.resources.keySet().stream().filter((each) -> each.startsWith(prefix)).toList(), null));
	}

	private <T> CompletableFuture<T> respond(T response) {
		return this.down ? CompletableFuture.failedFuture(new IllegalStateException("simulated outage"))
				: CompletableFuture.completedFuture(response);
	}

	private Holder describe(Entry holder) {
		LockRequest request = holder.request;
		Matcher value = VALUE.matcher(request.value());
		return new Holder(request.value(),
				request.isExclusive() ? Kind.EXCLUSIVE : (request.index() > 0) ? Kind.PERMIT : Kind.READ,
				Math.max(holder.expiry - this.nanoTime.getAsLong(), 0) / 1_000_000,
				value.matches() ? value.group(1) : "");
	}

	@Override
	public void close() {
	}

	synchronized void setDown(boolean down) {
		this.down = down;
	}

	/** Lock a resource on behalf of a simulated client. */
	synchronized void hold(String resource, String value, Duration ttl) {
		resource(resource).holders.clear();
		hold(new LockRequest(List.of(resource), value, ttl, LockRequest.NO_TOKEN), List.of(resource(resource)));
	}

	synchronized void delete(String resource) {
		resource(resource).holders.clear();
		resource(resource).notifyWaiters();
	}

	synchronized @Nullable String valueOf(String resource) {
		return resource(resource).holders.keySet().stream().findFirst().orElse(null);
	}

	synchronized long fencingCounterOf(String resource) {
		return this.fencingCounters.getOrDefault(slot(resource), 0L);
	}

	/** Return the lock values of all holders, grouped by resource. */
	synchronized Map<String, List<String>> holders() {
		Map<String, List<String>> holders = new HashMap<>();
		this.resources.forEach((name, resource) -> holders.put(name, List.copyOf(resource.holders.keySet())));
		return holders;
	}

	synchronized void delete(String resource, String value) {
		resource(resource).holders.remove(value);
		resource(resource).notifyWaiters();
	}

	private static int slot(String resource) {
		return Math.floorMod(resource.hashCode(), FENCING_COUNTERS);
	}

	private Resource resource(String resource) {
		return this.resources.computeIfAbsent(resource, (_) -> new Resource()).purge();
	}

	private Entry entry(LockRequest request, Duration lifetime, boolean blocked) {
		return new Entry(request, this.nanoTime.getAsLong() + lifetime.toNanos(), blocked);
	}

	private Stream<Duration> remaining(Stream<Entry> entries) {
		return entries.map((entry) -> Duration.ofNanos(Math.max(entry.expiry - this.nanoTime.getAsLong(), 0)));
	}

	/**
	 * A holder or a waiter of a resource. For a waiter, {@code blocked} means that the
	 * waiter must be notified when it is its turn.
	 */
	private record Entry(LockRequest request, long expiry, boolean blocked) {
	}

	private final class Resource {

		private final Map<String, Entry> holders = new HashMap<>();

		private final NavigableMap<Ticket, Entry> waiters = new TreeMap<>(TICKET_ORDER);

		private Resource purge() {
			long now = InMemoryLockNode.this.nanoTime.getAsLong();
			this.holders.values().removeIf((entry) -> entry.expiry - now <= 0);
			this.waiters.values().removeIf((entry) -> entry.expiry - now <= 0);
			return this;
		}

		private boolean isHeldBy(LockRequest request) {
			// After a downgrade, a delayed request for the exclusive lock has the same
			// lock value as the read lock, but the request must not be treated as coming
			// from the current holder.
			Entry holder = this.holders.get(request.value());
			return holder != null && (holder.request.isExclusive() || !request.isExclusive());
		}

		private boolean conflicts(LockRequest request) {
			return !isHeldBy(request) && this.holders.values()
				.stream()
				.anyMatch((holder) -> request.isExclusive() || holder.request.isExclusive());
		}

		private IntStream takenPermits() {
			return this.holders.values()
				.stream()
				.mapToInt((holder) -> holder.request.index())
				.filter((index) -> index > 0);
		}

		private boolean isIndexTaken(LockRequest request) {
			return !isHeldBy(request) && takenPermits().anyMatch((index) -> index == request.index());
		}

		private boolean isEligible(LockRequest request) {
			Map<Ticket, Entry> ahead = (request.ticket() != null) ? this.waiters.headMap(request.ticket())
					: this.waiters;
			return isHeldBy(request)
					|| (!conflicts(request) && ahead.size() < request.maxHolders() - takenPermits().count()
							&& ahead.values().stream().noneMatch((waiter) -> waiter.request.isExclusive()));
		}

		private Duration timeUntilRetry(LockRequest request) {
			return conflicts(request) ? remaining(this.holders.values().stream()).max(Duration::compareTo).orElseThrow()
					: remaining(Stream.concat(this.holders.values().stream(), this.waiters.values().stream()))
						.min(Duration::compareTo)
						.orElseThrow();
		}

		private void setWaiting(LockRequest request, boolean waiting) {
			Ticket ticket = request.ticket();
			if (ticket != null) {
				this.waiters.compute(ticket,
						(_, _) -> waiting ? entry(request, ticket.lifetime(), !isEligible(request)) : null);
			}
		}

		private void notifyWaiters() {
			for (Map.Entry<Ticket, Entry> waiter : this.waiters.entrySet()) {
				Entry entry = waiter.getValue();
				if (entry.blocked && !isEligible(entry.request)) {
					return;
				}
				Listener listener = InMemoryLockNode.this.listeners.get(waiter.getKey().subscriber());
				if (entry.blocked && listener != null) {
					waiter.setValue(new Entry(entry.request, entry.expiry, false));
					listener.onNotification(waiter.getKey().number(), 0);
				}
			}
		}

	}

}

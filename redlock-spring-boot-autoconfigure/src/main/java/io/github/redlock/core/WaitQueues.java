package io.github.redlock.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

/**
 * The queues of this process: one for each resource, or set of resources, that callers
 * wait for, and that was waited for a moment ago.
 * <p>
 * Sets may overlap, such as [a, b] and [a]. A release of the one is told to the waiters
 * for the other first, so each of them gets its turn. Nobody waits for a resource that is
 * free because somebody else waits for that and another one.
 * <p>
 * Thread-safe.
 */
final class WaitQueues {

	private final NodeGroup nodes;

	private final Map<List<String>, WaitQueue> queues = new ConcurrentHashMap<>();

	/** The keys of queues for several resources, by each of these. */
	private final Map<String, Set<List<String>>> severalWith = new ConcurrentHashMap<>();

	private final AtomicInteger polling = new AtomicInteger();

	WaitQueues(NodeGroup nodes) {
		this.nodes = nodes;

	}

	/**
	 * The key of the queue for resources: the same for any order of them.
	 */
	private static List<String> key(List<String> resources) {
		return (resources.size() == 1) ? resources : resources.stream().sorted().toList();
	}

	/**
	 * How many queues have a first waiter, which asks the nodes from time to time.
	 */
	int countPolling() {
		return this.polling.get();
	}

	/**
	 * The queue for resources.
	 * @return {@code null} if nobody waits for them or has done so lately
	 */
	@Nullable WaitQueue find(List<String> resources) {
		return this.queues.isEmpty() ? null : this.queues.get(key(resources));
	}

	WaitQueue findOrCreate(List<String> resources) {
		List<String> key = key(resources);
		return this.queues.computeIfAbsent(key, (absent) -> {
			if (key.size() > 1) {
				key.forEach((resource) -> this.severalWith.compute(resource, (each, present) -> {
					Set<List<String>> keys = (present != null) ? present : ConcurrentHashMap.newKeySet();
					keys.add(key);
					return keys;
				}));
			}
			return new WaitQueue(this.nodes, key, this.polling, () -> remove(key));
		});
	}

	private void remove(List<String> key) {
		this.queues.computeIfPresent(key, (same, present) -> {
			if (key.size() > 1) {
				key.forEach((resource) -> this.severalWith.computeIfPresent(resource, (each, keys) -> {
					keys.remove(key);
					return keys.isEmpty() ? null : keys;
				}));
			}
			return null;
		});
	}

	/**
	 * The queue whose first waiter may take a lease over.
	 * @return {@code null} if the lease has to be released
	 */
	@Nullable WaitQueue findSuccessors(Lease lease) {
		List<String> resources = lease.request.resources();
		WaitQueue queue = find(resources);
		boolean allowed = queue != null && queue.hasWaiters()
				&& Handover.isAllowed(lease, !overlapping(resources).isEmpty(), this.nodes.time.nanoTime());
		return allowed ? queue : null;
	}

	/**
	 * A release by this process is on its way to all nodes. What waiters ask for now
	 * comes behind it: first those for other sets, of which the one goes first that has
	 * had no lock for the longest time. Other clients go before all of them.
	 */
	void released(List<String> resources) {
		WaitQueue queue = find(resources);
		boolean contended = queue != null && queue.beginYield();
		long yieldNanos = (queue != null) ? queue.yieldNanos() : 0;
		List<WaitQueue> overlapping = overlapping(resources);
		if (!overlapping.isEmpty()) {
			long now = this.nodes.time.nanoTime();
			overlapping.stream()
				.sorted(Comparator.comparingLong((WaitQueue other) -> other.wonAt - now))
				.forEach((other) -> other.released(contended, yieldNanos));
		}
		if (queue != null) {
			queue.released(contended, 0);
		}
	}

	/**
	 * The queues with a waiter for other sets that have some of these resources.
	 */
	private List<WaitQueue> overlapping(List<String> resources) {
		if (resources.size() == 1 && this.severalWith.isEmpty()) {
			return List.of();
		}
		Set<List<String>> keys = new LinkedHashSet<>();
		for (String resource : resources) {
			keys.add(List.of(resource));
			keys.addAll(this.severalWith.getOrDefault(resource, Set.of()));
		}
		keys.remove(key(resources));
		List<WaitQueue> overlapping = new ArrayList<>();
		for (List<String> each : keys) {
			WaitQueue queue = this.queues.get(each);
			if (queue != null && queue.hasWaiters()) {
				overlapping.add(queue);
			}
		}
		return overlapping;
	}

	/**
	 * Listen to no notices any more. All waiters have ended before.
	 */
	void close() {
		this.queues.values().forEach(WaitQueue::end);
	}

}

package io.github.redlock.actuate;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.core.DefaultRedlock;
import io.github.redlock.spi.RedlockObserver;
import io.github.redlock.spi.Vote;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

/**
 * The meters of a lock client. Tags are the set of nodes and the name of the section,
 * never a resource: there may be any number of these.
 * <p>
 * Thread-safe.
 *
 * @since 0.1.0
 */
public final class RedlockMetrics implements RedlockObserver {

	/** How long acquisitions took; tags {@code set}, {@code name}, {@code outcome}. */
	public static final String ACQUIRE = "redlock.acquire";

	/** How long callers were queued; tags {@code set}, {@code name}. */
	public static final String QUEUE = "redlock.queue";

	/** How long locks were held; tags {@code set}, {@code name}. */
	public static final String HOLD = "redlock.hold";

	/** Locks that were lost; tags {@code set}, {@code name}. */
	public static final String LOST = "redlock.lost";

	/** Rounds of extensions without a quorum; tags {@code set}, {@code name}. */
	public static final String EXTENSIONS_FAILED = "redlock.extensions.failed";

	/** Releases that no quorum confirmed; tags {@code set}, {@code name}. */
	public static final String RELEASES_UNCONFIRMED = "redlock.releases.unconfirmed";

	/** Requests that nodes failed; tags {@code set}, {@code node}, {@code reason}. */
	public static final String NODE_ERRORS = "redlock.node.errors";

	/** Locks that are held now; tag {@code set}. */
	public static final String HELD = "redlock.held";

	/** Callers that have no lock yet; tag {@code set}. */
	public static final String WAITERS = "redlock.waiters";

	/** Whether a node votes, 1 or 0; tags {@code set}, {@code node}. */
	public static final String NODE_VOTING = "redlock.node.voting";

	/** Nodes that vote; tag {@code set}. */
	public static final String NODES_VOTING = "redlock.nodes.voting";

	/** Nodes in quarantine after a restart; tag {@code set}. */
	public static final String NODES_QUARANTINED = "redlock.nodes.quarantined";

	/** How many more nodes may fail, negative without a quorum; tag {@code set}. */
	public static final String QUORUM_MARGIN = "redlock.quorum.margin";

	/** Whether there are clients with conflicting nodes, 1 or 0; tag {@code set}. */
	public static final String NODES_CONFLICT = "redlock.nodes.conflict";

	private static final String NO_NAME = "none";

	private final MeterRegistry registry;

	private final String set;

	/** Used for each lock, and found faster here than in the registry. */
	private final Map<Key, Timer> timers = new ConcurrentHashMap<>();

	/** Whose counters are there. */
	private final Set<String> sections = ConcurrentHashMap.newKeySet();

	/**
	 * Create the meters of all clients; {@link #forClient} makes those of one.
	 * @param registry where they are registered
	 */
	public RedlockMetrics(MeterRegistry registry) {
		this(registry, "");
	}

	private RedlockMetrics(MeterRegistry registry, String set) {
		this.registry = registry;
		this.set = set;
	}

	@Override
	public RedlockObserver forClient(String name) {
		return new RedlockMetrics(this.registry, name);
	}

	/**
	 * Register what can be looked at at any time.
	 * @param set the client
	 */
	public void bind(RedlockSet set) {
		Tags tags = Tags.of("set", set.name());
		DefaultRedlock redlock = set.redlock();
		gauge(HELD, "Locks that are held", tags, redlock, DefaultRedlock::countHeld);
		gauge(WAITERS, "Callers that have no lock yet", tags, redlock, DefaultRedlock::countWaiting);
		for (NodeStatus node : redlock.nodes().nodes()) {
			gauge(NODE_VOTING, "Whether the node votes", tags.and("node", node.name()), redlock,
					(each) -> count(each, (status) -> status.isVoting() && status.name().equals(node.name())));
		}
		gauge(NODES_VOTING, "Nodes that vote", tags, redlock, (each) -> each.nodes().voting());
		gauge(NODES_QUARANTINED, "Nodes that do not vote because they were restarted recently", tags, redlock,
				(each) -> count(each, (status) -> !status.isVoting()
						&& status.reason().filter(Vote.Failed.Reason.QUARANTINED::equals).isPresent()));
		gauge(QUORUM_MARGIN, "How many more nodes may fail; negative without a quorum", tags, redlock,
				(each) -> each.nodes().margin());
		gauge(NODES_CONFLICT, "Whether clients are at work whose nodes do not go together with these", tags, redlock,
				(each) -> each.nodes().membership().conflict().isPresent() ? 1 : 0);
	}

	private void gauge(String meter, String description, Tags tags, DefaultRedlock redlock,
			ToDoubleFunction<DefaultRedlock> value) {
		Gauge.builder(meter, redlock, value).description(description).tags(tags).register(this.registry);
	}

	private static long count(DefaultRedlock redlock, Predicate<NodeStatus> nodes) {
		return redlock.nodes().nodes().stream().filter(nodes).count();
	}

	/**
	 * The counters of a section are there from its first lock on: one that is born with
	 * its first loss never increases, as far as a monitoring system can see.
	 */
	@Override
	public void acquired(String name, LockHandle lock, Duration took, Duration queued) {
		acquisition(name, "acquired", took, queued);
		if (this.sections.add(name)) {
			lost(name);
			extensionsFailed(name);
			releasesUnconfirmed(name);
		}
	}

	@Override
	public void notAcquired(String name, Reason reason, Duration took, Duration queued) {
		acquisition(name, reason.name().toLowerCase(Locale.ROOT), took, queued);
	}

	private void acquisition(String name, String outcome, Duration took, Duration queued) {
		timer(ACQUIRE, "How long acquisitions took", name, Tags.of("outcome", outcome)).record(took);
		if (!queued.isZero()) {
			timer(QUEUE, "How long callers were queued in this process", name, Tags.empty()).record(queued);
		}
	}

	@Override
	public void extensionFailed(String name) {
		extensionsFailed(name).increment();
	}

	@Override
	public void ended(String name, End end, Duration held) {
		timer(HOLD, "How long locks were held", name, Tags.empty()).record(held);
		switch (end) {
			case LOST -> lost(name).increment();
			case UNCONFIRMED -> releasesUnconfirmed(name).increment();
			case RELEASED -> {
			}
		}
	}

	@Override
	public void nodeFailed(String node, Vote.Failed.Reason reason) {
		counter(NODE_ERRORS, "Requests to which a node gave no usable answer",
				Tags.of("set", this.set, "node", node, "reason", reason.name().toLowerCase(Locale.ROOT)))
			.increment();
	}

	private Counter lost(String name) {
		return counter(LOST, "Locks that were lost before their release", tags(name));
	}

	private Counter extensionsFailed(String name) {
		return counter(EXTENSIONS_FAILED, "Rounds of extensions without a quorum", tags(name));
	}

	private Counter releasesUnconfirmed(String name) {
		return counter(RELEASES_UNCONFIRMED, "Releases that no quorum confirmed", tags(name));
	}

	private Counter counter(String meter, String description, Tags tags) {
		return Counter.builder(meter).description(description).tags(tags).register(this.registry);
	}

	private Timer timer(String meter, String description, String name, Tags more) {
		return this.timers.computeIfAbsent(new Key(meter, name, more),
				(key) -> Timer.builder(meter)
					.description(description)
					.tags(tags(name).and(more))
					.register(this.registry));
	}

	private Tags tags(String name) {
		return Tags.of("set", this.set, "name", name.isEmpty() ? NO_NAME : name);
	}

	private record Key(String meter, String name, Tags more) {
	}

}

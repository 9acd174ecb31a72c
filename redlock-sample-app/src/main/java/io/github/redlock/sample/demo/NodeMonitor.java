package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.LockHandle;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.core.DefaultRedlock;
import io.github.redlock.sample.demo.InstanceView.LockView;
import io.github.redlock.sample.demo.InstanceView.NodeState;
import io.github.redlock.sample.demo.InstanceView.NodeView;
import io.github.redlock.spi.RedlockObserver;
import io.github.redlock.spi.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Component;

/**
 * Converts the client status into views for the page. An available node is reported as
 * degraded if it is slow or has failed recently.
 * <p>
 * This class is thread-safe.
 */
@Component
@ConditionalOnDemo
class NodeMonitor implements RedlockObserver {

	private static final Duration SLOW_ROUND_TRIP = Duration.ofMillis(100);

	private static final Duration FAILURE_WINDOW = Duration.ofSeconds(3);

	private static final long NANOS_PER_MICRO = 1000;

	/**
	 * The {@link System#nanoTime()} of the last failure, keyed by node name.
	 */
	private final Map<String, Long> failedAt = new ConcurrentHashMap<>();

	private @Nullable CompletableFuture<RedlockStatus> probe;

	@Override
	public void nodeFailed(String node, Vote.Failed.Reason reason) {
		this.failedAt.put(node, System.nanoTime());
	}

	/**
	 * Probe the nodes unless the previous probe is still in flight.
	 */
	synchronized void probe(DefaultRedlock redlock) {
		if (this.probe == null || this.probe.isDone()) {
			this.probe = redlock.probe();
		}
	}

	List<NodeView> nodes(RedlockStatus status) {
		return status.nodes().stream().map(this::view).toList();
	}

	private NodeView view(NodeStatus node) {
		NodeState state = state(node);
		return new NodeView(node.name(), state, node.timeInState().toMillis(),
				node.roundTrip().map((time) -> time.toNanos() / NANOS_PER_MICRO).orElse(null),
				node.server().orElse(null), (state != NodeState.UP) ? node.error().orElse(null) : null);
	}

	private NodeState state(NodeStatus node) {
		if (!node.available()) {
			return NodeState.DOWN;
		}
		Long failed = this.failedAt.get(node.name());
		boolean failedRecently = failed != null && System.nanoTime() - failed < FAILURE_WINDOW.toNanos();
		boolean slow = node.roundTrip().filter((time) -> time.compareTo(SLOW_ROUND_TRIP) > 0).isPresent();
		return (failedRecently || slow) ? NodeState.DEGRADED : NodeState.UP;
	}

	/**
	 * Return the locks held by this instance.
	 */
	static List<LockView> locks(RedlockStatus status, List<LockHandle> handles) {
		Map<Long, Long> ttls = new LinkedHashMap<>();
		handles.forEach((lock) -> ttls.put(lock.fencingToken(), lock.ttl().toMillis()));
		return status.held()
			.stream()
			.map((lock) -> new LockView(String.join(", ", lock.resources()), lock.thread(),
					lock.fencingToken().orElse(0), lock.remainingValidity().toMillis(),
					ttls.getOrDefault(lock.fencingToken().orElse(0), lock.remainingValidity().toMillis()),
					lock.extensions()))
			.filter((lock) -> lock.remainingMillis() > 0)
			.sorted(Comparator.comparing(LockView::resource))
			.toList();
	}

	/**
	 * Return the number of waiting callers, keyed by resource.
	 */
	static Map<String, Integer> waiting(RedlockStatus status) {
		Map<String, Integer> waiting = new TreeMap<>();
		status.waiting().forEach((waiter) -> waiting.merge(String.join(", ", waiter.resources()), 1, Integer::sum));
		return waiting;
	}

}

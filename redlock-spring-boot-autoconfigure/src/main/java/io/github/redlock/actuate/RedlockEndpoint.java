package io.github.redlock.actuate;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.LockInfo;
import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.redis.LockKeyReport;
import io.github.redlock.redis.RedisLockNodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/**
 * The endpoint {@code redlock}: nodes, locks and waiters of this application, and who has
 * a resource according to the nodes. Values of locks are never shown. To free a resource
 * by order of an operator is switched off unless
 * {@code management.endpoint.redlock.access} is {@code unrestricted}.
 * <p>
 * The name of a resource is a parameter and no part of the path, where servers and
 * frameworks would change it.
 *
 * @since 0.1.0
 */
@Endpoint(id = "redlock", defaultAccess = Access.READ_ONLY)
public final class RedlockEndpoint {

	private static final int MAX_LOCKS = 1000;

	private static final Logger logger = LoggerFactory.getLogger(RedlockEndpoint.class);

	private final Supplier<? extends Collection<RedlockSet>> sets;

	/**
	 * Create the endpoint.
	 * @param sets the lock clients of the application
	 */
	public RedlockEndpoint(Supplier<? extends Collection<RedlockSet>> sets) {
		this.sets = sets;
	}

	/**
	 * What this application knows.
	 * @return a description of each set, by name
	 */
	@ReadOperation
	public Map<String, SetDescription> sets() {
		Map<String, SetDescription> sets = new LinkedHashMap<>();
		this.sets.get().forEach((set) -> sets.put(set.name(), SetDescription.of(set.redlock().status())));
		return sets;
	}

	/**
	 * Look up who holds a resource, across all instances.
	 * @param set the name of the node set
	 * @param resource the exact resource name
	 * @return the quorum's result and the state of each Redis node, or {@code null} (not
	 * found) if there is no such set
	 */
	@ReadOperation
	public @Nullable LocksDescription resource(@Selector String set, String resource) {
		return describe(set, (redlock) -> redlock.inspect(resource).stream().toList(),
				ask(set, (nodes) -> nodes.inspect(resource)));
	}

	/**
	 * Find up to 1,000 locks by name prefix, across all instances.
	 * @param set the name of the node set
	 * @param view must be {@code locks}
	 * @param prefix the literal beginning of the resource names, or empty for all locks
	 * @return the locks, or {@code null} (not found) if there is no such set or view
	 */
	@ReadOperation
	public @Nullable LocksDescription locks(@Selector String set, @Selector String view, String prefix) {
		return view.equals("locks") ? describe(set, (redlock) -> redlock.findLocks(prefix, MAX_LOCKS + 1), null) : null;
	}

	private @Nullable LocksDescription describe(String set, Function<Redlock, List<LockInfo>> query,
			@Nullable List<KeyDescription> nodes) {
		try {
			return this.sets.get()
				.stream()
				.filter((each) -> each.name().equals(set))
				.findFirst()
				.map((each) -> query.apply(each.redlock()))
				.map((locks) -> new LocksDescription(
						locks.stream().limit(MAX_LOCKS).map(LockInfoDescription::of).toList(), locks.size() > MAX_LOCKS,
						null, nodes))
				.orElse(null);
		}
		catch (RedlockException ex) {
			return new LocksDescription(null, false, ex.getMessage(), nodes);
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidEndpointRequestException(String.valueOf(ex.getMessage()), "Invalid resource name", ex);
		}
	}

	/**
	 * Free a resource, whoever has it.
	 * @param set the name of the set of nodes
	 * @param resource the name of the resource, exactly
	 * @return what was on each node before; {@code null}, which is "not found", if there
	 * is no such set of Redis nodes
	 */
	@DeleteOperation
	public @Nullable List<KeyDescription> free(@Selector String set, String resource) {
		return ask(set, (nodes) -> {
			logger.warn("{}: the resource {} is freed by order of an operator, whoever has it", set, resource);
			return nodes.free(resource);
		});
	}

	private @Nullable List<KeyDescription> ask(String set, Function<RedisLockNodes, List<LockKeyReport>> question) {
		for (RedlockSet each : this.sets.get()) {
			if (each.name().equals(set) && each.nodes() != null) {
				return question.apply(each.nodes()).stream().map(KeyDescription::of).toList();
			}
		}
		return null;
	}

	/**
	 * One set of nodes.
	 *
	 * @param quorum how many nodes have to vote
	 * @param voting how many do
	 * @param conflict which other applications do not go together with this one, and the
	 * remedy, {@code null} for none
	 * @param nextChange whether the next change of the nodes may begin
	 * @param nodes details of each node, by name
	 * @param held the locks of this application
	 * @param waiting its callers that have no lock yet
	 */
	public record SetDescription(int quorum, int voting, @Nullable String conflict, String nextChange,
			Map<String, Object> nodes, List<LockDescription> held, List<WaiterDescription> waiting) {

		static SetDescription of(RedlockStatus status) {
			return new SetDescription(status.quorum(), status.voting(), status.membership().conflict().orElse(null),
					status.membership().unfinished().map("must wait: "::concat).orElse("may begin"),
					SetHealth.nodes(status), status.held().stream().map(LockDescription::of).toList(),
					status.waiting().stream().map(WaiterDescription::of).toList());
		}

	}

	/**
	 * One lock that is held.
	 *
	 * @param resources what is locked
	 * @param name the name of the section, empty for none
	 * @param heldForMillis since the round that won it began
	 * @param remainingMillis how much longer it is valid unless it is extended
	 * @param extensions how often it was extended
	 * @param token its fencing token, {@code null} for none
	 * @param thread the thread that asked for it
	 */
	public record LockDescription(List<String> resources, String name, long heldForMillis, long remainingMillis,
			int extensions, @Nullable Long token, String thread) {

		static LockDescription of(LockStatus lock) {
			return new LockDescription(lock.resources(), lock.name(), lock.heldFor().toMillis(),
					lock.remainingValidity().toMillis(), lock.extensions(),
					lock.token().isPresent() ? lock.token().getAsLong() : null, lock.thread());
		}

	}

	/**
	 * One caller that has no lock yet.
	 *
	 * @param resources what it wants to lock
	 * @param name the name of the section, empty for none
	 * @param waitingForMillis since its call
	 * @param thread the thread that asked
	 */
	public record WaiterDescription(List<String> resources, String name, long waitingForMillis, String thread) {

		static WaiterDescription of(WaiterStatus waiter) {
			return new WaiterDescription(waiter.resources(), waiter.name(), waiter.waitingFor().toMillis(),
					waiter.thread());
		}

	}

	/**
	 * What one node says of a resource.
	 *
	 * @param node the name of the node
	 * @param state {@code FREE}, {@code HELD} or {@code UNKNOWN}
	 * @param owner the readable part of the value, {@code null} if it has none
	 * @param remainingMillis until it is free, {@code null} if it does not end by itself
	 * @param error why the node said nothing, {@code null} if it did
	 */
	public record KeyDescription(String node, LockKeyReport.State state, @Nullable String owner,
			@Nullable Long remainingMillis, @Nullable String error) {

		static KeyDescription of(LockKeyReport report) {
			return new KeyDescription(report.node(), report.state(), report.owner().orElse(null),
					report.remaining().map(Duration::toMillis).orElse(null), report.error().orElse(null));
		}

	}

	/**
	 * The result of a query across all instances.
	 *
	 * @param locks the held locks, or {@code null} if the query failed
	 * @param truncated whether more locks match than are listed
	 * @param error the reason why the query failed, otherwise {@code null}
	 * @param nodes the state of a single resource on each Redis node; {@code null} for a
	 * prefix query and for in-memory locks
	 */
	public record LocksDescription(@Nullable List<LockInfoDescription> locks, boolean truncated, @Nullable String error,
			@Nullable List<KeyDescription> nodes) {
	}

	/**
	 * A lock that any instance holds; see {@link LockInfo}.
	 *
	 * @param resource the resource name
	 * @param mode the lock mode
	 * @param permits the number of semaphore permits in use
	 * @param holders the number of holders
	 * @param owners the known owners
	 * @param remainingMillis the remaining TTL, or {@code null} if there is none
	 * @param waiters the number of callers in the queue on the nodes
	 */
	public record LockInfoDescription(String resource, LockMode mode, int permits, int holders, List<String> owners,
			@Nullable Long remainingMillis, int waiters) {

		static LockInfoDescription of(LockInfo lock) {
			return new LockInfoDescription(lock.resource(), lock.mode(), lock.permits(), lock.holders(), lock.owners(),
					lock.remainingTtl().map(Duration::toMillis).orElse(null), lock.waiters());
		}

	}

}

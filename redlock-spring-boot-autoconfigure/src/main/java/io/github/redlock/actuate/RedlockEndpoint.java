/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.github.redlock.LockInfo;
import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.ElectionStatus;
import io.github.redlock.RedlockStatus.HolderState;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.RedlockStatus.WaitTarget;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.concurrent.Futures;
import io.github.redlock.internal.core.node.Inspectable.Holder;
import io.github.redlock.internal.core.node.Inspectable.State;
import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/**
 * The {@code redlock} Actuator endpoint. It shows nodes, locks, waiting callers and
 * leader elections, but never the secret lock values. Forcing a release requires
 * {@code management.endpoint.redlock.access=unrestricted}.
 * <p>
 * Resource names are passed as query parameters, because servers and frameworks may
 * normalize path segments and would thereby alter names such as {@code a//b}.
 * <p>
 * Only the requests and their JSON responses are API. This class and its nested types can
 * change in a minor release.
 *
 * @since 1.0.0
 */
@Endpoint(id = "redlock", defaultAccess = Access.READ_ONLY)
public sealed class RedlockEndpoint {

	private static final int MAX_LOCKS = 1000;

	private final Supplier<Map<String, Redlock>> sets;

	/**
	 * Create the endpoint.
	 * @param sets supplies the instances by the name of their node set
	 */
	public RedlockEndpoint(Supplier<Map<String, Redlock>> sets) {
		this.sets = sets;
	}

	/**
	 * Describe the local state of each node set, without contacting Redis.
	 * @return the descriptions by the name of the node set
	 */
	@ReadOperation
	public Map<String, SetDescription> sets() {
		Map<String, SetDescription> sets = new LinkedHashMap<>();
		this.sets.get().forEach((name, redlock) -> sets.put(name, SetDescription.of(name, redlock.status())));
		return sets;
	}

	/**
	 * Look up the holders of a resource across all instances.
	 * @param set the name of the node set
	 * @param resource the exact resource name
	 * @return the lock as reported by a quorum and the state of each Redis node, or
	 * {@code null} (not found) if there is no such set
	 */
	@ReadOperation
	public @Nullable LocksDescription resource(@Selector String set, String resource) {
		return describe(set, (redlock) -> redlock.inspect(resource).stream().toList(),
				() -> client(set).map((client) -> describe(client.inspectNodes(resource))).orElse(null));
	}

	Optional<DefaultRedlock> client(String set) {
		return Optional.ofNullable(this.sets.get().get(set)).flatMap(Proxies::findClient);
	}

	/**
	 * Find up to 1,000 locks by resource prefix across all instances.
	 * @param set the name of the node set
	 * @param view must be {@code locks}
	 * @param prefix the literal prefix of the resource names, or {@code null} or an empty
	 * string for all locks
	 * @return the locks, or {@code null} (not found) if there is no such set or view
	 */
	@ReadOperation
	public @Nullable LocksDescription locks(@Selector String set, @Selector String view, @Nullable String prefix) {
		String start = (prefix != null) ? prefix : "";
		return view.equals("locks") ? describe(set, (redlock) -> redlock.findLocks(start, MAX_LOCKS + 1), () -> null)
				: null;
	}

	private @Nullable LocksDescription describe(String set, Function<Redlock, List<LockInfo>> query,
			Supplier<@Nullable List<KeyDescription>> states) {
		Redlock redlock = this.sets.get().get(set);
		if (redlock == null) {
			return null;
		}
		List<KeyDescription> nodes = null;
		try {
			nodes = states.get();
			List<LockInfo> locks = query.apply(redlock);
			return new LocksDescription(locks.stream().limit(MAX_LOCKS).map(LockInfoDescription::of).toList(),
					locks.size() > MAX_LOCKS, null, nodes);
		}
		catch (RedlockException ex) {
			return new LocksDescription(null, false, ex.getMessage(), nodes);
		}
		catch (IllegalArgumentException ex) {
			throw invalidResource(ex);
		}
	}

	private static InvalidEndpointRequestException invalidResource(IllegalArgumentException cause) {
		return new InvalidEndpointRequestException(String.valueOf(cause.getMessage()), "Invalid resource name", cause);
	}

	private static List<KeyDescription> describe(Map<String, CompletableFuture<State>> states) {
		List<KeyDescription> keys = new ArrayList<>();
		states.forEach((node,
				response) -> keys.add(response.thenApply((state) -> KeyDescription.of(node, state.holders()))
					.exceptionally((error) -> KeyDescription.unknown(node, error))
					.join()));
		return keys;
	}

	/**
	 * The endpoint with the forced release. This is a separate type, because a general
	 * setting such as {@code management.endpoints.access.default} would otherwise enable
	 * that operation.
	 */
	public static final class Unrestricted extends RedlockEndpoint {

		/**
		 * Create the endpoint.
		 * @param sets supplies the instances by the name of their node set
		 */
		public Unrestricted(Supplier<Map<String, Redlock>> sets) {
			super(sets);
		}

		/**
		 * Force the release of a resource. The current holder keeps running and detects
		 * the loss only when it next extends or releases the lock.
		 * @param set the name of the node set
		 * @param resource the exact resource name
		 * @return the previous state of each node, or {@code null} (not found) if there
		 * is no such set
		 * @throws RedlockException if no quorum of nodes confirmed the release, in which
		 * case the resource may still be locked
		 */
		@DeleteOperation
		public @Nullable List<KeyDescription> free(@Selector String set, String resource) {
			try {
				return client(set).map((client) -> describe(client.forceReleaseOnNodes(resource))).orElse(null);
			}
			catch (IllegalArgumentException ex) {
				throw invalidResource(ex);
			}
		}

	}

	/** Whether a node may be added to or removed from the node list now. */
	public enum NextChange {

		/**
		 * All instances use the same node list, so the next change to the list may begin.
		 */
		READY,

		/**
		 * The node list must not be changed yet, because the previous change has not
		 * finished or too few nodes are available.
		 */
		BLOCKED

	}

	/**
	 * The state of a resource on one node.
	 */
	public enum KeyState {

		/** The resource is not locked. */
		FREE,

		/** The resource is locked. */
		HELD,

		/** The request to the node failed. */
		UNKNOWN

	}

	/**
	 * The local state of a node set.
	 *
	 * @param hint a text for operators, which says that the lists are local and names the
	 * requests that cover all instances
	 * @param quorum the number of nodes required for a quorum
	 * @param availableNodes the number of available nodes
	 * @param conflict a description of another instance's incompatible node list, or
	 * {@code null}
	 * @param nextChange whether the node list may be changed now
	 * @param nextChangeBlockedBy the reason why a change is blocked, or {@code null}
	 * @param nodes the details of each node, by name
	 * @param held the locks that this instance holds or still uses
	 * @param waiting the waiting callers of this instance
	 * @param elections the leader elections of this instance
	 */
	public record SetDescription(String hint, int quorum, int availableNodes, @Nullable String conflict,
			NextChange nextChange, @Nullable String nextChangeBlockedBy, Map<String, Object> nodes,
			List<LockDescription> held, List<WaiterDescription> waiting, List<ElectionStatus> elections) {

		static SetDescription of(String set, RedlockStatus status) {
			String hint = "'held', 'waiting' and 'elections' cover only this instance. To query the nodes for all"
					+ " instances, append /" + set + "?resource={name} (the holders of one resource) or /" + set
					+ "/locks (all locks) to the URL of this endpoint.";
			String blockedBy = status.membership().changeBlockedBy().orElse(null);
			return new SetDescription(hint, status.quorum(), status.availableNodes(),
					status.membership().conflict().orElse(null),
					(blockedBy != null) ? NextChange.BLOCKED : NextChange.READY, blockedBy, RedlockHealth.nodes(status),
					status.held().stream().map(LockDescription::of).toList(),
					status.waiting().stream().map(WaiterDescription::of).toList(), status.elections());
		}

	}

	/**
	 * A lock that this instance holds or still uses.
	 *
	 * @param resources the locked resources
	 * @param name the lock name, or an empty string
	 * @param heldForMillis the time since the lock was acquired
	 * @param remainingMillis the time until the lock expires unless it is extended
	 * @param extensions the number of extensions
	 * @param fencingToken the fencing token, or {@code null}
	 * @param thread the name of the thread that requested the lock
	 * @param state whether the lock has ended
	 */
	public record LockDescription(List<String> resources, String name, long heldForMillis, long remainingMillis,
			int extensions, @Nullable Long fencingToken, String thread, HolderState state) {

		static LockDescription of(LockStatus lock) {
			return new LockDescription(lock.resources(), lock.name(), lock.heldFor().toMillis(),
					lock.remainingValidity().toMillis(), lock.extensions(),
					lock.fencingToken().isPresent() ? lock.fencingToken().getAsLong() : null, lock.thread(),
					lock.state());
		}

	}

	/**
	 * A waiting caller.
	 *
	 * @param resources the requested resources
	 * @param name the lock name, or an empty string
	 * @param waitingForMillis the time since the lock or the row was requested
	 * @param thread the name of the thread that requested the lock
	 * @param target what the caller waits for
	 */
	public record WaiterDescription(List<String> resources, String name, long waitingForMillis, String thread,
			WaitTarget target) {

		static WaiterDescription of(WaiterStatus waiter) {
			return new WaiterDescription(waiter.resources(), waiter.name(), waiter.waitingFor().toMillis(),
					waiter.thread(), waiter.target());
		}

	}

	/**
	 * The state of a resource on one node.
	 *
	 * @param node the name of the node
	 * @param state whether the resource is held
	 * @param owner the owner label, or {@code null} if it is unknown
	 * @param remainingMillis the remaining TTL, or {@code null} if there is none
	 * @param error the reason why the state is unknown, or {@code null}
	 */
	public record KeyDescription(String node, KeyState state, @Nullable String owner, @Nullable Long remainingMillis,
			@Nullable String error) {

		static KeyDescription of(String node, List<Holder> holders) {
			String owners = holders.stream()
				.map(Holder::owner)
				.filter((owner) -> !owner.isEmpty())
				.collect(Collectors.joining(", "));
			long ttl = holders.stream().mapToLong(Holder::ttlMillis).max().orElse(Long.MAX_VALUE);
			return new KeyDescription(node, holders.isEmpty() ? KeyState.FREE : KeyState.HELD,
					owners.isEmpty() ? null : owners, (ttl != Long.MAX_VALUE) ? ttl : null, null);
		}

		static KeyDescription unknown(String node, Throwable error) {
			return new KeyDescription(node, KeyState.UNKNOWN, null, null, Vote.Failed.describe(Futures.cause(error)));
		}

	}

	/**
	 * The result of a query across all instances.
	 *
	 * @param locks the held locks, or {@code null} if the query failed
	 * @param truncated whether more locks match than are listed
	 * @param error the reason why the query failed, otherwise {@code null}
	 * @param nodes the state of a single resource on each node, or {@code null} for a
	 * prefix query
	 */
	public record LocksDescription(@Nullable List<LockInfoDescription> locks, boolean truncated, @Nullable String error,
			@Nullable List<KeyDescription> nodes) {
	}

	/**
	 * A lock that is held by any instance, as described by {@link LockInfo}.
	 *
	 * @param resource the resource name
	 * @param mode the lock mode
	 * @param permitsInUse the number of semaphore permits in use
	 * @param holders the number of holders
	 * @param owners the owner labels of the holders, if known
	 * @param remainingMillis the remaining TTL, or {@code null} if there is none
	 * @param waiters the number of callers in the wait queue on the nodes
	 */
	public record LockInfoDescription(String resource, LockMode mode, int permitsInUse, int holders,
			List<String> owners, @Nullable Long remainingMillis, int waiters) {

		static LockInfoDescription of(LockInfo lock) {
			return new LockInfoDescription(lock.resource(), lock.mode(), lock.permitsInUse(), lock.holders(),
					lock.owners(), lock.remainingTtl().map(Duration::toMillis).orElse(null), lock.waiters());
		}

	}

}

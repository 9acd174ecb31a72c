/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client.memory;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.lock.ActiveLocks;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.quorum.Quorum;

/**
 * The in-memory nodes of an application context. The public test support delegates to
 * this class to simulate contention, outages and lost locks. This class is thread-safe.
 */
public final class InMemoryNodes {

	private static final int NODES = 3;

	private static final String OTHER_CLIENT = "another client";

	private final LongSupplier nanoTime;

	private final List<InMemoryLockNode> nodes = new CopyOnWriteArrayList<>();

	private final List<DefaultRedlock> redlocks = new CopyOnWriteArrayList<>();

	public InMemoryNodes(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/** Create the three nodes of one client. */
	public List<LockNode> newNodes() {
		List<InMemoryLockNode> created = IntStream.rangeClosed(1, NODES)
			.mapToObj((number) -> new InMemoryLockNode("memory-" + number, this.nanoTime))
			.toList();
		this.nodes.addAll(created);
		return List.copyOf(created);
	}

	/** Register a client that uses these nodes. */
	public void register(DefaultRedlock redlock) {
		this.redlocks.add(redlock);
	}

	/** Simulate another client that holds a resource. */
	public void hold(String resource, Duration ttl) {
		this.nodes.forEach((node) -> node.hold(resource, OTHER_CLIENT, ttl));
	}

	/** Delete the lock of a resource. */
	public void free(String resource) {
		this.nodes.forEach((node) -> node.delete(resource));
	}

	/**
	 * Make all requests fail until {@link #recover()} is called.
	 */
	public void fail() {
		this.nodes.forEach((node) -> node.setDown(true));
	}

	/**
	 * End a simulated outage.
	 */
	public void recover() {
		this.nodes.forEach((node) -> node.setDown(false));
	}

	/** Simulate the loss of every lock that this application holds on a resource. */
	public void lose(String resource) {
		List<LockHandle> held = this.redlocks.stream()
			.flatMap((redlock) -> redlock.held().stream())
			.filter((lock) -> lock.isValid() && lock.resources().contains(resource))
			.toList();
		if (held.isEmpty()) {
			throw new IllegalStateException(
					"Lock '" + resource + "' cannot be lost because this application does not hold it");
		}
		free(resource);
		for (LockHandle lock : held) {
			try {
				lock.extend();
			}
			catch (LockLostException _) {
				// This exception is expected, because the lock keys were deleted above.
			}
			catch (IllegalStateException ex) {
				throw new IllegalStateException(
						"Lock '" + resource + "' was released before its loss could be simulated", ex);
			}
		}
	}

	/** Return whether a resource is locked on a quorum of nodes. */
	public boolean isHeld(String resource) {
		long holding = this.nodes.stream().filter((node) -> node.valueOf(resource) != null).count();
		return holding >= Quorum.sizeFor(NODES);
	}

	/**
	 * Record which locks are currently held or being acquired, so that they can be told
	 * apart from the locks that a test leaves behind.
	 * @return an action that takes the names of the test's threads and cleans up after
	 * the test
	 */
	public Consumer<Set<String>> checkpoint() {
		Set<Object> before = new HashSet<>();
		for (DefaultRedlock redlock : this.redlocks) {
			before.addAll(redlock.active().waiting());
			before.addAll(redlock.active().held());
		}
		return (threads) -> {
			recover();
			this.redlocks.forEach((redlock) -> endLeftovers(redlock.active(), before, threads));
			this.nodes.forEach(this::deleteOrphans);
		};
	}

	/**
	 * End what a test has started, except for the renewed locks of background threads.
	 */
	private static void endLeftovers(ActiveLocks active, Set<Object> before, Set<String> threads) {
		for (ActiveLocks.Waiter waiter : active.waiting()) {
			if (!before.contains(waiter)
					&& (!waiter.settings().autoExtend() || threads.contains(waiter.status().thread()))) {
				waiter.abort(Reason.CLOSED, "the test has ended");
			}
		}
		for (ActiveLocks.Holder lock : active.held()) {
			if (!before.contains(lock) && (!lock.settings().autoExtend() || threads.contains(lock.status().thread()))) {
				lock.lose("it was still held when the test ended", null);
			}
		}
	}

	/**
	 * Delete the lock keys that no local caller holds or is waiting for, such as keys
	 * that remain after a release because of {@code holdAtLeast}. The keys are read
	 * first, then the waiters, and then the holders. This order ensures that a caller
	 * that acquires a lock concurrently is seen as either a waiter or a holder, so its
	 * key is not deleted.
	 */
	private void deleteOrphans(InMemoryLockNode node) {
		Map<String, List<String>> keys = node.holders();
		Set<String> requested = new HashSet<>();
		Set<String> held = new HashSet<>();
		for (DefaultRedlock redlock : this.redlocks) {
			redlock.status().waiting().forEach((waiter) -> requested.addAll(waiter.resources()));
			redlock.held().forEach((lock) -> held.add(lock.value()));
		}
		keys.forEach((resource, values) -> values.stream()
			.filter((value) -> value.equals(OTHER_CLIENT) || !(held.contains(value) || requested.contains(resource)))
			.forEach((value) -> node.delete(resource, value)));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.ElectionStatus;
import io.github.redlock.sample.demo.EventLog.Event;
import io.github.redlock.sample.demo.LockMonitor.LocksView;
import io.github.redlock.sample.embedded.RedisProcess;
import io.github.redlock.sample.embedded.RedisServers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;

/**
 * Provides the data that the page displays. Background threads store the state of this
 * instance in the shared database and read everything else from there. If the database
 * does not respond, the last data is withheld, because it may no longer be true.
 * <p>
 * This class is thread-safe.
 */
@Component
@ConditionalOnDemo
class DemoState {

	private static final int PERIOD_MILLIS = 200;

	private static final Duration MAX_AGE = Duration.ofSeconds(5);

	private static final Logger logger = LoggerFactory.getLogger(DemoState.class);

	private final Redlock redlock;

	private final NodeMonitor nodes;

	private final LockMonitor locks;

	private final HealthEndpoint health;

	private final SaleScenario saleScenario;

	private final SaleRepository sales;

	private final EventLog log;

	private final DemoRepository repository;

	private final DemoExecutor executor;

	private final LocalInstance instance;

	private final @Nullable RedisServers servers;

	private volatile @Nullable Stored stored;

	private volatile boolean lastAccessFailed;

	DemoState(Redlock redlock, NodeMonitor nodes, LockMonitor locks, HealthEndpoint health, SaleScenario saleScenario,
			SaleRepository sales, EventLog log, DemoRepository repository, DemoExecutor executor,
			LocalInstance instance, ObjectProvider<RedisServers> servers) {
		this.redlock = redlock;
		this.nodes = nodes;
		this.locks = locks;
		this.health = health;
		this.saleScenario = saleScenario;
		this.sales = sales;
		this.log = log;
		this.repository = repository;
		this.executor = executor;
		this.instance = instance;
		this.servers = servers.getIfAvailable();
	}

	@EventListener(ApplicationReadyEvent.class)
	void start() {
		this.executor.poll("heartbeat", PERIOD_MILLIS, this::sendHeartbeat);
		// Running the health check probes each node and thereby updates the node's
		// status and round-trip time.
		this.executor.poll("node-probe", PERIOD_MILLIS, () -> this.health.healthForPath("redlock"));
		this.executor.poll("lock-query", PERIOD_MILLIS, this.locks::refresh);
		this.executor.poll("database-sync", PERIOD_MILLIS, this::synchronize);
	}

	@EventListener(ContextClosedEvent.class)
	void stop() {
		this.executor.stop();
		try {
			if (current() != null) {
				this.repository.deleteInstance(this.instance.id());
			}
		}
		catch (DataAccessException ex) {
			logger.debug("Failed to deregister this instance; its entry will expire", ex);
		}
	}

	/**
	 * Show the other instances that this one is running. The heartbeat has its own
	 * thread, because they would otherwise abandon this instance's buyers if its queries
	 * are slow.
	 */
	private void sendHeartbeat() {
		try {
			this.repository.saveInstance(localView());
		}
		catch (RuntimeException ex) {
			// The synchronization reports an unavailable database.
			logger.debug("Failed to store the state of this instance", ex);
		}
	}

	private void synchronize() {
		try {
			this.saleScenario.advance();
			this.log.flush(this.repository, this.instance.name());
			this.stored = new Stored(System.nanoTime(), this.repository.findInstances(this.instance.id()),
					this.sales.findViews(),
					this.repository.findFencingProgress(this.instance.id()).orElse(FencingScenario.NOT_STARTED),
					this.repository.findEvents());
			this.lastAccessFailed = false;
		}
		catch (RuntimeException ex) {
			this.stored = null;
			if (!this.lastAccessFailed && !this.executor.isStopped()) {
				logger.warn("Failed to access the database: {}",
						NestedExceptionUtils.getMostSpecificCause(ex).toString());
			}
			this.lastAccessFailed = true;
		}
	}

	private InstanceView localView() {
		RedlockStatus status = this.redlock.status();
		return new InstanceView(this.instance.id(), this.instance.name(), this.instance.port(),
				status.elections().stream().anyMatch(ElectionStatus::leader), this.instance.hasInMemoryLocks(),
				status.quorum(), this.nodes.nodes(status), serverStates());
	}

	private Map<String, String> serverStates() {
		return (this.servers != null) ? this.servers.all()
			.stream()
			.collect(Collectors.toMap(RedisProcess::name, (server) -> server.state().name())) : Map.of();
	}

	private @Nullable Stored current() {
		Stored last = this.stored;
		return (last != null && System.nanoTime() - last.readAt() < MAX_AGE.toNanos()) ? last : null;
	}

	/**
	 * Return the current data without blocking.
	 */
	Snapshot snapshot() {
		Stored current = current();
		Stored data = (current != null) ? current
				: new Stored(0, List.of(), List.of(), FencingScenario.NOT_STARTED, List.of());
		Map<String, InstanceView> instances = new TreeMap<>();
		data.instances().forEach((each) -> instances.put(each.id(), each));
		instances.put(this.instance.id(), localView());
		DatabaseState database = (current != null) ? DatabaseState.AVAILABLE
				: this.lastAccessFailed ? DatabaseState.UNAVAILABLE : DatabaseState.WAITING;
		return new Snapshot(this.instance.id(), database, instances.values(),
				LockingPause.ofQuorum(this.redlock.status()).orElse(null), this.locks.view(), data.sales(),
				data.fencing(), data.events());
	}

	private record Stored(long readAt, List<InstanceView> instances, List<SaleView> sales, ScenarioProgress fencing,
			List<Event> events) {
	}

	/**
	 * The state of the database as seen by this instance.
	 */
	enum DatabaseState {

		/** The instance has read the database recently. */
		AVAILABLE,

		/**
		 * The instance has neither recent data nor an error. It has just started or
		 * resumed, or the database is slow to respond.
		 */
		WAITING,

		/** The last access failed. */
		UNAVAILABLE

	}

	/**
	 * The data displayed on the page at one point in time.
	 *
	 * @param id the ID of this instance
	 * @param database whether the stored data is known, and if not, why
	 * @param instances the active instances, which always include this instance
	 * @param pause the pause that prevents this instance from locking, or {@code null}
	 * @param locks the held locks
	 * @param sales the latest sale of each type and any later sale that did not start,
	 * newest first
	 * @param fencing the progress of the latest fencing scenario
	 * @param events the recent log entries, newest first
	 */
	record Snapshot(String id, DatabaseState database, Collection<InstanceView> instances, @Nullable LockingPause pause,
			LocksView locks, List<SaleView> sales, ScenarioProgress fencing, List<Event> events) {
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.ElectionStatus;
import io.github.redlock.sample.embedded.RedisProcess;
import io.github.redlock.sample.embedded.RedisServers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;

/**
 * Periodically stores the state of this instance in the shared database, combines that
 * state with the state of the other instances, and publishes the result to the connected
 * browsers.
 */
@Component
@ConditionalOnDemo
class DemoStatePublisher {

	private static final int PERIOD_MILLIS = 200;

	private static final int MAX_EVENTS = 60;

	private static final Logger logger = LoggerFactory.getLogger(DemoStatePublisher.class);

	private final Redlock redlock;

	private final NodeMonitor nodes;

	private final LockMonitor locks;

	private final HealthEndpoint health;

	private final SaleMonitor saleMonitor;

	private final FencingScenario fencing;

	private final EventLog log;

	private final DemoRepository repository;

	private final DemoExecutor executor;

	private final LocalInstance instance;

	private final JsonMapper json;

	private final @Nullable RedisServers servers;

	private long lastEventId = -1;

	private String events = "[]";

	private boolean databaseFailureLogged;

	private @Nullable ScheduledFuture<?> refreshTask;

	private @Nullable Snapshot snapshot;

	DemoStatePublisher(Redlock redlock, NodeMonitor nodes, LockMonitor locks, HealthEndpoint health,
			SaleMonitor saleMonitor, FencingScenario fencing, EventLog log, DemoRepository repository,
			DemoExecutor executor, LocalInstance instance, JsonMapper json, ObjectProvider<RedisServers> servers) {
		this.redlock = redlock;
		this.nodes = nodes;
		this.locks = locks;
		this.health = health;
		this.saleMonitor = saleMonitor;
		this.fencing = fencing;
		this.log = log;
		this.repository = repository;
		this.executor = executor;
		this.instance = instance;
		this.json = json;
		this.servers = servers.getIfAvailable();
	}

	@EventListener(ApplicationReadyEvent.class)
	void start() {
		// Running the health check probes each node and thereby updates the node's
		// status and round-trip time.
		this.executor.poll("node-probe", PERIOD_MILLIS, () -> this.health.healthForPath("redlock"));
		this.executor.poll("lock-query", PERIOD_MILLIS, this.locks::refresh);
		this.refreshTask = this.executor.scheduler()
			.scheduleWithFixedDelay(this::refresh, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
	}

	@EventListener(ContextClosedEvent.class)
	@Order(Ordered.HIGHEST_PRECEDENCE)
	void stop() {
		if (this.refreshTask == null) {
			return;
		}
		this.refreshTask.cancel(false);
		try {
			this.repository.deleteInstance(this.instance.id());
		}
		catch (DataAccessException ex) {
			logger.debug("Failed to deregister this instance; its entry will expire", ex);
		}
	}

	private void refresh() {
		try {
			String localState = this.json.writeValueAsString(view());
			synchronize(localState);
		}
		catch (RuntimeException ex) {
			logger.warn("Failed to refresh the demo state: {}",
					NestedExceptionUtils.getMostSpecificCause(ex).toString());
		}
	}

	private InstanceView view() {
		RedlockStatus status = this.redlock.status();
		return new InstanceView(this.instance.id(), this.instance.name(), this.instance.port(),
				status.elections().stream().anyMatch(ElectionStatus::leader), this.instance.hasInMemoryLocks(),
				status.quorum(), this.nodes.nodes(status), serverStates(), this.fencing.progress());
	}

	private Map<String, String> serverStates() {
		return (this.servers != null) ? this.servers.all()
			.stream()
			.collect(Collectors.toMap(RedisProcess::name, (server) -> server.state().name())) : Map.of();
	}

	private void synchronize(String localState) {
		String id = this.instance.id();
		List<String> instances = List.of(localState);
		Map<String, SaleView> sales = Map.of();
		boolean databaseAvailable = true;
		try {
			this.repository.saveInstanceState(id, localState);
			this.log.flush(this.repository, this.instance.name());
			sales = this.saleMonitor.refresh();
			instances = this.repository.findInstanceStates();
			readEvents();
			this.databaseFailureLogged = false;
		}
		catch (DataAccessException ex) {
			databaseAvailable = false;
			if (!this.databaseFailureLogged) {
				logger.warn("Failed to access the database: {}",
						NestedExceptionUtils.getMostSpecificCause(ex).toString());
			}
			this.databaseFailureLogged = true;
		}
		publish("{\"id\":" + this.json.writeValueAsString(id) + ",\"databaseAvailable\":" + databaseAvailable
				+ ",\"locks\":" + this.json.writeValueAsString(this.locks.view()) + ",\"sales\":"
				+ this.json.writeValueAsString(sales) + ",\"instances\":[" + String.join(",", instances) + "]}");
	}

	private void readEvents() {
		long last = this.repository.findLastEventId();
		if (last != this.lastEventId) {
			this.events = this.json.writeValueAsString(this.repository.findRecentEvents(MAX_EVENTS));
			this.lastEventId = last;
		}
	}

	private synchronized void publish(String state) {
		long sequence = (this.snapshot != null) ? this.snapshot.sequence() + 1 : 0;
		this.snapshot = new Snapshot(sequence, state, this.lastEventId, this.events);
		notifyAll();
	}

	/**
	 * Block until a newer snapshot is available.
	 * @param after the sequence number of the last snapshot received, or -1 if none
	 */
	synchronized Snapshot awaitSnapshot(long after) throws InterruptedException {
		while (this.snapshot == null || this.snapshot.sequence() <= after) {
			wait();
		}
		return this.snapshot;
	}

	/**
	 * The data displayed on the page at one point in time.
	 *
	 * @param sequence the sequence number of the snapshot
	 * @param state the instance, lock, and sale state as JSON
	 * @param lastEventId the ID of the most recent log entry
	 * @param events the recent log entries as JSON
	 */
	record Snapshot(long sequence, String state, long lastEventId, String events) {
	}

}

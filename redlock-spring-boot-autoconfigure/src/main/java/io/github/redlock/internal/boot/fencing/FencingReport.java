/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.github.redlock.internal.transaction.fencing.FencingObstacle;
import io.github.redlock.internal.transaction.fencing.FencingTable;
import io.github.redlock.internal.transaction.fencing.ManagedDatabase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs which transaction managers are fenced, and why the others are not. Managers with
 * the same status share one message.
 *
 * @param checked the names of the managers that the startup could examine
 * @param databases the databases of those managers, by name
 * @param delays the obstacles that may end by themselves, by the name of the manager
 */
record FencingReport(Set<String> checked, Map<String, ManagedDatabase> databases, Map<String, FencingObstacle> delays) {

	private static final Logger logger = LoggerFactory.getLogger(FencingReport.class);

	void log(Set<String> managers) {
		Map<Status, List<String>> groups = new LinkedHashMap<>();
		for (String name : managers) {
			Status status = this.checked.contains(name) ? status(this.databases.get(name), this.delays.get(name))
					: Status.UNCHECKED;
			groups.computeIfAbsent(status, (_) -> new ArrayList<>()).add(name);
		}
		groups.forEach((status, group) -> logger.atLevel(status.level())
			.log("Under exclusive locks, the transactions of {} {}", group, status.text()));
	}

	private static Status status(@Nullable ManagedDatabase database, @Nullable FencingObstacle delay) {
		if (database == null) {
			return Status.NO_DATABASE;
		}
		FencingTable table = database.openedTable();
		if (table != null) {
			return new Status(Level.INFO, "are fenced in the table " + table.description()
					+ ". Statements outside a transaction are not fenced");
		}
		if (delay != null) {
			return new Status(Level.WARN, "fail until the fencing table can be opened. " + delay.getLocalizedMessage());
		}
		String reason = database.unfencedReason();
		return (reason != null) ? new Status(Level.WARN, "are not fenced. " + reason)
				: new Status(Level.INFO, "open their fencing table when it is first needed");
	}

	/** The end of a log message about some managers. */
	private record Status(Level level, String text) {

		static final Status NO_DATABASE = new Status(Level.INFO, "are not fenced, because only Spring's JDBC and JPA"
				+ " transaction managers can be, and only with a data source and transaction synchronization");

		static final Status UNCHECKED = new Status(Level.INFO,
				"are not fenced if their manager is reactive or hides Spring's own manager. A lazy or scoped manager"
						+ " opens its fencing table when it is first needed");

	}

}

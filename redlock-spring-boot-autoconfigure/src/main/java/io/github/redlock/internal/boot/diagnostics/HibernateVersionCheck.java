/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.boot.properties.CurrentProperties;

/**
 * Rejects a major version of Hibernate with which the entity checks are untested. Some of
 * those checks use Hibernate's SPI only once a lock finds a changed value. For example,
 * Hibernate 8 lacks {@code CallbackRegistry}, so an application would pass its tests, and
 * then fail under contention.
 */
public final class HibernateVersionCheck {

	private static final int TESTED_MAJOR = 7;

	private HibernateVersionCheck() {
	}

	public static void run(String version) {
		if (!version.startsWith(TESTED_MAJOR + ".")) {
			throw new RedlockConfigurationException(
					"Redlock requires Hibernate " + TESTED_MAJOR
							+ " to check the entities that were loaded before a lock," + " but Hibernate " + version
							+ " is on the classpath.",
					"Use Hibernate " + TESTED_MAJOR + ", for example by removing the setting hibernate.version. "
							+ CurrentProperties.DETECT_STALE_READS
							+ "=false skips this check, but updates can then be lost"
							+ " if a session loads an entity before its lock, as a request can with open-in-view.");
		}
	}

}

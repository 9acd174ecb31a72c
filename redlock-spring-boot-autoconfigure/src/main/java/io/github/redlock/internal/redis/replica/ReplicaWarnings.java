/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.replica;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.StringUtils;

/**
 * Logs and lists the problems with the replicas of one server. Nothing here decides
 * whether a vote counts. Guarded by the monitor of its {@link ReplicaRequirement}.
 */
final class ReplicaWarnings {

	private static final String NO_REPLICA = "no replica is online anymore, so a failover can lose held locks"
			+ " (restore the replica)";

	private static final String CATCHING_UP = "no replica has caught up with the master yet, so a failover can lose held locks";

	private static final String HIDDEN = "INFO does not describe its replicas, so a failover can lose held locks"
			+ " (set redlock.wait-for-replicas to the number of replicas, or wait-for-replicas in this node's entry if the nodes differ."
			+ " The node is then unavailable while a replica is down. Set it to 0 if there are none or the service has no WAIT command."
			+ " Ignore this during an atomic slot migration, whose connections Redis 8.8 counts as replicas)";

	private static final Logger logger = BackgroundLogger.of(ReplicaWarnings.class);

	private final String name;

	private int loggedCount;

	private boolean lostLastReplica;

	/** Since when the server has had replicas with data, none of which is counted. */
	private @Nullable Long catchingUpSince;

	private boolean catchingUpLogged;

	private boolean hidden;

	private boolean hiddenLogged;

	private @Nullable String shortfall;

	private @Nullable String rejection;

	ReplicaWarnings(String name) {
		this.name = name;
	}

	void serverChanged() {
		this.rejection = null;
		this.shortfall = null;
		this.catchingUpSince = null;
	}

	void waitAccepted() {
		this.rejection = null;
		this.shortfall = null;
	}

	void waitRejected(String fix) {
		if (this.rejection == null) {
			this.rejection = "a failover can lose held locks, because WAIT is denied or unsupported ("
					+ StringUtils.uncapitalize(fix) + ", or set wait-for-replicas to 0 to accept this risk)";
			warn(this.rejection);
		}
	}

	void waitFailed(String message) {
		this.shortfall = message;
	}

	void trackCount(int count) {
		if (count != this.loggedCount) {
			logger.info("Redis node {} has {} replica(s) to wait for instead of {}", this.name, count,
					this.loggedCount);
			this.shortfall = (count < this.loggedCount) ? null : this.shortfall;
			this.loggedCount = count;
			this.lostLastReplica = count == 0;
			if (this.lostLastReplica) {
				warn(NO_REPLICA);
			}
		}
	}

	void trackCatchingUp(boolean catchingUp, long now) {
		this.catchingUpSince = catchingUp ? Objects.requireNonNullElse(this.catchingUpSince, now) : null;
		boolean lasting = this.catchingUpSince != null && now - this.catchingUpSince >= CountedReplicas.GRACE_NANOS;
		if (lasting && !this.catchingUpLogged) {
			warn(CATCHING_UP);
		}
		this.catchingUpLogged = lasting;
	}

	void trackHidden(boolean hidden) {
		this.hidden = hidden;
		if (this.hidden && !this.hiddenLogged) {
			this.hiddenLogged = true;
			warn(HIDDEN);
		}
	}

	private void warn(String problem) {
		logger.warn("Redis node {} may be unsafe for locks: {}", this.name, problem);
	}

	List<String> list() {
		return Stream
			.of(this.hidden ? HIDDEN : null, this.rejection, this.shortfall,
					(this.catchingUpSince != null) ? CATCHING_UP : this.lostLastReplica ? NO_REPLICA : null)
			.filter(Objects::nonNull)
			.toList();
	}

}

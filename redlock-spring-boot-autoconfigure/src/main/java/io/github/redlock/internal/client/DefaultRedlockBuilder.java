/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockListener;
import io.github.redlock.internal.connection.NodeList;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.internal.transaction.ThreadTransactions;
import org.jspecify.annotations.Nullable;

import org.springframework.core.env.StandardEnvironment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.Assert;

/**
 * Default implementation of {@link Redlock.Builder}. The auto-configuration also uses
 * this class, so that nodes are created and validated in one place.
 */
public final class DefaultRedlockBuilder implements Redlock.Builder {

	public static final String DEFAULT_NAME = "redlock";

	public static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(5);

	/** The settings that do not depend on the kind of node. */
	public final RedlockAssembler core = new RedlockAssembler().failOnConflict(true)
		.closeTimeout(DEFAULT_CLOSE_TIMEOUT);

	private final NodeList nodes;

	private String name = DEFAULT_NAME;

	private String keyPrefix = "redlock:";

	private @Nullable String owner;

	private Duration connectTimeout = Duration.ofSeconds(1);

	private Duration commandTimeout = Duration.ofMillis(200);

	private Duration replicaTimeout = Duration.ofSeconds(1);

	private Duration restartQuarantine = Duration.ZERO;

	private @Nullable Integer waitForReplicas;

	public DefaultRedlockBuilder(NodeList nodes) {
		this.nodes = nodes;
	}

	@Override
	public Redlock.Builder node(String url) {
		this.nodes.add(Objects.requireNonNull(url, "url must not be null"));
		return this;
	}

	@Override
	public Redlock.Builder node(String name, RedisConnectionFactory connectionFactory) {
		Assert.hasText(name, "name must not be blank");
		this.nodes.add(name, Objects.requireNonNull(connectionFactory, "connectionFactory must not be null"));
		return this;
	}

	public String name() {
		return this.name;
	}

	@Override
	public Redlock.Builder name(String name) {
		Assert.hasText(name, "name must not be blank");
		this.name = name;
		return this;
	}

	@Override
	public Redlock.Builder keyPrefix(String keyPrefix) {
		this.keyPrefix = LockRules.require("keyPrefix", keyPrefix, LockRules::keyPrefix);
		return this;
	}

	@Override
	public Redlock.Builder owner(String owner) {
		this.owner = Objects.requireNonNull(owner, "owner must not be null");
		return this;
	}

	@Override
	public Redlock.Builder defaultTtl(Duration defaultTtl) {
		this.core.defaultTtl(LockRules.require("defaultTtl", defaultTtl, LockRules::ttl));
		return this;
	}

	@Override
	public Redlock.Builder defaultOptions(LockOptions options) {
		this.core.defaults(options);
		return this;
	}

	@Override
	public Redlock.Builder connectTimeout(Duration connectTimeout) {
		this.connectTimeout = LockRules.require("connectTimeout", connectTimeout, LockRules::timeout);
		return this;
	}

	@Override
	public Redlock.Builder commandTimeout(Duration commandTimeout) {
		this.core.commandTimeout(commandTimeout);
		this.commandTimeout = commandTimeout;
		return this;
	}

	@Override
	public Redlock.Builder restartQuarantine(Duration quarantine) {
		this.restartQuarantine = LockRules.require("restartQuarantine", quarantine, LockRules::restartQuarantine);
		return this;
	}

	@Override
	public Redlock.Builder waitForReplicas(int replicas) {
		this.waitForReplicas = LockRules.require("waitForReplicas", replicas, LockRules::waitForReplicas);
		return this;
	}

	@Override
	public Redlock.Builder replicaTimeout(Duration replicaTimeout) {
		this.replicaTimeout = LockRules.require("replicaTimeout", replicaTimeout, LockRules::timeout);
		return this;
	}

	@Override
	public Redlock.Builder extendAfter(double fraction) {
		this.core.extendAfter(fraction);
		return this;
	}

	@Override
	public Redlock.Builder failOnConflictingNodes(boolean fail) {
		this.core.failOnConflict(fail);
		return this;
	}

	@Override
	public Redlock.Builder closeTimeout(Duration closeTimeout) {
		this.core.closeTimeout(closeTimeout);
		return this;
	}

	@Override
	public Redlock.Builder callbackExecutor(Executor executor) {
		this.core.callbackExecutor(executor);
		return this;
	}

	@Override
	public Redlock.Builder listener(RedlockListener listener) {
		this.core.listener(listener);
		return this;
	}

	@Override
	public Redlock build() {
		RedlockSet set = start();
		set.checkServers(this.connectTimeout.multipliedBy(2));
		return set.redlock();
	}

	/**
	 * Create a client for the Redis nodes, and wait until its node list has been compared
	 * with the lists of the running instances.
	 */
	public RedlockSet start() {
		this.nodes.check(!this.restartQuarantine.isZero());
		RedisLockNodes redis = new RedisLockNodes(this.keyPrefix, this.restartQuarantine, this.connectTimeout,
				this.commandTimeout, this.replicaTimeout);
		Runnable closeDriver = this.nodes.connect(redis, this.connectTimeout, this.waitForReplicas);
		return new RedlockSet(this.name, start(redis.nodes(), () -> {
			redis.close();
			closeDriver.run();
		}), redis);
	}

	/** Create a client for the given in-memory nodes instead of the Redis nodes. */
	public RedlockSet startInMemory(List<LockNode> nodes) {
		return new RedlockSet(this.name, start(nodes, () -> {
		}), null);
	}

	private DefaultRedlock start(List<LockNode> lockNodes, Runnable close) {
		DefaultRedlock redlock;
		try {
			redlock = this.core.nodes(lockNodes)
				.name(this.name)
				.keyPrefix(this.keyPrefix)
				.transactions(new ThreadTransactions())
				.owner((this.owner != null) ? this.owner : ProcessName.of(new StandardEnvironment()))
				.build(close);
		}
		catch (IllegalArgumentException ex) {
			close.run();
			throw new RedlockConfigurationException(
					"The default TTL (redlock.ttl) is invalid: " + ex.getMessage() + ".",
					"Use a TTL of several seconds, such as 30s, that does not exceed the restart quarantine.", ex);
		}
		redlock.startupConflict().toCompletableFuture().join().ifPresent((conflict) -> {
			redlock.close();
			throw new RedlockConfigurationException(conflict + ".",
					"Correct the node list, and add or remove only one node per rolling update. Give unrelated"
							+ " applications different key prefixes (redlock.key-prefix). To start anyway, set"
							+ " redlock.on-conflicting-nodes=warn or call failOnConflictingNodes(false) on the builder.");
		});
		return redlock;
	}

}

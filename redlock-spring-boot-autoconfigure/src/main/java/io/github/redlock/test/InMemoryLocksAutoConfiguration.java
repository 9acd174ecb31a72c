/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.test;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.memory.InMemoryNodes;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;

/**
 * Provides the {@link InMemoryLocks} bean if {@code redlock.mode=in-memory}.
 */
@AutoConfiguration(after = RedlockAutoConfiguration.class)
@ConditionalOnBean(value = InMemoryNodes.class, search = SearchStrategy.CURRENT)
final class InMemoryLocksAutoConfiguration {

	@Bean(destroyMethod = "")
	InMemoryLocks inMemoryLocks(InMemoryNodes nodes, ObjectProvider<Redlock> redlock) {
		return new InMemoryLocks(nodes, redlock::getObject);
	}

}

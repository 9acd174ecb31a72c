/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import io.github.redlock.Redlock;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.transaction.TransactionGuard;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Lets each {@link Redlock} of an application ask whether its locks are fenced. */
public final class FencedClients {

	private FencedClients() {
	}

	/** Connect a bean to the guard if it is a {@link Redlock}. */
	public static void connect(Object bean, TransactionGuard guard) {
		Proxies.findSingletonClient(bean)
			.ifPresent((client) -> client.scopeContext().expectFencingTable(guard::mayFence, guard.fencingObstacles()));
	}

	/**
	 * Connect the clients that this context has not created: registered instances, and
	 * the beans of a parent context.
	 */
	static void connectExisting(ConfigurableListableBeanFactory beanFactory, TransactionGuard guard) {
		for (BeanFactory each = beanFactory; each instanceof ConfigurableListableBeanFactory factory; each = factory
			.getParentBeanFactory()) {
			for (String name : factory.getBeanNamesForType(Redlock.class, false, false)) {
				Object client = factory.getSingleton(name);
				if (client != null) {
					connect(client, guard);
				}
			}
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import io.github.redlock.internal.scope.Sequence;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AutoFlushEvent;
import org.hibernate.event.spi.AutoFlushEventListener;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PreFlushEvent;
import org.hibernate.event.spi.PreFlushEventListener;

/**
 * Notes when a thread has last run a native statement, whose row locks Hibernate does not
 * know. Each statement fires an auto-flush event, but only a query that Hibernate has
 * translated announces itself with a pre-flush event.
 */
final class NativeStatements implements PreFlushEventListener, AutoFlushEventListener {

	private static final ThreadLocal<Boolean> ANNOUNCED = ThreadLocal.withInitial(() -> false);

	private static final ThreadLocal<Long> LATEST = ThreadLocal.withInitial(() -> 0L);

	static void register(EventListenerRegistry registry) {
		NativeStatements listener = new NativeStatements();
		registry.appendListeners(EventType.PRE_FLUSH, listener);
		registry.prependListeners(EventType.AUTO_FLUSH, listener);
	}

	static boolean hasRunSince(long sequence) {
		return LATEST.get() >= sequence;
	}

	@Override
	public void onAutoPreFlush(PreFlushEvent event) {
		ANNOUNCED.set(true);
	}

	@Override
	public void onAutoFlush(AutoFlushEvent event) {
		if (!ANNOUNCED.get()) {
			LATEST.set(Sequence.latest());
		}
		ANNOUNCED.set(false);
	}

}

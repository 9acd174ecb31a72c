/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import org.hibernate.event.internal.DefaultPostLoadEventListener;
import org.hibernate.event.service.spi.DuplicationStrategy;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;

/**
 * Runs the application's {@code @PostLoad} methods, except for the temporary objects of a
 * {@link RowReader}. Such a method can have an effect, such as recording an access, which
 * a lock must not repeat.
 *
 * @param delegate Hibernate's own listener, which calls those methods
 */
record PostLoadCallbacks(PostLoadEventListener delegate) implements PostLoadEventListener, DuplicationStrategy {

	/** Replace Hibernate's listener in one step, because other threads may be loading. */
	static void install(EventListenerGroup<PostLoadEventListener> group) {
		group.fireEventOnEachListener(group, (PostLoadEventListener listener, EventListenerGroup<?> _) -> {
			if (listener.getClass() == DefaultPostLoadEventListener.class) {
				PostLoadCallbacks replacement = new PostLoadCallbacks(listener);
				group.addDuplicationStrategy(replacement);
				group.appendListener(replacement);
			}
		});
	}

	@Override
	public void onPostLoad(PostLoadEvent event) {
		if (!RowReader.owns(event.getSession())) {
			this.delegate.onPostLoad(event);
		}
	}

	@Override
	public boolean areMatch(Object added, Object original) {
		return equals(added) && this.delegate.equals(original);
	}

	@Override
	public Action getAction() {
		return Action.REPLACE_ORIGINAL;
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import ch.qos.logback.classic.Level;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.exceptions.JedisAccessControlException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.atMost;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

/** Tests how a {@link NotificationSubscription} recovers. */
class NotificationSubscriptionTests {

	private final AtomicInteger denials = new AtomicInteger();

	@Test
	void warnsAgainIfPermissionIsDeniedAfterItWasGranted() {
		for (int incident = 0; incident < 2; incident++) {
			assertThat(
					LogCapture.during(NotificationSubscription.class.getName(), Level.WARN,
							() -> assertSubscribesAfter(
									new JedisAccessControlException("NOPERM No permissions to access a channel"))))
				.hasSize(1);
		}
	}

	@Test
	void subscribesAgainAfterDriverCouldNotStartThread() {
		assertSubscribesAfter(new OutOfMemoryError("unable to create native thread"));
	}

	@Test
	void movesToAnotherServerOnlyWhenLocksDo() {
		DriverConnection former = mock(DriverConnection.class);
		DriverConnection current = mock(DriverConnection.class);
		AtomicReference<String> server = new AtomicReference<>("former");
		NotificationSubscription subscription = new NotificationSubscription("node",
				() -> "former".equals(server.get()) ? former : current, server::get, "channel",
				mock(NotificationSource.Listener.class), this.denials);
		try {
			verify(former, timeout(20_000)).resubscribe("channel");
			verify(former, never()).close();
			server.set("current");
			verify(current, timeout(20_000)).listen(any(), any());
			// Otherwise, only the missed heartbeats have ended the subscription.
			verify(former, atMost(2)).resubscribe("channel");
		}
		finally {
			subscription.cancel();
		}
	}

	private void assertSubscribesAfter(Throwable failure) {
		DriverConnection connection = mock(DriverConnection.class);
		willThrow(failure).willAnswer((call) -> {
			call.<DriverConnection.Listener>getArgument(1).onSubscribed();
			return null;
		}).given(connection).listen(any(), any());
		NotificationSource.Listener listener = mock(NotificationSource.Listener.class);
		NotificationSubscription subscription = new NotificationSubscription("node", () -> connection, () -> "server",
				"channel", listener, this.denials);
		try {
			verify(listener, timeout(20_000)).onSubscribed();
		}
		finally {
			subscription.cancel();
		}
	}

}

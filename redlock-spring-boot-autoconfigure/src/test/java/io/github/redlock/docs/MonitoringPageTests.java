/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Runs the examples of the monitoring page. */
class MonitoringPageTests {

	@Test
	void findsHeldLock() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			Redlock redlock = locks.getRedlock();
			LockHandle lock = redlock.acquire("order:42");
			Optional<LockInfo> order = redlock.inspect("order:42");
			List<LockInfo> orders = redlock.findLocks("order:", 100);
			boolean mayBeTruncated = orders.size() == 100;
			lock.close();
			assertThat(order).isPresent();
			assertThat(orders).hasSize(1);
			assertThat(mayBeTruncated).isFalse();
		}
	}

	@Test
	void listsEveryEvent() {
		List<String> listed = Document.of("docs/operations/monitoring.md")
			.lines()
			.stream()
			.flatMap((line) -> Pattern.compile("`(\\w+Event)`(?=.* \\| )").matcher(line).results())
			.map((match) -> match.group(1))
			.toList();
		assertThat(RedlockEvent.class.getPermittedSubclasses()).extracting(Class::getSimpleName)
			.containsExactlyInAnyOrderElementsOf(listed);
	}

	@Test
	void bothKindsOfListenerReceiveEvents() {
		List<String> alerts = new CopyOnWriteArrayList<>();
		List<RedlockEvent> all = new CopyOnWriteArrayList<>();
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean(LossListener.class, () -> new LossListener(alerts::add))
			.withBean(RedlockListener.class, () -> all::add)
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				LockHandle lock = redlock.acquire("order:42");
				redlock.forceRelease("order:42");
				assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> lock.extend(lock.ttl()));
				await().untilAsserted(() -> assertThat(alerts).containsExactly("Lost the lock on [order:42]"));
				await().untilAsserted(() -> assertThat(all).hasAtLeastOneElementOfType(LockAcquiredEvent.class));
			});
	}

	interface Alerts {

		void send(String message);

	}

	record LossListener(Alerts alerts) {

		@EventListener
		public void onLockLost(LockLostEvent event) {
			this.alerts.send("Lost the lock on " + event.resources());
		}

	}

}

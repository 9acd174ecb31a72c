/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.Collection;
import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that the annotation and the bean lock the same resource. */
@SpringJUnitConfig({ SameResourceTests.Payments.class, SameResourceTests.TransactionalPayments.class })
@AutoConfigureRedlock
class SameResourceTests {

	@Test
	void annotationAndBeanLockSameResource(@Autowired Payments payments) {
		assertThat(List.of(payments.pay(42), payments.payDirectly(42))).containsOnly(new Receipt(List.of("order:42")));
	}

	@Test
	void transactionalMethodLocksSameResource(@Autowired TransactionalPayments payments) {
		assertThat(payments.pay(42)).isEqualTo(new Receipt(List.of("order:42")));
	}

	private static Order loadOrder(long id) {
		return new Order(id);
	}

	private static Receipt charge(Order order) {
		return new Receipt(CurrentLock.get().resources());
	}

	record Order(long id) {
	}

	record Receipt(Collection<String> lockedResources) {
	}

	static class Payments {

		@Autowired
		private Redlock redlock;

		public Receipt payDirectly(long id) {
			return this.redlock.using("order:" + id, (lock) -> charge(loadOrder(id)));
		}

		@DistributedLock(key = "'order:' + #id", ttl = 10_000)
		public Receipt pay(long id) {
			return charge(loadOrder(id));
		}

	}

	static class TransactionalPayments {

		@DistributedLock(key = "'order:' + #id", ttl = 10_000)
		@Transactional
		public Receipt pay(long id) {
			return charge(loadOrder(id));
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the semaphores of the guide to shared locks in memory. */
class SemaphoreGuideTests {

	@Test
	void eachExampleHoldsOnePermit() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "exports.permits=3")
			.withBean(Partner.class)
			.withBean(Client.class)
			.run((context) -> {
				Partner partner = context.getBean(Partner.class);
				Client client = context.getBean(Client.class);
				client.quote("book");
				client.export();
				client.search("book");
				quote(context.getBean(Redlock.class), partner);
				assertThat(partner.available).containsExactly(4, 2, 4, 4);
			});
	}

	private static void quote(Redlock redlock, Partner partner) {
		DistributedSemaphore semaphore = redlock.getSemaphore("partner", 5);
		try (LockHandle permit = semaphore.acquire()) {
			partner.quote("book");
			permit.ensureValid();
		}
	}

	static class Client {

		private final Partner partner;

		Client(Partner partner) {
			this.partner = partner;
		}

		@DistributedLock(key = "partner", permits = 5, waitTimeString = "10s")
		public String quote(String article) {
			return this.partner.quote(article);
		}

		@DistributedLock(key = "exports", permitsString = "${exports.permits}")
		public void export() {
			this.partner.export();
		}

		@DistributedLock(key = "search", permits = 5, holdAtLeast = "1s", waitTimeString = "10s")
		public String search(String text) {
			return this.partner.search(text);
		}

	}

	static class Partner {

		private final List<Integer> available = new ArrayList<>();

		private final Redlock redlock;

		Partner(Redlock redlock) {
			this.redlock = redlock;
		}

		String quote(String article) {
			this.available.add(this.redlock.getSemaphore("partner", 5).availablePermits());
			return article;
		}

		void export() {
			this.available.add(this.redlock.getSemaphore("exports", 3).availablePermits());
		}

		String search(String text) {
			this.available.add(this.redlock.getSemaphore("search", 5).availablePermits());
			return text;
		}

	}

}

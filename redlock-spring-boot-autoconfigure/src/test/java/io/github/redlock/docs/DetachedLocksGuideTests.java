/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Runs the examples of the detached lock guide. */
class DetachedLocksGuideTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedlockAutoConfiguration.class,
				DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private final Bookings bookings = (seats, token) -> assertThat(seats).containsExactly("seat:7");

	private Redlock redlock;

	String startCheckout(String seat) {
		try (LockHandle lock = redlock.acquire("seat:" + seat, Duration.ofMinutes(5))) {
			return lock.detach(); // close() now does nothing
		}
	}

	void finishCheckout(String reference) {
		try (LockHandle lock = redlock.resume(reference)) {
			bookings.confirm(lock.resources(), lock.fencingToken());
		}
	}

	@Test
	void seatStaysLockedBetweenTwoRequests() {
		this.runner.run((context) -> {
			this.redlock = context.getBean(Redlock.class);
			String reference = startCheckout("7");
			assertThat(this.redlock.tryAcquire("seat:7")).isEmpty();
			assertThat(this.redlock.inspect("seat:7").orElseThrow().owners()).containsExactly("detached");
			finishCheckout(reference);
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> finishCheckout(reference));
			assertThat(this.redlock.tryAcquire("seat:7")).hasValueSatisfying(LockHandle::close);
		});
	}

	@Test
	void annotatedMethodsCannotDetachTheirLock() {
		this.runner.withBean(Scopes.class).run((context) -> {
			Scopes scopes = context.getBean(Scopes.class);
			assertThatIllegalStateException().isThrownBy(scopes::blocking).withMessageContaining("scope");
			assertThatThrownBy(() -> scopes.future().join()).hasMessageContaining("scope");
			assertThatIllegalStateException().isThrownBy(() -> scopes.reactive().block())
				.withMessageContaining("scope");
		});
	}

	interface Bookings {

		void confirm(List<String> seats, long fencingToken);

	}

	static class Scopes {

		@DistributedLock(key = "'blocking'")
		public String blocking() {
			return CurrentLock.get().detach();
		}

		@DistributedLock(key = "'future'")
		public CompletableFuture<String> future() {
			return CompletableFuture.completedFuture(CurrentLock.get().detach());
		}

		@DistributedLock(key = "'reactive'")
		public Mono<String> reactive() {
			return ReactiveCurrentLock.get().map(LockHandle::detach);
		}

	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;

import io.github.redlock.LockCallback;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.scope.LockedWorkContract;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests {@code using}, which runs a blocking callback while holding a lock. */
class UsingTests extends LockedWorkContract {

	private final Redlock redlock = newClient();

	@Override
	public String call(Variant variant, LockCallback<String, Exception> work) throws Exception {
		return this.redlock.usingChecked("a", variant.options(), work);
	}

	@Test
	void ensureValidRejectsReleasedLock() {
		LockHandle lock = this.redlock.using("a", TTL, (held) -> held);
		assertThatIllegalStateException().isThrownBy(lock::ensureValid).withMessageContaining("already released");
	}

	@Test
	void releasesLockWhenCallbackIsInterruptedOrThrowsError() {
		assertThatExceptionOfType(InterruptedException.class)
			.isThrownBy(() -> this.redlock.usingChecked("a", LockOptions.defaults().withTtl(TTL), (lock) -> {
				Thread.currentThread().interrupt();
				throw new InterruptedException("a blocking call was interrupted");
			}));
		assertThat(Thread.interrupted()).isTrue();
		assertThatExceptionOfType(StackOverflowError.class).isThrownBy(() -> this.redlock.using("b", TTL, (lock) -> {
			throw new StackOverflowError();
		}));
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
		assertThat(this.recorder.events("extended")).isEmpty();
	}

	@Test
	void callbackCanReleaseLockEarly() {
		this.redlock.using("a", TTL, (lock) -> {
			assertThat(lock.release()).isTrue();
			assertThat(lock.lost().toCompletableFuture()).isNotDone();
			return null;
		});
		advance(Duration.ofMillis(1));
		assertThat(this.recorder.events("released")).hasSize(1);
	}

	@Test
	void reportsLossOfBothNestedLocks() {
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> this.redlock.run("a", TTL,
					(outer) -> this.redlock.run("b", TTL, (inner) -> this.cluster.time().pause(TTL))))
			.withMessageContaining("[b]")
			.satisfies((ex) -> assertThat(ex.getSuppressed()).singleElement().asString().contains("[a]"));
	}

}

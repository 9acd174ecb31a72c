/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockLostException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Extends the {@link AsyncWorkContract} for styles that produce a single result. Unlike a
 * stream, such work continues after the caller has canceled the call.
 */
public abstract class SingleResultContract extends AsyncWorkContract {

	@Test
	void canceledWorkFinishesUnderItsLock() {
		cancelAfter(Duration.ofMillis(1));
		this.pending.complete("done");
		assertReleasedOnce();
		advance(Duration.ofHours(1));
		assertThat(this.recorder.events("lost")).isEmpty();
	}

	@Test
	void canceledWorkLosesItsLockAfterOneFurtherTtl() {
		cancelAfter(TTL.multipliedBy(2));
		advance(Duration.ofMillis(1_001));
		assertThat(this.pending).isCancelled();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.recorder.events("lost")).hasSize(1);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::ensureValid)
			.withMessageContaining("did not finish within one further TTL (9s)");
	}

	/** Cancel a running call, and advance to one second before one further TTL ends. */
	private void cancelAfter(Duration running) {
		CompletableFuture<String> result = start(Variant.DEFAULT);
		advance(running);
		result.cancel(true);
		advance(TTL.minusSeconds(1));
		assertThat(this.pending).isNotDone();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
	}

}

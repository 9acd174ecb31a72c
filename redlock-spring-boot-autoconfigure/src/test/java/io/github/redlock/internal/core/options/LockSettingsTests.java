/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.lock.LockFixtures;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Tests for {@link LockSettings}. */
class LockSettingsTests {

	private static LockSettings settings(@Nullable Long waitMillis, int retryCount) {
		LockOptions.Builder options = LockOptions.builder().retryCount(retryCount).retryJitter(Duration.ofMillis(50));
		Optional.ofNullable(waitMillis).map(Duration::ofMillis).ifPresent(options::waitTime);
		return LockFixtures.settings(options);
	}

	/**
	 * Times in the table are in milliseconds. A "max wait" of -1 means that the wait is
	 * unlimited.
	 */
	@ParameterizedTest
	@CsvSource(textBlock = """
			# wait time, retry count, may wait, max wait
			          ,           0,    false,        0
			          ,           3,     true,      750
			          ,          -1,     true,       -1
			         0,           3,    false,        0
			         1,           0,     true,        1
			""")
	void waitTimeTakesPrecedenceOverRetryCount(@Nullable Long waitMillis, int retryCount, boolean mayWait,
			long maxWait) {
		LockSettings settings = settings(waitMillis, retryCount);
		assertThat(settings.mayWait()).isEqualTo(mayWait);
		assertThat(settings.maxWaitNanos())
			.isEqualTo((maxWait < 0) ? Nanos.FOREVER : Duration.ofMillis(maxWait).toNanos());
	}

	@Test
	void maximumRetryCountDoesNotOverflowMaxWait() {
		assertThat(settings(null, Integer.MAX_VALUE).maxWaitNanos()).isPositive();
		assertThat(LockFixtures
			.settings(LockOptions.builder().retryCount(Integer.MAX_VALUE).retryDelay(Duration.ofDays(3650)))
			.maxWaitNanos()).isEqualTo(Nanos.FOREVER);
	}

	@Test
	void rejectsMinimumHoldTimeAboveTtlWithoutAutoExtension() {
		LockOptions.Builder options = LockOptions.builder().holdAtLeast(Duration.ofSeconds(10));
		assertThatNoException().isThrownBy(LockFixtures.settings(options.ttl(Duration.ofSeconds(10)))::check);
		assertThatIllegalArgumentException()
			.isThrownBy(LockFixtures.settings(options.ttl(Duration.ofMillis(9999)))::check)
			.withMessageContaining("holdAtLeast");
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.options;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.github.redlock.LockOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LockOverrides}.
 */
class LockOverridesTests {

	@Test
	void labelTakesPrecedenceAndResourceMatchesOnlyAlone() {
		LockOptions none = LockOptions.defaults();
		LockOverrides overrides = new LockOverrides(
				Map.of("pay", none.withTtl(Duration.ofSeconds(1)), "a", none.withTtl(Duration.ofSeconds(2))));
		assertThat(overrides.apply(List.of("a"), LockOptions.builder().label("pay").build()).ttl())
			.hasValue(Duration.ofSeconds(1));
		assertThat(overrides.apply(List.of("a"), LockOptions.builder().label("other").build()).ttl())
			.hasValue(Duration.ofSeconds(2));
		assertThat(overrides.apply(List.of("a", "b"), none).ttl()).isEmpty();
	}

}

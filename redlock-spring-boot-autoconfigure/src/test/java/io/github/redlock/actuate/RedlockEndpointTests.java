/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import java.util.Map;

import io.github.redlock.Redlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RedlockEndpoint}. */
class RedlockEndpointTests {

	@Test
	void forcesReleaseThroughProxy() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			Redlock proxy = (Redlock) new ProxyFactory(locks.getRedlock()).getProxy();
			locks.getRedlock().acquire("a");
			assertThat(new RedlockEndpoint.Unrestricted(() -> Map.of("redlock", proxy)).free("redlock", "a"))
				.isNotEmpty();
			assertThat(locks.isHeld("a")).isFalse();
		}
	}

}

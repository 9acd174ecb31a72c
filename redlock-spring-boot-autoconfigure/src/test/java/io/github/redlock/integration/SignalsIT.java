/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests that an injected fault cannot fail unnoticed. */
class SignalsIT {

	@Test
	void signalFailsAfterServerHasExited() {
		try (RedisServer server = new RedisServer()) {
			server.freeze();
			server.kill();
			assertThatIllegalStateException().isThrownBy(server::freeze).withMessageContaining("kill -STOP");
		}
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link LockMonitor}.
 */
class LockMonitorTests {

	@Test
	void withholdsLastListWithoutQuorum() {
		Redlock redlock = mock();
		RedlockStatus status = mock();
		given(redlock.status()).willReturn(status);
		given(status.quorum()).willReturn(2);
		given(status.availableNodes()).willReturn(2);
		LockMonitor monitor = new LockMonitor(redlock);
		monitor.refresh();
		assertThat(monitor.view().held()).isEqualTo(List.of());
		given(status.availableNodes()).willReturn(1);
		assertThat(monitor.view().held()).isNull();
	}

}

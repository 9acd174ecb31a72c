/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.concurrent.CountDownLatch;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.dao.QueryTimeoutException;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;

/**
 * Tests for {@link DemoState}.
 */
class DemoStateTests {

	private final DemoExecutor executor = new DemoExecutor();

	@AfterEach
	void stop() {
		this.executor.stop();
	}

	@Test
	void heartbeatContinuesAfterFailureAndWhileSaleIsBlocked() {
		RedlockStatus status = mock();
		Redlock redlock = mock();
		given(redlock.status()).willReturn(status);
		SaleScenario scenario = mock();
		willAnswer((_) -> {
			new CountDownLatch(1).await();
			return null;
		}).given(scenario).advance();
		DemoRepository repository = mock();
		willThrow(new QueryTimeoutException("Timeout")).willDoNothing().given(repository).saveInstance(any());
		new DemoState(redlock, mock(), mock(), mock(), scenario, mock(), new EventLog(), repository, this.executor,
				mock(), mock())
			.start();
		then(repository).should(timeout(30_000).atLeast(3)).saveInstance(any());
	}

}

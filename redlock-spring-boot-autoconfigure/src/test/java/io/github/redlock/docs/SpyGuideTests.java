/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.util.AopTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.verify;

/** Checks what the testing guide says about spies. */
@SpringJUnitConfig({ AopAutoConfiguration.class, SpyGuideTests.Bookings.class })
@AutoConfigureRedlock
class SpyGuideTests {

	@MockitoSpyBean
	private Bookings bookings;

	private final AtomicInteger runs = new AtomicInteger();

	@Test
	void stubbingBehindProxyAcquiresNoLock() {
		Bookings spy = AopTestUtils.getUltimateTargetObject(this.bookings);
		doReturn("sold out").when(spy).book(any());
		doAnswer((call) -> this.runs.incrementAndGet()).when(spy).expire();
		assertThat(this.bookings.book("opera")).isEqualTo("sold out");
		this.bookings.expire();
		assertThat(this.runs).hasValue(1);
		verify(this.bookings).book(any());
		verify(this.bookings).expire();
	}

	@Test
	void stubbingThroughProxyFailsForMatcher() {
		assertThatIllegalArgumentException().isThrownBy(() -> doReturn("sold out").when(this.bookings).book(any()))
			.withMessageContaining("evaluated to null");
		// Complete the stubbing, whose matcher would otherwise affect later tests.
		AopTestUtils.<Bookings>getUltimateTargetObject(this.bookings).book(null);
	}

	@Test
	void stubbingThroughProxySkipsRealCallOfJob() {
		doAnswer((call) -> this.runs.incrementAndGet()).when(this.bookings).expire();
		this.bookings.expire();
		assertThat(this.runs).hasValue(0);
	}

	static class Bookings {

		@DistributedLock(name = "show", key = "#show")
		public String book(String show) {
			return "booked";
		}

		@ScheduledLock(name = "expiry", holdAtLeast = "1m")
		public void expire() {
		}

	}

}

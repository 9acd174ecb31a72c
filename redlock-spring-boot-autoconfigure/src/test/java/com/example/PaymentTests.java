/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example;

import java.time.Duration;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@SpringBootTest
@AutoConfigureRedlock
class PaymentTests {

	@Autowired
	private PaymentController controller;

	@Autowired
	private InMemoryLocks locks;

	@Test
	void paysOrder() throws Exception {
		assertThat(this.controller.pay("42")).isEqualTo("Paid order 42");
	}

	@Test
	void rejectsPaymentWhileOrderIsLocked() {
		this.locks.hold("order:42", Duration.ofMinutes(1));
		assertThatThrownBy(() -> this.controller.pay("42")).isInstanceOf(LockNotAcquiredException.class);
	}

}

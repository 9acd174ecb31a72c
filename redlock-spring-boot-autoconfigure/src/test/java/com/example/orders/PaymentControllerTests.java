/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.orders;

import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

import static org.assertj.core.api.Assertions.assertThat;

@WebMvcTest(PaymentController.class)
@AutoConfigureRedlock
class PaymentControllerTests {

	@MockitoBean
	private PaymentGateway gateway;

	@Test
	void paysOrder(@Autowired MockMvcTester mvc) {
		assertThat(mvc.post().uri("/orders/42/payment")).hasBodyTextEqualTo("Paid order 42");
	}

}

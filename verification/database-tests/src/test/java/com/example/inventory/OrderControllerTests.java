/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import io.github.redlock.LockContentionException;
import io.github.redlock.NoQuorumException;
import io.github.redlock.annotation.DistributedLock;
import com.example.inventory.OrderControllerTests.OrderController;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

/** Tests error responses with a mock, as the testing guide describes. */
@WebMvcTest(OrderController.class)
class OrderControllerTests {

	@Autowired
	private MockMvcTester mvc;

	@MockitoBean
	private OrderService orders;

	@Test
	void returnsConflictIfOrderIsLocked() {
		given(this.orders.pay(42)).willThrow(LockContentionException.forResource("order:42"));
		assertThat(this.mvc.post().uri("/orders/42/payment")).hasStatus(409);
	}

	@Test
	void returnsServiceUnavailableDuringOutage() {
		given(this.orders.pay(42)).willThrow(NoQuorumException.forResource("order:42"));
		assertThat(this.mvc.post().uri("/orders/42/payment")).hasStatus(503);
	}

	@Configuration(proxyBeanMethods = false)
	@Import({ OrderController.class, LockErrorAdvice.class })
	static class Application {

	}

	static class OrderService {

		@DistributedLock(name = "order", key = "#id")
		public String pay(long id) {
			return "Paid";
		}

	}

	@RestController
	record OrderController(OrderService orders) {

		@PostMapping("/orders/{id}/payment")
		String pay(@PathVariable long id) {
			return this.orders.pay(id);
		}

	}

}

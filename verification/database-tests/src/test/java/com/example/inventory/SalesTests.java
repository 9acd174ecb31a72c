/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import java.time.Duration;

import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** The test of the quick start. */
@TestPropertySource("test.properties")
@SpringBootTest
@AutoConfigureRedlock
class SalesTests {

	@Test
	void sellsOnlyIfProductIsNotLocked(@Autowired WebApplicationContext context, @Autowired InMemoryLocks locks) {
		MockMvcTester mvc = MockMvcTester.from(context);
		locks.hold("product:1", Duration.ofMinutes(1));
		assertThat(mvc.post().uri("/products/1/sales")).hasStatus(409);
		locks.free("product:1");
		assertThat(mvc.post().uri("/products/1/sales")).hasStatusOk().hasBodyTextEqualTo("9999");
	}

}

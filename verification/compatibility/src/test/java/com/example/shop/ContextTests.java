/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.time.Duration;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Tests the in-memory test support and the failure analysis for invalid configuration.
 */
@SpringBootTest
@AutoConfigureRedlock
@ExtendWith(OutputCaptureExtension.class)
class ContextTests {

	@Autowired
	private Stock stock;

	@Autowired
	private Redlock redlock;

	@Test
	void usesInMemoryLocksInTestContext() {
		LockHandle lock = this.redlock.acquire("stock:a", Duration.ofSeconds(20));
		assertThat(this.stock.reserve("a")).isEqualTo("held by another caller");
		assertThat(lock.release()).isTrue();
		assertThat(this.stock.reserve("a")).isEqualTo("reserved");
	}

	@Test
	void startupFailsWhenPropertyIsUnknown(CapturedOutput output) {
		assertThatException().isThrownBy(() -> new SpringApplicationBuilder(ShopApplication.class)
			.run("--redlock.nodes=localhost:1", "--redlock.wait-tiem=5s", "--server.port=0"));
		assertThat(output).contains("APPLICATION FAILED TO START").contains("redlock.wait-tiem");
	}

	@Test
	void fencingTableNamesMissingJdbcStarter(CapturedOutput output) {
		assumeFalse(ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", null));
		assertThatException().isThrownBy(() -> new SpringApplicationBuilder(ShopApplication.class)
			.run("--redlock.nodes=localhost:1", "--redlock.fencing.jdbc.enabled=true", "--server.port=0"));
		assertThat(output).contains("Add spring-boot-starter-jdbc");
	}

}

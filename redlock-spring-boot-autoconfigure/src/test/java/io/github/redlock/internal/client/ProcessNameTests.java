/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

class ProcessNameTests {

	private static final String PROCESS = ":" + ProcessHandle.current().pid();

	/**
	 * The name that identifies a lock owner must include the host name, because
	 * containerized processes usually all have process ID 1.
	 */
	@ParameterizedTest
	@CsvSource({ "shop, shop-7d9f8-x2x4z, shop-7d9f8-x2x4z", "shop, db41c2, shop@db41c2", "'', db41c2, db41c2" })
	void combinesApplicationAndHostName(String application, String host, String name) {
		assertThat(ProcessName.of(new MockEnvironment().withProperty("spring.application.name", application)
			.withProperty("HOSTNAME", host))).isEqualTo(name + PROCESS);
	}

	@Test
	void isNotBlankWithoutApplicationName() {
		assertThat(ProcessName.of(new MockEnvironment())).endsWith(PROCESS).doesNotStartWith(":");
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void includesHostNameWithoutEnvironmentVariable() {
		assertThat(ProcessName.of(new MockEnvironment().withProperty("spring.application.name", "shop")))
			.matches("shop.+" + PROCESS);
	}

}

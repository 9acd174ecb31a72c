/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import org.testcontainers.containers.GenericContainer;

import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;

/**
 * The Testcontainers example from the testing guide. This class is compiled but never
 * run, because the build must not require Docker.
 */
@TestConfiguration(proxyBeanMethods = false)
class RedisContainers {

	@Bean
	@ServiceConnection("redlock")
	GenericContainer<?> redis() {
		return new GenericContainer<>("redis:8").withExposedPorts(6379);
	}

}

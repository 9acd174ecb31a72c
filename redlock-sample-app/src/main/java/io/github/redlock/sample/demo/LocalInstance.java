/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.UUID;

import io.github.redlock.autoconfigure.RedlockProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Identifies this application instance. The values are available once the web server has
 * started.
 */
@Component
@ConditionalOnDemo
class LocalInstance {

	private static final Logger logger = LoggerFactory.getLogger(LocalInstance.class);

	private final UUID uuid = UUID.randomUUID();

	private final boolean inMemoryLocks;

	private volatile int port;

	LocalInstance(RedlockProperties properties) {
		this.inMemoryLocks = properties.mode() == RedlockProperties.Mode.IN_MEMORY;
	}

	@EventListener
	void on(WebServerInitializedEvent event) {
		if (event.getApplicationContext().getServerNamespace() == null) {
			this.port = event.getWebServer().getPort();
		}
	}

	@EventListener(ApplicationReadyEvent.class)
	void logDemoUrl() {
		logger.info("Demo page available at http://localhost:{}", this.port);
	}

	boolean hasInMemoryLocks() {
		return this.inMemoryLocks;
	}

	int port() {
		return this.port;
	}

	String name() {
		return "port " + this.port;
	}

	/**
	 * Return a unique ID that sorts by port. A restarted instance has a new ID, because
	 * the work of its predecessor has ended.
	 */
	String id() {
		return this.port + "-" + this.uuid;
	}

}

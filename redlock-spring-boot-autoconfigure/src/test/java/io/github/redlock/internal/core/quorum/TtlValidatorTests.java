/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the warning for a TTL that is short compared with the command timeout. */
class TtlValidatorTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final Logger logger = (Logger) LoggerFactory.getLogger(TtlValidator.class);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@BeforeEach
	void captureLog() {
		this.logger.setLevel(Level.WARN);
		this.logger.setAdditive(false);
		this.logger.addAppender(this.log);
		this.log.start();
	}

	@AfterEach
	void restoreLogger() {
		this.logger.detachAppender(this.log);
		this.logger.setAdditive(true);
		this.logger.setLevel(null);
	}

	private List<Object> loggedTtlMillis() {
		return this.log.list.stream().map((event) -> event.getArgumentArray()[0]).toList();
	}

	@Test
	void warnsOncePerShortTtl() {
		DefaultRedlock redlock = this.cluster.client();
		redlock.validate(LockOptions.defaults().withTtl(Duration.ofMillis(600)));
		assertThat(loggedTtlMillis()).isEmpty();
		for (int i = 0; i < 2; i++) {
			redlock.validate(LockOptions.defaults().withTtl(Duration.ofMillis(599)));
			redlock.acquire("a", Duration.ofMillis(598)).release();
		}
		assertThat(loggedTtlMillis()).containsExactly(599L, 598L);
	}

	@Test
	void limitsNumberOfWarnings() {
		DefaultRedlock redlock = this.cluster.client();
		for (int millis = 100; millis < 200; millis++) {
			redlock.validate(LockOptions.defaults().withTtl(Duration.ofMillis(millis)));
		}
		assertThat(loggedTtlMillis()).hasSize(20);
	}

	@Test
	void warnsAboutShortDefaultTtlAtStartup() {
		this.cluster.client((builder) -> builder.ttl(Duration.ofMillis(597)));
		assertThat(loggedTtlMillis()).containsExactly(597L);
	}

}

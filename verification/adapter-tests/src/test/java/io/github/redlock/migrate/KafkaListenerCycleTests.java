/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that the library recognizes the real annotations of a listener library. */
class KafkaListenerCycleTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				AopAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withAllowCircularReferences(true);

	@ParameterizedTest
	@ValueSource(classes = { ListenerInCycle.class, DeadLetterListenerInCycle.class })
	void rejectsListenerInCircularReference(Class<?> listener) {
		this.runner.withUserConfiguration(listener)
			.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("circular reference"));
	}

	@Test
	void acceptsListenerOutsideCircularReference() {
		this.runner.withUserConfiguration(Listener.class).run((context) -> assertThat(context).hasNotFailed());
	}

	static class Listener {

		@KafkaListener(topics = "payments")
		@DistributedLock(name = "payment", key = "#id")
		public void onPayment(String id) {
		}

	}

	static class ListenerInCycle extends Listener {

		@Autowired
		ListenerInCycle self;

	}

	static class DeadLetterListenerInCycle {

		@Autowired
		DeadLetterListenerInCycle self;

		@DltHandler
		@DistributedLock(name = "payment", key = "#id")
		public void onDeadLetter(String id) {
		}

	}

}

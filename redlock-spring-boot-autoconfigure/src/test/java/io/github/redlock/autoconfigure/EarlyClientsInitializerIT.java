/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.Redlock;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.event.RedlockObserver;
import io.github.redlock.support.RedisServers;
import io.micrometer.tracing.Tracer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.weaving.LoadTimeWeaverAware;
import org.springframework.instrument.classloading.LoadTimeWeaver;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when the client of an early bean connects with each version of Spring Boot. */
class EarlyClientsInitializerIT {

	@AutoClose
	private final RedisServers servers = new RedisServers(1);

	@ParameterizedTest
	@CsvSource({ "3.5.1, true", "3.5.6, true", "3.5.6-SNAPSHOT, true", "3.5.7, false", "3.5.16, false",
			"4.0.0, false" })
	void connectsBeforeJpaOnlyIfSpringLocksStrictlyForIt(String version, boolean connected) {
		runner(version).withUserConfiguration(Jpa.class)
			.run((context) -> assertThat(context.getBean(Jpa.class).connected).isEqualTo(connected));
	}

	@Test
	void connectsLaterWithoutJpa() {
		runner("3.5.1").withUserConfiguration(LaterBean.class)
			.run((context) -> assertThat(context.getBean(LaterBean.class).connected).isFalse());
	}

	@Test
	void recordsFirstMetricIfTracerExists() {
		runner("3.5.1").withUserConfiguration(Jpa.class, TracingPostProcessor.class)
			.run((context) -> assertThat(context.getBean(Metrics.class).warmedUp).isTrue());
	}

	@Test
	void recordsNoMetricThatWouldCreateTracer() {
		runner("3.5.1").withUserConfiguration(Jpa.class)
			.run((context) -> assertThat(context.getBean(Metrics.class).warmedUp).isFalse());
	}

	/** Otherwise, the first metric of an asynchronous lock would wait for its caller. */
	@Test
	void recordsMetricThatCreatesTracerIfAllLockingIsStrict() {
		runner("3.5.1").withUserConfiguration(Jpa.class)
			.withSystemProperties("spring.locking.strict=true")
			.run((context) -> assertThat(context.getBean(Metrics.class).warmedUp).isTrue());
	}

	private ApplicationContextRunner runner(String version) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues(this.servers.properties())
			// Replace the auto-configured initializer, which would otherwise run too.
			.withBean(BeanFactoryPostProcessor.class,
					() -> (beans) -> beans.registerSingleton("redlockEarlyClientsInitializer",
							new EarlyClientsInitializer(version)))
			.withBean(Tracer.class, () -> Tracer.NOOP)
			.withUserConfiguration(IdlePostProcessor.class, Metrics.class);
	}

	record IdlePostProcessor(Redlock redlock) implements BeanPostProcessor {
	}

	record TracingPostProcessor(Tracer tracer) implements BeanPostProcessor {
	}

	static class LaterBean {

		final boolean connected;

		LaterBean(DefaultRedlock redlock) {
			this.connected = redlock.startupConflict().toCompletableFuture().isDone();
		}

	}

	static class Jpa extends LaterBean implements LoadTimeWeaverAware {

		Jpa(DefaultRedlock redlock) {
			super(redlock);
		}

		@Override
		public void setLoadTimeWeaver(LoadTimeWeaver weaver) {
		}

	}

	static class Metrics implements RedlockObserver {

		private boolean warmedUp;

		@Override
		public void warmUpIfSafe() {
			this.warmedUp = true;
		}

	}

}

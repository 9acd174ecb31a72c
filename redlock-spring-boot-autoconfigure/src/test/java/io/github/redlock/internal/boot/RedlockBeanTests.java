/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.internal.boot.properties.BuildTimeSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Tests for the creation and shutdown of the {@link Redlock} bean. */
@Timeout(60)
class RedlockBeanTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	@Test
	void proxiedBeanIsClosedAfterItsLocksAreReleased() {
		this.runner.withBean(BeanPostProcessor.class, Proxying::new).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			assertThat(AopUtils.isJdkDynamicProxy(redlock)).isTrue();
			RedlockLifecycle lifecycle = context.getBean(RedlockLifecycle.class);
			LockHandle lock = redlock.acquire("a");
			Thread closing = new Thread(context::close);
			closing.start();
			await().until(() -> !lifecycle.isRunning() && closing.getState() != Thread.State.RUNNABLE);
			assertThat(redlock.acquire("b").release()).isTrue();
			assertThat(lock.release()).isTrue();
			closing.join();
			assertThatIllegalStateException().isThrownBy(() -> redlock.acquire("a"));
		});
	}

	@Test
	void customizerCannotRenameNodeSet() {
		this.runner.withBean(RedlockBuilderCustomizer.class, () -> (set, builder) -> builder.name("other"))
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("renamed the node set"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "max-hold=3600", "max-hold=86400", "restart-quarantine=3600", "ttl=30", "ttl=3600",
			"wait-time=5", "command-timeout=1", "ttl=+10", "retry.delay=+1", "locks.order.max-hold=+60" })
	void implausibleDurationWithoutUnitIsRejected(String property) {
		this.runner.withPropertyValues("redlock." + property)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("redlock." + property.replace("=", " = ") + " has no unit")
				.hasStackTraceContaining("Add a unit"));
	}

	@Test
	void durationCanHavePlusSign() {
		this.runner.withPropertyValues("redlock.ttl=+10s", "redlock.wait-time=+1500")
			.run((context) -> assertThat(context.getBean(RedlockProperties.class))
				.extracting((each) -> each.ttl().toMillis(), (each) -> each.waitTime().toMillis())
				.containsExactly(10_000L, 1500L));
	}

	@Test
	void plausibleDurationsAreAccepted() {
		this.runner
			.withPropertyValues("redlock.ttl=30000", "redlock.wait-time=1500", "redlock.command-timeout=300",
					"redlock.max-hold=3600s", "redlock.restart-quarantine=0")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	private static final class Proxying implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String beanName) {
			return (bean instanceof Redlock) ? new ProxyFactory(bean).getProxy() : bean;
		}

	}

	@ParameterizedTest
	@ValueSource(ints = { 100, 300, 900 })
	void acceptsWaitTimeInMillisecondsWithoutUnit(int millis) {
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "redlock.wait-time=" + millis, "wait=" + millis)
			.withBean(ShortWaits.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	static class ShortWaits {

		@DistributedLock(key = "a", waitTime = 300)
		public void number() {
		}

		@DistributedLock(key = "a", waitTimeString = "${wait}")
		public void text() {
		}

	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.mode=in-memory", "redlock.sets.other.key-prefix=x",
			"redlock.transactions.detect-stale-reads=false" })
	void settingThatSelectsBeansCannotChangeAfterAotProcessing(String setting) {
		MockEnvironment build = new MockEnvironment().withProperty(setting.split("=")[0], setting.split("=")[1]);
		Consumer<MockEnvironment> start = (runtime) -> {
			try (GenericApplicationContext context = new GenericApplicationContext()) {
				context.setEnvironment(runtime);
				new BuildTimeSettings.Registrar(build)
					.registerBeanDefinitions(AnnotationMetadata.introspect(getClass()), context);
				context.refresh();
			}
		};
		SpringProperties.setFlag(AotDetector.AOT_ENABLED);
		try {
			start.accept(build);
			assertThatExceptionOfType(RedlockConfigurationException.class)
				.isThrownBy(() -> start.accept(new MockEnvironment()))
				.withMessageContainingAll(setting.substring(0, 12), "ahead of time");
		}
		finally {
			SpringProperties.setProperty(AotDetector.AOT_ENABLED, null);
		}
	}

}

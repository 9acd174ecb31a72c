/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.test;

import java.util.Map;

import io.github.redlock.internal.aop.LockedBeans;
import io.github.redlock.internal.aop.validation.DistributedLockValidator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Enables in-memory locks for {@link AutoConfigureRedlock}. If the test class lacks that
 * annotation and locked methods would therefore run without a lock, this customizer logs
 * a warning.
 *
 * @param inMemory whether the test class has the annotation
 */
record RedlockContextCustomizer(boolean inMemory) implements ContextCustomizer {

	private static final Logger logger = LoggerFactory.getLogger(RedlockContextCustomizer.class);

	@Override
	public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration mergedConfig) {
		if (this.inMemory) {
			context.getEnvironment()
				.getPropertySources()
				.addFirst(new MapPropertySource("AutoConfigureRedlock", Map.of("redlock.mode", "in-memory")));
		}
		context.addApplicationListener((ContextRefreshedEvent _) -> warnIfLockingIsInactive(context));
	}

	private static void warnIfLockingIsInactive(ConfigurableApplicationContext context) {
		if (context.getBeanProvider(DistributedLockValidator.class).stream().findAny().isPresent()) {
			return;
		}
		String[] locked = LockedBeans.names(context.getBeanFactory());
		if (locked.length > 0) {
			logger.warn(
					"The @DistributedLock methods of the beans [{}] run without a lock in this test, because the test slice does not"
							+ " include the Redlock auto-configuration. Add @AutoConfigureRedlock to the"
							+ " test class to use in-memory locks.",
					String.join(", ", locked));
		}
	}

}

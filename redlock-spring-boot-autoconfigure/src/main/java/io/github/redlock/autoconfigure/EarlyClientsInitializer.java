/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.RedlockSet;
import io.micrometer.observation.ObservationRegistry;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.weaving.LoadTimeWeaverAware;
import org.springframework.core.SpringProperties;

/**
 * Connects the clients that a servlet filter or a post-processor has already needed, if
 * the creation of later beans keeps I/O threads out of the bean factory. Spring calls
 * this initializer without the lock of its bean factory, so those beans can use the
 * clients even if connecting needs that lock.
 * <p>
 * Other applications connect after all singletons exist, which allows a connection to
 * depend on any of them.
 */
final class EarlyClientsInitializer implements BeanFactoryInitializer<ConfigurableListableBeanFactory> {

	/**
	 * The Spring Boot versions before Spring Framework 6.2.12. They always use strict
	 * locking for {@link LoadTimeWeaverAware} beans, such as the JPA
	 * {@code EntityManagerFactory}, and for their dependencies.
	 */
	private static final Pattern STRICT_FOR_JPA = Pattern.compile("3\\.5\\.[0-6]");

	private final String bootVersion;

	EarlyClientsInitializer(String bootVersion) {
		this.bootVersion = bootVersion;
	}

	@Override
	public void initialize(ConfigurableListableBeanFactory beanFactory) {
		if (!(beanFactory.getSingleton(RedlockFactory.NAME) instanceof RedlockFactory factory)) {
			return;
		}
		Stream<DefaultRedlock> clients = factory.sets().stream().map(RedlockSet::redlock);
		if (SpringProperties.getFlag(DefaultListableBeanFactory.STRICT_LOCKING_PROPERTY_NAME)) {
			clients.forEach(DefaultRedlock::awaitEarlyStartup);
		}
		else if (STRICT_FOR_JPA.matcher(this.bootVersion).matches()
				&& names(beanFactory, LoadTimeWeaverAware.class).findAny().isPresent()) {
			// A first metric must not create the tracer here, where it would be subject
			// to strict locking too. The tracer is created with the observation registry.
			boolean tracerExists = names(beanFactory, ObservationRegistry.class)
				.anyMatch(beanFactory::containsSingleton);
			clients.forEach(tracerExists ? DefaultRedlock::awaitEarlyStartup : DefaultRedlock::awaitStartup);
		}
	}

	private static Stream<String> names(ConfigurableListableBeanFactory beanFactory, Class<?> type) {
		return Stream.of(beanFactory.getBeanNamesForType(type, false, false));
	}

}

/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.RedlockSet;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.weaving.LoadTimeWeaverAware;
import org.springframework.core.SpringProperties;
import org.springframework.util.ClassUtils;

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
	private static final Pattern STRICT_FOR_JPA = Pattern.compile("3\\.5\\.[0-6](\\D.*)?");

	private static final String TRACER = "io.micrometer.tracing.Tracer";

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
				&& !Singletons.allExist(beanFactory, LoadTimeWeaverAware.class)) {
			// A first metric must not create the tracer here. Leave that to Spring, so
			// that its dependencies can safely wait for threads that look up beans.
			clients.forEach(
					isTracerPending(beanFactory) ? DefaultRedlock::awaitStartup : DefaultRedlock::awaitEarlyStartup);
		}
	}

	private static boolean isTracerPending(ConfigurableListableBeanFactory beanFactory) {
		ClassLoader loader = beanFactory.getBeanClassLoader();
		return ClassUtils.isPresent(TRACER, loader)
				&& !Singletons.allExist(beanFactory, ClassUtils.resolveClassName(TRACER, loader));
	}

}

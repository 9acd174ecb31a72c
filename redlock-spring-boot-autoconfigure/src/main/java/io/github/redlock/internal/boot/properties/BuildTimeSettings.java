/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockProperties.Mode;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Stops an application that was processed ahead of time if a property that selects beans
 * has changed since. The values of the build are a constructor argument, so they become
 * part of the generated code.
 */
public final class BuildTimeSettings implements BeanFactoryPostProcessor, EnvironmentAware {

	private final Map<String, String> built;

	private Map<String, String> current = Map.of();

	BuildTimeSettings(Map<String, String> built) {
		this.built = built;
	}

	private static Map<String, String> read(Environment environment) {
		Binder binder = Binder.get(environment);
		Map<String, String> settings = new TreeMap<>();
		settings.put("redlock.mode", binder.bind("redlock.mode", Mode.class).orElseGet(() -> Mode.REDIS).name());
		settings.put("redlock.sets", new TreeSet<>(CurrentProperties.sets(binder).keySet()).toString());
		settings.put(CurrentProperties.DETECT_STALE_READS,
				String.valueOf(CurrentProperties.detectsStaleReads(environment)));
		settings.put(CurrentProperties.ENDPOINT_ACCESS,
				CurrentProperties.isEndpointUnrestricted(environment) ? "unrestricted" : "restricted");
		return settings;
	}

	@Override
	public void setEnvironment(Environment environment) {
		this.current = AotDetector.useGeneratedArtifacts() ? read(environment) : this.built;
	}

	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {
		this.current.forEach((name, value) -> {
			if (!value.equals(this.built.get(name))) {
				throw new RedlockConfigurationException(
						name + " is " + value + ", but it was " + this.built.get(name)
								+ " when this application was processed ahead of time.",
						"This setting cannot change at runtime. Build the application with the value that it needs.");
			}
		});
	}

	/** Records the settings while the bean definitions are created. */
	public record Registrar(Environment environment) implements ImportBeanDefinitionRegistrar {

		@Override
		public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
			RootBeanDefinition definition = new RootBeanDefinition(BuildTimeSettings.class);
			definition.getConstructorArgumentValues().addIndexedArgumentValue(0, read(this.environment));
			definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
			registry.registerBeanDefinition("redlockBuildTimeSettings", definition);
		}

	}

}

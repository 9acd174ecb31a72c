/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import io.github.redlock.Redlock;
import io.github.redlock.internal.boot.properties.CurrentProperties;
import io.github.redlock.internal.client.DefaultRedlock;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers a {@link Redlock} bean for each entry of {@code redlock.sets}. The bean is
 * qualified with the name of the set and is not a default candidate for injection.
 *
 * @param environment the source of the properties
 */
public record NodeSetRegistrar(Environment environment) implements ImportBeanDefinitionRegistrar {

	private static final String BEAN_NAME_SUFFIX = "Redlock";

	@Override
	public void registerBeanDefinitions(AnnotationMetadata importingClassMetadata, BeanDefinitionRegistry registry) {
		for (String name : CurrentProperties.sets(Binder.get(this.environment)).keySet()) {
			if (!isInParent(name + BEAN_NAME_SUFFIX, registry)) {
				registry.registerBeanDefinition(name + BEAN_NAME_SUFFIX, definition(name));
			}
		}
	}

	/**
	 * Determine whether a parent context already defines the bean. If so, the child
	 * context uses the parent's bean.
	 */
	private static boolean isInParent(String beanName, BeanDefinitionRegistry registry) {
		BeanFactory parent = (registry instanceof HierarchicalBeanFactory child) ? child.getParentBeanFactory() : null;
		return parent != null && parent.containsBean(beanName) && parent.isTypeMatch(beanName, Redlock.class);
	}

	/**
	 * Create a bean definition that calls {@link RedlockFactory#createSet}.
	 */
	private static RootBeanDefinition definition(String name) {
		RootBeanDefinition definition = new RootBeanDefinition(DefaultRedlock.class);
		definition.setFactoryBeanName(RedlockFactory.NAME);
		definition.setFactoryMethodName("createSet");
		definition.getConstructorArgumentValues().addIndexedArgumentValue(0, name);
		definition.setDestroyMethodName("close");
		definition.setDefaultCandidate(false);
		definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, name));
		return definition;
	}

}
